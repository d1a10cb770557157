# This file is the reference for the chart's values. README.md describes the tasks. Paths such as docs/tls.md are in the repository.

global:
  # If set, this registry overrides `image.registry`.
  imageRegistry: ""
  # The pods use these pull secrets in addition to `image.pullSecrets`.
  imagePullSecrets: []

# This replaces the chart's name in the names of objects.
nameOverride: ""
# This replaces the full name of the objects. It can have at most 52 characters.
fullnameOverride: ""
# The objects go into this existing namespace instead of the release's. Choose it at installation, because volumes cannot move.
namespaceOverride: ""
# Every object gets these labels.
commonLabels: {}
# Every object gets these annotations.
commonAnnotations: {}

image:
  # The image is pulled from this registry. If it is empty, the nodes must already have the image, as after `./dev kind up`.
  registry: ""
  # This is the name of the image.
  repository: whitewater
  # The tag `1` is whichever 1.x version a node or the registry has, so give a full version to upgrade. If it is empty, the chart's version
  # is used. Quote a tag that looks like a number, or use `--set-string`: 1.10 would become 1.1.
  tag: "1"
  # A digest (`sha256:...`) replaces the tag.
  digest: ""
  # The policy is IfNotPresent, Always or Never.
  pullPolicy: IfNotPresent
  # These are the names of the pull secrets.
  pullSecrets: []

# This is the number of members, which any upgrade may change. Use an odd number: 4 members survive no more failures than 3.
replicaCount: 3

discovery:
  # Members find each other through `dns` (SRV records of the headless Service), `file` (written by an init container) or `kubernetes` (the
  # Kubernetes API). Only `kubernetes` needs a Role. With it, the members of pods that are scaled away leave the cluster by themselves.
  mode: dns
  kubernetes:
    # The service account's token is valid for this long. The kubelet renews it.
    tokenExpirationSeconds: 3600
    # The token is mounted at this path.
    mountPath: /var/run/secrets/kubernetes.io/serviceaccount
  file:
    # The init container writes the file once it has found this many peers. 0 means a majority of `replicaCount`.
    minPeers: 0
    # After this time the init container fails, and Kubernetes restarts it.
    timeout: 60s

bootstrap:
  # This many members must agree to bootstrap a new cluster. The chart never uses less than `replicaCount` or its earlier number. Set it
  # only if you render without a cluster (Argo CD, `helm template`) and the cluster has shrunk.
  expect:
  # This allows a cluster of one member (`replicaCount: 1`), which survives no failure.
  single: false
  # Members form a cluster only with members that have the same token.
  token: ""
  existingSecret:
    # The token is read from this Secret instead of `bootstrap.token`.
    name: ""
    # This key of the Secret holds the token.
    key: token

tls:
  members:
    # Members authenticate each other and encrypt their traffic. Before you turn this off in a running cluster, read
    # docs/runbooks/rollback-without-tls.md.
    enabled: true
    # Members that share one of these secrets accept each other. Each is `{generated: ID}` or `{existingSecret: NAME, key: secret}`.
    secrets: [{generated: a}]
    # Members present the first certificate and trust the CAs of all. Each is `{generated: ID}`, `{certManager: ID}` or `{existingSecret:
    # NAME}`.
    certificates: []
    # The key `ca.crl` of this Secret lists revoked member certificates.
    crlSecret: ""
    # Members never accept plain text from each other, even before the cluster has closed or after `whitewater peers open`.
    refusePlainText: false
    # To confirm an upgrade that may lock members out, set this to the revision that the chart's refusal prints.
    confirmRevision:
  clients:
    # The entries have the same form as the members' certificates. Clients see the first. Further ones prepare a change of the CA.
    certificates: []
    # For mTLS, list Secrets whose key `ca.crt` holds the clients' CAs. Every TLS client then needs a certificate from one of them.
    caSecrets: []
    # The key `ca.crl` of this Secret lists revoked client certificates.
    crlSecret: ""
    # Members refuse clients without TLS. Probes and metrics stay open.
    refusePlainText: false
    # Sidecars and port-forwards may use plain text without a certificate, even with `refusePlainText`.
    trustLoopback: true

# A pod's port 8090 serves only members, and its port 2379 accepts no member credentials. See "Strict ports" in README.md.
separatePorts: false

