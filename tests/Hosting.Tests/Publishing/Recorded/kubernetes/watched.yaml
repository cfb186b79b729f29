apiVersion: v1
kind: Service
metadata:
  name: watched
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: watched
  ports:
    - name: redis
      port: 6379
---
apiVersion: v1
kind: Service
metadata:
  name: watched-1
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-1
  ports:
    - name: redis
      port: 6379
---
apiVersion: v1
kind: Service
metadata:
  name: watched-2
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-2
  ports:
    - name: redis
      port: 6379
---
apiVersion: v1
kind: Service
metadata:
  name: watched-3
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-3
  ports:
    - name: redis
      port: 6379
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
  serviceName: watched
  replicas: 3
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: watched
  template:
    metadata:
      labels:
        app.kubernetes.io/name: watched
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
                    app.kubernetes.io/name: watched
      containers:
        - name: redis
          image: redis:8.6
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
          ports:
            - containerPort: 6379
          startupProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched.sh
                - alive
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched.sh
                - alive
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched.sh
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
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: watched-sentinel
  ports:
    - name: redis
      port: 26379
---
apiVersion: v1
kind: Service
metadata:
  name: watched-sentinel-1
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-sentinel-1
  ports:
    - name: redis
      port: 26379
---
apiVersion: v1
kind: Service
metadata:
  name: watched-sentinel-2
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-sentinel-2
  ports:
    - name: redis
      port: 26379
---
apiVersion: v1
kind: Service
metadata:
  name: watched-sentinel-3
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: watched-sentinel-3
  ports:
    - name: redis
      port: 26379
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
  serviceName: watched-sentinel
  replicas: 3
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: watched-sentinel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: watched-sentinel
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
                    app.kubernetes.io/name: watched-sentinel
      containers:
        - name: redis
          image: redis:8.6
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
          ports:
            - containerPort: 26379
          startupProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched-sentinel.sh
                - alive
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched-sentinel.sh
                - alive
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/watched-sentinel.sh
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
