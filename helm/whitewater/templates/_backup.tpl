{{/* The values `backup` and `restore` as one map. The defaults stand here once more: with --reuse-values, a release of an earlier chart has none of them. */}}
{{- define "whitewater.backupValues" -}}
{{- $backup := dict "keep" "3d" "fullEvery" "1d" "persistence" (dict "size" "30Gi") "rclone" (dict "image" "rclone/rclone:1.71" "intervalSeconds" 60) -}}
{{- $backup = default dict .Values.backup | deepCopy | mergeOverwrite $backup -}}
{{- $_ := default (printf "%s-backup" (include "whitewater.fullname" .)) $backup.persistence.existingClaim | set $backup "claim" -}}
{{- toJson (dict "backup" $backup "restore" (default dict .Values.restore)) -}}
{{- end -}}

{{- define "whitewater.restoreName" -}}{{ include "whitewater.fullname" . }}-restore{{- end -}}

{{- define "whitewater.backupGuards" -}}
{{- $restore := default dict .Values.restore -}}
{{- if and $restore.revision $restore.time -}}
{{- fail "restore.revision, restore.time: only one of them can be meant. If one is left from an earlier restore, upgrade without any of restore.* first" -}}
{{- end -}}
{{- if and (or $restore.revision $restore.time $restore.cluster) (not $restore.from) -}}
{{- fail "restore.from: is empty, so nothing would be restored. /backup is the folder of backup.enabled. After a restore, remove all of restore.*" -}}
{{- end -}}
{{- if and ((.Values.backup).rclone).remote (not .Values.backup.enabled) -}}
{{- fail "backup.rclone.remote: copies what backup.enabled writes, and that is off" -}}
{{- end -}}
{{- end -}}

{{/* What the pods of the backup and of the restore have in common. */}}
{{- define "whitewater.backupPod" -}}
enableServiceLinks: false
{{- include "whitewater.pullSecrets" . }}
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
  seccompProfile: {type: RuntimeDefault}
{{- include "whitewater.podSettings" . }}
{{- end -}}

{{/* (list root resources is-read-only [more]): `whitewater` as an administrator of all members, with the volume `backup`. `more` has lists of further `env` and
     `volumeMounts`. */}}
{{- define "whitewater.backupContainer" -}}
{{- $root := first . -}}
{{- $more := eq (len .) 4 | ternary (last .) dict -}}
image: {{ include "whitewater.image" $root | quote }}
imagePullPolicy: {{ $root.Values.image.pullPolicy }}
env:
  - {name: WHITEWATER_ENDPOINTS, value: {{ include "whitewater.endpoints" (list $root (int $root.Values.replicaCount)) | quote }}}
  {{- range include "whitewater.credentialsEnv" (list $root "tool") | fromJsonArray | concat (default list $more.env) }}
  - {{ toJson . }}
  {{- end }}
volumeMounts:
  - {name: backup, mountPath: /backup, readOnly: {{ index . 2 }}}
  {{- range $more.volumeMounts }}
  - {{ toJson . }}
  {{- end }}
  {{- with include "whitewater.credentialsMount" (list $root "tool") }}
  - {{ . }}
  {{- end }}
{{- with index . 1 }}
resources:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{ include "whitewater.containerSecurity" $root }}
{{- end -}}

{{/* (list root is-read-only [mount]): rclone with the volume `backup`. Its remotes are defined by the variables of a Secret. */}}
{{- define "whitewater.rcloneContainer" -}}
{{- $root := first . -}}
{{- $rclone := (include "whitewater.backupValues" $root | fromJson).backup.rclone -}}
image: {{ list (trimSuffix "/" (default "" $root.Values.global.imageRegistry)) $rclone.image | compact | join "/" | quote }}
env:
  - {name: RCLONE_CONFIG, value: /dev/null}
{{- with $rclone.existingSecret }}
envFrom:
  - secretRef: {name: {{ . }}}
{{- end }}
volumeMounts:
  - {name: backup, mountPath: /backup, readOnly: {{ index . 1 }}}
  {{- range slice . 2 }}
  - {{ toJson . }}
  {{- end }}
{{- with $rclone.resources }}
resources:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{ include "whitewater.containerSecurity" $root }}
{{- end -}}
