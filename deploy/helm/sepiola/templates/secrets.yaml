{{- $root := .Values.root }}
{{- if not $root.existingSecret }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace (include "sepiola.rootSecret" .) | dig "data" $root.passwordKey "" | b64dec }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "sepiola.rootSecret" . }}
  {{- include "sepiola.metadata" . | nindent 2 }}
  # Like the volumes, the credentials remain after `helm uninstall`.
  annotations: { helm.sh/resource-policy: keep }
data:
  {{ quote $root.userKey }}: {{ $root.user | b64enc | quote }}
  {{ quote $root.passwordKey }}: {{ coalesce $root.password $stored (randAlphaNum 40) | b64enc | quote }}
{{- end }}
{{- if .Values.setup }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "sepiola.name" . }}-setup
  {{- include "sepiola.metadata" . | nindent 2 }}
data:
  setup.json: {{ toPrettyJson .Values.setup | b64enc | quote }}
{{- end }}
