{{/* The pod's identity. */}}
{{- define "whitewater.identityEnv" -}}
- name: POD_NAME
  valueFrom:
    fieldRef: {fieldPath: metadata.name}
- name: POD_IP
  valueFrom:
    fieldRef: {fieldPath: status.podIP}
- name: WHITEWATER_POD_UID
  valueFrom:
    fieldRef: {fieldPath: metadata.uid}
- name: NAMESPACE
  valueFrom:
    fieldRef: {fieldPath: metadata.namespace}
{{- end -}}

{{/* (list root name): "true" where extraEnv gives the members this variable. */}}
{{- define "whitewater.statesEnv" -}}
{{- range (first .).Values.extraEnv }}{{ if eq .name (last $) }}true{{ end }}{{ end -}}
{{- end -}}

{{/* Kubernetes 1.35 and later copy the node's zone to the pod's labels; elsewhere it is empty, unless extraEnv knows another way. */}}
{{- define "whitewater.placementEnv" -}}
- name: WHITEWATER_NODE_NAME
  valueFrom:
    fieldRef: {fieldPath: spec.nodeName}
{{- if not (include "whitewater.statesEnv" (list . "WHITEWATER_ZONE")) }}
- name: WHITEWATER_ZONE
  valueFrom:
    fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
{{- end }}
{{- end -}}

{{- define "whitewater.dnsEnv" -}}
- {name: SERVICE_NAME, value: {{ include "whitewater.headless" . | quote }}}
- {name: SERVICE_PORT_NAME, value: raft}
{{- end -}}

{{/* The members' labels, as kubectl -l takes them. */}}
{{- define "whitewater.labelSelector" -}}
{{- $labels := list -}}
{{- range $key, $value := include "whitewater.selector" (list . "member") | fromYaml }}{{ $labels = printf "%s=%s" $key $value | append $labels }}{{ end -}}
{{- join "," $labels -}}
{{- end -}}

{{/* Where the pods do not begin at 0 the founders have to know it. Kubernetes before 1.27 ignores spec.ordinals. */}}
{{- define "whitewater.firstFounderEnv" -}}
{{- $first := include "whitewater.firstOrdinal" (list .Values.patches.statefulSet) | int -}}
{{- if and $first (semverCompare ">=1.27.0-0" (include "whitewater.kubeVersion" .)) }}
- {name: WHITEWATER_BOOTSTRAP_FIRST, value: {{ $first | quote }}}
{{- end }}
{{- end -}}

{{- define "whitewater.env" -}}
{{ include "whitewater.identityEnv" . }}
{{ include "whitewater.placementEnv" . }}
- {name: WHITEWATER_DISCOVERY, value: {{ .Values.discovery.mode }}}
{{- if eq .Values.discovery.mode "dns" }}
{{ include "whitewater.dnsEnv" . }}
{{- else if eq .Values.discovery.mode "kubernetes" }}
- {name: LABEL_SELECTOR, value: {{ include "whitewater.labelSelector" . | quote }}}
- {name: WHITEWATER_KUBERNETES_FOLDER, value: {{ .Values.discovery.kubernetes.mountPath | quote }}}
{{- else }}
- {name: PEERS_FILE, value: /config/peers.json}
{{- end }}
- {name: WHITEWATER_CONFIG, value: /etc/whitewater/config.json}
- {name: WHITEWATER_DATA_DIR, value: /var/lib/whitewater}
- {name: WHITEWATER_LISTEN_CLIENT, value: ":2379"}
{{- /* Port 8090 is the default of an endpoint. Without a port, an IPv6 address needs no brackets. */}}
- {name: WHITEWATER_ENDPOINTS, value: {{ empty .Values.separatePorts | ternary "127.0.0.1:2379" "$(POD_IP)" | quote }}}
- {name: WHITEWATER_DRAIN_DELAY_MS, value: {{ mul .Values.drain.delaySeconds 1000 | toString | quote }}}
- {name: WHITEWATER_REJOIN_REMOVED, value: {{ .Values.rejoinRemoved | toString | quote }}}
{{- include "whitewater.firstFounderEnv" . }}
{{- if not (include "whitewater.statesEnv" (list . "WHITEWATER_AWAIT_RESTORE")) }}
{{- /* By the ConfigMap, so that no member restarts for a backup or a restore. One that has lost its volume starts anew anyway. */}}
- name: WHITEWATER_AWAIT_RESTORE
  valueFrom:
    configMapKeyRef: {name: {{ include "whitewater.liveSettingsName" . }}, key: awaitRestore, optional: true}
{{- end }}
{{- if .Values.bootstrap.existingSecret.name }}
- name: WHITEWATER_BOOTSTRAP_TOKEN
  valueFrom:
    secretKeyRef:
      name: {{ .Values.bootstrap.existingSecret.name }}
      key: {{ .Values.bootstrap.existingSecret.key }}
{{- else if .Values.bootstrap.token }}
- {name: WHITEWATER_BOOTSTRAP_TOKEN, value: {{ include "whitewater.text" (list .Values.bootstrap.token "bootstrap.token") | quote }}}
{{- end }}
{{- with .Values.metrics.port }}
- {name: WHITEWATER_LISTEN_METRICS, value: ":{{ . }}"}
{{- end }}
{{- range include "whitewater.credentialsEnv" (list . "member") | fromJsonArray }}
- {{ toJson . }}
{{- end }}
{{- include "whitewater.startOptionsEnv" . }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* (list name path settings port): a probe of the kubelet. */}}
{{- define "whitewater.probe" -}}
{{- $settings := index . 2 -}}
{{- if $settings.enabled }}
{{ index . 0 }}:
  httpGet: {path: {{ index . 1 }}, port: {{ index . 3 }}, scheme: HTTP}
  {{- toYaml (omit $settings "enabled") | nindent 2 }}
{{- end }}
{{- end -}}

