{{/* Pods of earlier versions of the chart read all options from this ConfigMap. While there may be such pods it stays, and what they read at their start stays
     as they know it. The same for a StatefulSet whose volumes a patch replaces and which names it. */}}
{{- define "whitewater.mountsEarlierSettings" -}}
{{- $full := include "whitewater.fullname" (index . 0) -}}
{{- range dig "spec" "template" "spec" "volumes" list (index . 1) }}{{ if eq (dig "configMap" "name" "" .) $full }}true{{ end }}{{ end -}}
{{- end -}}

{{- define "whitewater.earlierConfigMap" -}}
{{- $found := lookup "v1" "ConfigMap" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- $options := dig "data" "config.json" "{}" $found | fromJson -}}
{{- $live := include "whitewater.liveOptions" . | splitList " " -}}
{{- range $key := keys $options }}{{ if has $key $live }}{{ $_ := unset $options $key }}{{ end }}{{ end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "whitewater.metadata" (list . "member" (include "whitewater.fullname" .)) | nindent 2 }}
data:
  config.json: |
    {{- merge (include "whitewater.liveSettings" . | fromJson) $options | toPrettyJson | nindent 4 }}
{{- end -}}

{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- $wanted := include "whitewater.patchedStatefulSet" . | fromYaml -}}
{{- $isUsed := include "whitewater.mountsEarlierSettings" (list . $wanted) -}}
{{- if and $live (lookup "v1" "ConfigMap" (include "whitewater.namespace" .) (include "whitewater.fullname" .)) -}}
{{- $isReplaced := eq (dig "status" "updatedReplicas" 0 $live | int) (int $live.spec.replicas) -}}
{{- $isUsed = or $isUsed (include "whitewater.mountsEarlierSettings" (list . $live)) (not $isReplaced) -}}
{{- end -}}
{{- if $isUsed }}
{{ include "whitewater.patched" (list . "configMap" (include "whitewater.earlierConfigMap" .)) }}
{{- end }}
