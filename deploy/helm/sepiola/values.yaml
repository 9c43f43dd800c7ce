# The chart's values. docs/operations/kubernetes.md explains how to use them. An unknown value is refused.

# `server` runs one pod. `cluster` runs three pods, each with a copy of all data. The mode cannot change after the installation.
mode: server

image:
  repository: localhost/sepiola
  tag: local
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The root user's access key and secret key, which also sign in to the dashboard.
root:
  user: admin
  # If it is empty, the installation generates a password, and upgrades keep it.
  password: ""
  # A Secret that replaces the two values above, and the keys under which it holds them.
  existingSecret: ""
  userKey: rootUser
  passwordKey: rootPassword

# The content of the setup file: buckets, policies, groups, users and webhooks. It is stored in a Secret, and applied at each start.
setup: {}

# Each pod's volume. Kubernetes does not allow these values to change after the installation.
persistence:
  size: 10Gi
  # If it is empty, the default class applies.
  storageClass: ""
  # A claim of your own that replaces the two values above. Only a server can have one. It must be empty, or hold a server's folder.
  existingClaim: ""

# Each pod's resources. The daemons size their caches to fit the memory limit.
resources:
  requests: { cpu: 250m, memory: 1Gi }
  limits: { memory: 1Gi }

# The Service for S3.
service:
  type: ClusterIP
  port: 9000
  annotations: {}

# An Ingress exists for each endpoint that has a host. With `tls`, its URL is https, and `tlsSecret` can name its certificate.
ingress:
  className: ""
  s3: { host: "", tls: true, tlsSecret: "", annotations: {} }
  console: { host: "", tls: true, tlsSecret: "", annotations: {} }
# The addresses or CIDR ranges of the ingress controller. Forwarded headers from other addresses are ignored.
trustedProxies: []

# A ServiceMonitor, with which the Prometheus Operator scrapes the dashboard's /metrics.
serviceMonitor:
  enabled: false
  # The labels by which your Prometheus selects it, such as `release: kube-prometheus-stack`.
  labels: {}
  # At least 10s, such as 30s or 1m. If it is empty, Prometheus's default applies.
  interval: ""

# Further variables of `sepiola server`, and the volumes that they refer to, in Kubernetes' own notation.
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []

# `required` gives each pod of a cluster its own node. `preferred` lets pods share a node, whose loss can then stop the cluster.
antiAffinity: required
nodeSelector: {}
tolerations: []
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  # Without this, Kubernetes would make the keys readable by the group at every start.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
# OpenShift assigns the user and the groups itself, so `true` omits their IDs. `auto` asks the cluster.
openShift: auto

# The DNS domain of Kubernetes. It is part of the monitors' addresses, so it cannot change after the installation.
clusterDomain: cluster.local
