{{/* The values `tls` and `auth` as one map, which all other templates read. Entries of secrets and certificates get `name`, that of their Secret, and
     certificates get `hosts`. The defaults stand here once more: with --reuse-values, a release of an earlier chart has none of these values. */}}
{{- define "whitewater.credentials" -}}
{{- $full := include "whitewater.fullname" . -}}
{{- $tls := default dict .Values.tls | deepCopy -}}
{{- $members := dig "members" "enabled" true $tls | ternary (default dict $tls.members) (dict "secrets" list) -}}
{{- $clients := default dict $tls.clients -}}
{{- $_ := dig "trustLoopback" true $clients | set $clients "trustLoopback" -}}
{{- $_ := dig "secrets" (list (dict "generated" "a")) $members | default list | set $members "secrets" -}}
{{- range $members.secrets }}{{ $_ := default (printf "%s-members-%s" $full .generated) .existingSecret | set . "name" }}{{ end -}}
{{- range $side, $values := dict "members" $members "clients" $clients -}}
{{- $_ := default list $values.certificates | set $values "certificates" -}}
{{- range $values.certificates -}}
{{- $_ := default (printf "%s-%s-%s-%s" $full $side (empty .certManager | ternary "tls" "issued") (default .generated .certManager)) .existingSecret | set . "name" -}}
{{- $_ := concat (include "whitewater.hosts" (list $ $side) | fromJsonArray) (default list .extraHosts) | set . "hosts" -}}
{{- end -}}
{{- end -}}
{{- $_ := or $members.secrets $members.certificates | empty | not | set $members "enabled" -}}
{{- toJson (dict "members" $members "clients" $clients "auth" ((.Values.auth).enabled | empty | ternary dict .Values.auth)) -}}
{{- end -}}

{{/* (list root "members"|"clients"): the names in a certificate. The members' first one is the name that they check. Only their certificate has it. */}}
{{- define "whitewater.hosts" -}}
{{- $root := index . 0 -}}
{{- $full := include "whitewater.fullname" $root -}}
{{- $headless := include "whitewater.headless" $root -}}
{{- $namespace := include "whitewater.namespace" $root -}}
{{- $domain := default "cluster.local" ($root.Values.config).cluster_domain | trimAll "." -}}
{{- $isForMembers := eq (index . 1) "members" -}}
{{- $hosts := list -}}
{{- range append (ternary (list $headless) (list $full (print $full "-leader")) $isForMembers) (print "*." $headless) -}}
{{- $hosts = concat $hosts (list (printf "%s.%s.svc.%s" . $namespace $domain) (printf "%s.%s.svc" . $namespace) (printf "%s.%s" . $namespace) .) -}}
{{- end -}}
{{- ternary list (list "localhost" "127.0.0.1" "::1") $isForMembers | concat $hosts | toJson -}}
{{- end -}}

{{/* (list root "member"|"tool"): the files that a pod needs, each as (option Secret key). Tools are the Jobs, the backup and the tests. No pod gets a CA's key. */}}
{{- define "whitewater.credentialFiles" -}}
{{- $all := include "whitewater.credentials" (index . 0) | fromJson -}}
{{- $files := list -}}
{{- range $all.members.secrets }}{{ $files = list "peer_secret_file" .name (default "secret" .key) | append $files }}{{ end -}}
{{- with first $all.members.certificates }}{{ $files = list (list "peer_cert_file" .name "tls.crt") (list "peer_key_file" .name "tls.key") | concat $files }}{{ end -}}
{{- range $all.members.certificates }}{{ $files = list "peer_trusted_ca_file" .name "ca.crt" | append $files }}{{ end -}}
{{- if eq (index . 1) "member" -}}
{{- with $all.members.crlSecret }}{{ $files = list "peer_crl_file" . "ca.crl" | append $files }}{{ end -}}
{{- with first $all.clients.certificates }}{{ $files = list (list "cert_file" .name "tls.crt") (list "key_file" .name "tls.key") | concat $files }}{{ end -}}
{{- range $all.clients.caSecrets }}{{ $files = list "trusted_ca_file" . "ca.crt" | append $files }}{{ end -}}
{{- with $all.clients.crlSecret }}{{ $files = list "client_crl_file" . "ca.crl" | append $files }}{{ end -}}
{{- $source := include "whitewater.standby" (index . 0) | fromJson -}}
{{- with and (not $source) ($all.auth.rootPassword).existingSecret }}{{ $files = list "root_password_file" . (default "password" $all.auth.rootPassword.key) | append $files }}{{ end -}}
{{- with ($all.auth.jwt).existingSecret }}{{ $files = list "auth_token" . (default "jwt.key" $all.auth.jwt.key) | append $files }}{{ end -}}
{{- with $source.caSecret }}{{ $files = list "source_ca_file" . "ca.crt" | append $files }}{{ end -}}
{{- with $source.certificateSecret }}{{ $files = list (list "source_cert_file" . "tls.crt") (list "source_key_file" . "tls.key") | concat $files }}{{ end -}}
{{- with ($source.password).existingSecret }}{{ $files = list "source_password_file" . (default "password" $source.password.key) | append $files }}{{ end -}}
{{- end -}}
{{- toJson $files -}}
{{- end -}}

