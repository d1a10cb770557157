apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
  name: kv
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
  - to:
    - ipBlock:
        cidr: 10.2.0.0/16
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
  - from:
    - ipBlock:
        cidr: 10.1.0.0/16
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
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
  name: kv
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
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
  name: kv-secrets
  namespace: kv
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
  name: kv
  namespace: kv
---
apiVersion: v1
data:
  config.json: "{\n  \"bootstrap_expect\": 5,\n  \"bootstrap_single\": false,\n  \"log_level\": \"debug\",\n  \"preferred_leader_zone\": \"eu-1a\"\n}"
kind: ConfigMap
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
  name: kv-live
  namespace: kv
---
apiVersion: v1
data:
  a: b
kind: ConfigMap
metadata:
  name: ww-more
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
  name: kv-secrets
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
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
  name: kv-secrets
  namespace: kv
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: kv-secrets
subjects:
- kind: ServiceAccount
  name: kv-secrets
  namespace: kv
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
    whitewater.io/service: headless
  name: kv-headless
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
  annotations:
    a: b
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
    whitewater.io/service: client
  name: kv
  namespace: kv
spec:
  externalTrafficPolicy: Local
  internalTrafficPolicy: Cluster
  ipFamilyPolicy: PreferDualStack
  loadBalancerSourceRanges:
  - 10.0.0.0/8
  ports:
  - appProtocol: http
    name: client
    nodePort: 32379
    port: 2379
    protocol: TCP
    targetPort: client
  selector:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/name: whitewater
  type: LoadBalancer
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
    whitewater.io/service: pod
  name: kv-0
  namespace: kv
spec:
  ipFamilyPolicy: PreferDualStack
  ports:
  - appProtocol: http
    name: client
    port: 2379
    protocol: TCP
    targetPort: client
  selector:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/name: whitewater
    statefulset.kubernetes.io/pod-name: kv-0
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
    whitewater.io/service: pod
  name: kv-1
  namespace: kv
spec:
  ipFamilyPolicy: PreferDualStack
  ports:
  - appProtocol: http
    name: client
    port: 2379
    protocol: TCP
    targetPort: client
  selector:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/name: whitewater
    statefulset.kubernetes.io/pod-name: kv-1
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
    whitewater.io/service: pod
  name: kv-2
  namespace: kv
spec:
  ipFamilyPolicy: PreferDualStack
  ports:
  - appProtocol: http
    name: client
    port: 2379
    protocol: TCP
    targetPort: client
  selector:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/name: whitewater
    statefulset.kubernetes.io/pod-name: kv-2
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
    whitewater.io/service: pod
  name: kv-3
  namespace: kv
spec:
  ipFamilyPolicy: PreferDualStack
  ports:
  - appProtocol: http
    name: client
    port: 2379
    protocol: TCP
    targetPort: client
  selector:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/name: whitewater
    statefulset.kubernetes.io/pod-name: kv-3
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
    whitewater.io/service: pod
  name: kv-4
  namespace: kv
spec:
  ipFamilyPolicy: PreferDualStack
  ports:
  - appProtocol: http
    name: client
    port: 2379
    protocol: TCP
    targetPort: client
  selector:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/name: whitewater
    statefulset.kubernetes.io/pod-name: kv-4
  type: ClusterIP
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    example.com/owner: orders
    whitewater.io/scale: '{"generation":0,"replicas":5,"revision":1}'
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
  name: kv
  namespace: kv