auth:
  # Members create the user root and require clients to log in. This has no effect if authentication was ever on in this cluster.
  enabled: false
  rootPassword:
    # This Secret holds root's first password. Changing it later has no effect.
    existingSecret: ""
    # This key of the Secret holds the password.
    key: password
  jwt:
    # This Secret holds the private key that signs JSON web tokens. If it is empty, members issue simple tokens.
    existingSecret: ""
    # This key of the Secret holds the private key.
    key: jwt.key
    # The method is `EdDSA`, or one of `RS`, `PS`, `ES` and `HS` followed by 256, 384 or 512.
    signMethod: RS256
    # A token is valid for this long.
    ttl: 5m

# These are further server options, such as `log_level: debug`. `whitewater serve -h` lists them. Options marked `live` take effect within
# two minutes. Other changes restart the members one at a time. `extraEnv` overrides these options.
config: {}

service:
  # This is the type of the client Service, which leads only to ready members.
  type: ClusterIP
  # The client Service listens on this port. With the type ClusterIP it also has etcd's port 2379.
  port: 8090
  # The types NodePort and LoadBalancer use this port on the nodes.
  nodePort:
  # The client Service gets these annotations.
  annotations: {}
  # Only these address ranges (CIDR) may use the load balancer.
  loadBalancerSourceRanges: []
  # For the types NodePort and LoadBalancer, the policy is `Cluster` or `Local`.
  externalTrafficPolicy: ""
  # `PreferClose` sends a client to a member in its own zone, so that its watches cause no traffic between zones. It needs Kubernetes 1.31.
  trafficDistribution: ""
  perPod:
    # This creates a Service for each member, for clients that need a particular member.
    enabled: false
    # These Services have this type.
    type: ClusterIP
    # These Services get these annotations.
    annotations: {}
  leader:
    # This creates a Service that leads to the leader. It needs `discovery.mode: kubernetes`.
    enabled: false
    # The leader's Service gets these annotations.
    annotations: {}
  headless:
    # The headless Service gets these annotations.
    annotations: {}

persistence:
  # Each member gets a volume. Without volumes, a deleted pod loses its data, and deleting all pods loses everything.
  enabled: true
  # Each volume has this size. The log takes up to 4 GiB (`config.log_budget_bytes`), but at most half. To change the size later, see
  # "Enlarge the volumes" in README.md.
  size: 10Gi
  # The class must provide block storage, because the server refuses network file systems. If it is empty, the default class is used.
  storageClass: ""
  # `ReadWriteOncePod` is safer if the storage driver supports it.
  accessModes: [ReadWriteOnce]
  # The volume claims get these annotations.
  annotations: {}
  # The volume claims get these labels.
  labels: {}
  log:
    # The Raft log gets its own volume, so that compactions of a large store do not slow down its writes. This cannot be changed after
    # installation.
    enabled: false
    # Each log volume has this size. The log takes up to 4 GiB, but at most half.
    size: 10Gi
    # If this is empty, `persistence.storageClass` is used.
    storageClass: ""
  retention:
    # `Delete` deletes the volumes when the release is uninstalled, and `Retain` keeps them. Kubernetes before 1.27 always keeps them.
    whenDeleted: Retain
    # `Delete` deletes the volume of a removed member, and `Retain` keeps it.
    whenScaled: Retain

backup:
  # One more pod keeps a continuous backup on its own volume, from which any recent revision can be restored. Members that have lost all
  # volumes then wait for a restore.
  enabled: false
  # A restore can go back this far.
  keep: 3d
  # The backup takes a full snapshot at this interval.
  fullEvery: 1d
  persistence:
    # The volume must hold `keep` / `fullEvery` + 2 snapshots, and everything written in that time. `helm uninstall` keeps it.
    size: 30Gi
    # Choose a class that does not fail together with the members' volumes. If it is empty, the default class is used.
    storageClass: ""
    # The backup uses this existing claim instead of a new one.
    existingClaim: ""
  # The backup's container gets these resources.
  resources:
    requests: {cpu: 10m, memory: 64Mi}
  # The backup's pod gets these labels.
  podLabels: {}
  # The backup's pod gets these annotations.
  podAnnotations: {}
  # The backup's pod gets this affinity, for example to keep it off the members' nodes.
  affinity: {}
  rclone:
    # rclone copies the backup to this path, such as `s3:bucket/folder`. It deletes nothing there, so give the bucket a lifecycle rule.
    remote: ""
    # This Secret holds the variables that define the remote, such as `RCLONE_CONFIG_S3_TYPE`. A restore uses it too.
    existingSecret: ""
    # The image must contain `rclone` and `sh`.
    image: rclone/rclone:1.71
    # rclone waits this long between two copies.
    intervalSeconds: 60
    # rclone's containers get these resources.
    resources:
      requests: {cpu: 10m, memory: 64Mi}

