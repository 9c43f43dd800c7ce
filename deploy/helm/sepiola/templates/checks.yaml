{{- /* Refuses the mistakes that the schema cannot describe. */}}
{{- $name := include "sepiola.name" . }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,45}$" $name) }}
  {{- fail (printf "cannot name the pods after '%s': choose a release name of up to 38 letters, digits and hyphens that begins with a letter" $name) }}
{{- end }}
{{- if and .Values.root.existingSecret .Values.root.password }}
  {{- fail "root.password cannot be used with root.existingSecret: remove one of them" }}
{{- end }}
{{- if and .Values.ingress.s3.host (eq .Values.ingress.s3.host .Values.ingress.console.host) }}
  {{- fail "ingress.s3.host and ingress.console.host are the same: give the dashboard its own host name" }}
{{- end }}
{{- range $endpoint, $ingress := pick .Values.ingress "s3" "console" }}
  {{- if and $ingress.tlsSecret (not (and $ingress.host $ingress.tls)) }}
    {{- fail (printf "ingress.%s.tlsSecret has no effect: set host and tls too, or remove it" $endpoint) }}
  {{- end }}
{{- end }}
{{- with .Values.persistence.existingClaim }}
  {{- if eq $.Values.mode "cluster" }}
    {{- fail "persistence.existingClaim cannot be used with mode=cluster, whose three pods each need their own volume: remove it" }}
  {{- end }}
  {{- if or $.Values.persistence.storageClass (ne $.Values.persistence.size "10Gi") }}
    {{- fail "persistence.size and persistence.storageClass have no effect with persistence.existingClaim: set them in the claim instead" }}
  {{- end }}
  {{- $owner := lookup "v1" "PersistentVolumeClaim" $.Release.Namespace . | dig "metadata" "labels" dict }}
  {{- if and (eq (get $owner "app.kubernetes.io/name") "sepiola") (eq (get $owner "app.kubernetes.io/component") "cluster") }}
    {{- fail (printf "the claim %s belongs to one pod of a cluster, and cannot run as a server: choose another claim, and migrate the data" .) }}
  {{- end }}
{{- end }}
{{- if (.Values.serviceMonitor).enabled }}
  {{- if not (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1") }}
    {{- fail "serviceMonitor.enabled needs the Prometheus Operator: install it first, or pass --api-versions monitoring.coreos.com/v1 to helm template" }}
  {{- end }}
  {{- range .Values.extraEnv }}
    {{- if and (has .name (list "MINIO_BROWSER" "SEPIOLA_BROWSER")) (regexMatch "(?i)^(off|false|f|no|0|disabled)$" (toString .value)) }}
      {{- fail (printf "serviceMonitor.enabled needs the dashboard, which serves /metrics: remove %s from extraEnv" .name) }}
    {{- end }}
  {{- end }}
{{- else if or (.Values.serviceMonitor).labels (.Values.serviceMonitor).interval }}
  {{- fail "serviceMonitor.labels and serviceMonitor.interval have no effect: set serviceMonitor.enabled too, or remove them" }}
{{- end }}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) }}
{{- $mode := dig "metadata" "labels" "app.kubernetes.io/component" .Values.mode $claim }}
{{- if ne $mode .Values.mode }}
  {{- fail (printf "the volumes of %s belong to a %s: set mode=%s, or install another release and migrate the data" $name $mode $mode) }}
{{- end }}
