# etcd in the shape of the chart's members: the same resources, volumes, spreading, probes' periods and grace; otherwise at its defaults.
# IMAGE and NAMESPACE are filled in by bench.py.
apiVersion: v1
kind: Service
metadata:
  name: etcd-headless
  labels: {app: etcd}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: etcd}
  ports:
    - {name: peer, port: 2380}
    - {name: client, port: 2379}
---
apiVersion: v1
kind: Service
metadata:
  name: etcd
  labels: {app: etcd}
spec:
  selector: {app: etcd}
  ports:
    - {name: client, port: 2379}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: etcd
  labels: {app: etcd}
spec:
  replicas: 3
  serviceName: etcd-headless
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app: etcd}
  template:
    metadata:
      labels: {app: etcd}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: etcd}
      containers:
        - name: etcd
          image: "IMAGE"
          imagePullPolicy: IfNotPresent
          command: [etcd]
          args:
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/etcd/data
            - --listen-peer-urls=http://0.0.0.0:2380
            - --listen-client-urls=http://0.0.0.0:2379
            - --initial-advertise-peer-urls=http://$(POD_NAME).etcd-headless.NAMESPACE.svc:2380
            - --advertise-client-urls=http://$(POD_NAME).etcd-headless.NAMESPACE.svc:2379
            - --initial-cluster=etcd-0=http://etcd-0.etcd-headless.NAMESPACE.svc:2380,etcd-1=http://etcd-1.etcd-headless.NAMESPACE.svc:2380,etcd-2=http://etcd-2.etcd-headless.NAMESPACE.svc:2380
            - --initial-cluster-state=new
            - --log-level=warn
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          ports:
            - {name: peer, containerPort: 2380}
            - {name: client, containerPort: 2379}
          startupProbe:
            httpGet: {path: /health, port: client}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          readinessProbe:
            httpGet: {path: /health, port: client}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            requests: {cpu: 100m, memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            privileged: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {app: etcd}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
