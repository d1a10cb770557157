{{/* What the cluster has now. Where templates are rendered without a cluster, `lookup` finds nothing and the answers are empty. */}}

{{- define "whitewater.liveReplicas" -}}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- if $live }}{{ int $live.spec.replicas }}{{ end -}}
{{- end -}}

{{/* How many members had to agree so far. Earlier versions of the chart told them by another file or by the environment. */}}
{{- define "whitewater.liveExpect" -}}
{{- $expect := 0 -}}
{{- if not (include "whitewater.hasNeverServed" .) -}}
{{- range $name := list (include "whitewater.liveSettingsName" .) (include "whitewater.fullname" .) -}}
{{- $settings := lookup "v1" "ConfigMap" (include "whitewater.namespace" $) $name -}}
{{- $expect = max $expect ((dig "data" "config.json" "{}" $settings | fromJson).bootstrap_expect | int) -}}
{{- end -}}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- range dig "spec" "template" "spec" "containers" list $live -}}
{{- if eq .name "whitewater" -}}
{{- range .env }}{{ if eq .name "WHITEWATER_BOOTSTRAP_EXPECT" }}{{ $expect = max $expect (int .value) }}{{ end }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $expect -}}
{{- end -}}

{{/* The volumes that the StatefulSet makes for each member, as "whitewater.volumes". */}}
{{- define "whitewater.liveVolumes" -}}
{{- $volumes := dict -}}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- if $live -}}
{{- range $live.spec.volumeClaimTemplates -}}
{{- $_ := dict "size" .spec.resources.requests.storage "storageClass" (default "" .spec.storageClassName) | set $volumes .metadata.name -}}
{{- end -}}
{{- end -}}
{{- toYaml $volumes -}}
{{- end -}}

{{/* A quantity of Kubernetes in bytes: the API server answers 1Gi where 1024Mi was asked for. */}}
{{- define "whitewater.bytes" -}}
{{- $unit := regexFind "[A-Za-z]*$" . -}}
{{- $bytes := float64 (trimSuffix $unit .) -}}
{{- if eq $unit "m" }}{{ $bytes = divf $bytes 1000 }}{{ $unit = "" }}{{ end -}}
{{- range until (index (dict "" 0 "K" 1 "M" 2 "G" 3 "T" 4 "P" 5 "E" 6) (trunc 1 $unit | upper)) -}}
{{- $bytes = mulf $bytes (ternary 1024 1000 (hasSuffix "i" $unit)) -}}
{{- end -}}
{{- printf "%.0f" $bytes -}}
{{- end -}}

{{/* As many as the cluster has ever had: fewer could found a second one while others hold the data. */}}
{{- define "whitewater.expect" -}}
{{- max (int .Values.replicaCount) (int .Values.bootstrap.expect) (int (include "whitewater.liveExpect" .)) -}}
{{- end -}}

{{- define "whitewater.disruptions" -}}
{{- $n := int .Values.replicaCount -}}
{{- if kindIs "invalid" .Values.podDisruptionBudget.maxUnavailable -}}
{{- /* One or two members stand still while one of them moves. That ends, if it takes its data along. */}}
{{- ternary 1 0 (or (ge $n 3) .Values.persistence.enabled) -}}
{{- else -}}
{{- int .Values.podDisruptionBudget.maxUnavailable -}}
{{- end -}}
{{- end -}}

{{/* Who else owns spec.replicas, if helm has applied the StatefulSet on the server's side, as Helm 4 does. Helm's field manager has the name of its
     executable, so it is recognised by the annotation that each upgrade writes. */}}
{{- define "whitewater.otherOwnersOfReplicas" -}}
{{- $isServerSide := false -}}
{{- $others := list -}}
{{- range lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) | dig "metadata" "managedFields" list -}}
{{- if hasKey (dig "fieldsV1" "f:metadata" "f:annotations" dict .) "f:whitewater.io/scale" }}{{ $isServerSide = or $isServerSide (eq .operation "Apply") -}}
{{- else if hasKey (dig "fieldsV1" "f:spec" dict .) "f:replicas" }}{{ $others = append $others .manager }}{{ end -}}
{{- end -}}
{{- if $isServerSide }}{{ uniq $others | join ", " }}{{ end -}}
{{- end -}}
