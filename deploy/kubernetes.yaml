# A cluster of three pods, of which any one may fail: kubectl apply -f deploy/kubernetes.yaml, then the token as a Secret (docs/operations/containers.md).
# Daemons call each other by their pods' names, which stay when the addresses change.
apiVersion: v1
kind: Service
metadata:
  name: sepiola
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: sepiola }
  ports:
    - { name: monitor, port: 6789 }
---
apiVersion: v1
kind: Service
metadata:
  name: sepiola-s3
spec:
  selector: { app: sepiola }
  ports:
    - { name: s3, port: 9000, targetPort: s3 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: sepiola
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: sepiola }
---
# Makes the cluster. A second replica would make a second one.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sepiola-first
spec:
  serviceName: sepiola
  replicas: 1
  # After a stop of all, none is ready without another.
  podManagementPolicy: Parallel
  # Rolling updates ignore the disruption budget, and would restart a monitor of each StatefulSet concurrently.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: sepiola, machine: first }
  template:
    metadata:
      labels: { app: sepiola, machine: first }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000
        # Otherwise every start would open the keys to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: sepiola }
      containers:
        - name: sepiola
          image: localhost/sepiola:local
          imagePullPolicy: IfNotPresent
          args:
            - up
            - --host=$(POD).sepiola.$(NAMESPACE).svc.cluster.local
            - --osds=1
            - --s3-host=0.0.0.0
            - --s3-domain=sepiola-s3,sepiola-s3.$(NAMESPACE).svc
            - --token-file=/join/token
            - --restart
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
          ports:
            - { name: s3, containerPort: 9000 }
          # A gateway listens once the monitors have answered it.
          readinessProbe:
            tcpSocket: { port: s3 }
            periodSeconds: 5
          resources:
            requests: { cpu: 250m, memory: 768Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: join, mountPath: /join }
      volumes:
        - { name: join, emptyDir: {} }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
# Each replica joins. They wait until the Secret is there, and need its token only once.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sepiola-more
spec:
  serviceName: sepiola
  replicas: 2
  # After a stop of all, none is ready without another.
  podManagementPolicy: Parallel
  # Rolling updates ignore the disruption budget, and would restart a monitor of each StatefulSet concurrently.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: sepiola, machine: more }
  template:
    metadata:
      labels: { app: sepiola, machine: more }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000
        # Otherwise every start would open the keys to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: sepiola }
      containers:
        - name: sepiola
          image: localhost/sepiola:local
          imagePullPolicy: IfNotPresent
          args:
            - join
            - --host=$(POD).sepiola.$(NAMESPACE).svc.cluster.local
            - --token-file=/join/token
            - --mons=1
            - --osds=1
            - --mds=1
            - --rgw=1
            - --s3-host=0.0.0.0
            - --restart
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
          ports:
            - { name: s3, containerPort: 9000 }
          # A gateway listens once the monitors have answered it.
          readinessProbe:
            tcpSocket: { port: s3 }
            periodSeconds: 5
          resources:
            requests: { cpu: 250m, memory: 768Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: join, mountPath: /join, readOnly: true }
      volumes:
        - { name: join, secret: { secretName: sepiola-join } }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
