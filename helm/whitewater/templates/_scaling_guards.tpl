{{/* Changes of the number of members that would leave a cluster without a majority, or that nobody meant. */}}
{{- define "whitewater.scalingGuards" -}}
{{- $n := int .Values.replicaCount -}}
{{- if include "whitewater.isScalingIn" . -}}
{{- $live := int (include "whitewater.liveReplicas" .) -}}
{{- if and (not .Values.scaleIn.enabled) (lt $n (add (div $live 2) 1 | int)) -}}
{{- fail (printf "replicaCount: from %d to %d members at once leaves no majority, and scaleIn.enabled is false. Let the chart take the members out (scaleIn.enabled: true), or run `whitewater scale --to %d` first" $live $n $n) -}}
{{- end -}}
{{- $remembered := include "whitewater.remembered" . | fromJson -}}
{{- if and $remembered.grownIn (ne (int $remembered.grownIn) (int .Values.scaleIn.despiteFailedRevision)) -}}
{{- with include "whitewater.failedGrowth" . -}}
{{- fail (printf "replicaCount: revision %s of this release asked for %d members and did not succeed, and none has since. --reuse-values and --reset-then-reuse-values bring back the values before it, so perhaps nobody means %d. To keep the members: --set replicaCount=%d. To remove %d of them: --set scaleIn.despiteFailedRevision=%s" . (int $remembered.replicas) $n $live (sub $live $n) .) -}}
{{- end -}}
{{- end -}}
{{- include "whitewater.conflictGuards" . -}}
{{- end -}}
{{- include "whitewater.firstOrdinalGuards" . -}}
{{- $volumes := int (include "whitewater.membersWithOldVolumes" .) -}}
{{- if lt $n (add (div $volumes 2) 1 | int) | and $volumes -}}
{{- fail (printf "replicaCount: volumes of %d members exist, and %d is less than their majority. Install with replicaCount=%d and shrink then. If the cluster had been shrunk before it was uninstalled: --set bootstrap.expect=%d. To destroy that release for good, with all its data and its backup: kubectl -n %s delete pvc -l app.kubernetes.io/instance=%s" $volumes $n $volumes $volumes (include "whitewater.namespace" .) .Release.Name) -}}
{{- end -}}
{{- end -}}

{{/* The API server would report the conflict only after the Job has removed the members. A template cannot see --force-conflicts. */}}
{{- define "whitewater.conflictGuards" -}}
{{- $others := include "whitewater.otherOwnersOfReplicas" . -}}
{{- /* `helm template` and `helm diff` say revision 1, and change nothing. */ -}}
{{- if and $others .Values.scaleIn.enabled (not (has (int .Release.Revision) (list 1 (int .Values.scaleIn.forcedRevision)))) -}}
{{- fail (printf "replicaCount: %s has set the number of pods, and Helm 4 changes it only by force. No member was removed. Repeat this upgrade with `--force-conflicts --set scaleIn.forcedRevision=%d`. Helm 3 and --server-side=false need only the value" $others (int .Release.Revision)) -}}
{{- end -}}
{{- end -}}

{{/* Another first ordinal takes members away, whose votes stay for some minutes. */}}
{{- define "whitewater.firstOrdinalGuards" -}}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- if and $live (not (include "whitewater.hasNeverServed" .)) -}}
{{- $old := include "whitewater.firstOrdinal" (list $live) | int -}}
{{- $new := include "whitewater.firstOrdinal" (list .Values.patches.statefulSet) | int -}}
{{- $going := max (sub $new $old) (sub $old $new) | int -}}
{{- $most := div (sub $live.spec.replicas 1) 2 | int -}}
{{- if and $going (or (gt $going $most) (ne (int $live.spec.replicas) (int .Values.replicaCount))) -}}
{{- fail (printf "patches.statefulSet.spec.ordinals.start: from %d to %d takes members away that still have their votes. With %d members it may change by at most %d in one upgrade, and replicaCount in another one. Before the next change remove who went, with `whitewater member remove NAME`" $old $new (int $live.spec.replicas) $most) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* How many members an earlier release of this name had, as the volumes say that it has left. Who states bootstrap.expect knows. */}}
{{- define "whitewater.membersWithOldVolumes" -}}
{{- $most := 0 -}}
{{- if and .Release.IsInstall .Values.persistence.enabled (not .Values.bootstrap.expect) -}}
{{- $pattern := printf "^data-%s-[0-9]+$" (include "whitewater.fullname" .) -}}
{{- $first := include "whitewater.firstOrdinal" (list .Values.patches.statefulSet) | int -}}
{{- range dig "items" list (lookup "v1" "PersistentVolumeClaim" (include "whitewater.namespace" .) "") -}}
{{- if regexMatch $pattern .metadata.name -}}
{{- $most = max $most (sub (regexFind "[0-9]+$" .metadata.name | atoi | add1) $first) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $most -}}
{{- end -}}
