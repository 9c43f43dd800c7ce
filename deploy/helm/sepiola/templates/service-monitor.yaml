{{- if (.Values.serviceMonitor).enabled }}
{{- $name := include "sepiola.name" . }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  {{- $metadata := include "sepiola.metadata" . | fromYaml }}
  {{- mergeOverwrite $metadata (dict "labels" .Values.serviceMonitor.labels) | toYaml | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "sepiola.selector" . | nindent 6 }}
  # The alert rules expect the job name `sepiola`.
  jobLabel: app.kubernetes.io/name
  endpoints:
    # Only the dashboard's Service has this port. It accepts a pod's IP address as its host name, and plain HTTP even if it has a certificate.
    - port: console
      path: /metrics
      honorLabels: true
      {{- with .Values.serviceMonitor.interval }}
      interval: {{ . }}
      {{- end }}
      # A pod's address changes at each restart, which would end its alerts and start new series.
      relabelings:
        - { action: replace, targetLabel: instance, replacement: {{ printf "%s/%s" .Release.Namespace $name | quote }} }
{{- end }}
