# Every value with its reason. README.md is made from these comments: tools/helm/readme writes it.

global:
  # -- Registry of the image, in place of `image.registry`
  imageRegistry: ""
  # -- Names of pull secrets, in addition to `image.pullSecrets`
  imagePullSecrets: []

# -- Replaces the chart's name in the names of objects
nameOverride: ""
# -- Replaces the whole name of the objects; at most 52 characters
fullnameOverride: ""
# -- Namespace of the objects, instead of the release's. It must exist. Choose it at the installation: volumes cannot follow a change
namespaceOverride: ""
# -- Labels of every object
commonLabels: {}
# -- Annotations of every object
commonAnnotations: {}

image:
  # -- Registry of the image. Empty: the nodes must have the image already, as after `./dev kind up`
  registry: ""
  # -- Name of the image
  repository: whitewater
  # -- Tag of the image. `1` is whichever 1.x a node or the registry has, so name a full version to upgrade. Empty: the chart's version. Write it in quotes, or with `--set-string`, if it looks like a number: 1.10 would become 1.1
  tag: "1"
  # -- Digest of the image (`sha256:...`); replaces the tag
  digest: ""
  # -- IfNotPresent, Always or Never
  pullPolicy: IfNotPresent
  # -- Names of pull secrets
  pullSecrets: []

# -- Number of members. Use an odd number: 4 members survive no more failures than 3. Change it at any time, by an upgrade
replicaCount: 3

discovery:
  # -- How members find each other: `dns` (SRV records of the headless service), `kubernetes` (the Kubernetes API) or `file` (a file that an init
  # container writes)
  mode: dns
  kubernetes:
    # -- Lifetime of the service account's token; the kubelet renews it
    tokenExpirationSeconds: 3600
    # -- Where the token is mounted
    mountPath: /var/run/secrets/kubernetes.io/serviceaccount
  file:
    # -- Peers that the init container must find before it writes the file. 0: a majority of `replicaCount`
    minPeers: 0
    # -- Time-out of the init container, which is then started again
    timeout: 60s

bootstrap:
  # -- Smallest number of members that must agree before they form a new cluster. It is never less than `replicaCount`, nor than it was before:
  # leave it empty, unless you render templates without a cluster (Argo CD, `helm template`) and the cluster has shrunk
  expect:
  # -- Allows a cluster of one member (`replicaCount: 1`), which survives no failure
  single: false
  # -- Shared secret: members form a cluster only with members that have the same token
  token: ""
  existingSecret:
    # -- Secret with the token, instead of `bootstrap.token`
    name: ""
    # -- Its key
    key: token

tls:
  members:
    # -- Members authenticate each other and encrypt. To turn it off in a running cluster, see [TLS](#tls)
    enabled: true
    # -- Shared secrets, each `{generated: ID}` or `{existingSecret: NAME, key: secret}`. Members that share one of them accept each other
    secrets: [{generated: a}]
    # -- Certificates, each `{generated: ID}`, `{certManager: ID}` or `{existingSecret: NAME}`. Members show the first and trust the CAs of all
    certificates: []
    # -- Secret whose key `ca.crl` lists revoked certificates of members
    crlSecret: ""
    # -- Never accept plain text from members: not before the cluster has closed, and not after `whitewater peers open`
    refusePlainText: false
    # -- Confirms an upgrade that may lock members out: the number of its revision. The refusal names it
    confirmRevision:
  clients:
    # -- Certificates, written as those of the members. Clients see the first; further ones are made in advance, for a change of the CA
    certificates: []
    # -- Secrets whose key `ca.crt` holds CAs of clients, for mTLS. Each client that uses TLS then needs a certificate from one of them
    caSecrets: []
    # -- Secret whose key `ca.crl` lists revoked certificates of clients
    crlSecret: ""
    # -- Refuse clients without TLS. Probes and metrics stay open
    refusePlainText: false
    # -- With `refusePlainText`, sidecars and port-forwards may still use plain text, without a certificate ([more](#strict-ports))
    trustLoopback: true

# -- Port 8090 of a pod serves only members, and port 2379 accepts no member's credential ([more](#strict-ports))
separatePorts: false

