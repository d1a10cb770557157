{{/* Members cannot all mount the backup's volume, so a Job reads it and sends them the data. It is no hook: with --wait, helm would run it only once the members are ready. */}}
{{- define "whitewater.restoreJob" -}}
{{- $values := include "whitewater.backupValues" . | fromJson -}}
{{- $restore := $values.restore -}}
{{- $isRemote := not (hasPrefix "/" $restore.from) -}}
{{- $isFile := hasSuffix ".db" $restore.from -}}
{{- $source := ternary (ternary "/backup/snapshot.db" "/backup" $isFile) $restore.from $isRemote -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "whitewater.metadata" (list . "restore" "restore") | nindent 2 }}
spec:
  backoffLimit: 6
  template:
    metadata:
      labels:
        {{- include "whitewater.selector" (list . "restore") | nindent 8 }}
    spec:
      restartPolicy: Never
      {{- include "whitewater.backupPod" . | nindent 6 }}
      {{- if and $values.backup.enabled (not $isRemote) }}
      # The volume is attached to the node of the backup's pod.
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "whitewater.selector" (list . "backup") | nindent 18 }}
      {{- end }}
      volumes:
        - name: backup
          {{- if $isRemote }}
          emptyDir: {}
          {{- else }}
          persistentVolumeClaim: {claimName: {{ $values.backup.claim }}}
          {{- end }}
        {{- with include "whitewater.credentialsVolume" (list . "tool") }}
        - {{ . }}
        {{- end }}
      {{- if $isRemote }}
      initContainers:
        - {{- include "whitewater.rcloneContainer" (list . false) | nindent 10 }}
          command: [rclone, {{ ternary "copyto" "copy" $isFile }}, {{ quote $restore.from }}, {{ $source }}]
      {{- end }}
      containers:
        - name: restore
          args:
            - snapshot
            - restore
            - {{ quote $source }}
            - --into-members
            - --if-needed
            - --timeout=10m
            {{- with $restore.revision }}
            - --revision={{ int64 . }}
            {{- end }}
            {{- with $restore.time }}
            - {{ printf "--time=%s" . | quote }}
            {{- end }}
            {{- if $restore.keepRevisions }}
            - --keep-revisions
            {{- end }}
          {{- include "whitewater.backupContainer" (list . $restore.resources true) | nindent 10 }}
{{- end -}}

{{- if and (.Values.restore).from (not .Values.diagnosticMode.enabled) }}
{{- $job := include "whitewater.patched" (list . "restoreJob" (include "whitewater.restoreJob" .)) | fromYaml }}
{{- /* A Job cannot be changed, so other values make another one. */}}
{{- $_ := printf "%s-restore-%s" (include "whitewater.fullname" . | trunc 46 | trimSuffix "-") (toJson $job.spec | sha256sum | trunc 8) | set $job.metadata "name" }}
{{ toYaml $job }}
{{- end }}
