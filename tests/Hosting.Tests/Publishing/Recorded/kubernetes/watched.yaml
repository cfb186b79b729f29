apiVersion: v1
kind: Service
metadata:
  name: watched
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: watched
---
apiVersion: v1
kind: Service
metadata:
  name: watched-1
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-1
---
apiVersion: v1
kind: Service
metadata:
  name: watched-2
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-2
---
apiVersion: v1
kind: Service
metadata:
  name: watched-3
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-3
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: watched
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: watched
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  name: watched-agent
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: watched-agent
rules:
  - apiGroups:
      - apps
    resourceNames:
      - watched
      - watched-sentinel
    resources:
      - statefulsets
    verbs:
      - get
  - apiGroups:
      - ""
    resourceNames:
      - watched-primary
    resources:
      - services
    verbs:
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: watched-agent
roleRef:
  name: watched-agent
  apiGroup: rbac.authorization.k8s.io
  kind: Role
subjects:
  - name: watched-agent
    kind: ServiceAccount
---
apiVersion: v1
kind: Service
metadata:
  name: watched-primary
spec:
  ports:
    - name: redis
      port: 6379
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: watched
  annotations:
    redis-topologies/replicas-per-shard: "0"
  labels:
    app.kubernetes.io/name: watched
spec:
  minReadySeconds: 5
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: watched
  serviceName: watched
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp,runtime,agent,agent-tmp
      labels:
        app.kubernetes.io/name: watched
        redis-topologies.protocol: "1"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: watched
                topologyKey: kubernetes.io/hostname
              weight: 100
      automountServiceAccountToken: false
      containers:
        - name: redis
          command:
            - /bin/sh
            - /topology/watched.sh
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MACHINE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: watched-secrets
                  key: WATCHED_PASSWORD
            - name: PEER_SECRET
              valueFrom:
                secretKeyRef:
                  name: watched-secrets
                  key: WATCHED_NODE_SECRET
            - name: AGENT_DIRECTORY
              value: /agent
          image: redis:8.6
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched.sh
                - alive
            failureThreshold: 6
            periodSeconds: 10
            terminationGracePeriodSeconds: 60
            timeoutSeconds: 5
          ports:
            - containerPort: 6379
          readinessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched.sh
                - ready
            failureThreshold: 3
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              cpu: "100m"
              memory: "256Mi"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          startupProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched.sh
                - alive
            failureThreshold: 300
            periodSeconds: 2
            terminationGracePeriodSeconds: 60
            timeoutSeconds: 5
          volumeMounts:
            - name: data
              mountPath: /data
            - name: topology
              mountPath: /topology
            - name: tmp
              mountPath: /tmp
            - name: runtime
              mountPath: /node-runtime
              readOnly: true
            - name: agent
              mountPath: /agent
        - name: agent
          command:
            - /bin/sh
            - /topology/watched.sh
            - kubernetes
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: AGENT_DIRECTORY
              value: /agent
            - name: SERVER_GROUP
              value: watched
            - name: SENTINEL_GROUP
              value: watched-sentinel
            - name: PRIMARY_SERVICE
              value: watched-primary
          image: redis:8.6
          resources:
            requests:
              cpu: "10m"
              memory: "48Mi"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: agent
              mountPath: /agent
            - name: topology
              mountPath: /topology
            - name: runtime
              mountPath: /node-runtime
              readOnly: true
            - name: agent-account
              mountPath: /var/run/secrets/agent
              readOnly: true
            - name: agent-tmp
              mountPath: /tmp
      enableServiceLinks: false
      initContainers:
        - name: runtime
          command:
            - /bin/sh
            - /topology/_runtime.sh
          image: mcr.microsoft.com/dotnet/runtime:11.0
          resources:
            requests:
              cpu: "100m"
              memory: "256Mi"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: topology
              mountPath: /topology
            - name: runtime
              mountPath: /node-runtime
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: watched-agent
      terminationGracePeriodSeconds: 3600
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: watched
          maxSkew: 1
          nodeTaintsPolicy: Honor
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      volumes:
        - name: tmp
          emptyDir: {}
        - name: topology
          projected:
            sources:
              - configMap:
                  name: watched-scripts
              - configMap:
                  name: watched-scripts-1
                  items:
                    - key: "_agent.1"
                      path: watched.sh.1
        - name: runtime
          emptyDir: {}
        - name: agent-account
          projected:
            sources:
              - serviceAccountToken:
                  expirationSeconds: 21600
                  path: token
              - configMap:
                  name: kube-root-ca.crt
                  items:
                    - key: ca.crt
                      path: ca.crt
              - downwardAPI:
                  items:
                    - fieldRef:
                        fieldPath: metadata.namespace
                      path: namespace
        - name: agent
          emptyDir: {}
        - name: agent-tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: "8Gi"
