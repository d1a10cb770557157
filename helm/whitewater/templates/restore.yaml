{{/* Members cannot all mount the backup's volume, so a Job reads it and sends them the data. It is no hook: with --wait, helm would run it only once the members are ready. */}}
{{- define "whitewater.restoreJob" -}}
{{- $values := include "whitewater.backupValues" . | fromJson -}}
{{- $restore := $values.restore -}}
{{- $name := include "whitewater.restoreName" . -}}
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
      serviceAccountName: {{ ternary $name (include "whitewater.serviceAccountName" .) .Values.serviceAccount.create }}
      automountServiceAccountToken: true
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
        - name: rclone
          {{- include "whitewater.rcloneContainer" (list . false) | nindent 10 }}
          command: [rclone, {{ ternary "copyto" "copy" $isFile }}, {{ quote $restore.from }}, {{ $source }}]
      {{- end }}
      containers:
        - name: restore
          args:
            - restore-once
            - {{ $name }}
            {{- with $restore.replaces }}
            - --replaces={{ . }}
            {{- end }}
            - --
            - snapshot
            - restore
            - {{ quote $source }}
            - --into-members
            - --if-needed
            - --timeout=10m
            {{- with $restore.cluster }}
            - --cluster={{ . }}
            {{- end }}
            {{- with $restore.revision }}
            - --revision={{ int64 . }}
            {{- end }}
            {{- with $restore.time }}
            - {{ printf "--time=%s" . | quote }}
            {{- end }}
            {{- if $restore.keepRevisions }}
            - --keep-revisions
            {{- end }}
          {{- $done := dict "name" "RESTORE_DONE" "valueFrom" (dict "configMapKeyRef" (dict "name" (print $name "-done") "key" "restore" "optional" true)) }}
          {{- include "whitewater.backupContainer" (list . $restore.resources true (dict "env" (list $done))) | nindent 10 }}
{{- end -}}

{{- if or (.Values.restore).from (.Values.restore).keepRevisions }}
{{- $name := include "whitewater.restoreName" . }}
{{- $metadata := include "whitewater.patched" (list . "restoreMetadata" (print "metadata:" (include "whitewater.metadata" (list . "restore" $name) | nindent 2))) }}
{{- /* Values stay set, and without a cluster no template knows that they were used. So the Job records it, in a ConfigMap that this one owns. */}}
apiVersion: v1
kind: ConfigMap
{{ $metadata }}
{{- if and .Values.restore.from (not .Values.diagnosticMode.enabled) }}
{{- $job := include "whitewater.patched" (list . "restoreJob" (include "whitewater.restoreJob" .)) | fromYaml }}
{{- /* A Job cannot be changed, so other values make another one. */}}
{{- $_ := printf "%s-restore-%s" (include "whitewater.fullname" . | trunc 46 | trimSuffix "-") (toJson $job.spec | sha256sum | trunc 8) | set $job.metadata "name" }}
---
{{ toYaml $job }}
{{- if .Values.serviceAccount.create }}
---
apiVersion: v1
kind: ServiceAccount
{{ $metadata }}
automountServiceAccountToken: false
{{- end }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ $metadata }}
rules:
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}], verbs: [get]}
  - {apiGroups: [""], resources: [configmaps], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $job.spec.template.spec.serviceAccountName }}, namespace: {{ include "whitewater.namespace" . | quote }}}
{{- end }}
{{- end }}
{{- end }}
