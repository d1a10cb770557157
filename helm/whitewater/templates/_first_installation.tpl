{{/* Seconds since 1970 of a time as Kubernetes writes it. */}}
{{- define "whitewater.seconds" -}}{{ toDate "2006-01-02T15:04:05Z07:00" . | unixEpoch }}{{- end -}}

{{/* "true" where a pod was ready at any time of its life: when it is not any more, the time of that change is later than its start. */}}
{{- define "whitewater.wasReady" -}}
{{- range dig "status" "conditions" list . -}}
{{- if eq .type "Ready" -}}
{{- $started := dig "status" "startTime" "" $ -}}
{{- if or (eq .status "True") (not $started) }}true
{{- else if gt (include "whitewater.seconds" .lastTransitionTime | int) (add (include "whitewater.seconds" $started) 2 | int) }}true{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Seconds within which the first pods follow their StatefulSet. Those of an earlier one have to end before, and may take their time. Then the disruption budget
     has to say that the members were never all ready: its condition is as old as itself. */}}
{{- define "whitewater.firstPodsSeconds" -}}
{{- $seconds := 10 -}}
{{- $budget := lookup (include "whitewater.budgetVersion" .) "PodDisruptionBudget" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- range dig "status" "conditions" list $budget -}}
{{- $age := sub (include "whitewater.seconds" .lastTransitionTime) (include "whitewater.seconds" $budget.metadata.creationTimestamp) | int -}}
{{- if and (eq .type "DisruptionAllowed") (eq .status "False") (le $age 5) $budget.spec.maxUnavailable }}{{ $seconds = 300 }}{{ end -}}
{{- end -}}
{{- $seconds -}}
{{- end -}}

{{/* "true" where the release exists and has never served: its first installation failed, by an image that is not there, a wrong token and the like.
     This has to be certain, since all pods are then replaced at once. So each of these holds:
     - no pod is ready, and none was since its start;
     - so many of the pods are the first of their StatefulSet that the others are no majority: nothing was ever written;
     - no volume is older than the release, and may hold the data of an earlier one. Its headless service tells when it began. */}}
{{- define "whitewater.hasNeverServed" -}}
{{- /* Asked often, and each pod and volume is a request. */ -}}
{{- if not (hasKey .Values "hasNeverServed") }}{{ $_ := include "whitewater.lookForService" . | set .Values "hasNeverServed" }}{{ end -}}
{{- .Values.hasNeverServed -}}
{{- end -}}

{{- define "whitewater.lookForService" -}}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- $service := lookup "v1" "Service" (include "whitewater.namespace" .) (include "whitewater.headless" .) -}}
{{- if and .Release.IsUpgrade $live $service (not (dig "status" "readyReplicas" 0 $live)) -}}
{{- $made := include "whitewater.seconds" $live.metadata.creationTimestamp | int -}}
{{- $begun := include "whitewater.seconds" $service.metadata.creationTimestamp | int -}}
{{- $firstPodsSeconds := include "whitewater.firstPodsSeconds" . | int -}}
{{- $first := 0 -}}
{{- $hasServed := false -}}
{{- range $name := include "whitewater.podNames" (list . $live.spec.replicas $live) | fromYamlArray -}}
{{- with lookup "v1" "Pod" (include "whitewater.namespace" $) $name -}}
{{- $age := sub (include "whitewater.seconds" .metadata.creationTimestamp) $made | int -}}
{{- if include "whitewater.wasReady" . }}{{ $hasServed = true -}}
{{- else if and (ge $age 0) (le $age $firstPodsSeconds) }}{{ $first = add1 $first | int }}{{ end -}}
{{- end -}}
{{- range $live.spec.volumeClaimTemplates -}}
{{- with lookup "v1" "PersistentVolumeClaim" (include "whitewater.namespace" $) (printf "%s-%s" .metadata.name $name) -}}
{{- if lt (include "whitewater.seconds" .metadata.creationTimestamp | int) $begun }}{{ $hasServed = true }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and $first (not $hasServed) (ge (mul 2 $first | int) (int $live.spec.replicas)) }}true{{ end -}}
{{- end -}}
{{- end -}}
