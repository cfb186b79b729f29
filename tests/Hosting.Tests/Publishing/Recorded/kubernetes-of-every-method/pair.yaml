apiVersion: v1
kind: Service
metadata:
  name: pair
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: pair
  ports:
    - name: redis
      port: 6379
---
apiVersion: v1
kind: Service
metadata:
  name: pair-1
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: pair-1
  ports:
    - name: redis
      port: 6379
---
apiVersion: v1
kind: Service
metadata:
  name: pair-2
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: pair-2
  ports:
    - name: redis
      port: 6379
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
  serviceName: pair
  replicas: 2
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: pair
  template:
    metadata:
      labels:
        app.kubernetes.io/name: pair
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
                    app.kubernetes.io/name: pair
      containers:
        - name: redis
          image: redis-topologies-test:7.0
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
                  key: OWN_PASSWORD
          ports:
            - containerPort: 6379
          startupProbe:
            exec:
              command:
                - /bin/sh
                - /topology/pair.sh
                - alive
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/pair.sh
                - alive
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/pair.sh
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
