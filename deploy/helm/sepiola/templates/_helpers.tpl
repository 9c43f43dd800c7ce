{{- define "sepiola.name" -}}
{{ .Release.Name }}{{ if not (contains "sepiola" .Release.Name) }}-sepiola{{ end }}
{{- end }}

{{/* A rolling update begins with the last pod. That pod runs the server, so the other pods find its new settings when they restart. */}}
{{- define "sepiola.serverPod" -}}
{{ include "sepiola.name" . }}-{{ eq .Values.mode "cluster" | ternary 2 0 }}
{{- end }}

{{- define "sepiola.rootSecret" -}}
{{ .Values.root.existingSecret | default (printf "%s-root" (include "sepiola.name" .)) }}
{{- end }}

{{- define "sepiola.url" -}}
http{{ if .tls }}s{{ end }}://{{ .host }}
{{- end }}

{{- define "sepiola.selector" -}}
app.kubernetes.io/name: sepiola
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{/* The metadata that all resources share. */}}
{{- define "sepiola.metadata" -}}
namespace: {{ quote .Release.Namespace }}
labels:
  {{- include "sepiola.selector" . | nindent 2 }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}
