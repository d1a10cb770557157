# Every way to extend the chart at once.
global: {imageRegistry: registry.example.com, imagePullSecrets: [pull-global]}
image: {digest: "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef", pullPolicy: Always, pullSecrets: [pull-own]}
fullnameOverride: kv
commonLabels: {team: orders}
commonAnnotations: {example.com/owner: orders}
replicaCount: 5
bootstrap: {expect: 3}
config: {log_level: debug, preferred_leader_zone: eu-1a, log_budget_bytes: 1GiB, election_timeout_ms: 2000, lease_reads: false}
service: {type: LoadBalancer, port: 2379, nodePort: 32379, loadBalancerSourceRanges: [10.0.0.0/8], externalTrafficPolicy: Local, annotations: {a: b}, perPod: {enabled: true}}
persistence: {size: 50Gi, storageClass: fast, accessModes: [ReadWriteOncePod], annotations: {a: b}, labels: {disk: data}, log: {enabled: true, size: 8Gi, storageClass: fastest}, retention: {whenScaled: Delete}}
updateStrategy: {partition: 2}
probes: {startup: {failureThreshold: 600}, liveness: {enabled: false}}
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: In, values: [nvme]}]}]}}}
topologySpread: {whenUnsatisfiable: DoNotSchedule, matchLabelKeys: [controller-revision-hash]}
topologySpreadConstraints: [{topologyKey: rack, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app.kubernetes.io/name: whitewater}}}]
nodeSelector: {disk: nvme}
tolerations: [{key: dedicated, operator: Exists}]
priorityClassName: high
schedulerName: packing
runtimeClassName: crun
dnsConfig: {options: [{name: ndots, value: "2"}]}
hostAliases: [{ip: 10.3.0.1, hostnames: [bucket.example.com]}]
resources: {requests: {cpu: "1", memory: 2Gi}, limits: {memory: 2Gi}}
networkPolicy: {extraIngress: [{from: [{ipBlock: {cidr: 10.1.0.0/16}}]}], extraEgress: [{to: [{ipBlock: {cidr: 10.2.0.0/16}}]}]}
metrics: {podMonitor: {enabled: true, labels: {release: prometheus}, relabelings: [{action: labeldrop, regex: pod_ip}]}}
podAnnotations: {example.com/pod: "yes"}
podLabels: {tier: data}
extraArgs: [--log-format=text]
extraEnv: [{name: TZ, value: UTC}]
extraEnvFrom: [{configMapRef: {name: more}}]
extraVolumes: [{name: scratch, emptyDir: {}}]
extraVolumeMounts: [{name: scratch, mountPath: /scratch}]
extraContainers: [{name: side, image: side:1, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]
extraInitContainers: [{name: first, image: first:1, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]
extraObjects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}-more"}, data: {a: b}}]
patches:
  statefulSet: {spec: {revisionHistoryLimit: 3, template: {spec: {dnsPolicy: ClusterFirst}}}}
  service: {spec: {internalTrafficPolicy: Cluster}}
