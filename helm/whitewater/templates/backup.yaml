{{/* Members without data wait for a restore. Only the backup knows whether there is anything to restore, so its pod tells them if there is not. */}}
{{- define "whitewater.firstStart" -}}
{{- $backup := (include "whitewater.backupValues" . | fromJson).backup -}}
{{- $bucket := dict "name" "bucket" "mountPath" "/bucket" -}}
{{- with $backup.rclone.remote }}
- name: look-in-bucket
  {{- include "whitewater.rcloneContainer" (list $ true $bucket) | nindent 2 }}
  # The volume may be new while the bucket holds a backup. Its names suffice. 3 is rclone's exit code for a folder that does not exist.
  command:
    - sh
    - -c
    - |
      ls /backup/*Z-*.db > /dev/null 2>&1 && exit
      rclone lsf "$0" --files-only --include '*.db' > /bucket/list || [ $? = 3 ] || exit 1
      while read -r name; do : > "/bucket/$name"; done < /bucket/list
    - {{ quote . }}
{{- end }}
- name: first-start
  args: [start-empty, --unless-backup=/backup{{ if $backup.rclone.remote }}, --unless-backup=/bucket{{ end }}]
  {{- include "whitewater.backupContainer" (list . $backup.resources true (empty $backup.rclone.remote | ternary dict (dict "volumeMounts" (list $bucket)))) | nindent 2 }}
{{- end -}}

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
        {{- merge (include "whitewater.selector" (list . "backup") | fromYaml) (default dict $backup.podLabels) .Values.commonLabels | toYaml | nindent 8 }}
      annotations:
        {{- merge (dict "kubectl.kubernetes.io/default-container" "backup") (default dict $backup.podAnnotations) .Values.commonAnnotations | toYaml | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      {{- include "whitewater.backupPod" . | nindent 6 }}
      {{- with $backup.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
      volumes:
        - name: backup
          persistentVolumeClaim: {claimName: {{ $backup.claim }}}
        {{- with include "whitewater.credentialsVolume" (list . "tool") }}
        - {{ . }}
        {{- end }}
        {{- if $backup.rclone.remote }}
        - {name: bucket, emptyDir: {}}
        {{- end }}
      {{- if not (or (.Values.restore).from .Values.diagnosticMode.enabled) }}
      initContainers:
        {{- include "whitewater.firstStart" . | nindent 8 }}
      {{- end }}
      containers:
        - name: backup
          # A member that stands still holds the backup up for --timeout.
          args: [backup, --to=/backup, --keep={{ $backup.keep }}, --full-every={{ $backup.fullEvery }}, --timeout=4s]
          {{- include "whitewater.backupContainer" (list . $backup.resources false) | nindent 10 }}
        {{- with $backup.rclone.remote }}
        - name: rclone
          {{- include "whitewater.rcloneContainer" (list $ true) | nindent 10 }}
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
