{{/* Where and how often a member is scraped: (list root values-of-the-monitor). */}}
{{- define "whitewater.scrape" -}}
- port: {{ empty (index . 0).Values.metrics.port | ternary "client" "metrics" }}
  path: /metrics
  {{- with index . 1 }}
  interval: {{ .interval }}
  {{- with .scrapeTimeout }}
  scrapeTimeout: {{ . }}
  {{- end }}
  {{- with .relabelings }}
  relabelings:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .metricRelabelings }}
  metricRelabelings:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
{{- end -}}

{{- define "whitewater.serviceMonitor" -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "whitewater.metadata" (list . "monitoring" (include "whitewater.fullname" .) (dict) .Values.metrics.serviceMonitor.labels) | nindent 2 }}
spec:
  # The headless service: members that are not ready are those that one wants to see.
  selector:
    matchLabels:
      {{- include "whitewater.selector" (list . "member") | nindent 6 }}
      whitewater.io/service: headless
  namespaceSelector:
    matchNames: [{{ include "whitewater.namespace" . | quote }}]
  endpoints:
    {{- include "whitewater.scrape" (list . .Values.metrics.serviceMonitor) | nindent 4 }}
{{- end -}}

{{- define "whitewater.podMonitor" -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "whitewater.metadata" (list . "monitoring" (include "whitewater.fullname" .) (dict) .Values.metrics.podMonitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "whitewater.selector" (list . "member") | nindent 6 }}
  namespaceSelector:
    matchNames: [{{ include "whitewater.namespace" . | quote }}]
  podMetricsEndpoints:
    {{- include "whitewater.scrape" (list . .Values.metrics.podMonitor) | nindent 4 }}
{{- end -}}

{{- if .Values.metrics.serviceMonitor.enabled }}
{{ include "whitewater.patched" (list . "serviceMonitor" (include "whitewater.serviceMonitor" .)) }}
{{- end }}
{{- if .Values.metrics.podMonitor.enabled }}
---
{{ include "whitewater.patched" (list . "podMonitor" (include "whitewater.podMonitor" .)) }}
{{- end }}
