apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater
  namespace: kv
spec:
  egress:
  - ports:
    - port: 8090
      protocol: TCP
    - port: 2379
      protocol: TCP
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: member
          app.kubernetes.io/instance: ww
          app.kubernetes.io/name: whitewater
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: member
          app.kubernetes.io/instance: ww
          app.kubernetes.io/name: whitewater
    ports:
    - port: 8090
      protocol: TCP
    - port: 2379
      protocol: TCP
  - ports:
    - port: 2379
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: ww
      app.kubernetes.io/name: whitewater
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater
  namespace: kv
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: ww
      app.kubernetes.io/name: whitewater
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater-secrets
  namespace: kv
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater
  namespace: kv
---
apiVersion: v1
data:
  config.json: "{\n  \"bootstrap_expect\": 3,\n  \"bootstrap_single\": false\n}"
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater-live
  namespace: kv
---
apiVersion: v1
data:
  whitewater.json: files/dashboard.json
kind: ConfigMap
metadata:
  annotations:
    folder: Databases
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    grafana_dashboard: '1'
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater-dashboard
  namespace: kv
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater-secrets
  namespace: kv
rules:
- apiGroups:
  - ''
  resources:
  - secrets
  verbs:
  - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater-secrets
  namespace: kv
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: ww-whitewater-secrets
subjects:
- kind: ServiceAccount
  name: ww-whitewater-secrets
  namespace: kv
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    whitewater.io/service: headless
  name: ww-whitewater-headless
  namespace: kv
spec:
  clusterIP: None
  ipFamilyPolicy: PreferDualStack
  ports:
  - appProtocol: tcp
    name: raft
    port: 8090
    protocol: TCP
    targetPort: raft
  - appProtocol: http
    name: client
    port: 2379
    protocol: TCP
    targetPort: client
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/name: whitewater
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    whitewater.io/service: client
  name: ww-whitewater
  namespace: kv
spec:
  ipFamilyPolicy: PreferDualStack
  ports:
  - appProtocol: http
    name: client
    port: 8090
    protocol: TCP
    targetPort: client
  - appProtocol: http
    name: etcd-client
    port: 2379
    protocol: TCP
    targetPort: client
  selector:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/name: whitewater
  type: ClusterIP
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    whitewater.io/scale: '{"generation":0,"replicas":3,"revision":1}'
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater
  namespace: kv
