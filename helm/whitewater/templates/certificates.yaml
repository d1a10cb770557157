{{/* The objects of entries `certManager`. An entry without `issuerRef` gets an authority of its own. */}}

{{/* (list root kind name): an object of cert-manager, up to its `spec`. */}}
{{- define "whitewater.certManagerObject" -}}
apiVersion: cert-manager.io/v1
kind: {{ index . 1 }}
metadata:
  {{- include "whitewater.metadata" (list (index . 0) "secrets" (index . 2)) | nindent 2 }}
{{- end -}}

{{/* (list root entry) */}}
{{- define "whitewater.certificate" -}}
{{- $entry := index . 1 -}}
{{ include "whitewater.certManagerObject" (list (index . 0) "Certificate" $entry.name) }}
spec:
  secretName: {{ $entry.name }}
  commonName: {{ include "whitewater.fullname" (index . 0) }}
  {{- include "whitewater.alternativeNames" $entry.hosts | nindent 2 }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {{ default (dict "kind" "Issuer" "name" (print $entry.name "-ca")) $entry.issuerRef | toJson }}
{{- end -}}

{{- $all := include "whitewater.credentials" . | fromJson }}
{{- range concat $all.members.certificates $all.clients.certificates }}
{{- if .certManager }}
---
{{ include "whitewater.patched" (list $ "certificates" (include "whitewater.certificate" (list $ .))) }}
{{- if not .issuerRef }}
---
{{ include "whitewater.certManagerObject" (list $ "Issuer" (print .name "-self-signed")) }}
spec:
  selfSigned: {}
---
{{ include "whitewater.certManagerObject" (list $ "Certificate" (print .name "-ca")) }}
spec:
  isCA: true
  usages: [digital signature, cert sign, crl sign]
  secretName: {{ .name }}-ca
  commonName: {{ print .name "-ca" | trunc -64 | quote }}
  duration: 87600h0m0s
  # With the same key, certificates from before and after a renewal of the authority accept each other.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {kind: Issuer, name: {{ .name }}-self-signed}
---
{{ include "whitewater.certManagerObject" (list $ "Issuer" (print .name "-ca")) }}
spec:
  ca: {secretName: {{ .name }}-ca}
{{- end }}
{{- end }}
{{- end }}