auth:
  # -- Create the user root and require users, if that was never on in this cluster ([more](#authentication))
  enabled: false
  rootPassword:
    # -- Secret with root's first password. A later change of it has no effect
    existingSecret: ""
    # -- Its key
    key: password
  jwt:
    # -- Secret with the private key that signs JSON web tokens. Empty: simple tokens
    existingSecret: ""
    # -- Its key
    key: jwt.key
    # -- `RS`, `PS`, `ES` or `HS` with 256, 384 or 512, or `EdDSA`
    signMethod: RS256
    # -- Lifetime of a token
    ttl: 5m

# -- Further options of the server, for example `log_level: debug`; `whitewater serve -h` lists them. Those marked `live` change without a restart,
# within two minutes. Other changes restart the members, one at a time. `extraEnv` wins over it
config: {}

service:
  # -- Type of the client service. It sends clients to ready members only
  type: ClusterIP
  # -- Port of the client service. A service of the type ClusterIP also has etcd's port 2379
  port: 8090
  # -- Port on the nodes, for the types NodePort and LoadBalancer
  nodePort:
  # -- Annotations of the client service
  annotations: {}
  # -- Addresses (CIDR) that may use the load balancer
  loadBalancerSourceRanges: []
  # -- `Cluster` or `Local`, for the types NodePort and LoadBalancer
  externalTrafficPolicy: ""
  # -- `PreferClose` sends a client to a member in its own zone, so that its watches cause no traffic between zones. Needs Kubernetes 1.31
  trafficDistribution: ""
  # A service for each member, for clients that need a certain one.
  perPod:
    # -- Create a service for each member
    enabled: false
    # -- Type of these services
    type: ClusterIP
    # -- Annotations of these services
    annotations: {}
  leader:
    # -- Create a service that sends clients to the leader. Needs `discovery.mode: kubernetes`
    enabled: false
    # -- Annotations of this service
    annotations: {}
  headless:
    # -- Annotations of the headless service
    annotations: {}

persistence:
  # -- Create a volume for each member. Without volumes, a deleted pod loses its data, and deleting all pods loses everything
  enabled: true
  # -- Size of each volume. The log takes up to 4 GiB of it, at most half (`config.log_budget_bytes`). To enlarge it later, see [above](#enlarge-the-volumes)
  size: 10Gi
  # -- Storage class; empty: the cluster's default. It must be block storage: the server refuses network file systems
  storageClass: ""
  # -- Access modes; `ReadWriteOncePod` is safer where the storage driver supports it
  accessModes: [ReadWriteOnce]
  # -- Annotations of the volume claims
  annotations: {}
  # -- Labels of the volume claims
  labels: {}
  log:
    # -- Give the Raft log a volume of its own, so that compactions of the store do not slow down its writes. Choose it at the installation; it cannot be
    # changed later
    enabled: false
    # -- Size of each of these volumes. The log takes up to 4 GiB, at most half
    size: 10Gi
    # -- Storage class; empty: that of `persistence.storageClass`
    storageClass: ""
  retention:
    # -- `Retain` or `Delete` the volumes when the release is uninstalled (Kubernetes 1.27 and later; older versions always retain them)
    whenDeleted: Retain
    # -- `Retain` or `Delete` the volume of a member that is removed
    whenScaled: Retain

backup:
  # -- Keep a [continuous backup](#back-up-and-restore) on a volume of its own, from which any recent revision can be restored. Members that have lost all
  # volumes then wait for a restore
  enabled: false
  # -- How far back a restore can go
  keep: 3d
  # -- Time between two full snapshots
  fullEvery: 1d
  persistence:
    # -- Size of the backup's volume: `keep` / `fullEvery` + 2 snapshots, and all that is written in that time. It outlasts `helm uninstall`
    size: 30Gi
    # -- Storage class; empty: the cluster's default. Take one that does not fail together with the members' volumes
    storageClass: ""
    # -- A volume claim that exists, instead of a new one
    existingClaim: ""
  # -- Resources of the backup's container
  resources:
    requests: {cpu: 10m, memory: 64Mi}
  # -- Labels of the backup's pod
  podLabels: {}
  # -- Annotations of the backup's pod
  podAnnotations: {}
  # -- Affinity of the backup's pod, for example to keep it off the members' nodes
  affinity: {}
  rclone:
    # -- Also copy the backup to this place of rclone, such as `s3:bucket/folder`. Nothing is deleted there: give the bucket a lifecycle rule
    remote: ""
    # -- Secret with the variables that define the remote, such as `RCLONE_CONFIG_S3_TYPE`; also for a restore from it
    existingSecret: ""
    # -- Image with `rclone` and `sh`
    image: rclone/rclone:1.71
    # -- Pause between two copies
    intervalSeconds: 60
    # -- Resources of rclone's containers
    resources:
      requests: {cpu: 10m, memory: 64Mi}

