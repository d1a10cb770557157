{{/* helm compares with the last revision that succeeded. So it never takes back what only a failed one has added to the StatefulSet, and a mistake would outlast its
     correction. The chart does it for the fields of the pods and for the member's variables; elements of other lists, such as volumes, need `helm rollback`. */}}

{{/* The StatefulSet as it is, where the last revision has failed; else nothing. */}}
{{- define "whitewater.leftByFailure" -}}
{{- if and (eq (include "whitewater.revisionStatus" (list . (sub .Release.Revision 1))) "failed") (not (include "whitewater.hasNeverServed" .)) -}}
{{- lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) | toJson -}}
{{- else }}{}{{ end -}}
{{- end -}}

{{/* (list root StatefulSet): with null, which deletes, for what the pods have and are not to have. What Kubernetes itself has added it adds again. */}}
{{- define "whitewater.withoutLeftovers" -}}
{{- $set := index . 1 | fromYaml -}}
{{- $wanted := $set.spec.template.spec -}}
{{- range $key, $value := include "whitewater.leftByFailure" (index . 0) | fromJson | dig "spec" "template" "spec" dict -}}
{{- if not (hasKey $wanted $key) }}{{ $_ := set $wanted $key nil }}{{ end -}}
{{- end -}}
{{- toYaml $set -}}
{{- end -}}

{{/* Such variables are emptied, which the server takes for not set, and stay so: to delete them would restart the members once more. */}}
{{- define "whitewater.leftoverEnv" -}}
{{- $wanted := list -}}
{{- range include "whitewater.env" . | fromYamlArray }}{{ $wanted = append $wanted .name }}{{ end -}}
{{- $hasFailed := include "whitewater.leftByFailure" . | fromJson | empty | not -}}
{{- range lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) | dig "spec" "template" "spec" "containers" list -}}
{{- if eq .name "whitewater" -}}
{{- range .env -}}
{{- if and (not (has .name $wanted)) (or $hasFailed (not (or .value .valueFrom))) }}
- {name: {{ .name }}, value: ""{{ if .valueFrom }}, valueFrom: null{{ end }}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
