{{/* Each test is a pod of the image's own executable, without a shell: its exit code is the result.
     (list root name weight containers [init-containers]), the last two as text. */}}
{{- define "whitewater.testPod" -}}
{{- $root := index . 0 -}}
apiVersion: v1
kind: Pod
metadata:
  {{- include "whitewater.metadata" (list $root "test" (printf "%s-test-%s" (include "whitewater.fullname" $root) (index . 1)) (dict
      "helm.sh/hook" "test" "helm.sh/hook-weight" (index . 2) "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) | nindent 2 }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with include "whitewater.pullSecrets" $root | trim }}
  {{- nindent 2 . }}
  {{- end }}
  {{- include "whitewater.jobSecurity" $root | nindent 2 }}
  {{- include "whitewater.podSettings" $root | nindent 2 }}
  {{- with include "whitewater.credentialsVolume" (list $root "tool") }}
  volumes: [{{ . }}]
  {{- end }}
  {{- if gt (len .) 4 }}
  initContainers:
    {{- index . 4 | nindent 4 }}
  {{- end }}
  containers:
    {{- index . 3 | nindent 4 }}
{{- end -}}

{{- define "whitewater.testContainer" -}}
{{- $root := index . 0 -}}
- name: {{ index . 1 }}
  image: {{ include "whitewater.image" $root | quote }}
  imagePullPolicy: {{ $root.Values.image.pullPolicy }}
  args: {{ toJson (index . 2) }}
  env:
    {{- include "whitewater.credentialsEnv" (list $root "tool") | fromJsonArray | concat (index . 3) | toYaml | nindent 4 }}
  {{- with include "whitewater.credentialsMount" (list $root "tool") }}
  volumeMounts: [{{ . }}]
  {{- end }}
  {{- with $root.Values.tests.resources }}
  resources:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- include "whitewater.containerSecurity" $root | nindent 2 }}
{{- end -}}

{{- $service := printf "%s.%s.svc:%d" (include "whitewater.fullname" .) (include "whitewater.namespace" .) (int .Values.service.port) -}}
{{- $through := list (dict "name" "WHITEWATER_ENDPOINTS" "value" $service) -}}
{{- $members := list (dict "name" "WHITEWATER_ENDPOINTS" "value" (include "whitewater.endpoints" (list . .Values.replicaCount))) -}}
{{- /* The service leads to the clients' port, for which these pods then have no credential. */ -}}
{{- if .Values.separatePorts }}{{ $through = $members }}{{ end -}}
{{- $key := printf "helm-test/%s/%d" .Release.Name (int .Release.Revision) -}}
{{- $value := printf "written by helm test of revision %d" (int .Release.Revision) -}}
{{- $write := include "whitewater.testContainer" (list . "write" (list "put" $key $value) $through) -}}
{{- $read := include "whitewater.testContainer" (list . "read" (list "get" $key "--expect" $value) $through) -}}
{{- $delete := include "whitewater.testContainer" (list . "delete" (list "del" $key) $through) -}}
{{- $doctor := include "whitewater.testContainer" (list . "doctor" (list "doctor" (printf "--members=%d" (int .Values.replicaCount)) "--timeout=30s") $members) -}}
{{- $discover := include "whitewater.testContainer" (list . "discover" (list "discover" "--method=dns" (printf "--min=%d" (int .Values.replicaCount)) "--timeout=30s")
      (list (dict "name" "SERVICE_NAME" "value" (include "whitewater.headless" .)) (dict "name" "SERVICE_PORT_NAME" "value" "raft")
            (dict "name" "NAMESPACE" "value" (include "whitewater.namespace" .)))) -}}
{{- if (.Values.standby).endpoints -}}
{{- $status := include "whitewater.testContainer" (list . "status" (list "standby" "status") $through) -}}
# A write would go to the source, so a standby only tells whether it follows.
{{ include "whitewater.patched" (list . "testPods" (include "whitewater.testPod" (list . "standby" "1" $status))) }}
{{- else -}}
# A write through the service, then a linearizable read that has to return just that, and the deletion.
{{ include "whitewater.patched" (list . "testPods" (include "whitewater.testPod" (list . "write-read" "1" $delete (printf "%s\n%s" $write $read)))) }}
{{- end }}
---
# Every ordinal answers and has no problem, and the cluster has exactly these members: one leads, and no learner is left over.
{{ include "whitewater.patched" (list . "testPods" (include "whitewater.testPod" (list . "members" "2" $doctor))) }}
---
# Discovery names as many members as there should be.
{{ include "whitewater.patched" (list . "testPods" (include "whitewater.testPod" (list . "discovery" "3" $discover))) }}
