# A standby of an etcd with TLS, client certificates and users.
standby:
  endpoints: [https://etcd-0.etcd.prod.svc:2379, "https://[2001:db8::1]:32379/"]
  caSecret: etcd-client
  certificateSecret: etcd-client
  password: {existingSecret: etcd-root}
tls:
  clients: {certificates: [{existingSecret: etcd-server}], caSecrets: [etcd-client], refusePlainText: true, trustLoopback: false}
auth:
  enabled: true
  rootPassword: {existingSecret: etcd-root}
  jwt: {existingSecret: tokens}
