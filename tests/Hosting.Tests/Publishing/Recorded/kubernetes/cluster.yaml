apiVersion: v1
kind: Service
metadata:
  name: cluster
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: cluster
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-1
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-1
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-2
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-2
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-3
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-3
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-4
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-4
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-5
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-5
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-6
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-6
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: cluster
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: cluster
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cluster
  labels:
    app.kubernetes.io/name: cluster
spec:
  serviceName: cluster
  replicas: 6
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: cluster
  template:
    metadata:
      labels:
        app.kubernetes.io/name: cluster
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
                    app.kubernetes.io/name: cluster
      containers:
        - name: redis
          image: redis:8.6
          command:
            - /bin/sh
            - /topology/cluster.sh
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: cluster-secrets
                  key: CLUSTER_PASSWORD
          ports:
            - containerPort: 6379
            - containerPort: 16379
          startupProbe:
            exec:
              command:
                - /bin/sh
                - /topology/cluster.sh
                - alive
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/cluster.sh
                - alive
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/cluster.sh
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
            name: cluster
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: "8Gi"
