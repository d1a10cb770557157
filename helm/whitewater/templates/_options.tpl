{{/* The server's options of `config`. Those marked "live" in `whitewater serve --help` come by a mounted file, which members read while they run.
     All others stand in the pod template: each revision of the StatefulSet keeps its own, so that a mistake in an upgrade reaches no pod of the old one. */}}

{{- define "whitewater.liveOptions" -}}
auto_repair backup_rate_bytes bootstrap_expect bootstrap_single divert_clients log_level max_connections max_txn_ops preferred_leader_zone proposal_queue_bytes proposal_queue_requests repairs_per_day_max scrub_interval_ms scrub_rate_bytes serve_before_catch_up slow_request_ms snapshot_rate_bytes
{{- end -}}

{{/* An option as the environment takes it. */}}
{{- define "whitewater.optionText" -}}
{{- if kindIs "string" . }}{{ . }}{{ else if kindIs "slice" . }}{{ join "," . }}{{ else }}{{ toJson . }}{{ end -}}
{{- end -}}

{{/* The options that members read at their start, but for those that extraEnv states. */}}
{{- define "whitewater.startOptionsEnv" -}}
{{- $elsewhere := include "whitewater.liveOptions" . | splitList " " -}}
{{- range .Values.extraEnv }}{{ $elsewhere = trimPrefix "WHITEWATER_" .name | lower | append $elsewhere }}{{ end -}}
{{- range $key, $value := .Values.config }}
{{- if not (or (has $key $elsewhere) (kindIs "invalid" $value)) }}
{{- /* Kubernetes would replace $(NAME) by a variable. */}}
- {name: WHITEWATER_{{ upper $key }}, value: {{ include "whitewater.optionText" $value | replace "$(" "$$(" | toJson }}}
{{- end }}
{{- end }}
{{- end -}}

{{/* What the file holds, as a map: the live options, and how many members found a cluster, because that grows with the cluster and no member restarts for it. */}}
{{- define "whitewater.liveSettings" -}}
{{- $expect := int (include "whitewater.expect" .) -}}
{{- $settings := dict "bootstrap_expect" $expect "bootstrap_single" (eq $expect 1) -}}
{{- $live := include "whitewater.liveOptions" . | splitList " " -}}
{{- range $key, $value := .Values.config -}}
{{- if and (has $key $live) (not (kindIs "invalid" $value)) }}{{ $_ := set $settings $key $value }}{{ end -}}
{{- end -}}
{{- toPrettyJson $settings -}}
{{- end -}}

{{- define "whitewater.liveSettingsName" -}}{{ include "whitewater.fullname" . }}-live{{- end -}}
