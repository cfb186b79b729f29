apiVersion: v1
kind: Service
metadata:
  name: cluster
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: cluster
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-1
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-1
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-2
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-2
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-3
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-3
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-4
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-4
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-5
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-5
---
apiVersion: v1
kind: Service
metadata:
  name: cluster-6
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
    - name: bus
      port: 16379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: cluster-6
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
  minReadySeconds: 5
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  replicas: 6
  selector:
    matchLabels:
      app.kubernetes.io/name: cluster
  serviceName: cluster
  template:
    metadata:
      labels:
        app.kubernetes.io/name: cluster
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: cluster
                topologyKey: kubernetes.io/hostname
              weight: 100
      containers:
        - name: redis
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
          image: redis:8.6
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/cluster.sh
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
                - /topology/cluster.sh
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
                - /topology/cluster.sh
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
