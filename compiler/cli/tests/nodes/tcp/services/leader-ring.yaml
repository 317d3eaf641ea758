apiVersion: v1
kind: ConfigMap
metadata:
  name: "leader-ring"
data:
  leader-ring.toml: |
    boot = true
    tls = false

    [locations]
    n1 = "leader-ring-0.leader-ring:7000"
    n2 = "leader-ring-1.leader-ring:7000"
    n3 = "leader-ring-2.leader-ring:7000"
    client = "127.0.0.1:7100"

    [groups]
    external = ["client"]

    [parameters]
    nodes = "{n1; n2; n3}"
    uid = '\l. if l = n1 then 17 else if l = n2 then 42 else 23'
    client = "client"

    [[messages]]
    to = "n1"
    header = "config"
    value = "(1, n2)"

    [[messages]]
    to = "n2"
    header = "config"
    value = "(1, n3)"

    [[messages]]
    to = "n3"
    header = "config"
    value = "(1, n1)"

    [[messages]]
    to = "n1"
    header = "choose"
    value = "()"

    [verify]
    dup = 1
---
# The addresses of the nodes: leader-ring-0.leader-ring and so on.
apiVersion: v1
kind: Service
metadata:
  name: "leader-ring"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: "leader-ring"
  ports:
    - name: nodes
      port: 7000
---
# Nodes are moved away one at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "leader-ring"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "leader-ring"
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "leader-ring"
spec:
  serviceName: "leader-ring"
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: "leader-ring"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: "leader-ring"
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        # Otherwise each start of a pod would let the group read the data.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: "leader-ring"
      containers:
        - name: node
          image: "registry.example/ring:1"
          command: [/usr/local/bin/leader-ring]
          args:
            - --config=/etc/leader-ring/leader-ring.toml
            - --node-number=$(NUMBER)
            - --listen=[::]:7000
            - --no-outputs
            - --data=/var/lib/leader-ring
            - --metrics=[::]:9101
          env:
            - name: NUMBER
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
          ports:
            - name: nodes
              containerPort: 7000
            - name: metrics
              containerPort: 9101
          resources:
            requests:
              cpu: "100m"
              memory: "256Mi"
          startupProbe:
            httpGet:
              path: /health
              port: metrics
            failureThreshold: 60
          readinessProbe:
            httpGet:
              path: /ready
              port: metrics
          livenessProbe:
            httpGet:
              path: /health
              port: metrics
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/leader-ring
            - name: configuration
              mountPath: /etc/leader-ring
      volumes:
        - name: configuration
          configMap:
            name: "leader-ring"
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: "1Gi"
