apiVersion: v1
kind: Service
metadata:
  name: group
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: group
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
---
apiVersion: v1
kind: Service
metadata:
  name: group-1
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: group-1
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
---
apiVersion: v1
kind: Service
metadata:
  name: group-2
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: group-2
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
---
apiVersion: v1
kind: Service
metadata:
  name: group-3
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: group-3
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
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
  serviceName: group
  replicas: 3
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: group
  template:
    metadata:
      labels:
        app.kubernetes.io/name: group
    spec:
      terminationGracePeriodSeconds: 60
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: group
      containers:
        - name: redis
          image: registry.example/raftnode:1.0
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
          ports:
            - containerPort: 6379
            - containerPort: 16379
          startupProbe:
            exec:
              command:
                - /bin/sh
                - /topology/group.sh
                - alive
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/group.sh
                - alive
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/group.sh
                - ready
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          resources:
            requests:
              cpu: "100m"
              memory: "256Mi"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /data
            - name: topology
              mountPath: /topology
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
