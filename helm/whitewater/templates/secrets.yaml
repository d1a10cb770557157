{{/* The Secrets of entries `generated`. They are made once and belong to no revision, so that no upgrade, rollback or uninstallation changes them. */}}

{{/* Without app.kubernetes.io/instance: Argo CD prunes objects that have this label and are not in the render. */}}
{{- define "whitewater.secretLabels" -}}
{{- merge (dict "app.kubernetes.io/name" (include "whitewater.name" .) "whitewater.io/release" .Release.Name) .Values.commonLabels | toJson -}}
{{- end -}}

{{/* A list of hosts, divided into the two fields of a certificate. */}}
{{- define "whitewater.alternativeNames" -}}
{{- $names := dict -}}
{{- range . -}}
{{- $field := regexMatch "^[0-9.]+$|:" . | ternary "ipAddresses" "dnsNames" -}}
{{- $_ := append (dig $field list $names) . | set $names $field -}}
{{- end -}}
{{- toYaml $names -}}
{{- end -}}

{{/* (list root entry) */}}
{{- define "whitewater.generatedSecret" -}}
{{- $root := index . 0 -}}
{{- $entry := index . 1 -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $entry.name }}
  namespace: {{ include "whitewater.namespace" $root | quote }}
  labels: {{ include "whitewater.secretLabels" $root }}
  {{- /* The default policy would delete a Secret that somebody has made since the render. */}}
  annotations: {{ merge (dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "hook-failed") $root.Values.commonAnnotations | toJson }}
{{- if $entry.hosts }}
{{- $names := include "whitewater.alternativeNames" $entry.hosts | fromYaml }}
{{- $ca := genCA (print $entry.name "-ca" | trunc -64) 3650 }}
{{- $certificate := genSignedCert (include "whitewater.fullname" $root) (default list $names.ipAddresses) $names.dnsNames 3650 $ca }}
type: kubernetes.io/tls
data:
  ca.crt: {{ b64enc $ca.Cert }}
  ca.key: {{ b64enc $ca.Key }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
{{- else }}
data:
  secret: {{ randAlphaNum 48 | b64enc | quote }}
{{- end }}
{{- end -}}

{{/* (list root entries). It is no hook, because some tools that render without a cluster drop hooks. The members' pods wait for their volume meanwhile. */}}
{{- define "whitewater.secretsJob" -}}
{{- $root := index . 0 -}}
{{- $name := print (include "whitewater.fullname" $root) "-secrets" -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "whitewater.metadata" (list $root "secrets" $name) | nindent 2 }}
spec:
  template:
    metadata:
      labels:
        {{- include "whitewater.selector" (list $root "secrets") | nindent 8 }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      {{- include "whitewater.pullSecrets" $root | nindent 6 }}
      {{- include "whitewater.jobSecurity" $root | nindent 6 }}
      {{- include "whitewater.podSettings" $root | nindent 6 }}
      containers:
        {{- range $i, $entry := index . 1 }}
        - name: create-{{ $i }}
          image: {{ include "whitewater.image" $root | quote }}
          imagePullPolicy: {{ $root.Values.image.pullPolicy }}
          args:
            - create-secret
            - {{ $entry.name }}
            {{- range $key, $value := include "whitewater.secretLabels" $root | fromJson }}
            - {{ printf "--label=%s=%s" $key $value | quote }}
            {{- end }}
            {{- range $entry.hosts }}
            - {{ print "--certificate-for=" . | quote }}
            {{- end }}
          {{- with $root.Values.scaleIn.resources }}
          resources: {{ toJson . }}
          {{- end }}
          {{- include "whitewater.containerSecurity" $root | nindent 10 }}
        {{- end }}
{{- end -}}

{{- $all := include "whitewater.credentials" . | fromJson }}
{{- $missing := list }}
{{- range concat $all.members.secrets $all.members.certificates $all.clients.certificates }}
{{- if .generated }}{{ if not (lookup "v1" "Secret" (include "whitewater.namespace" $) .name) }}{{ $missing = append $missing . }}{{ end }}{{ end }}
{{- end }}
{{- if $missing }}
{{- /* A cluster answers with a list, also for a namespace that does not exist yet. */}}
{{- if lookup "v1" "Service" (include "whitewater.namespace" .) "" }}
{{- range $missing }}
---
{{ include "whitewater.generatedSecret" (list $ .) }}
{{- end }}
{{- else }}
{{- $name := print (include "whitewater.fullname" .) "-secrets" }}
{{- $metadata := include "whitewater.metadata" (list . "secrets" $name) | nindent 2 }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ include "whitewater.namespace" . | quote }}}
---
{{- /* A Job cannot be changed, so another content gets another name. */}}
{{- $job := include "whitewater.patched" (list . "secretsJob" (include "whitewater.secretsJob" (list . $missing))) | fromYaml }}
{{- $_ := printf "%s-%s" (trunc 54 $name) (toJson $job.spec | sha256sum | trunc 8) | set $job.metadata "name" }}
{{ toYaml $job }}
{{- end }}
{{- end }}