restore:
  # -- Found the cluster from a backup instead of empty: `/backup` for the backup's volume, a snapshot of Whitewater or etcd below it, or a place of
  # rclone (a folder, or a file that ends in `.db`). No effect on a cluster that exists. The values `restore.*` act once: remove them afterwards
  # ([runbook](../../docs/runbooks/restore.md#from-a-bucket-or-a-file))
  from: ""
  # -- The cluster to restore, if the folder holds several: its id as `whitewater snapshot status` prints it, in quotes
  cluster: ""
  # -- The state at this revision, instead of the newest
  revision:
  # -- The state at this time, such as `2026-03-01T12:00:00Z`
  time: ""
  # -- Keep revisions and history exactly, for a move from an etcd that takes no more writes. Otherwise the revision moves ahead
  keepRevisions: false
  # -- Confirms a state from before an earlier restore: the id of the cluster that this one has made, in quotes. The refusal names it
  replaces: ""
  # -- Resources of the restore's Job. It holds all keys in memory, without their values
  resources:
    requests: {cpu: 100m, memory: 256Mi}

standby:
  # -- Client URLs of the members of an etcd or a Whitewater, which this release then follows ([more](#a-standby))
  endpoints: []
  # -- Secret whose `ca.crt` has the authorities of the source's certificates
  caSecret: ""
  # -- Secret with `tls.crt` and `tls.key`, if the source asks for a client certificate
  certificateSecret: ""
  # -- Serve clients without a certificate, although the source asks for one
  allowOpen: false
  # -- User at the source, who needs the role root
  user: root
  password:
    # -- Secret with that user's password. Empty: the standby does not log in
    existingSecret: ""
    # -- Its key
    key: password

# -- If a removed member's pod comes back with its old volume, it joins as a new member and keeps the old data in `removed-<node id>`. With `false` it
# stays not ready
rejoinRemoved: true

updateStrategy:
  # -- RollingUpdate or OnDelete
  type: RollingUpdate
  # -- Update only the pods from this ordinal on
  partition: 0
# -- Seconds that a pod must be ready before the next one is updated. At least 10: a new member votes after that time
minReadySeconds: 10
# -- Old revisions of the StatefulSet that Kubernetes keeps; empty: its default
revisionHistoryLimit:
# -- Time that a pod has to stop
terminationGracePeriodSeconds: 60

drain:
  # -- Hand over leadership before a pod stops (preStop hook `whitewater drain`)
  enabled: true
  # -- Time-out of the hand-over, which takes less than a second if another member can lead
  timeoutSeconds: 20
  # -- Seconds that a stopping member still accepts connections, until all nodes know that it is not ready
  delaySeconds: 3

scaleIn:
  # -- Before an upgrade to a smaller `replicaCount`, a Job removes the members from the cluster, one at a time
  enabled: true
  # -- Time-out for each member
  stepTimeout: 60s
  # -- Time-out of the Job in seconds; the upgrade then fails and no pod is removed. Keep it below helm's `--timeout` (5 minutes), or the Job goes on after
  # helm has given up
  activeDeadlineSeconds: 240
  # -- Confirms a shrink after an upgrade that added members and failed: the number of that revision. The refusal names it
  # ([why](#change-the-number-of-members))
  despiteFailedRevision:
  # -- Confirms that a shrink with Helm 4 after `kubectl scale` runs with `--force-conflicts`: the number of its revision. The refusal names it
  forcedRevision:
  # -- Resources of the Job's pod, and of the Job that generates secrets
  resources:
    requests: {cpu: 10m, memory: 32Mi}

