{{- /* Refuses the mistakes that the schema cannot describe. */}}
{{- $name := include "sepiola.name" . }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,45}$" $name) }}
  {{- fail (printf "cannot name the pods after '%s': choose a release name of up to 38 letters, digits and hyphens that begins with a letter" $name) }}
{{- end }}
{{- if and .Values.root.existingSecret .Values.root.password }}
  {{- fail "root.password cannot be used with root.existingSecret: remove one of them" }}
{{- end }}
{{- if and .Values.ingress.s3.host (eq .Values.ingress.s3.host .Values.ingress.console.host) }}
  {{- fail "ingress.s3.host and ingress.console.host are the same: give the console its own host name" }}
{{- end }}
{{- range $endpoint, $ingress := pick .Values.ingress "s3" "console" }}
  {{- if and $ingress.tlsSecret (not (and $ingress.host $ingress.tls)) }}
    {{- fail (printf "ingress.%s.tlsSecret has no effect: set host and tls too, or remove it" $endpoint) }}
  {{- end }}
{{- end }}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) }}
{{- $mode := dig "metadata" "labels" "app.kubernetes.io/component" .Values.mode $claim }}
{{- if ne $mode .Values.mode }}
  {{- fail (printf "the volumes of %s belong to a %s: set mode=%s, or install another release and migrate the data" $name $mode $mode) }}
{{- end }}
