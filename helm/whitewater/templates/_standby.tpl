{{/* The values `standby` as a map, which is empty without endpoints. So a promoted release only has to empty those. */}}
{{- define "whitewater.standby" -}}
{{- (.Values.standby).endpoints | empty | ternary dict .Values.standby | toJson -}}
{{- end -}}

{{/* The source's ports, as a list. A NetworkPolicy sees the port behind a service, and that is most often 2379. */}}
{{- define "whitewater.sourcePorts" -}}
{{- $ports := list 2379 -}}
{{- range .Values.standby.endpoints }}{{ with trimSuffix "/" . | regexFind ":[0-9]+$" }}{{ $ports = trimPrefix ":" . | atoi | append $ports }}{{ end }}{{ end -}}
{{- uniq $ports | toJson -}}
{{- end -}}

{{- define "whitewater.standbyGuards" -}}
{{- with include "whitewater.standby" . | fromJson -}}
{{- $hasTls := join "," .endpoints | contains "https://" -}}
{{- if and $hasTls (not .caSecret) -}}
{{- fail "standby.caSecret: an endpoint with https:// needs the authority of the source's certificates. Run `kubectl create secret generic NAME --from-file=ca.crt=FILE`, and set it to NAME" -}}
{{- end -}}
{{- if and .certificateSecret (not $hasTls) -}}
{{- fail "standby.certificateSecret: a certificate is shown only to an endpoint with https://" -}}
{{- end -}}
{{- if ($.Values.restore).from -}}
{{- fail "restore.from, standby.endpoints: a standby begins empty, and loads its source. Leave one of them out" -}}
{{- end -}}
{{- end -}}
{{- end -}}
