{{- define "whitewater.networkPolicy" -}}
{{- $policy := .Values.networkPolicy -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "whitewater.metadata" (list . "member" (include "whitewater.fullname" .)) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "whitewater.selector" (list . "member") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "whitewater.selector" (list . "member") | nindent 14 }}
        {{- if .Values.separatePorts }}
        {{- range list "scale-in" "test" (ternary "" "backup" (empty (.Values.backup).enabled)) (ternary "" "restore" (empty (.Values.restore).from)) | compact }}
        - podSelector:
            matchLabels:
              {{- include "whitewater.selector" (list $ .) | nindent 14 }}
        {{- end }}
        {{- end }}
      ports:
        - {port: 8090, protocol: TCP}
        - {port: 2379, protocol: TCP}
    - ports:
        - {port: 2379, protocol: TCP}
      {{- if $policy.clients }}
      from:
        # The chart's Jobs, the backup, and the pods of helm test.
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: {{ include "whitewater.name" . | quote }}
              app.kubernetes.io/instance: {{ .Release.Name | quote }}
        {{- toYaml (concat $policy.clients (empty .Values.metrics.port | ternary $policy.monitoring list)) | nindent 8 }}
      {{- end }}
    {{- with .Values.metrics.port }}
    - ports:
        - {port: {{ . }}, protocol: TCP}
      {{- with default $policy.clients $policy.monitoring }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- with $policy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    - to:
        - podSelector:
            matchLabels:
              {{- include "whitewater.selector" (list . "member") | nindent 14 }}
      ports:
        - {port: 8090, protocol: TCP}
        - {port: 2379, protocol: TCP}
    - ports:
        {{- range $policy.dnsPorts }}
        - {port: {{ . }}, protocol: UDP}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
    {{- if eq .Values.discovery.mode "kubernetes" }}
    - ports:
        {{- range $policy.apiServerPorts }}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
    {{- end }}
    {{- if (.Values.standby).endpoints }}
    - ports:
        {{- range include "whitewater.sourcePorts" . | fromJsonArray }}
        - {port: {{ int . }}, protocol: TCP}
        {{- end }}
    {{- end }}
    {{- with $policy.extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end -}}
{{- if .Values.networkPolicy.enabled }}
{{ include "whitewater.patched" (list . "networkPolicy" (include "whitewater.networkPolicy" .)) }}
{{- end }}
