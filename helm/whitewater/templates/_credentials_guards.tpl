{{/* Values of `tls` and `auth` that cannot work together. */}}
{{- define "whitewater.credentialsGuards" -}}
{{- $all := include "whitewater.credentials" . | fromJson -}}
{{- $config := default dict .Values.config -}}
{{- if and (dig "members" "enabled" true (default dict .Values.tls)) (not $all.members.enabled) -}}
{{- fail "tls.members: there is neither a secret nor a certificate. List one, for example secrets: [{generated: a}], or set tls.members.enabled: false" -}}
{{- end -}}
{{- if and $all.members.crlSecret (not $all.members.certificates) -}}
{{- fail "tls.members.crlSecret: the members have no certificates that it could withdraw. Set tls.members.certificates, or leave it empty" -}}
{{- end -}}
{{- if and (or $all.clients.caSecrets $all.clients.refusePlainText) (not (or $all.clients.certificates $config.cert_file (include "whitewater.isStatedElsewhere" (list . "cert_file")))) -}}
{{- fail "tls.clients: caSecrets and refusePlainText need a certificate that clients see. Set tls.clients.certificates, for example to [{generated: a}]" -}}
{{- end -}}
{{- $namesUsers := has (toString $config.client_cert_auth | lower) (list "true" "yes" "on" "1") -}}
{{- if and (or $all.clients.crlSecret $namesUsers) (not (or $all.clients.caSecrets $config.trusted_ca_file (include "whitewater.isStatedElsewhere" (list . "trusted_ca_file")))) -}}
{{- fail "tls.clients.crlSecret, config.client_cert_auth: clients are not asked for certificates. Name their authorities in tls.clients.caSecrets" -}}
{{- end -}}
{{- if and (or $all.auth $all.clients.refusePlainText) (not $all.members.enabled) -}}
{{- fail "auth.enabled, tls.clients.refusePlainText: the chart's hooks and tests then need the members' secret or certificate. Set tls.members.enabled: true" -}}
{{- end -}}
{{- if and .Values.separatePorts (not $all.members.enabled) -}}
{{- fail "separatePorts: port 8090 tells members from clients by their secret or certificate. Set tls.members.enabled: true" -}}
{{- end -}}
{{- if not (or $all.clients.trustLoopback $all.clients.refusePlainText) -}}
{{- fail "tls.clients.trustLoopback: false has no effect while every client may use plain text. Set tls.clients.refusePlainText: true" -}}
{{- end -}}
{{- if and $all.auth (not ($all.auth.rootPassword).existingSecret) (not (.Values.standby).endpoints) -}}
{{- fail "auth.enabled: root needs a first password. Run `kubectl create secret generic NAME --from-file=password=FILE`, and set auth.rootPassword.existingSecret: NAME. After a takeover, name the Secret of standby.password; root keeps its password" -}}
{{- end -}}
{{- $stated := list -}}
{{- range .Values.extraEnv }}{{ $stated = append $stated .name }}{{ end -}}
{{- range $option, $_ := $config }}{{ $stated = upper $option | print "WHITEWATER_" | append $stated }}{{ end -}}
{{- range include "whitewater.credentialsEnv" (list . "member") | fromJsonArray -}}
{{- if has .name $stated -}}
{{- fail (printf "config, extraEnv: the values tls, auth and standby already set %s. Remove it from config and extraEnv" (trimPrefix "WHITEWATER_" .name | lower)) -}}
{{- end -}}
{{- end -}}
{{- if ne (int ((.Values.tls).members).confirmRevision) (int .Release.Revision) }}{{ include "whitewater.lockOutGuards" . }}{{ end -}}
{{- end -}}

{{/* (list old new), each as "whitewater.memberCredentials": "true" if they share a secret, or if each trusts the certificate that the other shows. */}}
{{- define "whitewater.acceptEachOther" -}}
{{- $old := index . 0 -}}
{{- $new := index . 1 -}}
{{- range $old.secrets }}{{ if has . $new.secrets }}true{{ end }}{{ end -}}
{{- if and $old.certificates $new.certificates -}}
{{- if and (has (first $old.certificates) $new.certificates) (has (first $new.certificates) $old.certificates) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* A new pod must be able to talk to each pod that is ready now. The StatefulSet does not tell: its last rollout may have failed or may still run. */}}
{{- define "whitewater.lockOutGuards" -}}
{{- $new := include "whitewater.memberCredentials" . | fromJson -}}
{{- $confirm := printf "--set tls.members.confirmRevision=%d" (int .Release.Revision) -}}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
{{- range $name := include "whitewater.podNames" (list . (dig "spec" "replicas" 0 $live) $live) | fromYamlArray -}}
{{- $pod := lookup "v1" "Pod" (include "whitewater.namespace" $) $name -}}
{{- $old := dig "metadata" "annotations" "whitewater.io/credentials" "{}" $pod | fromJson -}}
{{- range dig "status" "conditions" list $pod -}}
{{- if and (eq .type "Ready") (eq .status "True") -}}
{{- if and (not $old) (or $new.refusePlainText ($.Values.auth).enabled $.Values.separatePorts) -}}
{{- fail (printf "separatePorts, tls.members.refusePlainText, auth.enabled: %s has no secret or certificate yet. Upgrade without these values first, and set them when all pods are replaced" $name) -}}
{{- else if and $old.refusePlainText (not $new) -}}
{{- fail (printf "tls.members.enabled: %s would refuse members without TLS. First upgrade with TLS and tls.members.refusePlainText: false" $name) -}}
{{- else if and $old (not $new) -}}
{{- fail (printf "tls.members.enabled: a member without TLS does not start in a closed cluster. Run `kubectl -n %s exec %s -- whitewater peers open`, then repeat this upgrade with %s" (include "whitewater.namespace" $) $name $confirm) -}}
{{- else if and $old (not (include "whitewater.acceptEachOther" (list $old $new))) -}}
{{- fail (printf "tls.members: new pods with %s could not talk to %s, which has %s. Add the new entry after the old one, then put a new certificate first, then remove the old entry; let each upgrade replace all pods. If the Secrets differ only by name, confirm with %s" (toJson $new) $name (toJson $old) $confirm) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
