# Three members of kv on Raft. They need an image with the program, and a Secret `kv` with the key
# `password` and the files that `evc certs` makes for the raft.toml below.
apiVersion: v1
kind: ConfigMap
metadata:
  name: kv
data:
  raft.toml: |
    [locations]
    kv-0 = "kv-0.kv-members:7000"
    kv-1 = "kv-1.kv-members:7000"
    kv-2 = "kv-2.kv-members:7000"

    [tls]
    authority = "authority.pem"
    certificate = "{name}.pem"
    key = "{name}.key"
---
# The addresses of the members.
apiVersion: v1
kind: Service
metadata:
  name: kv-members
spec:
  clusterIP: None
  # A member is ready only with a leader, and an election needs these addresses.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: kv
  ports:
    - name: members
      port: 7000
---
# The address for clients, which leads only to members that are ready.
apiVersion: v1
kind: Service
metadata:
  name: kv
spec:
  selector:
    app.kubernetes.io/name: kv
  ports:
    - name: clients
      port: 7381
---
# A majority stays while machines are drained.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kv
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: kv
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kv
spec:
  serviceName: kv-members
  replicas: 3
  # The first member is not ready before the others have started.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: kv
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kv
    spec:
      # kv gives up a clean stop after ten seconds.
      terminationGracePeriodSeconds: 15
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
              app.kubernetes.io/name: kv
      containers:
        - name: kv
          image: registry.example/kv:1
          command: [/usr/local/bin/kv]
          # Without data, a member waits until you create /var/lib/kv/found or /var/lib/kv/join.
          args:
            - --config=/etc/kv/raft.toml
            - --node=$(NAME)
            - --data=/var/lib/kv
            - --listen=[::]:7381
            - --listen-peers=[::]:7000
            - --password-file=/etc/kv/password
            - --metrics=[::]:9101
            - --await-start
          env:
            - name: NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          ports:
            - name: metrics
              containerPort: 9101
          resources:
            # Enough for the default of `--quota-mib`.
            requests:
              cpu: 500m
              memory: 3Gi
          # With `--restore`, a member copies the backup before it answers.
          startupProbe:
            httpGet:
              path: /health
              port: metrics
            failureThreshold: 60
          readinessProbe:
            httpGet:
              path: /ready
              port: metrics
            periodSeconds: 2
          # Not `/ready`, which would restart all members while they have no leader. `/health` also
          # answers while a member restores its state.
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
              mountPath: /var/lib/kv
            - name: configuration
              mountPath: /etc/kv
      volumes:
        - name: configuration
          projected:
            defaultMode: 0440
            sources:
              - configMap:
                  name: kv
              - secret:
                  name: kv
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 16Gi
