{{/* What would install and then not work, or lose data later, is refused here, with the reason. */}}
{{- define "whitewater.guards" -}}
{{- include "whitewater.nameGuards" . -}}
{{- include "whitewater.optionsGuards" . -}}
{{- include "whitewater.scalingGuards" . -}}
{{- include "whitewater.credentialsGuards" . -}}
{{- include "whitewater.backupGuards" . -}}
{{- include "whitewater.standbyGuards" . -}}
{{- $n := int .Values.replicaCount -}}
{{- $expect := int (include "whitewater.expect" .) -}}
{{- $stated := int .Values.bootstrap.expect -}}
{{- if and $stated (ge $stated $n) (lt $stated $expect) -}}
{{- fail (printf "bootstrap.expect: this cluster has had %d members, and if only %d of them had to agree, they could found a second, empty one while the others hold the data. Leave it empty: --set bootstrap.expect=null. If all volumes are lost, replicaCount=%d founds a new cluster, which can shrink then" $expect $stated $expect) -}}
{{- end -}}
{{- if and (eq $expect 1) (not .Values.bootstrap.single) -}}
{{- fail "replicaCount: one member alone survives no failure, and a cluster of one is only founded where that is meant. Set bootstrap.single: true, or replicaCount: 3" -}}
{{- end -}}
{{- if and .Values.bootstrap.token .Values.bootstrap.existingSecret.name -}}
{{- fail "bootstrap.token: stated here and by bootstrap.existingSecret.name; only one of them can be meant" -}}
{{- end -}}
{{- if and (default dict .Values.persistence.log).enabled (not .Values.persistence.enabled) -}}
{{- fail "persistence.log.enabled: needs persistence.enabled; a log that lasts is of no use without the data" -}}
{{- end -}}
{{- if .Values.podDisruptionBudget.enabled -}}
{{- $most := max 1 (div (sub $n 1) 2) | int -}}
{{- if gt (int (include "whitewater.disruptions" .)) $most -}}
{{- fail (printf "podDisruptionBudget.maxUnavailable: %s of %d members may be evicted at once, and a majority has to stay: at most %d" (include "whitewater.disruptions" .) $n $most) -}}
{{- end -}}
{{- end -}}
{{- if .Values.drain.enabled -}}
{{- $needed := add (int .Values.drain.timeoutSeconds) (int .Values.drain.delaySeconds) 10 | int -}}
{{- if gt $needed (int .Values.terminationGracePeriodSeconds) -}}
{{- fail (printf "terminationGracePeriodSeconds: %d s end before drain.timeoutSeconds, drain.delaySeconds and the 10 s of the server's own stop are over; at least %d" (int .Values.terminationGracePeriodSeconds) $needed) -}}
{{- end -}}
{{- end -}}
{{- if and (eq .Values.seccomp.profile "Localhost") (not .Values.seccomp.localhostProfile) -}}
{{- fail "seccomp.localhostProfile: the profile Localhost needs the name of a file below the kubelet's seccomp folder" -}}
{{- end -}}
{{- if and (ne .Values.seccomp.profile "Localhost") .Values.seccomp.localhostProfile -}}
{{- fail (printf "seccomp.localhostProfile: is not used with seccomp.profile: %s; set it to Localhost" .Values.seccomp.profile) -}}
{{- end -}}
{{- if and .Values.service.leader.enabled (ne .Values.discovery.mode "kubernetes") -}}
{{- fail (printf "service.leader.enabled: members tell who leads by a label of their pods, which they only set with discovery.mode: kubernetes; it is %s" .Values.discovery.mode) -}}
{{- end -}}
{{- if and .Values.metrics.serviceMonitor.enabled .Values.metrics.podMonitor.enabled -}}
{{- fail "metrics: with a ServiceMonitor and a PodMonitor each member is scraped twice, and sums over members are wrong. Enable one of them" -}}
{{- end -}}
{{- if and (eq (default "" .Values.dnsPolicy) "None") (not (.Values.dnsConfig).nameservers) -}}
{{- fail "dnsConfig.nameservers: with dnsPolicy: None the pods need a DNS server that knows the services of the Kubernetes cluster" -}}
{{- end -}}
{{- if has (int .Values.metrics.port) (list 2379 8090) -}}
{{- fail "metrics.port: 2379 and 8090 are the ports of clients and members. Take another one, for example 2381" -}}
{{- end -}}
{{- $set := list "POD_NAME" "POD_IP" "WHITEWATER_POD_UID" "WHITEWATER_NODE_NAME" "NAMESPACE" "SERVICE_NAME" "SERVICE_PORT_NAME" "LABEL_SELECTOR" "PEERS_FILE" "WHITEWATER_CONFIG" "WHITEWATER_DATA_DIR" "WHITEWATER_DISCOVERY" "WHITEWATER_LISTEN" "WHITEWATER_LISTEN_CLIENT" "WHITEWATER_LISTEN_METRICS" "WHITEWATER_ENDPOINTS" "WHITEWATER_DRAIN_DELAY_MS" "WHITEWATER_KUBERNETES_FOLDER" "WHITEWATER_REJOIN_REMOVED" "WHITEWATER_BOOTSTRAP_EXPECT" "WHITEWATER_BOOTSTRAP_FIRST" "WHITEWATER_BOOTSTRAP_SINGLE" "WHITEWATER_BOOTSTRAP_TOKEN" -}}
{{- range .Values.extraEnv -}}
{{- if has .name $set -}}
{{- fail (printf "extraEnv: %s is set by the chart and cannot be set twice" .name) -}}
{{- end -}}
{{- end -}}
{{- range $key := list "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" -}}
{{- if or (hasKey $.Values.commonLabels $key) (hasKey $.Values.podLabels $key) -}}
{{- fail (printf "commonLabels, podLabels: %s is part of the selectors, by which members find each other" $key) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* A service has the strictest name of all objects: at most 63 letters, digits and '-', a letter first. The length is that of the full name with the
     longest suffix of a service. */}}
{{- define "whitewater.nameGuards" -}}
{{- $full := include "whitewater.fullname" . -}}
{{- if and .Release.IsUpgrade (ne (include "whitewater.namespace" .) .Release.Namespace) (lookup "apps/v1" "StatefulSet" .Release.Namespace $full) -}}
{{- fail (printf "namespaceOverride: the members run in the namespace %s, and their volumes cannot follow them to another one. Leave it empty" .Release.Namespace) -}}
{{- end -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]*[a-z0-9])?$" $full) -}}
{{- $better := regexReplaceAll "[^a-z0-9]+" (lower $full) "-" | printf "ww-%s" | trunc 52 | trimSuffix "-" -}}
{{- fail (printf "release name %q: the objects would be named %q, and the name of a service has only a-z, 0-9 and '-', with a letter first. Set fullnameOverride, for example --set fullnameOverride=%s" .Release.Name $full $better) -}}
{{- end -}}
{{- end -}}
