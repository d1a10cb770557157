{{/* A first installation that failed is mended by an upgrade: helm deletes the StatefulSet with its pods to put this one without pods into its place, then
     removes that, and makes the real one anew. Left to itself Kubernetes replaces the highest pod first and waits until it is ready, which needs the others. */}}
{{- define "whitewater.replacement" -}}
helm.sh/hook: pre-upgrade
helm.sh/hook-weight: {{ . | quote }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}

{{/* Volumes that are to be others, or that Kubernetes deletes with their StatefulSet, go in the same way; helm waits until no pod uses them. Of this class
     there are no volumes, so that none is made for a moment. */}}
{{- define "whitewater.replacedClaim" -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "whitewater.metadata" (list (index . 0) "member" (index . 1) (include "whitewater.replacement" 1 | fromYaml)) | nindent 2 }}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: whitewater-none
  resources: {requests: {storage: 1Mi}}
{{- end -}}

{{/* The claims of a StatefulSet, in a form that can be compared. */}}
{{- define "whitewater.comparableClaims" -}}
{{- range .spec.volumeClaimTemplates -}}
{{- .metadata.name }} {{ include "whitewater.bytes" .spec.resources.requests.storage }} {{ .spec.storageClassName }} {{ include "whitewater.claimFields" . }};
{{- end -}}
{{- end -}}

{{- if include "whitewater.hasNeverServed" . }}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) }}
{{- $set := include "whitewater.patchedStatefulSet" . | fromYaml }}
{{- $areOthers := ne (include "whitewater.comparableClaims" $live) (include "whitewater.comparableClaims" $set) }}
{{- $_ := set $set.spec "replicas" 0 }}
{{- $_ := include "whitewater.replacement" 0 | fromYaml | set $set.metadata "annotations" }}
{{ toYaml $set }}
{{- if or $areOthers (eq (dig "spec" "persistentVolumeClaimRetentionPolicy" "whenDeleted" "Retain" $live) "Delete") }}
{{- range $pod := include "whitewater.podNames" (list . $live.spec.replicas $live) | fromYamlArray }}
{{- range $live.spec.volumeClaimTemplates }}
{{- $name := printf "%s-%s" .metadata.name $pod }}
{{- if lookup "v1" "PersistentVolumeClaim" (include "whitewater.namespace" $) $name }}
---
{{ include "whitewater.replacedClaim" (list $ $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
