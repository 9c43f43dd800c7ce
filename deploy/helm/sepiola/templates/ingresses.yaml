{{- $name := include "sepiola.name" . }}
{{- range $endpoint, $service := dict "s3" $name "console" (printf "%s-console" $name) }}
{{- $ingress := get $.Values.ingress $endpoint }}
{{- if $ingress.host }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $service }}
  {{- include "sepiola.metadata" $ | nindent 2 }}
  annotations: {{ toJson $ingress.annotations }}
spec:
  {{- with $.Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if $ingress.tls }}
  tls:
    - hosts: [{{ quote $ingress.host }}]
      {{- with $ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  {{- end }}
  rules:
    - host: {{ quote $ingress.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ $service }}, port: { name: {{ $endpoint }} } }
{{- end }}
{{- end }}
