apiVersion: v1
kind: Service
metadata:
  name: group
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: group
---
apiVersion: v1
kind: Service
metadata:
  name: group-1
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: group-1
---
apiVersion: v1
kind: Service
metadata:
  name: group-2
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: group-2
---
apiVersion: v1
kind: Service
metadata:
  name: group-3
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: group-3
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: group
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: group
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: group
  labels:
    app.kubernetes.io/name: group
spec:
  minReadySeconds: 5
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: group
  serviceName: group
  template:
    metadata:
      labels:
        app.kubernetes.io/name: group
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: group
                topologyKey: kubernetes.io/hostname
              weight: 100
      containers:
        - name: redis
          command:
            - /bin/sh
            - /topology/group.sh
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: group-secrets
                  key: GROUP_PASSWORD
            - name: PEER_SECRET
              valueFrom:
                secretKeyRef:
                  name: group-secrets
                  key: GROUP_RAFT_SECRET
          image: registry.example/raftnode:1.0
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/group.sh
                - alive
            failureThreshold: 6
            periodSeconds: 10
            timeoutSeconds: 5
          ports:
            - containerPort: 6379
            - containerPort: 16379
          readinessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/group.sh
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
          startupProbe:
            exec:
              command:
                - /bin/sh
                - /topology/group.sh
                - alive
            failureThreshold: 300
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts:
            - name: data
              mountPath: /data
            - name: topology
              mountPath: /topology
      enableServiceLinks: false
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
      terminationGracePeriodSeconds: 60
      volumes:
        - name: topology
          configMap:
            name: group
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: "8Gi"
