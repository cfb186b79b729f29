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
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: watched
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
      labels:
        app.kubernetes.io/name: watched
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
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: watched-secrets
                  key: WATCHED_PASSWORD
          image: redis:8.6
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched.sh
                - alive
            failureThreshold: 6
            periodSeconds: 10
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
          startupProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched.sh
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
            name: watched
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
      labels:
        app.kubernetes.io/name: watched-sentinel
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
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: watched-secrets
                  key: WATCHED_PASSWORD
          image: redis:8.6
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched-sentinel.sh
                - alive
            failureThreshold: 6
            periodSeconds: 10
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
          startupProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched-sentinel.sh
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
            name: watched-sentinel
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: "8Gi"
