# Every source of secrets and certificates, client certificates, users, strict ports, and a port for metrics.
tls:
  members:
    secrets: [{existingSecret: own, key: members}]
    certificates: [{certManager: a}, {existingSecret: next-authority}]
    crlSecret: withdrawn-members
    refusePlainText: true
  clients:
    certificates:
      - {generated: a, extraHosts: [kv.example.com, 192.0.2.1]}
      - {certManager: b, issuerRef: {kind: ClusterIssuer, name: company}}
    caSecrets: [applications]
    crlSecret: applications
    refusePlainText: true
    trustLoopback: false
separatePorts: true
auth:
  enabled: true
  rootPassword: {existingSecret: root}
  jwt: {existingSecret: tokens, signMethod: ES256}
config: {client_cert_auth: true}
metrics: {port: 2381, serviceMonitor: {enabled: true}}
networkPolicy:
  clients: [{namespaceSelector: {matchLabels: {team: orders}}}]
  monitoring: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