spec:
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Delete
  podManagementPolicy: Parallel
  replicas: 5
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: ww
      app.kubernetes.io/name: whitewater
  serviceName: kv-headless
  template:
    metadata:
      annotations:
        example.com/owner: orders
        example.com/pod: 'yes'
        whitewater.io/credentials: '{"secrets":["kv-members-a/secret"]}'
      labels:
        app.kubernetes.io/component: member
        app.kubernetes.io/instance: ww
        app.kubernetes.io/name: whitewater
        team: orders
        tier: data
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: disk
                operator: In
                values:
                - nvme
      automountServiceAccountToken: false
      containers:
      - args:
        - serve
        - --log-format=text
        env:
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
          value: kv-headless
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
              name: kv-live
              optional: true
        - name: WHITEWATER_PEER_SECRET_FILE
          value: /etc/whitewater-credentials/kv-members-a/secret
        - name: WHITEWATER_ELECTION_TIMEOUT_MS
          value: '2000'
        - name: WHITEWATER_LEASE_READS
          value: 'false'
        - name: WHITEWATER_LOG_BUDGET_BYTES
          value: 1GiB
        - name: TZ
          value: UTC
        envFrom:
        - configMapRef:
            name: more
        image: registry.example.com/whitewater@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
        imagePullPolicy: Always
        lifecycle:
          preStop:
            exec:
              command:
              - whitewater
              - drain
              - --timeout
              - 20s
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
          limits:
            memory: 2Gi
          requests:
            cpu: '1'
            memory: 2Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          privileged: false
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 600
          httpGet:
            path: /startupz
            port: raft
            scheme: HTTP
          periodSeconds: 2
          timeoutSeconds: 2
        volumeMounts:
        - mountPath: /var/lib/whitewater
          name: data
        - mountPath: /var/lib/whitewater/log
          name: log
        - mountPath: /etc/whitewater
          name: settings
          readOnly: true
        - mountPath: /etc/whitewater-credentials
          name: whitewater-credentials
          readOnly: true
        - mountPath: /scratch
          name: scratch
      - image: side:1
        name: side
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
      dnsConfig:
        options:
        - name: ndots
          value: '2'
      dnsPolicy: ClusterFirst
      enableServiceLinks: false
      hostAliases:
      - hostnames:
        - bucket.example.com
        ip: 10.3.0.1
      imagePullSecrets:
      - name: pull-global
      - name: pull-own
      initContainers:
      - image: first:1
        name: first
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
      nodeSelector:
        disk: nvme
      priorityClassName: high
      runtimeClassName: crun
      schedulerName: packing
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: kv
      terminationGracePeriodSeconds: 60
      tolerations:
      - key: dedicated
        operator: Exists
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: member
            app.kubernetes.io/instance: ww
            app.kubernetes.io/name: whitewater
        matchLabelKeys:
        - controller-revision-hash
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
      - labelSelector:
          matchLabels:
            app.kubernetes.io/name: whitewater
        maxSkew: 1
        topologyKey: rack
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: kv-live
        name: settings
      - emptyDir: {}
        name: scratch
      - name: whitewater-credentials
        projected:
          sources:
          - secret:
              items:
              - key: secret
                path: kv-members-a/secret
              name: kv-members-a
  updateStrategy:
    rollingUpdate:
      partition: 2
    type: RollingUpdate
  volumeClaimTemplates:
  - metadata:
      annotations:
        a: b
      labels:
        app.kubernetes.io/component: member
        app.kubernetes.io/instance: ww
        app.kubernetes.io/name: whitewater
        disk: data
      name: data
    spec:
      accessModes:
      - ReadWriteOncePod
      resources:
        requests:
          storage: 50Gi
      storageClassName: fast
  - metadata:
      annotations:
        a: b
      labels:
        app.kubernetes.io/component: member
        app.kubernetes.io/instance: ww
        app.kubernetes.io/name: whitewater
        disk: data
      name: log
    spec:
      accessModes:
      - ReadWriteOncePod
      resources:
        requests:
          storage: 8Gi
      storageClassName: fastest
---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    team: orders
  name: kv-secrets-36b46161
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
        - kv-members-a
        - --label=app.kubernetes.io/name=whitewater
        - --label=team=orders
        - --label=whitewater.io/release=ww
        image: registry.example.com/whitewater@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
        imagePullPolicy: Always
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
      dnsConfig:
        options:
        - name: ndots
          value: '2'
      enableServiceLinks: false
      hostAliases:
      - hostnames:
        - bucket.example.com
        ip: 10.3.0.1
      imagePullSecrets:
      - name: pull-global
      - name: pull-own
      nodeSelector:
        disk: nvme
      priorityClassName: high
      restartPolicy: Never
      runtimeClassName: crun
      schedulerName: packing
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: kv-secrets
      tolerations:
      - key: dedicated
        operator: Exists
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: whitewater-0.5.0
    release: prometheus
    team: orders
  name: kv
  namespace: kv
