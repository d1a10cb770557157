{{- define "whitewater.prometheusRule" -}}
{{- $rule := .Values.metrics.prometheusRule -}}
{{- $n := int .Values.replicaCount -}}
{{- $selector := printf "namespace=%q,pod=~%q" (include "whitewater.namespace" .) (printf "%s-[0-9]+" (include "whitewater.fullname" .)) -}}
{{- $text := .Files.Get "files/alerts.yaml" | replace "SELECTOR" $selector | replace "MEMBERS" (toString $n) -}}
{{- /* The number of voters is odd and at most max_voters. */ -}}
{{- $voters := min $n (default 7 .Values.config.max_voters | int) -}}
{{- if eq (mod $voters 2) 0 }}{{ $voters = sub $voters 1 }}{{ end -}}
{{- $text = $text | replace "QUORUM" (add (div $n 2) 1 | toString) | replace "LEARNERS" (sub $n $voters | toString) -}}
{{- /* A backup outside of the chart counts once it has reported. */ -}}
{{- $text = $text | replace "EARLIEST_BACKUP" (empty (.Values.backup).enabled | ternary "1" "0") -}}
{{- $rules := list -}}
{{- range fromYamlArray $text -}}
{{- if not (has .alert $rule.disabled) -}}
{{- $annotations := dict "summary" .summary -}}
{{- $one := omit . "summary" -}}
{{- $_ := set $one "labels" (merge (dict) .labels (dict "release" $.Release.Name "namespace" (include "whitewater.namespace" $)) $rule.alertLabels) -}}
{{- if $rule.runbookUrl }}{{ $_ := set $annotations "runbook_url" (printf "%s/%s.md" (trimSuffix "/" $rule.runbookUrl) .alert) }}{{ end -}}
{{- $_ := set $one "annotations" $annotations -}}
{{- $rules = append $rules $one -}}
{{- end -}}
{{- end -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "whitewater.metadata" (list . "monitoring" (include "whitewater.fullname" .) (dict) $rule.labels) | nindent 2 }}
spec:
  groups:
    - name: {{ include "whitewater.fullname" . }}
      rules:
        {{- toYaml (concat $rules $rule.extraRules) | nindent 8 }}
{{- end -}}
{{- if .Values.metrics.prometheusRule.enabled }}
{{ include "whitewater.patched" (list . "prometheusRule" (include "whitewater.prometheusRule" .)) }}
{{- end }}
