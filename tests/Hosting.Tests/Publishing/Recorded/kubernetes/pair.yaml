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
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pair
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
      labels:
        app.kubernetes.io/name: pair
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
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: pair-secrets
                  key: PAIR_PASSWORD
          image: redis:8.6
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/pair.sh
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
          startupProbe:
            exec:
              command:
                - /bin/sh
                - /topology/pair.sh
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
            name: pair
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: "8Gi"
