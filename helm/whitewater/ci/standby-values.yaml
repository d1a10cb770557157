# A standby of an etcd with TLS, client certificates and users.
standby:
  endpoints: [https://etcd-0.etcd.prod.svc:2379, "https://[2001:db8::1]:32379/"]
  caSecret: etcd-client
  certificateSecret: etcd-client
  password: {existingSecret: etcd-root}
auth:
  enabled: true
  jwt: {existingSecret: tokens}