restore:
  # The cluster bootstraps from this backup. Give `/backup` for the backup's volume, a Whitewater or etcd snapshot below it, or an rclone
  # path (a folder, or a file that ends in `.db`). An existing cluster is not affected. The `restore.*` values act once, so remove them
  # afterwards. The steps are in docs/runbooks/restore.md#from-a-bucket-or-a-file.
  from: ""
  # If the backup holds several clusters, give the id of one, in quotes, as `whitewater snapshot status` prints it.
  cluster: ""
  # The Job restores the state at this revision instead of the newest.
  revision:
  # The Job restores the state at this time, such as `2026-03-01T12:00:00Z`.
  time: ""
  # This keeps revisions and history exactly, for a migration from an etcd that accepts no more writes. Otherwise the revision jumps ahead.
  keepRevisions: false
  # To confirm a state from before an earlier restore, set this to the cluster id that the refusal prints, in quotes.
  replaces: ""
  # The restore Job gets these resources. It holds all keys in memory, without their values.
  resources:
    requests: {cpu: 100m, memory: 256Mi}

standby:
  # The release follows the etcd or Whitewater cluster with these client URLs. See "A standby" in README.md.
  endpoints: []
  # The key `ca.crt` of this Secret holds the CAs of the source's certificates.
  caSecret: ""
  # If the source requires a client certificate, this Secret holds it in `tls.crt` and `tls.key`. The standby then refuses clients without a
  # certificate too.
  certificateSecret: ""
  # The standby serves clients without a certificate, even though the source requires one.
  allowOpen: false
  # The standby logs in at the source as this user, who needs the role root.
  user: root
  password:
    # This Secret holds that user's password. If it is empty, the standby does not log in.
    existingSecret: ""
    # This key of the Secret holds the password.
    key: password

# If a removed member's pod returns with its old volume, it joins as a new member and keeps the old data in `removed-<node id>`. With
# `false` it never becomes ready.
rejoinRemoved: true

updateStrategy:
  # The type is RollingUpdate or OnDelete.
  type: RollingUpdate
  # Only the pods from this ordinal on are updated.
  partition: 0
# A pod must be ready for this long before the next one is updated. Use at least 10, because a new member votes after that time.
minReadySeconds: 10
# Kubernetes keeps this many old revisions of the StatefulSet. If it is empty, Kubernetes' default applies.
revisionHistoryLimit:
# A pod has this long to stop.
terminationGracePeriodSeconds: 60

drain:
  # A preStop hook runs `whitewater drain`, which transfers the leadership before a pod stops.
  enabled: true
  # The transfer times out after this long. It takes less than a second if another member can lead.
  timeoutSeconds: 20
  # A stopping member accepts connections for this long, until all nodes know that it is not ready.
  delaySeconds: 3

scaleIn:
  # Before an upgrade to a smaller `replicaCount`, a Job removes the members from the cluster one at a time.
  enabled: true
  # Removing one member may take this long.
  stepTimeout: 60s
  # After this time the Job and the upgrade fail, and no pod is removed. Keep it below helm's `--timeout` (5 minutes), or the Job continues
  # after helm has given up.
  activeDeadlineSeconds: 240
  # After a failed upgrade that added members, the chart refuses a shrink, because the smaller number usually comes from reused values. To
  # confirm the shrink, set this to the revision that the refusal prints.
  despiteFailedRevision:
  # With Helm 4, a shrink after `kubectl scale` needs `--force-conflicts`. To confirm that you pass that flag, set this to the revision that
  # the refusal prints.
  forcedRevision:
  # This Job and the Job that generates Secrets get these resources.
  resources:
    requests: {cpu: 10m, memory: 32Mi}