{{- define "whitewater.container" -}}
name: whitewater
image: {{ include "whitewater.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- if .Values.diagnosticMode.enabled }}
command: [sleep]
args: ["2147483647"]
{{- else if .Values.extraArgs }}
args:
  - serve
  {{- toYaml .Values.extraArgs | nindent 2 }}
{{- end }}
ports:
  - {name: raft, containerPort: 8090, protocol: TCP}
  - {name: client, containerPort: 2379, protocol: TCP}
  {{- with .Values.metrics.port }}
  - {name: metrics, containerPort: {{ . }}, protocol: TCP}
  {{- end }}
env:
  {{- include "whitewater.env" . | nindent 2 }}
  {{- with include "whitewater.leftoverEnv" . | trim }}
  {{- nindent 2 . }}
  {{- end }}
{{- with .Values.extraEnvFrom }}
envFrom:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- if not .Values.diagnosticMode.enabled }}
{{- $port := empty .Values.metrics.port | ternary (empty .Values.separatePorts | ternary "raft" "client") "metrics" }}
{{- include "whitewater.probe" (list "startupProbe" "/startupz" .Values.probes.startup $port) }}
{{- include "whitewater.probe" (list "livenessProbe" "/livez" .Values.probes.liveness $port) }}
{{- include "whitewater.probe" (list "readinessProbe" "/readyz" .Values.probes.readiness $port) }}
{{- if .Values.drain.enabled }}
{{- /* Also where there is one member: the last one must not restart when the others go. */}}
lifecycle:
  preStop:
    exec:
      command: [whitewater, drain, --timeout, {{ .Values.drain.timeoutSeconds }}s]
{{- end }}
{{- end }}
{{- with .Values.resources }}
resources:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{ include "whitewater.containerSecurity" . }}
volumeMounts:
  - {name: data, mountPath: /var/lib/whitewater}
  {{- if and .Values.persistence.enabled (.Values.persistence.log).enabled }}
  - {name: log, mountPath: /var/lib/whitewater/log}
  {{- end }}
  - {name: settings, mountPath: /etc/whitewater, readOnly: true}
  {{- if eq .Values.discovery.mode "kubernetes" }}
  - {name: service-account, mountPath: {{ .Values.discovery.kubernetes.mountPath }}, readOnly: true}
  {{- else if eq .Values.discovery.mode "file" }}
  - {name: peers, mountPath: /config, readOnly: true}
  {{- end }}
  {{- with include "whitewater.credentialsMount" (list . "member") }}
  - {{ . }}
  {{- end }}
  {{- with .Values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* File mode: looks for peers by DNS, and writes the file as a whole or fails. A majority suffices, or a node that is lost for good would keep
     every pod that restarts from starting. */}}
{{- define "whitewater.discoverContainer" -}}
{{- $wanted := int .Values.discovery.file.minPeers -}}
name: discover-peers
image: {{ include "whitewater.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
args:
  - discover
  - --method=dns
  - --min={{ default "$(MIN_PEERS)" $wanted }}
  - --timeout={{ .Values.discovery.file.timeout }}
  - --output=/config/peers.json
env:
  {{- include "whitewater.identityEnv" . | nindent 2 }}
  {{- include "whitewater.dnsEnv" . | nindent 2 }}
  {{- if not $wanted }}
  # Not a number here: no member is to restart because others come or go.
  - name: MIN_PEERS
    valueFrom:
      configMapKeyRef: {name: {{ include "whitewater.liveSettingsName" . }}, key: peers}
  {{- end }}
{{- with .Values.resources }}
resources:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{ include "whitewater.containerSecurity" . }}
volumeMounts:
  - {name: peers, mountPath: /config}
{{- end -}}
