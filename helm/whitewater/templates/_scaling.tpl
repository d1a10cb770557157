{{/* What the chart remembers at the StatefulSet about the number of its pods, as a map:
       replicas   that it asked for
       revision   of the release after which no member was left without a pod
       generation of the StatefulSet before the last upgrade: it counts the changes
       grownIn    the revision that last made the cluster larger, while nobody has made it smaller
     Empty where an earlier version of the chart was the last, and where all begins anew. */}}
{{- define "whitewater.remembered" -}}
{{- if include "whitewater.hasNeverServed" . }}{}
{{- else }}{{ lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) | dig "metadata" "annotations" "whitewater.io/scale" "{}" }}{{ end -}}
{{- end -}}

{{/* "true" where members have to leave before the StatefulSet shrinks. */}}
{{- define "whitewater.isScalingIn" -}}
{{- $live := include "whitewater.liveReplicas" . -}}
{{- if and $live .Release.IsUpgrade (gt (int $live) (int .Values.replicaCount)) (not (include "whitewater.hasNeverServed" .)) }}true{{ end -}}
{{- end -}}

{{/* "true" where others have changed the number of pods, by `kubectl scale` or `helm rollback`. A member whose pod went so may still have its vote. */}}
{{- define "whitewater.wasScaledByOthers" -}}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- if and .Release.IsUpgrade $live -}}
{{- $remembered := include "whitewater.remembered" . | fromJson -}}
{{- /* `helm template` and `helm diff` know no revision and say 1. */ -}}
{{- $last := default $remembered.revision (sub .Release.Revision 1) | int -}}
{{- /* An upgrade changes the StatefulSet once at most. Others may have scaled up and down again. */ -}}
{{- $mostChanges := add1 (default 0 $remembered.generation) | int -}}
{{- if not $remembered -}}
{{- if gt (int (include "whitewater.liveExpect" .)) (int .Values.replicaCount) }}true{{ end -}}
{{- else if or (ne (int $remembered.replicas) (int $live.spec.replicas)) (ne (int $remembered.revision) $last) (and (hasKey $remembered "generation") (gt (int $live.metadata.generation) $mostChanges)) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* "true" where the Job has to run: before a shrink, and after one by others. The latter only where all are well: an upgrade may be the cure. */}}
{{- define "whitewater.hasToRemoveMembers" -}}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- $n := int .Values.replicaCount -}}
{{- if include "whitewater.isScalingIn" . }}true
{{- else if and (include "whitewater.wasScaledByOthers" .) (eq (int $live.spec.replicas) $n) (eq (dig "status" "readyReplicas" 0 $live | int) $n) }}true{{ end -}}
{{- end -}}

{{/* "true" where the Job would be needed and cannot run yet. */}}
{{- define "whitewater.isMemberLeftOver" -}}
{{- if and (include "whitewater.wasScaledByOthers" .) (not (include "whitewater.hasToRemoveMembers" .)) }}true{{ end -}}
{{- end -}}

{{- define "whitewater.toRemember" -}}
{{- $remembered := include "whitewater.remembered" . | fromJson -}}
{{- $n := int .Values.replicaCount -}}
{{- $had := int (default (include "whitewater.liveReplicas" .) $remembered.replicas) -}}
{{- $isLeftOver := include "whitewater.isMemberLeftOver" . | empty | not -}}
{{- $next := dict "replicas" $n "revision" (ternary (int $remembered.revision) (int .Release.Revision) $isLeftOver) -}}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- $_ := include "whitewater.hasNeverServed" . | empty | ternary (dig "metadata" "generation" 0 $live) 0 | int | set $next "generation" -}}
{{- if and $had (gt $n $had) }}{{ $_ := set $next "grownIn" (int .Release.Revision) -}}
{{- else if and $remembered.grownIn (eq $n $had) }}{{ $_ := set $next "grownIn" (int $remembered.grownIn) }}{{ end -}}
{{- toJson $next -}}
{{- end -}}

{{/* (list root revision): what became of it, as helm's own record says: deployed, superseded, failed ... Empty where there is none. */}}
{{- define "whitewater.revisionStatus" -}}
{{- $root := index . 0 -}}
{{- $name := printf "sh.helm.release.v1.%s.v%d" $root.Release.Name (int (index . 1)) -}}
{{- $record := lookup "v1" "Secret" $root.Release.Namespace $name -}}
{{- if not $record }}{{ $record = lookup "v1" "ConfigMap" $root.Release.Namespace $name }}{{ end -}}
{{- dig "metadata" "labels" "status" "" $record -}}
{{- end -}}

{{/* The revision that made the cluster larger, where neither it nor a later one has succeeded, as helm's own records say. Where they cannot be found, nothing. */}}
{{- define "whitewater.failedGrowth" -}}
{{- $grownIn := int (include "whitewater.remembered" . | fromJson).grownIn -}}
{{- $states := list -}}
{{- range $revision := untilStep (default .Release.Revision $grownIn | int) (int .Release.Revision) 1 -}}
{{- with include "whitewater.revisionStatus" (list $ $revision) }}{{ $states = append $states . }}{{ end -}}
{{- end -}}
{{- if and $states (not (has "deployed" $states)) (not (has "superseded" $states)) }}{{ $grownIn }}{{ end -}}
{{- end -}}