spec:
  namespaceSelector:
    matchNames:
    - kv
  podMetricsEndpoints:
  - interval: 30s
    path: /metrics
    port: client
    relabelings:
    - action: labeldrop
      regex: pod_ip
  selector:
    matchLabels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: ww
      app.kubernetes.io/name: whitewater
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    example.com/owner: orders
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
    team: orders
  name: kv-test-write-read
  namespace: kv
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - del
    - helm-test/ww/1
    env:
    - name: WHITEWATER_ENDPOINTS
      value: kv.kv.svc:2379
    - name: WHITEWATER_PEER_SECRET_FILE
      value: /etc/whitewater-credentials/kv-members-a/secret
    image: registry.example.com/whitewater@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    imagePullPolicy: Always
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
  dnsConfig:
    options:
    - name: ndots
      value: '2'
  enableServiceLinks: false
  hostAliases:
  - hostnames:
    - bucket.example.com
    ip: 10.3.0.1
  imagePullSecrets:
  - name: pull-global
  - name: pull-own
  initContainers:
  - args:
    - put
    - helm-test/ww/1
    - written by helm test of revision 1
    env:
    - name: WHITEWATER_ENDPOINTS
      value: kv.kv.svc:2379
    - name: WHITEWATER_PEER_SECRET_FILE
      value: /etc/whitewater-credentials/kv-members-a/secret
    image: registry.example.com/whitewater@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    imagePullPolicy: Always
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
      value: kv.kv.svc:2379
    - name: WHITEWATER_PEER_SECRET_FILE
      value: /etc/whitewater-credentials/kv-members-a/secret
    image: registry.example.com/whitewater@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    imagePullPolicy: Always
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
  nodeSelector:
    disk: nvme
  priorityClassName: high
  restartPolicy: Never
  runtimeClassName: crun
  schedulerName: packing
  securityContext:
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  tolerations:
  - key: dedicated
    operator: Exists
  volumes:
  - name: whitewater-credentials
    projected:
      sources:
      - secret:
          items:
          - key: secret
            path: kv-members-a/secret
          name: kv-members-a
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    example.com/owner: orders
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
    team: orders
  name: kv-test-members
  namespace: kv
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - doctor
    - --members=5
    - --timeout=30s
    env:
    - name: WHITEWATER_ENDPOINTS
      value: kv-0.kv-headless.kv.svc:2379,kv-1.kv-headless.kv.svc:2379,kv-2.kv-headless.kv.svc:2379,kv-3.kv-headless.kv.svc:2379,kv-4.kv-headless.kv.svc:2379
    - name: WHITEWATER_PEER_SECRET_FILE
      value: /etc/whitewater-credentials/kv-members-a/secret
    image: registry.example.com/whitewater@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    imagePullPolicy: Always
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
  dnsConfig:
    options:
    - name: ndots
      value: '2'
  enableServiceLinks: false
  hostAliases:
  - hostnames:
    - bucket.example.com
    ip: 10.3.0.1
  imagePullSecrets:
  - name: pull-global
  - name: pull-own
  nodeSelector:
    disk: nvme
  priorityClassName: high
  restartPolicy: Never
  runtimeClassName: crun
  schedulerName: packing
  securityContext:
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  tolerations:
  - key: dedicated
    operator: Exists
  volumes:
  - name: whitewater-credentials
    projected:
      sources:
      - secret:
          items:
          - key: secret
            path: kv-members-a/secret
          name: kv-members-a
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    example.com/owner: orders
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
    team: orders
  name: kv-test-discovery
  namespace: kv
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - discover
    - --method=dns
    - --min=5
    - --timeout=30s
    env:
    - name: SERVICE_NAME
      value: kv-headless
    - name: SERVICE_PORT_NAME
      value: raft
    - name: NAMESPACE
      value: kv
    - name: WHITEWATER_PEER_SECRET_FILE
      value: /etc/whitewater-credentials/kv-members-a/secret
    image: registry.example.com/whitewater@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    imagePullPolicy: Always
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
  dnsConfig:
    options:
    - name: ndots
      value: '2'
  enableServiceLinks: false
  hostAliases:
  - hostnames:
    - bucket.example.com
    ip: 10.3.0.1
  imagePullSecrets:
  - name: pull-global
  - name: pull-own
  nodeSelector:
    disk: nvme
  priorityClassName: high
  restartPolicy: Never
  runtimeClassName: crun
  schedulerName: packing
  securityContext:
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  tolerations:
  - key: dedicated
    operator: Exists
  volumes:
  - name: whitewater-credentials
    projected:
      sources:
      - secret:
          items:
          - key: secret
            path: kv-members-a/secret
          name: kv-members-a
