apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: ww
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: whitewater
    app.kubernetes.io/part-of: whitewater
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
  name: ww-whitewater-live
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
    app.kubernetes.io/version: $appVersion
    helm.sh/chart: whitewater-$version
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