probes:
  startup:
    # -- `/startupz`: the data is loaded and the member listens. The default allows ten minutes, for a long log
    enabled: true
    periodSeconds: 2
    timeoutSeconds: 2
    failureThreshold: 300
  liveness:
    # -- `/livez`: the process responds. Does not depend on other members
    enabled: true
    periodSeconds: 10
    timeoutSeconds: 5
    failureThreshold: 6
  readiness:
    # -- `/readyz`: the member knows a leader, is up to date and is not stopping
    enabled: true
    periodSeconds: 2
    timeoutSeconds: 2
    failureThreshold: 3

podDisruptionBudget:
  # -- Limit how many members may be evicted at the same time, as when nodes are drained
  enabled: true
  # -- Members that may be evicted at the same time. Empty: 1, or 0 if there are fewer than three members and no volumes. One or two members do not
  # serve while one of them moves; `0` forbids that, and their nodes cannot be drained
  maxUnavailable:
  # -- `AlwaysAllow` lets members be evicted that are not ready; otherwise a broken one blocks the drain of its node (Kubernetes 1.27 and later)
  unhealthyPodEvictionPolicy: AlwaysAllow

# -- Put members on different nodes: `soft` if possible, `hard` always, `none`
podAntiAffinityPreset: soft
# -- Affinity of the pods, instead of `podAntiAffinityPreset`
affinity: {}
topologySpread:
  # -- Spread the members over zones
  enabled: true
  # -- Node label that names the zone
  topologyKey: topology.kubernetes.io/zone
  # -- Largest difference in members between two zones
  maxSkew: 1
  # -- ScheduleAnyway or DoNotSchedule
  whenUnsatisfiable: ScheduleAnyway
  # -- `Honor` ignores zones whose nodes have taints that the pods do not tolerate (Kubernetes 1.26 and later)
  nodeTaintsPolicy: Honor
  # -- Further pod labels that must match, for example `controller-revision-hash` (Kubernetes 1.27 and later)
  matchLabelKeys: []
# -- Further topology spread constraints
topologySpreadConstraints: []
# -- Node labels that all pods of the chart need
nodeSelector: {}
# -- Tolerations of all pods
tolerations: []
# -- Priority class of all pods
priorityClassName: ""
# -- Scheduler of all pods
schedulerName: ""
# -- Runtime class of all pods
runtimeClassName: ""
# -- DNS policy of all pods: `ClusterFirst`, `ClusterFirstWithHostNet`, or `None` with servers in `dnsConfig` that know the cluster's services
dnsPolicy: ""
# -- DNS settings of all pods: `nameservers`, `searches`, `options`
dnsConfig: {}
# -- Further lines of `/etc/hosts` in all pods, each `{ip: ADDRESS, hostnames: [NAME]}`
hostAliases: []

# -- Resources of a member. Set no CPU limit: throttling delays heartbeats. Set the memory limit equal to the request: without one a member sizes
# itself for its whole node
resources:
  requests: {cpu: 100m, memory: 256Mi}

# -- Security context of the pods
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
# -- Security context of the containers
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  privileged: false
  capabilities: {drop: [ALL]}
seccomp:
  # -- `RuntimeDefault`, `Localhost` or `Unconfined`. Recent container runtimes deny io_uring in RuntimeDefault; members then use epoll
  # ([docs/io-uring.md](../../docs/io-uring.md)). Namespaces with Pod Security `baseline` or `restricted` refuse Unconfined
  profile: RuntimeDefault
  # -- Profile for `Localhost`: a file below the kubelet's seccomp folder, on every node (`docker/seccomp/io-uring.json` is one)
  localhostProfile: ""

serviceAccount:
  # -- Create a service account
  create: true
  # -- Name of the service account. Empty: the release's full name, or `default` if none is created
  name: ""
  # -- Annotations of the service account
  annotations: {}
rbac:
  # -- Create the Role and RoleBinding that `discovery.mode: kubernetes` needs, and those of the Job that restores, which gets and creates ConfigMaps
  create: true

networkPolicy:
  # -- Create a NetworkPolicy: only members reach port 8090, and members reach only each other, DNS and the API server
  enabled: true
  # -- Who may use the client port 2379, as `from` of a NetworkPolicy. Empty: everybody
  clients: []
  # -- Who may scrape metrics, if `networkPolicy.clients` or `metrics.port` is set
  monitoring: []
  # -- Ports of the DNS servers' pods; `[5353]` on OpenShift
  dnsPorts: [53]
  # -- Ports of the API server, for `discovery.mode: kubernetes`
  apiServerPorts: [443, 6443]
  # -- Further ingress rules
  extraIngress: []
  # -- Further egress rules
  extraEgress: []

