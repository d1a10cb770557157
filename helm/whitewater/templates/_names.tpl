{{/* The version of Kubernetes that objects are for. Without a cluster helm names one of its own, and a helm that was built from source says v1.20.0, whose
     objects later versions refuse. A real cluster of that version lacks policy/v1. */}}
{{- define "whitewater.kubeVersion" -}}
{{- $version := .Capabilities.KubeVersion.Version -}}
{{- if and (eq $version "v1.20.0") (.Capabilities.APIVersions.Has "policy/v1") }}{{ $version = "v1.34.0" }}{{ end -}}
{{- $version -}}
{{- end -}}

{{- define "whitewater.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{/* At most 52 characters: an ordinal and the revision of the StatefulSet follow it, within 63. */}}
{{- define "whitewater.fullname" -}}
{{- $name := include "whitewater.name" . -}}
{{- if .Values.fullnameOverride }}{{ $name = .Values.fullnameOverride -}}
{{- else if contains $name .Release.Name }}{{ $name = .Release.Name -}}
{{- else }}{{ $name = printf "%s-%s" .Release.Name $name }}{{ end -}}
{{- regexReplaceAll "-+$" (trunc 52 $name) "" -}}
{{- end -}}

{{/* Of the objects. helm's own records stay in the release's namespace. */}}
{{- define "whitewater.namespace" -}}{{ default .Release.Namespace .Values.namespaceOverride }}{{- end -}}

{{- define "whitewater.headless" -}}{{ include "whitewater.fullname" . }}-headless{{- end -}}

{{- define "whitewater.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "whitewater.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{/* Selectors cannot be changed, so nothing is in them that may: (list root component). */}}
{{- define "whitewater.selector" -}}
{{- $root := index . 0 -}}
{{- toYaml (dict "app.kubernetes.io/name" (include "whitewater.name" $root) "app.kubernetes.io/instance" $root.Release.Name "app.kubernetes.io/component" (index . 1)) -}}
{{- end -}}

{{/* metadata of an object: (list root component name [annotations [labels]]). A label of the user replaces ours, except in selectors. */}}
{{- define "whitewater.metadata" -}}
{{- $root := index . 0 -}}
{{- $annotations := dict -}}
{{- if gt (len .) 3 }}{{ $annotations = index . 3 | default dict }}{{ end -}}
{{- $labels := dict -}}
{{- if gt (len .) 4 }}{{ $labels = index . 4 | default dict }}{{ end -}}
{{- $ours := dict "app.kubernetes.io/version" $root.Chart.AppVersion "app.kubernetes.io/part-of" "whitewater" "app.kubernetes.io/managed-by" $root.Release.Service
      "helm.sh/chart" (printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-") -}}
name: {{ index . 2 }}
namespace: {{ include "whitewater.namespace" $root | quote }}
labels:
  {{- merge (include "whitewater.selector" . | fromYaml) $labels $root.Values.commonLabels $ours | toYaml | nindent 2 }}
{{- with merge (dict) $annotations $root.Values.commonAnnotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* A text that was written without quotes: (list value name). In a file 1.10 has become 1.1 and 1e3 1000, so what may have been another text is refused. */}}
{{- define "whitewater.text" -}}
{{- $value := index . 0 -}}
{{- $text := kindIs "string" $value | ternary $value (toJson $value) -}}
{{- if and (kindIs "float64" $value) (or (not (regexMatch "^[0-9]{1,15}$" $text)) (hasSuffix "000" $text)) -}}
{{- fail (printf "%s: %s is a number, and perhaps another text was written: 1.10 becomes 1.1, and 1e3 becomes 1000. Put it in quotes, or use --set-string %s=..." (index . 1) $text (index . 1)) -}}
{{- end -}}
{{- $text -}}
{{- end -}}

{{- define "whitewater.image" -}}
{{- $registry := default .Values.image.registry .Values.global.imageRegistry -}}
{{- $name := .Values.image.repository -}}
{{- if $registry }}{{ $name = printf "%s/%s" (trimSuffix "/" $registry) $name }}{{ end -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" $name .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" $name (include "whitewater.text" (list (default .Chart.AppVersion .Values.image.tag) "image.tag")) -}}
{{- end -}}
{{- end -}}

{{- define "whitewater.pullSecrets" -}}
{{- with concat .Values.global.imagePullSecrets .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- end -}}

{{/* An object with the user's patch merged into it: (list root key-of-patches object-as-text). */}}
{{- define "whitewater.patched" -}}
{{- $root := index . 0 -}}
{{- $object := index . 2 | fromYaml -}}
{{- if hasKey $object "Error" }}{{ fail (printf "%s is no YAML: %s" (index . 1) $object.Error) }}{{ end -}}
{{- toYaml (mergeOverwrite $object (index $root.Values.patches (index . 1) | default dict | deepCopy)) -}}
{{- end -}}

{{/* The number of the first pod: Kubernetes counts from 0 where spec.ordinals says nothing. (list StatefulSet). */}}
{{- define "whitewater.firstOrdinal" -}}
{{- dig "spec" "ordinals" "start" 0 (index . 0) | int -}}
{{- end -}}

{{/* Names of the first members as a list: (list root count [StatefulSet]); without a StatefulSet, of the one that is wanted. */}}
{{- define "whitewater.podNames" -}}
{{- $root := index . 0 -}}
{{- $set := $root.Values.patches.statefulSet -}}
{{- if gt (len .) 2 }}{{ $set = index . 2 }}{{ end -}}
{{- $first := include "whitewater.firstOrdinal" (list $set) | int -}}
{{- range $i := untilStep $first (add $first (index . 1) | int) 1 }}
- {{ include "whitewater.fullname" $root }}-{{ $i }}
{{- end }}
{{- end -}}

{{/* Where the Job and the tests reach the members with the members' credentials: arguments as for the names. The Job runs before the upgrade, so its
     port is that of the StatefulSet as it is. */}}
{{- define "whitewater.endpoints" -}}
{{- $root := index . 0 -}}
{{- $areSeparate := $root.Values.separatePorts -}}
{{- if gt (len .) 2 -}}
{{- $areSeparate = false -}}
{{- range (index . 2).spec.template.spec.containers }}{{ if has (dict "name" "WHITEWATER_SEPARATE_PORTS" "value" "true") .env }}{{ $areSeparate = true }}{{ end }}{{ end -}}
{{- end -}}
{{- $all := list -}}
{{- range include "whitewater.podNames" . | fromYamlArray -}}
{{- $all = append $all (printf "%s.%s.%s.svc:%d" . (include "whitewater.headless" $root) (include "whitewater.namespace" $root) (empty $areSeparate | ternary 2379 8090)) -}}
{{- end -}}
{{- join "," $all -}}
{{- end -}}