probes:
  startup:
    # `/startupz` succeeds once the data is loaded and the member listens. The defaults allow ten minutes, for a long log.
    enabled: true
    periodSeconds: 2
    timeoutSeconds: 2
    failureThreshold: 300
  liveness:
    # `/livez` succeeds while the process responds. It does not depend on other members.
    enabled: true
    periodSeconds: 10
    timeoutSeconds: 5
    failureThreshold: 6
  readiness:
    # `/readyz` succeeds while the member has a leader, is up to date and is not stopping.
    enabled: true
    periodSeconds: 2
    timeoutSeconds: 2
    failureThreshold: 3

podDisruptionBudget:
  # This limits how many members may be evicted at once, for example when nodes are drained.
  enabled: true
  # This many members may be evicted at once. The default is 1, or 0 if there are fewer than three members and no volumes. A cluster of one
  # or two members is unavailable during an eviction. `0` prevents that, but blocks the drain of their nodes.
  maxUnavailable:
  # `AlwaysAllow` permits evicting members that are not ready, so that a broken member does not block a drain. It needs Kubernetes 1.27.
  unhealthyPodEvictionPolicy: AlwaysAllow

# `soft` puts members on different nodes if possible, `hard` requires it, and `none` sets no rule.
podAntiAffinityPreset: soft
# This affinity replaces `podAntiAffinityPreset`.
affinity: {}
topologySpread:
  # This spreads the members over zones.
  enabled: true
  # This node label holds the zone.
  topologyKey: topology.kubernetes.io/zone
  # The number of members in two zones may differ by this much.
  maxSkew: 1
  # The choice is ScheduleAnyway or DoNotSchedule.
  whenUnsatisfiable: ScheduleAnyway
  # `Honor` ignores zones whose nodes have taints that the pods do not tolerate. It needs Kubernetes 1.26.
  nodeTaintsPolicy: Honor
  # These further pod labels must match, for example `controller-revision-hash`. This needs Kubernetes 1.27.
  matchLabelKeys: []
# The members get these further constraints.
topologySpreadConstraints: []
# All pods of the chart need nodes with these labels.
nodeSelector: {}
# All pods get these tolerations.
tolerations: []
# All pods get this priority class.
priorityClassName: ""
# All pods use this scheduler.
schedulerName: ""
# All pods use this runtime class.
runtimeClassName: ""
# All pods use this policy: `ClusterFirst`, `ClusterFirstWithHostNet` or `None`. With `None`, the servers in `dnsConfig` must resolve the
# cluster's Services.
dnsPolicy: ""
# All pods get these DNS settings (`nameservers`, `searches`, `options`).
dnsConfig: {}
# All pods get these entries in `/etc/hosts`. Each is `{ip: ADDRESS, hostnames: [NAME]}`.
hostAliases: []

# Each member gets these resources. Set no CPU limit, because throttling delays heartbeats. Set the memory limit equal to the request:
# without a limit, a member sizes itself for its whole node.
resources:
  requests: {cpu: 100m, memory: 256Mi}

# The pods get this security context.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
# The containers get this security context.
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  privileged: false
  capabilities: {drop: [ALL]}
seccomp:
  # The profile is `RuntimeDefault`, `Localhost` or `Unconfined`. Recent container runtimes deny io_uring in RuntimeDefault, and members
  # then use epoll (see docs/io-uring.md). The Pod Security levels `baseline` and `restricted` refuse Unconfined.
  profile: RuntimeDefault
  # `Localhost` uses this file, which must be below the kubelet's seccomp folder on every node. `docker/seccomp/io-uring.json` is such a
  # profile.
  localhostProfile: ""

serviceAccount:
  # This creates a service account.
  create: true
  # If the name is empty, it is the release's full name, or `default` if no account is created.
  name: ""
  # The service account gets these annotations.
  annotations: {}
rbac:
  # This creates the Roles and RoleBindings for `discovery.mode: kubernetes` and for the restore Job, which gets and creates ConfigMaps. The
  # Job that generates Secrets always gets its own Role and service account.
  create: true