---
apiVersion: v1
kind: Service
metadata:
  name: watched-sentinel
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 26379
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: watched-sentinel
---
apiVersion: v1
kind: Service
metadata:
  name: watched-sentinel-1
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 26379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-sentinel-1
---
apiVersion: v1
kind: Service
metadata:
  name: watched-sentinel-2
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 26379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-sentinel-2
---
apiVersion: v1
kind: Service
metadata:
  name: watched-sentinel-3
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 26379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-sentinel-3
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: watched-sentinel
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: watched-sentinel
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: watched-sentinel
  labels:
    app.kubernetes.io/name: watched-sentinel
spec:
  minReadySeconds: 5
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: watched-sentinel
  serviceName: watched-sentinel
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp,runtime,agent,agent-tmp
      labels:
        app.kubernetes.io/name: watched-sentinel
        redis-topologies.protocol: "1"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: watched-sentinel
                topologyKey: kubernetes.io/hostname
              weight: 100
      automountServiceAccountToken: false
      containers:
        - name: redis
          command:
            - /bin/sh
            - /topology/watched-sentinel.sh
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MACHINE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: watched-secrets
                  key: WATCHED_PASSWORD
            - name: PEER_SECRET
              valueFrom:
                secretKeyRef:
                  name: watched-secrets
                  key: WATCHED_NODE_SECRET
            - name: AGENT_DIRECTORY
              value: /agent
          image: redis:8.6
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched-sentinel.sh
                - alive
            failureThreshold: 6
            periodSeconds: 10
            terminationGracePeriodSeconds: 60
            timeoutSeconds: 5
          ports:
            - containerPort: 26379
          readinessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched-sentinel.sh
                - ready
            failureThreshold: 3
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              cpu: "100m"
              memory: "256Mi"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          startupProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched-sentinel.sh
                - alive
            failureThreshold: 300
            periodSeconds: 2
            terminationGracePeriodSeconds: 60
            timeoutSeconds: 5
          volumeMounts:
            - name: data
              mountPath: /data
            - name: topology
              mountPath: /topology
            - name: tmp
              mountPath: /tmp
            - name: runtime
              mountPath: /node-runtime
              readOnly: true
            - name: agent
              mountPath: /agent
        - name: agent
          command:
            - /bin/sh
            - /topology/watched-sentinel.sh
            - kubernetes
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: AGENT_DIRECTORY
              value: /agent
            - name: SERVER_GROUP
              value: watched
            - name: SENTINEL_GROUP
              value: watched-sentinel
          image: redis:8.6
          resources:
            requests:
              cpu: "10m"
              memory: "48Mi"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: agent
              mountPath: /agent
            - name: topology
              mountPath: /topology
            - name: runtime
              mountPath: /node-runtime
              readOnly: true
            - name: agent-account
              mountPath: /var/run/secrets/agent
              readOnly: true
            - name: agent-tmp
              mountPath: /tmp
      enableServiceLinks: false
      initContainers:
        - name: runtime
          command:
            - /bin/sh
            - /topology/_runtime.sh
          image: mcr.microsoft.com/dotnet/runtime:11.0
          resources:
            requests:
              cpu: "100m"
              memory: "256Mi"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: topology
              mountPath: /topology
            - name: runtime
              mountPath: /node-runtime
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: watched-agent
      terminationGracePeriodSeconds: 3600
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: watched-sentinel
          maxSkew: 1
          nodeTaintsPolicy: Honor
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      volumes:
        - name: tmp
          emptyDir: {}
        - name: topology
          projected:
            sources:
              - configMap:
                  name: watched-sentinel-scripts
              - configMap:
                  name: watched-scripts-1
                  items:
                    - key: "_agent.1"
                      path: watched-sentinel.sh.1
        - name: runtime
          emptyDir: {}
        - name: agent-account
          projected:
            sources:
              - serviceAccountToken:
                  expirationSeconds: 21600
                  path: token
              - configMap:
                  name: kube-root-ca.crt
                  items:
                    - key: ca.crt
                      path: ca.crt
              - downwardAPI:
                  items:
                    - fieldRef:
                        fieldPath: metadata.namespace
                      path: namespace
        - name: agent
          emptyDir: {}
        - name: agent-tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: "8Gi"
