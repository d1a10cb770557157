{{- define "whitewater.backupDeployment" -}}
{{- $backup := (include "whitewater.backupValues" . | fromJson).backup -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "whitewater.metadata" (list . "backup" (printf "%s-backup" (include "whitewater.fullname" .))) | nindent 2 }}
spec:
  replicas: 1
  # The folder takes one writer.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "whitewater.selector" (list . "backup") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "whitewater.selector" (list . "backup") | fromYaml) .Values.commonLabels | toYaml | nindent 8 }}
    spec:
      {{- include "whitewater.backupPod" . | nindent 6 }}
      volumes:
        - name: backup
          persistentVolumeClaim: {claimName: {{ $backup.claim }}}
        {{- with include "whitewater.credentialsVolume" (list . "tool") }}
        - {{ . }}
        {{- end }}
      containers:
        - name: backup
          # A member that stands still holds the backup up for --timeout.
          args: [backup, --to=/backup, --keep={{ $backup.keep }}, --full-every={{ $backup.fullEvery }}, --timeout=4s]
          {{- include "whitewater.backupContainer" (list . $backup.resources false) | nindent 10 }}
        {{- with $backup.rclone.remote }}
        - {{- include "whitewater.rcloneContainer" (list $ true) | nindent 10 }}
          # It copies and never deletes, so a volume that was lost does not empty the bucket. A failure restarts it, which monitoring sees.
          command:
            - sh
            - -c
            - trap exit TERM; while rclone copy /backup "$0" --include '*.db' --include '*.changes'; do sleep "$1" & wait; done; exit 1
            - {{ quote . }}
            - {{ int64 $backup.rclone.intervalSeconds | quote }}
        {{- end }}
{{- end -}}

{{- define "whitewater.backupClaim" -}}
{{- $backup := (include "whitewater.backupValues" . | fromJson).backup -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "whitewater.metadata" (list . "backup" $backup.claim (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Delete=false,Prune=false")) | nindent 2 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with $backup.persistence.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ $backup.persistence.size }}
{{- end -}}

{{- if (.Values.backup).enabled }}
{{ include "whitewater.patched" (list . "backupDeployment" (include "whitewater.backupDeployment" .)) }}
{{- if not (.Values.backup.persistence).existingClaim }}
---
{{ include "whitewater.patched" (list . "backupClaim" (include "whitewater.backupClaim" .)) }}
{{- end }}
{{- end }}
