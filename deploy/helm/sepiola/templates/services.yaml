{{- $name := include "sepiola.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- include "sepiola.metadata" . | nindent 2 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "sepiola.selector" . | nindent 4 }}
  ports:
    - { name: s3, port: {{ .Values.service.port }}, targetPort: s3 }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-console
  {{- include "sepiola.metadata" . | nindent 2 }}
spec:
  # The dashboard and the metrics show why a pod is not ready.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ include "sepiola.serverPod" . }}
  ports:
    - { name: console, port: 9001, targetPort: console }
---
# The daemons connect to each other by pod name, because a pod's IP address can change.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-peers
  {{- include "sepiola.metadata" . | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "sepiola.selector" . | nindent 4 }}
  ports:
    - { name: monitor, port: 6789 }