spec:
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: ww
      app.kubernetes.io/name: whitewater
  serviceName: ww-whitewater-headless
  template:
    metadata:
      annotations:
        whitewater.io/credentials: '{"secrets":["ww-whitewater-members-a/secret"]}'
      labels:
        app.kubernetes.io/component: member
        app.kubernetes.io/instance: ww
        app.kubernetes.io/name: whitewater
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: member
                  app.kubernetes.io/instance: ww
                  app.kubernetes.io/name: whitewater
              topologyKey: kubernetes.io/hostname
            weight: 100
      automountServiceAccountToken: false
      containers:
      - env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: WHITEWATER_POD_UID
          valueFrom:
            fieldRef:
              fieldPath: metadata.uid
        - name: NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: WHITEWATER_NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: WHITEWATER_ZONE
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['topology.kubernetes.io/zone']
        - name: WHITEWATER_DISCOVERY
          value: dns
        - name: SERVICE_NAME
          value: ww-whitewater-headless
        - name: SERVICE_PORT_NAME
          value: raft
        - name: WHITEWATER_CONFIG
          value: /etc/whitewater/config.json
        - name: WHITEWATER_DATA_DIR
          value: /var/lib/whitewater
        - name: WHITEWATER_LISTEN_CLIENT
          value: :2379
        - name: WHITEWATER_ENDPOINTS
          value: 127.0.0.1:2379
        - name: WHITEWATER_DRAIN_DELAY_MS
          value: '3000'
        - name: WHITEWATER_REJOIN_REMOVED
          value: 'true'
        - name: WHITEWATER_AWAIT_RESTORE
          valueFrom:
            configMapKeyRef:
              key: awaitRestore
              name: ww-whitewater-live
              optional: true
        - name: WHITEWATER_PEER_SECRET_FILE
          value: /etc/whitewater-credentials/ww-whitewater-members-a/secret
        image: whitewater:1
        imagePullPolicy: IfNotPresent
        lifecycle:
          preStop:
            exec:
              command:
              - whitewater
              - drain
              - --timeout
              - 20s
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /livez
            port: raft
            scheme: HTTP
          periodSeconds: 10
          timeoutSeconds: 5
        name: whitewater
        ports:
        - containerPort: 8090
          name: raft
          protocol: TCP
        - containerPort: 2379
          name: client
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /readyz
            port: raft
            scheme: HTTP
          periodSeconds: 2
          timeoutSeconds: 2
        resources:
          requests:
            cpu: 100m
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          privileged: false
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 300
          httpGet:
            path: /startupz
            port: raft
            scheme: HTTP
          periodSeconds: 2
          timeoutSeconds: 2
        volumeMounts:
        - mountPath: /var/lib/whitewater
          name: data
        - mountPath: /etc/whitewater
          name: settings
          readOnly: true
        - mountPath: /etc/whitewater-credentials
          name: whitewater-credentials
          readOnly: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: ww-whitewater
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: member
            app.kubernetes.io/instance: ww
            app.kubernetes.io/name: whitewater
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: ww-whitewater-live
        name: settings
      - name: whitewater-credentials
        projected:
          sources:
          - secret:
              items:
              - key: secret
                path: ww-whitewater-members-a/secret
              name: ww-whitewater-members-a
  updateStrategy:
    rollingUpdate:
      partition: 0
    type: RollingUpdate
  volumeClaimTemplates:
  - metadata:
      labels:
        app.kubernetes.io/component: member
        app.kubernetes.io/instance: ww
        app.kubernetes.io/name: whitewater
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater-secrets-f1458238
  namespace: kv
spec:
  template:
    metadata:
      labels:
        app.kubernetes.io/component: secrets
        app.kubernetes.io/instance: ww
        app.kubernetes.io/name: whitewater
    spec:
      automountServiceAccountToken: true
      containers:
      - args:
        - create-secret
        - ww-whitewater-members-a
        - --label=app.kubernetes.io/name=whitewater
        - --label=whitewater.io/release=ww
        image: whitewater:1
        imagePullPolicy: IfNotPresent
        name: create-0
        resources:
          requests:
            cpu: 10m
            memory: 32Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          privileged: false
          readOnlyRootFilesystem: true
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: ww-whitewater-secrets
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    release: prometheus
  name: ww-whitewater
  namespace: kv