metrics:
  # -- A port with only metrics and probes, for example 2381. Probes and monitors then use it, and `networkPolicy.monitoring` reaches no other port
  port:
  serviceMonitor:
    # -- Create a ServiceMonitor (needs the Prometheus operator)
    enabled: false
    # -- Scrape interval
    interval: 30s
    # -- Scrape time-out; empty: the operator's default
    scrapeTimeout: ""
    # -- Labels by which your Prometheus selects monitors
    labels: {}
    relabelings: []
    metricRelabelings: []
  podMonitor:
    # -- Create a PodMonitor, instead of the ServiceMonitor
    enabled: false
    # -- Scrape interval
    interval: 30s
    # -- Scrape time-out; empty: the operator's default
    scrapeTimeout: ""
    # -- Labels by which your Prometheus selects monitors
    labels: {}
    relabelings: []
    metricRelabelings: []
  prometheusRule:
    # -- Create alerts (needs the Prometheus operator)
    enabled: false
    # -- Labels by which your Prometheus selects rules
    labels: {}
    # -- Labels of every alert
    alertLabels: {}
    # -- Names of alerts to leave out
    disabled: []
    # -- URL of the folder with the runbooks, for the annotation `runbook_url`
    runbookUrl: ""
    # -- Further rules
    extraRules: []
  dashboard:
    # -- Create a ConfigMap with the Grafana dashboard, for Grafana's sidecar
    enabled: false
    # -- Labels by which the sidecar finds it
    labels: {grafana_dashboard: "1"}
    # -- Annotations of the ConfigMap, for example a folder
    annotations: {}

# -- Annotations of the pods
podAnnotations: {}
# -- Labels of the pods
podLabels: {}
# -- Further arguments of `whitewater serve`
extraArgs: []
# -- Further environment variables
extraEnv: []
# -- Further sources of environment variables (`envFrom`)
extraEnvFrom: []
# -- Further volumes of the pods
extraVolumes: []
# -- Further volume mounts of the member's container
extraVolumeMounts: []
# -- Further containers of the pods
extraContainers: []
# -- Further init containers
extraInitContainers: []
# -- Further objects, as maps or as text; both may contain templates
extraObjects: []

# -- Changes to the chart's objects, for what has no value of its own. Maps are merged; lists and plain values are replaced
patches:
  # -- For the StatefulSet
  statefulSet: {}
  # -- For the client service
  service: {}
  # -- For the headless service
  headlessService: {}
  # -- For the service of the leader
  leaderService: {}
  # -- For the service of each member
  podServices: {}
  # -- For the PodDisruptionBudget
  podDisruptionBudget: {}
  # -- For the NetworkPolicy
  networkPolicy: {}
  # -- For the ServiceMonitor
  serviceMonitor: {}
  # -- For the PodMonitor
  podMonitor: {}
  # -- For the PrometheusRule
  prometheusRule: {}
  # -- For the ConfigMap with the Grafana dashboard
  dashboard: {}
  # -- For the ConfigMap with the server's options
  configMap: {}
  # -- For the service account
  serviceAccount: {}
  # -- For the Role
  role: {}
  # -- For the RoleBinding
  roleBinding: {}
  # -- For the Job that removes members
  scaleInJob: {}
  # -- For the Deployment of the backup
  backupDeployment: {}
  # -- For the backup's volume claim
  backupClaim: {}
  # -- For the Job that restores
  restoreJob: {}
  # -- For the `metadata` of that Job's service account, Role, RoleBinding and ConfigMap
  restoreMetadata: {}
  # -- For the Job that generates secrets where the chart is rendered without a cluster
  secretsJob: {}
  # -- For cert-manager's Certificates of members and clients
  certificates: {}
  # -- For the pods of `helm test`
  testPods: {}

diagnosticMode:
  # -- Start the containers with `sleep` instead of the server, to inspect the data directories. Needs the image with busybox
  enabled: false

tests:
  # -- Resources of the pods of `helm test`
  resources:
    requests: {cpu: 10m, memory: 32Mi}
