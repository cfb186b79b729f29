apiVersion: v1
kind: Service
metadata:
  name: pair
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: pair
---
apiVersion: v1
kind: Service
metadata:
  name: pair-1
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: pair-1
---
apiVersion: v1
kind: Service
metadata:
  name: pair-2
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: pair-2
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pair
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: pair
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  name: pair-agent
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pair-agent
rules:
  - apiGroups:
      - apps
    resourceNames:
      - pair
    resources:
      - statefulsets
    verbs:
      - get
  - apiGroups:
      - ""
    resourceNames:
      - pair-primary
    resources:
      - services
    verbs:
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pair-agent
roleRef:
  name: pair-agent
  apiGroup: rbac.authorization.k8s.io
  kind: Role
subjects:
  - name: pair-agent
    kind: ServiceAccount
---
apiVersion: v1
kind: Service
metadata:
  name: pair-primary
spec:
  ports:
    - name: redis
      port: 6379
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pair
  annotations:
    redis-topologies/replicas-per-shard: "0"
  labels:
    app.kubernetes.io/name: pair
spec:
  minReadySeconds: 5
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: pair
  serviceName: pair
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp,runtime,agent,agent-tmp
      labels:
        app.kubernetes.io/name: pair
        redis-topologies.protocol: "1"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: pair
                topologyKey: kubernetes.io/hostname
              weight: 100
      automountServiceAccountToken: false
      containers:
        - name: redis
          command:
            - /bin/sh
            - /topology/pair.sh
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
                  name: pair-secrets
                  key: PAIR_PASSWORD
            - name: PEER_SECRET
              valueFrom:
                secretKeyRef:
                  name: pair-secrets
                  key: PAIR_NODE_SECRET
            - name: AGENT_DIRECTORY
              value: /agent
          image: redis:8.6
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/pair.sh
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
                - /topology/pair.sh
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
                - /topology/pair.sh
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
            - /topology/pair.sh
            - kubernetes
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: AGENT_DIRECTORY
              value: /agent
            - name: SERVER_GROUP
              value: pair
            - name: PRIMARY_SERVICE
              value: pair-primary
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
      serviceAccountName: pair-agent
      terminationGracePeriodSeconds: 3600
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: pair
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
                  name: pair-scripts
              - configMap:
                  name: pair-scripts-1
                  items:
                    - key: "_agent.1"
                      path: pair.sh.1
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
