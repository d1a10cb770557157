{{- define "whitewater.role" -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "whitewater.metadata" (list . "member" (include "whitewater.fullname" .)) | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
  # How many members there should be: for founding, and for a pod to know that it is scaled away and not restarted.
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ include "whitewater.fullname" . }}]
    verbs: [get]
  {{- if .Values.service.leader.enabled }}
  # The label whitewater.io/role of the own pods, and of no others; also of pods that `kubectl scale` adds.
  - apiGroups: [""]
    resources: [pods]
    resourceNames:
      {{- include "whitewater.podNames" (list . (max 16 .Values.replicaCount)) | nindent 6 }}
    verbs: [patch]
  {{- end }}
{{- end -}}

{{- define "whitewater.roleBinding" -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "whitewater.metadata" (list . "member" (include "whitewater.fullname" .)) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "whitewater.fullname" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "whitewater.serviceAccountName" . }}
    namespace: {{ include "whitewater.namespace" . | quote }}
{{- end -}}

{{- if and (eq .Values.discovery.mode "kubernetes") .Values.rbac.create }}
{{ include "whitewater.patched" (list . "role" (include "whitewater.role" .)) }}
---
{{ include "whitewater.patched" (list . "roleBinding" (include "whitewater.roleBinding" .)) }}
{{- end }}
