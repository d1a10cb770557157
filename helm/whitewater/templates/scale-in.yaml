{{- define "whitewater.scaleInJob" -}}
{{- $live := lookup "apps/v1" "StatefulSet" (include "whitewater.namespace" .) (include "whitewater.fullname" .) -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "whitewater.metadata" (list . "scale-in" (printf "%s-scale-in" (include "whitewater.fullname" .)) (dict
      "helm.sh/hook" "pre-upgrade" "helm.sh/hook-weight" "0" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) | nindent 2 }}
spec:
  backoffLimit: 2
  {{- if semverCompare ">=1.26.0-0" (include "whitewater.kubeVersion" .) }}
  podFailurePolicy:
    rules:
      # The members were asked and it was refused: another try would only wait for the same once more.
      - action: FailJob
        onExitCodes: {containerName: scale-in, operator: In, values: [4]}
  {{- end }}
  activeDeadlineSeconds: {{ .Values.scaleIn.activeDeadlineSeconds }}
  # One that failed stays for its log: helm removes no hooks at the end.
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        {{- include "whitewater.selector" (list . "scale-in") | nindent 8 }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- include "whitewater.pullSecrets" . | nindent 6 }}
      {{- include "whitewater.jobSecurity" . | nindent 6 }}
      {{- include "whitewater.podSettings" . | nindent 6 }}
      {{- with include "whitewater.credentialsVolume" (list . "tool" "optional") }}
      # Optional: a certificate that this upgrade orders from cert-manager does not exist yet.
      volumes: [{{ . }}]
      {{- end }}
      containers:
        - name: scale-in
          image: {{ include "whitewater.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # One member after the other, from the highest ordinal on; refuses while a member that stays is not well.
          args: [scale, --to, {{ .Values.replicaCount | toString | quote }}, --timeout, {{ .Values.scaleIn.stepTimeout }}]
          env:
            - {name: WHITEWATER_ENDPOINTS, value: {{ include "whitewater.endpoints" (list . $live.spec.replicas $live) | quote }}}
            {{- range include "whitewater.credentialsEnv" (list . "tool") | fromJsonArray }}
            - {{ toJson . }}
            {{- end }}
          {{- with include "whitewater.credentialsMount" (list . "tool") }}
          volumeMounts: [{{ . }}]
          {{- end }}
          {{- with .Values.scaleIn.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- include "whitewater.containerSecurity" . | nindent 10 }}
{{- end -}}
{{- if and .Values.scaleIn.enabled (include "whitewater.hasToRemoveMembers" .) }}
{{ include "whitewater.patched" (list . "scaleInJob" (include "whitewater.scaleInJob" .)) }}
{{- end }}