{{/* Arguments as for the files: the variables, as a list. Client commands read them too, so preStop and `kubectl exec` act as administrators. */}}
{{- define "whitewater.credentialsEnv" -}}
{{- $all := include "whitewater.credentials" (index . 0) | fromJson -}}
{{- $options := dict -}}
{{- range include "whitewater.credentialFiles" . | fromJsonArray -}}
{{- $_ := list (get $options (first .)) (rest . | join "/" | print "/etc/whitewater-credentials/") | compact | join "," | set $options (first .) -}}
{{- end -}}
{{- with first $all.members.certificates }}{{ $_ := first .hosts | set $options "peer_cert_allowed_hostname" }}{{ end -}}
{{- if eq (index . 1) "member" -}}
{{- if $all.members.refusePlainText }}{{ $_ := set $options "peer_refuse_plain_text" "true" }}{{ end -}}
{{- if $all.clients.refusePlainText }}{{ $_ := set $options "refuse_plain_text" "true" }}{{ end -}}
{{- if not $all.clients.trustLoopback }}{{ $_ := set $options "trust_loopback" "false" }}{{ end -}}
{{- if (index . 0).Values.separatePorts }}{{ $_ := set $options "separate_ports" "true" }}{{ end -}}
{{- with include "whitewater.standby" (index . 0) | fromJson -}}
{{- $_ := join "," .endpoints | set $options "source_endpoints" -}}
{{- $_ := default "root" .user | replace "$(" "$$(" | set $options "source_user" -}}
{{- if .allowOpen }}{{ $_ := set $options "allow_open_standby" "true" }}{{ end -}}
{{- end -}}
{{- with $options.auth_token -}}
{{- $_ := printf "jwt,priv-key=%s,sign-method=%s,ttl=%s" . (default "RS256" $all.auth.jwt.signMethod) (default "5m" $all.auth.jwt.ttl) | set $options "auth_token" -}}
{{- end -}}
{{- end -}}
{{- $env := list -}}
{{- range $option, $value := $options }}{{ $env = dict "name" (upper $option | print "WHITEWATER_") "value" $value | append $env }}{{ end -}}
{{- toJson $env -}}
{{- end -}}

{{/* Arguments as for the files, and "optional" if the Secrets may be missing: the volume, or nothing. It is one volume for all Secrets because an upgrade replaces
     its sources as a whole, also those that a failed upgrade has added. */}}
{{- define "whitewater.credentialsVolume" -}}
{{- $sources := list -}}
{{- range include "whitewater.credentialFiles" . | fromJsonArray -}}
{{- $secret := dict "name" (index . 1) "items" (list (dict "key" (last .) "path" (rest . | join "/"))) -}}
{{- if eq (last $) "optional" }}{{ $_ := set $secret "optional" true }}{{ end -}}
{{- $sources = dict "secret" $secret | append $sources -}}
{{- end -}}
{{- with $sources }}{{ toJson (dict "name" "whitewater-credentials" "projected" (dict "sources" (uniq .))) }}{{ end -}}
{{- end -}}

{{/* Arguments as for the files: the mount, or nothing. */}}
{{- define "whitewater.credentialsMount" -}}
{{- if include "whitewater.credentialsVolume" . }}{name: whitewater-credentials, mountPath: /etc/whitewater-credentials, readOnly: true}{{ end -}}
{{- end -}}

{{/* (list root StatefulSet-as-text): adds the volume. This follows the patches, which may replace the list of volumes without knowing of it. */}}
{{- define "whitewater.withCredentialsVolume" -}}
{{- $set := index . 1 | fromYaml -}}
{{- $pod := $set.spec.template.spec -}}
{{- $volume := include "whitewater.credentialsVolume" (list (index . 0) "member") -}}
{{- range $pod.volumes }}{{ if eq .name "whitewater-credentials" }}{{ $volume = "" }}{{ end }}{{ end -}}
{{- with $volume }}{{ $_ := fromJson . | append (default list $pod.volumes) | set $pod "volumes" }}{{ end -}}
{{- toYaml $set -}}
{{- end -}}

{{/* What a member shows and accepts, by the names of Secrets. It is an annotation of the pods, with which the next upgrade compares its values. */}}
{{- define "whitewater.memberCredentials" -}}
{{- $members := (include "whitewater.credentials" . | fromJson).members -}}
{{- $names := dict -}}
{{- range $members.secrets }}{{ $_ := printf "%s/%s" .name (default "secret" .key) | append (default list $names.secrets) | set $names "secrets" }}{{ end -}}
{{- range $members.certificates }}{{ $_ := append (default list $names.certificates) .name | set $names "certificates" }}{{ end -}}
{{- if $members.refusePlainText }}{{ $_ := set $names "refusePlainText" true }}{{ end -}}
{{- toJson $names -}}
{{- end -}}
