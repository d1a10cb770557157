{{/* The server refuses some options only beside others, which the schema cannot say. No pod would start with them, so the upgrade ends here. */}}

{{/* (list root option default): in milliseconds or bytes, as the server reads it. */}}
{{- define "whitewater.optionNumber" -}}
{{- $value := get (default dict (index . 0).Values.config) (index . 1) -}}
{{- if has $value (list nil "") }}{{ $value = index . 2 }}{{ end -}}
{{- $text := include "whitewater.optionText" $value | lower | nospace -}}
{{- $unit := regexFind "[a-z]+$" $text -}}
{{- $number := trimSuffix $unit $text | float64 -}}
{{- if hasSuffix "_ms" (index . 1) -}}
{{- $number = mulf $number (index (dict "" 1 "ms" 1 "s" 1000 "m" 60000 "h" 3600000) $unit) -}}
{{- else -}}
{{- range until (index (dict "" 0 "k" 1 "m" 2 "g" 3 "t" 4) (trimSuffix "b" $unit | trunc 1)) }}{{ $number = mulf $number (ternary 1000 1024 (regexMatch "^[a-z]b$" $unit)) }}{{ end -}}
{{- end -}}
{{- printf "%.0f" $number -}}
{{- end -}}

{{/* "true" where flags or the environment state one of these options, and win over `config`: (list root option...). */}}
{{- define "whitewater.isStatedElsewhere" -}}
{{- $elsewhere := toJson (index . 0).Values.extraEnv | printf "%s%s" (toJson (index . 0).Values.extraArgs) | upper | replace "-" "_" -}}
{{- $found := (index . 0).Values.extraEnvFrom | empty | not -}}
{{- range rest . }}{{ if contains (upper .) $elsewhere }}{{ $found = true }}{{ end }}{{ end -}}
{{- if $found }}true{{ end -}}
{{- end -}}

{{- define "whitewater.optionsGuards" -}}
{{- /* A time that is not given, here 0, follows the others. */ -}}
{{- $election := include "whitewater.optionNumber" (list . "election_timeout_ms" 0) | int64 -}}
{{- $heartbeat := include "whitewater.optionNumber" (list . "heartbeat_interval_ms" 0) | int64 -}}
{{- $request := include "whitewater.optionNumber" (list . "request_timeout_ms" 0) | int64 -}}
{{- $segment := include "whitewater.optionNumber" (list . "log_segment_bytes" "16MiB") | int64 -}}
{{- $budget := include "whitewater.optionNumber" (list . "log_budget_bytes" "4GiB") | int64 -}}
{{- if and $election (ge (mul 2 $heartbeat) $election) (not (include "whitewater.isStatedElsewhere" (list . "heartbeat_interval_ms" "election_timeout_ms"))) -}}
{{- fail (printf "config.heartbeat_interval_ms: %d ms must be less than half of election_timeout_ms (%d ms)" $heartbeat $election) -}}
{{- end -}}
{{- if and $request (ge (mul 2 $heartbeat) $request) (not (include "whitewater.isStatedElsewhere" (list . "heartbeat_interval_ms" "request_timeout_ms"))) -}}
{{- fail (printf "config.heartbeat_interval_ms: %d ms must be less than half of request_timeout_ms (%d ms)" $heartbeat $request) -}}
{{- end -}}
{{- if and $request (lt $request $election) (not (include "whitewater.isStatedElsewhere" (list . "request_timeout_ms" "election_timeout_ms"))) -}}
{{- fail (printf "config.request_timeout_ms: %d ms must not be less than election_timeout_ms (%d ms)" $request $election) -}}
{{- end -}}
{{- if not (include "whitewater.isStatedElsewhere" (list . "log_segment_bytes" "log_budget_bytes")) -}}
{{- if mod $segment 4096 }}{{ fail (printf "config.log_segment_bytes: %d is not a multiple of 4 KiB" $segment) }}{{ end -}}
{{- if lt $budget (mul 2 $segment) }}{{ fail (printf "config.log_budget_bytes: %d bytes must hold at least two segments of %d bytes (log_segment_bytes)" $budget $segment) }}{{ end -}}
{{- end -}}
{{- end -}}
