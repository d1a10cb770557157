{{/* An address of each family that the cluster has. */}}
{{- define "whitewater.families" -}}
{{- if semverCompare ">=1.21.0-0" (include "whitewater.kubeVersion" .) }}
  ipFamilyPolicy: PreferDualStack
{{- end }}
{{- end -}}

{{/* A proxy that expects HTTP would not pass TLS on. With users, the chart's hooks and tests depend on TLS. */}}
{{- define "whitewater.clientProtocol" -}}
{{- $all := include "whitewater.credentials" . | fromJson -}}
{{- or $all.clients.certificates $all.clients.refusePlainText $all.auth | empty | ternary "http" "tcp" -}}
{{- end -}}

{{/* (list root type key-of-patches): etcd's port beside service.port. Not on a service that is reached from outside, whose firewall knows one port. */}}
{{- define "whitewater.etcdPort" -}}
{{- $root := index . 0 -}}
{{- $patch := index $root.Values.patches (index . 2) | default dict | dig "spec" dict -}}
{{- if and (eq (default (index . 1) $patch.type) "ClusterIP") (not $patch.externalIPs) (ne (int $root.Values.service.port) 2379) }}
    - {name: etcd-client, port: 2379, targetPort: client, protocol: TCP, appProtocol: {{ include "whitewater.clientProtocol" $root }}}
{{- end }}
{{- end -}}

{{- define "whitewater.headlessService" -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "whitewater.metadata" (list . "member" (include "whitewater.headless" .) .Values.service.headless.annotations (dict "whitewater.io/service" "headless")) | nindent 2 }}
spec:
  clusterIP: None
  # Members have to find each other before any of them is ready.
  publishNotReadyAddresses: true
  {{- include "whitewater.families" . }}
  selector:
    {{- include "whitewater.selector" (list . "member") | nindent 4 }}
  ports:
    - {name: raft, port: 8090, targetPort: raft, protocol: TCP, appProtocol: tcp}
    - {name: client, port: 2379, targetPort: client, protocol: TCP, appProtocol: {{ include "whitewater.clientProtocol" . }}}
    {{- with .Values.metrics.port }}
    - {name: metrics, port: {{ . }}, targetPort: metrics, protocol: TCP, appProtocol: http}
    {{- end }}
{{- end -}}

{{- define "whitewater.clientService" -}}
{{- $service := .Values.service -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "whitewater.metadata" (list . "member" (include "whitewater.fullname" .) $service.annotations (dict "whitewater.io/service" "client")) | nindent 2 }}
spec:
  type: {{ $service.type }}
  {{- include "whitewater.families" . }}
  {{- with $service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  {{- with $service.trafficDistribution }}
  trafficDistribution: {{ . }}
  {{- end }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "whitewater.selector" (list . "member") | nindent 4 }}
  ports:
    - name: client
      port: {{ $service.port }}
      targetPort: client
      protocol: TCP
      appProtocol: {{ include "whitewater.clientProtocol" . }}
      {{- with $service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
    {{- include "whitewater.etcdPort" (list . $service.type "service") }}
{{- end -}}

{{- define "whitewater.leaderService" -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "whitewater.metadata" (list . "member" (printf "%s-leader" (include "whitewater.fullname" .)) .Values.service.leader.annotations (dict "whitewater.io/service" "leader")) | nindent 2 }}
spec:
  type: ClusterIP
  {{- include "whitewater.families" . }}
  selector:
    {{- include "whitewater.selector" (list . "member") | nindent 4 }}
    whitewater.io/role: leader
  ports:
    - {name: client, port: {{ .Values.service.port }}, targetPort: client, protocol: TCP, appProtocol: {{ include "whitewater.clientProtocol" . }}}
    {{- include "whitewater.etcdPort" (list . "ClusterIP" "leaderService") }}
{{- end -}}

{{/* The service of one member: (list root name-of-pod). */}}
{{- define "whitewater.podService" -}}
{{- $root := index . 0 -}}
{{- $service := $root.Values.service -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "whitewater.metadata" (list $root "member" (index . 1) $service.perPod.annotations (dict "whitewater.io/service" "pod")) | nindent 2 }}
spec:
  type: {{ $service.perPod.type }}
  {{- include "whitewater.families" $root }}
  selector:
    {{- include "whitewater.selector" (list $root "member") | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ index . 1 }}
  ports:
    - {name: client, port: {{ $service.port }}, targetPort: client, protocol: TCP, appProtocol: {{ include "whitewater.clientProtocol" $root }}}
    {{- include "whitewater.etcdPort" (list $root $service.perPod.type "podServices") }}
{{- end -}}

{{ include "whitewater.patched" (list . "headlessService" (include "whitewater.headlessService" .)) }}
---
{{ include "whitewater.patched" (list . "service" (include "whitewater.clientService" .)) }}
{{- if .Values.service.leader.enabled }}
---
{{ include "whitewater.patched" (list . "leaderService" (include "whitewater.leaderService" .)) }}
{{- end }}
{{- if .Values.service.perPod.enabled }}
{{- range include "whitewater.podNames" (list . .Values.replicaCount) | fromYamlArray }}
---
{{ include "whitewater.patched" (list $ "podServices" (include "whitewater.podService" (list $ .))) }}
{{- end }}
{{- end }}