networkPolicy:
  # This creates a NetworkPolicy. Only members reach port 8090, and members reach only each other, DNS and the API server.
  enabled: true
  # These peers may use the client port 2379. Write them like `from` in a NetworkPolicy. An empty list admits everybody.
  clients: []
  # These peers may scrape metrics if `networkPolicy.clients` or `metrics.port` is set.
  monitoring: []
  # The DNS servers' pods listen on these ports. Use `[5353]` on OpenShift.
  dnsPorts: [53]
  # With `discovery.mode: kubernetes`, members may reach the API server at these ports.
  apiServerPorts: [443, 6443]
  # The policy gets these further ingress rules.
  extraIngress: []
  # The policy gets these further egress rules.
  extraEgress: []

metrics:
  # This optional port, such as 2381, serves only metrics and probes. Probes and monitors then use it, and `networkPolicy.monitoring`
  # reaches no other port.
  port:
  serviceMonitor:
    # This creates a ServiceMonitor, which needs the Prometheus operator.
    enabled: false
    # Prometheus scrapes at this interval.
    interval: 30s
    # If this is empty, the operator's default timeout applies.
    scrapeTimeout: ""
    # Give the labels by which your Prometheus selects monitors.
    labels: {}
    relabelings: []
    metricRelabelings: []
  podMonitor:
    # This creates a PodMonitor, as an alternative to the ServiceMonitor.
    enabled: false
    # Prometheus scrapes at this interval.
    interval: 30s
    # If this is empty, the operator's default timeout applies.
    scrapeTimeout: ""
    # Give the labels by which your Prometheus selects monitors.
    labels: {}
    relabelings: []
    metricRelabelings: []
  prometheusRule:
    # This creates the alerts, which need the Prometheus operator.
    enabled: false
    # Give the labels by which your Prometheus selects rules.
    labels: {}
    # Every alert gets these labels.
    alertLabels: {}
    # The alerts with these names are left out.
    disabled: []
    # Give the URL of the runbooks' folder to add the annotation `runbook_url` to each alert.
    runbookUrl: ""
    # These rules are added.
    extraRules: []
  dashboard:
    # This creates a ConfigMap with the dashboard, for Grafana's sidecar.
    enabled: false
    # The sidecar finds the ConfigMap by these labels.
    labels: {grafana_dashboard: "1"}
    # The ConfigMap gets these annotations, for example to choose a Grafana folder.
    annotations: {}

# The members' pods get these annotations.
podAnnotations: {}
# The members' pods get these labels.
podLabels: {}
# These arguments are added to `whitewater serve`.
extraArgs: []
# The members get these further environment variables.
extraEnv: []
# The members get these further sources of environment variables (`envFrom`).
extraEnvFrom: []
# The members' pods get these further volumes.
extraVolumes: []
# The member's container gets these further mounts.
extraVolumeMounts: []
# The members' pods get these further containers.
extraContainers: []
# The members' pods get these further init containers.
extraInitContainers: []
# The chart also installs these objects. Each is a map or a string, and may contain templates.
extraObjects: []

# Patches change what has no value of its own. Each key patches the object that it names. Maps are merged, while lists and scalars are
# replaced. For example, `statefulSet: {spec: {ordinals: {start: 1}}}` numbers the pods from 1.
patches:
  statefulSet: {}
  # This patches the client Service.
  service: {}
  headlessService: {}
  leaderService: {}
  # This patches the Service of each member.
  podServices: {}
  podDisruptionBudget: {}
  networkPolicy: {}
  serviceMonitor: {}
  podMonitor: {}
  prometheusRule: {}
  # This patches the ConfigMap with the Grafana dashboard.
  dashboard: {}
  # This patches the ConfigMap with the server's options.
  configMap: {}
  serviceAccount: {}
  role: {}
  roleBinding: {}
  scaleInJob: {}
  backupDeployment: {}
  backupClaim: {}
  restoreJob: {}
  # This patches the `metadata` of the restore Job's service account, Role, RoleBinding and ConfigMap.
  restoreMetadata: {}
  # This patches the Job that generates Secrets when the chart is rendered without a cluster.
  secretsJob: {}
  # This patches cert-manager's Certificates for members and clients.
  certificates: {}
  # This patches the pods of `helm test`.
  testPods: {}

diagnosticMode:
  # The containers run `sleep` instead of the server, so that you can inspect the data directories. This needs the image with busybox.
  enabled: false

tests:
  # The pods of `helm test` get these resources.
  resources:
    requests: {cpu: 10m, memory: 32Mi}
