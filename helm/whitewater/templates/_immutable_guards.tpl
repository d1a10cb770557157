{{/* Kubernetes lets no upgrade change some fields of a StatefulSet, its volumes among them, and refuses only after the members to be removed have left.
     (list root StatefulSet): the one that is wanted, with its patches. */}}
{{- define "whitewater.immutableGuards" -}}
{{- $root := index . 0 -}}
{{- $wanted := index . 1 -}}
{{- with $root -}}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- if and $live (not (include "whitewater.hasNeverServed" .)) -}}
{{- include "whitewater.sizeGuards" . -}}
{{- range $field, $value := dict "selector" "nameOverride" "serviceName" "patches.statefulSet.spec.serviceName" "podManagementPolicy" "patches.statefulSet.spec.podManagementPolicy" -}}
{{- if and (hasKey $live.spec $field) (ne (index $live.spec $field | toJson) (index $wanted.spec $field | toJson)) -}}
{{- fail (printf "%s: the StatefulSet %s was made with %s %s, and Kubernetes lets no upgrade change that. Leave the value as it was" $value $live.metadata.name $field (index $live.spec $field | toJson)) -}}
{{- end -}}
{{- end -}}
{{- range $i, $claim := $wanted.spec.volumeClaimTemplates -}}
{{- $new := include "whitewater.claimFields" $claim | fromJson -}}
{{- range $field, $old := include "whitewater.claimFields" (index $live.spec.volumeClaimTemplates $i) | fromJson -}}
{{- if ne (toJson $old) (index $new $field | toJson) -}}
{{- fail (printf "persistence.%s: the %s volumes were made with %s, and Kubernetes lets no upgrade change that. Leave it, or, for the volumes of members to come: kubectl -n %s delete statefulset %s --cascade=orphan (the pods stay), then this upgrade with the number of members as it is" $field $claim.metadata.name (toJson $old) (include "whitewater.namespace" $root) $live.metadata.name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* What a claim says beside its size and storage class, with what the API server adds to it. */}}
{{- define "whitewater.claimFields" -}}
{{- $fields := dict "annotations" (dig "metadata" "annotations" dict . | default dict) -}}
{{- with .metadata.labels }}{{ $_ := set $fields "labels" . }}{{ end -}}
{{- range $key, $value := omit .spec "resources" "storageClassName" }}{{ $_ := set $fields $key $value }}{{ end -}}
{{- merge $fields (dict "volumeMode" "Filesystem") | toJson -}}
{{- end -}}

{{- define "whitewater.sizeGuards" -}}
{{- $live := include "whitewater.liveVolumes" . | fromYaml -}}
{{- $wanted := include "whitewater.volumes" . | fromYaml -}}
{{- range $name, $value := dict "data" "persistence.enabled" "log" "persistence.log.enabled" -}}
{{- if ne (hasKey $live $name) (hasKey $wanted $name) -}}
{{- fail (printf "%s: this cluster was installed with %v, and Kubernetes lets no upgrade change it. Leave it, or install a new release and copy the keys into it" $value (hasKey $live $name)) -}}
{{- end -}}
{{- end -}}
{{- $larger := dict -}}
{{- range $name, $volume := $wanted -}}
{{- $old := index $live $name -}}
{{- if ne $old.storageClass $volume.storageClass -}}
{{- fail (printf "persistence: the %s volumes were made with storageClass %q, and Kubernetes lets no upgrade change that. Leave it" $name $old.storageClass) -}}
{{- end -}}
{{- $has := include "whitewater.bytes" $old.size | float64 -}}
{{- $needs := include "whitewater.bytes" $volume.size | float64 -}}
{{- if gt $has $needs -}}
{{- fail (printf "persistence: the %s volumes have %s, and volumes cannot become smaller. Leave it at %s" $name $old.size $old.size) -}}
{{- end -}}
{{- if lt $has $needs }}{{ $_ := set $larger $name $volume.size }}{{ end -}}
{{- end -}}
{{- if and $larger (include "whitewater.isScalingIn" .) -}}
{{- fail "persistence: enlarge the volumes and remove members in two upgrades, first one, then the other" -}}
{{- end -}}
{{- if $larger -}}
{{- fail (printf "persistence: the volumes are smaller than asked for, and Kubernetes lets no upgrade change them. Enlarge them by hand, while the members run:%s" (include "whitewater.enlargeSteps" (list . $larger))) -}}
{{- end -}}
{{- end -}}

{{/* (list root sizes): sizes by the name of the volume. */}}
{{- define "whitewater.enlargeSteps" }}
{{- $root := index . 0 }}
{{- range $name, $size := index . 1 }}
  for claim in $(kubectl -n {{ include "whitewater.namespace" $root }} get pvc -o name -l app.kubernetes.io/instance={{ $root.Release.Name }},app.kubernetes.io/component=member | grep /{{ $name }}-); do
    kubectl -n {{ include "whitewater.namespace" $root }} patch $claim -p '{"spec":{"resources":{"requests":{"storage":"{{ $size }}"}}}}'
  done
{{- end }}
{{- with $root }}
  kubectl -n {{ include "whitewater.namespace" . }} delete statefulset {{ include "whitewater.fullname" . }} --cascade=orphan
  and this upgrade again{{ if gt (int (include "whitewater.expect" .)) (int .Values.replicaCount) }}, with --set bootstrap.expect={{ include "whitewater.expect" . }}{{ end }}
{{- end }}
{{- end -}}
