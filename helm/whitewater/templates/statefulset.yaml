{{- include "whitewater.guards" . }}
{{/* The volumes of a member, by name. */}}
{{- define "whitewater.volumes" -}}
{{- $persistence := .Values.persistence -}}
{{- $log := default dict $persistence.log -}}
{{- $class := default "" $persistence.storageClass -}}
{{- $volumes := dict -}}
{{- if $persistence.enabled }}{{ $_ := dict "size" $persistence.size "storageClass" $class | set $volumes "data" }}{{ end -}}
{{- if $log.enabled }}{{ $_ := dict "size" $log.size "storageClass" (default $class $log.storageClass) | set $volumes "log" }}{{ end -}}
{{- toYaml $volumes -}}
{{- end -}}

{{- define "whitewater.statefulSet" -}}
{{- $kube := include "whitewater.kubeVersion" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "whitewater.metadata" (list . "member" (include "whitewater.fullname" .) (dict "whitewater.io/scale" (include "whitewater.toRemember" .))) | nindent 2 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ include "whitewater.headless" . }}
  # Members wait for each other, so none may wait for another one to be ready before it starts.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ .Values.updateStrategy.type }}
    {{- if eq .Values.updateStrategy.type "RollingUpdate" }}
    rollingUpdate:
      partition: {{ .Values.updateStrategy.partition }}
    {{- end }}
  {{- if semverCompare ">=1.23.0-0" $kube }}
  minReadySeconds: {{ .Values.minReadySeconds }}
  {{- end }}
  {{- if not (kindIs "invalid" .Values.revisionHistoryLimit) }}
  revisionHistoryLimit: {{ .Values.revisionHistoryLimit }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "whitewater.selector" (list . "member") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "whitewater.selector" (list . "member") | fromYaml) .Values.podLabels .Values.commonLabels | toYaml | nindent 8 }}
      annotations:
        {{- merge (dict "whitewater.io/credentials" (include "whitewater.memberCredentials" .)) .Values.podAnnotations .Values.commonAnnotations | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ include "whitewater.serviceAccountName" . }}
      automountServiceAccountToken: false
      # Services named whitewater would put WHITEWATER_* variables into every pod.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- include "whitewater.pullSecrets" . | nindent 6 }}
      {{- include "whitewater.podSecurity" . | nindent 6 }}
      {{- include "whitewater.scheduling" . | nindent 6 }}
      {{- $looks := and (eq .Values.discovery.mode "file") (not .Values.diagnosticMode.enabled) }}
      {{- if or $looks .Values.extraInitContainers }}
      initContainers:
        {{- if $looks }}
        - {{- include "whitewater.discoverContainer" . | nindent 10 }}
        {{- end }}
        {{- with .Values.extraInitContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      containers:
        - {{- include "whitewater.container" . | nindent 10 }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - name: settings
          configMap: {name: {{ include "whitewater.liveSettingsName" . }}}
        {{- if eq .Values.discovery.mode "file" }}
        - name: peers
          emptyDir: {}
        {{- end }}
        {{- if eq .Values.discovery.mode "kubernetes" }}
        - name: service-account
          projected:
            # Read by the user of the image, by the group of the volume.
            defaultMode: 0440
            sources:
              - serviceAccountToken:
                  path: token
                  expirationSeconds: {{ int64 .Values.discovery.kubernetes.tokenExpirationSeconds }}
              - configMap:
                  name: kube-root-ca.crt
                  items: [{key: ca.crt, path: ca.crt}]
              - downwardAPI:
                  items:
                    - path: namespace
                      fieldRef: {fieldPath: metadata.namespace}
        {{- end }}
        {{- if not .Values.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- if .Values.persistence.enabled }}
  {{- if semverCompare ">=1.27.0-0" $kube }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ .Values.persistence.retention.whenDeleted }}
    whenScaled: {{ .Values.persistence.retention.whenScaled }}
  {{- end }}
  volumeClaimTemplates:
    {{- range $name, $volume := include "whitewater.volumes" . | fromYaml }}
    - metadata:
        name: {{ $name }}
        # These cannot be changed later, so no version is among them.
        labels:
          {{- merge (include "whitewater.selector" (list $ "member") | fromYaml) $.Values.persistence.labels | toYaml | nindent 10 }}
        {{- with $.Values.persistence.annotations }}
        annotations:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes:
          {{- toYaml $.Values.persistence.accessModes | nindent 10 }}
        {{- with $volume.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ $volume.size }}
    {{- end }}
  {{- end }}
{{- end -}}

{{- define "whitewater.patchedStatefulSet" -}}
{{- include "whitewater.withCredentialsVolume" (list . (include "whitewater.patched" (list . "statefulSet" (include "whitewater.statefulSet" .)))) -}}
{{- end -}}
{{- $set := include "whitewater.patchedStatefulSet" . -}}
{{- include "whitewater.immutableGuards" (list . ($set | fromYaml)) }}
{{ include "whitewater.withoutLeftovers" (list . $set) }}
