{{- define "whitewater.configMap" -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "whitewater.metadata" (list . "member" (include "whitewater.liveSettingsName" .)) | nindent 2 }}
data:
  config.json: |
    {{- include "whitewater.liveSettings" . | nindent 4 }}
  {{- if or (.Values.backup).enabled (.Values.restore).from }}
  # Members without data found no empty cluster by themselves.
  awaitRestore: "true"
  {{- end }}
  {{- if eq .Values.discovery.mode "file" }}
  # Peers that an init container looks for: a majority.
  peers: {{ add (div (int .Values.replicaCount) 2) 1 | toString | quote }}
  {{- end }}
{{- end -}}
{{ include "whitewater.patched" (list . "configMap" (include "whitewater.configMap" .)) }}
