apiVersion: v1
kind: Service
metadata:
  name: single
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: single
---
apiVersion: v1
kind: Service
metadata:
  name: single-1
spec:
  clusterIP: None
  ports:
    - name: redis
      port: 6379
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: single-1
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: single
  labels:
    app.kubernetes.io/name: single
spec:
  minReadySeconds: 5
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: single
  serviceName: single
  template:
    metadata:
      labels:
        app.kubernetes.io/name: single
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: single
                topologyKey: kubernetes.io/hostname
              weight: 100
      containers:
        - name: redis
          command:
            - /bin/sh
            - /topology/single.sh
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          image: valkey/valkey:9.1
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - /topology/single.sh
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
                - /topology/single.sh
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
                - /topology/single.sh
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
            name: single
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: "8Gi"