spec:
  groups:
  - name: ww-whitewater
    rules:
    - alert: WhitewaterMemberDown
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterMemberDown.md
        summary: Member {{ $labels.pod }} does not answer
      expr: up{namespace="kv",pod=~"ww-whitewater-[0-9]+"} == 0
      for: 3m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterMembersMissing
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterMembersMissing.md
        summary: Only {{ $value }} of 3 members answer
      expr: (count(up{namespace="kv",pod=~"ww-whitewater-[0-9]+"} == 1) or vector(0)) < 3
      for: 10m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterInsufficientMembers
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterInsufficientMembers.md
        summary: Only {{ $value }} of 3 members answer, which is no majority; writes stand still
      expr: (count(up{namespace="kv",pod=~"ww-whitewater-[0-9]+"} == 1) or vector(0)) < 2
      for: 1m
      labels:
        namespace: kv
        release: ww
        severity: critical
        team: storage
    - alert: WhitewaterNoLeader
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterNoLeader.md
        summary: No member knows a leader; writes stand still
      expr: max by (namespace) (etcd_server_has_leader{namespace="kv",pod=~"ww-whitewater-[0-9]+"}) == 0
      for: 1m
      labels:
        namespace: kv
        release: ww
        severity: critical
        team: storage
    - alert: WhitewaterMemberWithoutLeader
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterMemberWithoutLeader.md
        summary: Member {{ $labels.pod }} knows no leader
      expr: etcd_server_has_leader{namespace="kv",pod=~"ww-whitewater-[0-9]+"} == 0
      for: 3m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterSeveralLeaders
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterSeveralLeaders.md
        summary: '{{ $value }} members say that they lead: there may be two clusters'
      expr: sum by (namespace) (etcd_server_is_leader{namespace="kv",pod=~"ww-whitewater-[0-9]+"}) > 1
      for: 2m
      labels:
        namespace: kv
        release: ww
        severity: critical
        team: storage
    - alert: WhitewaterManyLeaderChanges
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterManyLeaderChanges.md
        summary: The leader changed {{ $value | humanize }} times in 15 minutes
      expr: max by (namespace) (increase(etcd_server_leader_changes_seen_total{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[15m])) > 4
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterLearnersWithoutVote
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterLearnersWithoutVote.md
        summary: '{{ $value }} members are learners and get no vote'
      expr: sum by (namespace) (etcd_server_is_learner{namespace="kv",pod=~"ww-whitewater-[0-9]+"}) > 0
      for: 15m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterMemberBehind
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterMemberBehind.md
        summary: Member {{ $labels.pod }} is {{ $value }} entries behind
      expr: max by (namespace) (etcd_server_proposals_committed_total{namespace="kv",pod=~"ww-whitewater-[0-9]+"}) - on (namespace) group_right () etcd_server_proposals_applied_total{namespace="kv",pod=~"ww-whitewater-[0-9]+"}
        > 5000
      for: 10m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterFailedProposals
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterFailedProposals.md
        summary: '{{ $value | humanize }} writes failed in 15 minutes'
      expr: sum by (namespace) (increase(etcd_server_proposals_failed_total{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[15m])) > 5
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterPendingProposals
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterPendingProposals.md
        summary: '{{ $value }} writes wait for their commit'
      expr: max by (namespace) (etcd_server_proposals_pending{namespace="kv",pod=~"ww-whitewater-[0-9]+"}) > 2000
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterRequestsRefused
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterRequestsRefused.md
        summary: Requests are refused because a queue is full
      expr: sum by (namespace) (rate(whitewater_requests_refused_total{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[5m])) > 0.1
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterConnectionsRefused
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterConnectionsRefused.md
        summary: Connections of clients are refused because there are too many
      expr: sum by (namespace) (rate(whitewater_connections_refused_total{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[5m])) > 0
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterSlowLogWrites
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterSlowLogWrites.md
        summary: The slowest hundredth of the durable writes of {{ $labels.pod }} takes {{ $value | humanizeDuration }}
      expr: histogram_quantile(0.99, sum by (namespace, pod, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[5m])))
        > 0.5
      for: 10m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterVerySlowLogWrites
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterVerySlowLogWrites.md
        summary: The slowest hundredth of the durable writes of {{ $labels.pod }} takes {{ $value | humanizeDuration }}
      expr: histogram_quantile(0.99, sum by (namespace, pod, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[5m])))
        > 1
      for: 10m
      labels:
        namespace: kv
        release: ww
        severity: critical
        team: storage
    - alert: WhitewaterSlowStoreCommits
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterSlowStoreCommits.md
        summary: The slowest hundredth of the store's commits of {{ $labels.pod }} takes {{ $value | humanizeDuration }}
      expr: histogram_quantile(0.99, sum by (namespace, pod, le) (rate(etcd_disk_backend_commit_duration_seconds_bucket{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[5m])))
        > 0.25
      for: 10m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterDiskStalls
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterDiskStalls.md
        summary: The disk of {{ $labels.pod }} stood still
      expr: increase(whitewater_disk_stalls_total{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[10m]) > 0
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterEventLoopStalls
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterEventLoopStalls.md
        summary: Member {{ $labels.pod }} got no CPU for half an election time-out, again and again
      expr: increase(whitewater_event_loop_stalls_total{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[15m]) > 3
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterSlowPeers
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterSlowPeers.md
        summary: '{{ $labels.pod }} waits {{ $value | humanizeDuration }} for answers of member {{ $labels.To }}'
      expr: histogram_quantile(0.99, sum by (namespace, pod, To, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[5m])))
        > 0.15
      for: 10m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterSnapshotsFail
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterSnapshotsFail.md
        summary: Snapshots for members that are far behind end early
      expr: sum by (namespace) (increase(whitewater_snapshots_failed_total{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[30m])) > 3
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterLogFillsUp
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterLogFillsUp.md
        summary: The log of {{ $labels.pod }} has used {{ $value | humanizePercentage }} of its budget
      expr: whitewater_log_segments_used{namespace="kv",pod=~"ww-whitewater-[0-9]+"} / whitewater_log_segments_limit{namespace="kv",pod=~"ww-whitewater-[0-9]+"} >
        0.8
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterLogFull
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterLogFull.md
        summary: The log of {{ $labels.pod }} is full; writes are refused
      expr: whitewater_log_segments_used{namespace="kv",pod=~"ww-whitewater-[0-9]+"} / whitewater_log_segments_limit{namespace="kv",pod=~"ww-whitewater-[0-9]+"} >
        0.95
      for: 1m
      labels:
        namespace: kv
        release: ww
        severity: critical
        team: storage
    - alert: WhitewaterDataVolumeFillsUp
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterDataVolumeFillsUp.md
        summary: The data volume of {{ $labels.pod }} has only {{ $value | humanizePercentage }} free
      expr: whitewater_data_volume_free_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+"} / whitewater_data_volume_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+"}
        < 0.15
      for: 15m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterDataVolumeFull
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterDataVolumeFull.md
        summary: The data volume of {{ $labels.pod }} is nearly full, with {{ $value | humanizePercentage }} free; writes will be refused
      expr: whitewater_data_volume_free_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+"} / whitewater_data_volume_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+"}
        < 0.05 or whitewater_data_volume_free_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+"} / whitewater_data_volume_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+"}
        and whitewater_data_volume_free_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+"} < 134217728
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: critical
        team: storage
    - alert: WhitewaterQuotaFillsUp
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterQuotaFillsUp.md
        summary: The store of {{ $labels.pod }} has used {{ $value | humanizePercentage }} of its quota; at 100% writes are refused
      expr: etcd_mvcc_db_total_size_in_use_in_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+"} / etcd_server_quota_backend_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+"}
        > 0.9 and etcd_server_quota_backend_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+"} < whitewater_data_volume_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+"}
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterIndexFillsUp
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterIndexFillsUp.md
        summary: The index of {{ $labels.pod }} has used {{ $value | humanizePercentage }} of its memory; at 100% writes are refused
      expr: whitewater_memory_share_used_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+",share="index"} / whitewater_memory_share_limit_bytes{namespace="kv",pod=~"ww-whitewater-[0-9]+",share="index"}
        > 0.8
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterHistoryUnattended
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterHistoryUnattended.md
        summary: Nobody compacts the history that {{ $labels.pod }} keeps, and it grows with each write
      expr: whitewater_history_unattended{namespace="kv",pod=~"ww-whitewater-[0-9]+"} == 1
      for: 1h
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterFileDescriptorsRunOut
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterFileDescriptorsRunOut.md
        summary: Member {{ $labels.pod }} has used {{ $value | humanizePercentage }} of its file descriptors
      expr: process_open_fds{namespace="kv",pod=~"ww-whitewater-[0-9]+"} / process_max_fds{namespace="kv",pod=~"ww-whitewater-[0-9]+"} > 0.8
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterDiscoveryStale
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterDiscoveryStale.md
        summary: Discovery of {{ $labels.pod }} had its last good answer {{ $value | humanizeDuration }} ago
      expr: whitewater_discovery_stale_seconds{namespace="kv",pod=~"ww-whitewater-[0-9]+"} > 600
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterConfigInvalid
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterConfigInvalid.md
        summary: 'Member {{ $labels.pod }} cannot start again: its options file has a mistake'
      expr: whitewater_config_invalid{namespace="kv",pod=~"ww-whitewater-[0-9]+"} == 1
      for: 5m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterCertificateExpires
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterCertificateExpires.md
        summary: The certificate that clients of {{ $labels.pod }} see expires in {{ $value | humanizeDuration }}
      expr: (whitewater_certificate_expires_timestamp_seconds{namespace="kv",pod=~"ww-whitewater-[0-9]+"} > 0) - time() < 21 * 86400
      for: 1h
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterPeerCertificateExpires
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterPeerCertificateExpires.md
        summary: The certificate that {{ $labels.pod }} shows to other members expires in {{ $value | humanizeDuration }}
      expr: (whitewater_peer_certificate_expires_timestamp_seconds{namespace="kv",pod=~"ww-whitewater-[0-9]+"} > 0) - time() < 21 * 86400
      for: 1h
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterPeersOpen
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterPeersOpen.md
        summary: '{{ $value }} members have a secret or certificate, but the cluster is still open to members without one'
      expr: count by (namespace) (whitewater_peer_tls_enabled{namespace="kv",pod=~"ww-whitewater-[0-9]+"} == 1 and whitewater_peers_closed{namespace="kv",pod=~"ww-whitewater-[0-9]+"}
        == 0) > 0
      for: 90m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterBackupTooOld
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterBackupTooOld.md
        summary: The continuous backup stands still; newer writes would be lost with the volumes
      expr: time() - max by (namespace) (whitewater_backup_verified_timestamp_seconds{namespace="kv",pod=~"ww-whitewater-[0-9]+"} >= 1) > 300
      for: 15m
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterRestarts
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterRestarts.md
        summary: Member {{ $labels.pod }} was started again and again
      expr: changes(process_start_time_seconds{namespace="kv",pod=~"ww-whitewater-[0-9]+"}[30m]) > 2
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - alert: WhitewaterVersionsDiffer
      annotations:
        runbook_url: https://example.com/runbooks/WhitewaterVersionsDiffer.md
        summary: Members run {{ $value }} different versions for an hour
      expr: count by (namespace) (count by (namespace, version) (whitewater_build_info{namespace="kv",pod=~"ww-whitewater-[0-9]+"})) > 1
      for: 1h
      labels:
        namespace: kv
        release: ww
        severity: warning
        team: storage
    - expr: count(up{job="whitewater"} == 1)
      record: whitewater:members:up
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    release: prometheus
  name: ww-whitewater
  namespace: kv
spec:
  endpoints:
  - interval: 30s
    path: /metrics
    port: client
    scrapeTimeout: 10s
  namespaceSelector:
    matchNames:
    - kv
  selector:
    matchLabels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: ww
      app.kubernetes.io/name: whitewater
      whitewater.io/service: headless
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '1'
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater-test-write-read
  namespace: kv
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - del
    - helm-test/ww/1
    env:
    - name: WHITEWATER_ENDPOINTS
      value: ww-whitewater.kv.svc:8090
    - name: WHITEWATER_PEER_SECRET_FILE
      value: /etc/whitewater-credentials/ww-whitewater-members-a/secret
    image: whitewater:1
    imagePullPolicy: IfNotPresent
    name: delete
    resources:
      requests:
        cpu: 10m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      privileged: false
      readOnlyRootFilesystem: true
    volumeMounts:
    - mountPath: /etc/whitewater-credentials
      name: whitewater-credentials
      readOnly: true
  enableServiceLinks: false
  initContainers:
  - args:
    - put
    - helm-test/ww/1
    - written by helm test of revision 1
    env:
    - name: WHITEWATER_ENDPOINTS
      value: ww-whitewater.kv.svc:8090
    - name: WHITEWATER_PEER_SECRET_FILE
      value: /etc/whitewater-credentials/ww-whitewater-members-a/secret
    image: whitewater:1
    imagePullPolicy: IfNotPresent
    name: write
    resources:
      requests:
        cpu: 10m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      privileged: false
      readOnlyRootFilesystem: true
    volumeMounts:
    - mountPath: /etc/whitewater-credentials
      name: whitewater-credentials
      readOnly: true
  - args:
    - get
    - helm-test/ww/1
    - --expect
    - written by helm test of revision 1
    env:
    - name: WHITEWATER_ENDPOINTS
      value: ww-whitewater.kv.svc:8090
    - name: WHITEWATER_PEER_SECRET_FILE
      value: /etc/whitewater-credentials/ww-whitewater-members-a/secret
    image: whitewater:1
    imagePullPolicy: IfNotPresent
    name: read
    resources:
      requests:
        cpu: 10m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      privileged: false
      readOnlyRootFilesystem: true
    volumeMounts:
    - mountPath: /etc/whitewater-credentials
      name: whitewater-credentials
      readOnly: true
  restartPolicy: Never
  securityContext:
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  volumes:
  - name: whitewater-credentials
    projected:
      sources:
      - secret:
          items:
          - key: secret
            path: ww-whitewater-members-a/secret
          name: ww-whitewater-members-a
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '2'
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater-test-members
  namespace: kv
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - doctor
    - --members=3
    - --timeout=30s
    env:
    - name: WHITEWATER_ENDPOINTS
      value: ww-whitewater-0.ww-whitewater-headless.kv.svc:2379,ww-whitewater-1.ww-whitewater-headless.kv.svc:2379,ww-whitewater-2.ww-whitewater-headless.kv.svc:2379
    - name: WHITEWATER_PEER_SECRET_FILE
      value: /etc/whitewater-credentials/ww-whitewater-members-a/secret
    image: whitewater:1
    imagePullPolicy: IfNotPresent
    name: doctor
    resources:
      requests:
        cpu: 10m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      privileged: false
      readOnlyRootFilesystem: true
    volumeMounts:
    - mountPath: /etc/whitewater-credentials
      name: whitewater-credentials
      readOnly: true
  enableServiceLinks: false
  restartPolicy: Never
  securityContext:
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  volumes:
  - name: whitewater-credentials
    projected:
      sources:
      - secret:
          items:
          - key: secret
            path: ww-whitewater-members-a/secret
          name: ww-whitewater-members-a
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '3'
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
  name: ww-whitewater-test-discovery
  namespace: kv
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - discover
    - --method=dns
    - --min=3
    - --timeout=30s
    env:
    - name: SERVICE_NAME
      value: ww-whitewater-headless
    - name: SERVICE_PORT_NAME
      value: raft
    - name: NAMESPACE
      value: kv
    - name: WHITEWATER_PEER_SECRET_FILE
      value: /etc/whitewater-credentials/ww-whitewater-members-a/secret
    image: whitewater:1
    imagePullPolicy: IfNotPresent
    name: discover
    resources:
      requests:
        cpu: 10m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      privileged: false
      readOnlyRootFilesystem: true
    volumeMounts:
    - mountPath: /etc/whitewater-credentials
      name: whitewater-credentials
      readOnly: true
  enableServiceLinks: false
  restartPolicy: Never
  securityContext:
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  volumes:
  - name: whitewater-credentials
    projected:
      sources:
      - secret:
          items:
          - key: secret
            path: ww-whitewater-members-a/secret
          name: ww-whitewater-members-a
