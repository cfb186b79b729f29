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
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: single
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: single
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
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp,runtime
      labels:
        app.kubernetes.io/name: single
        redis-topologies.protocol: "1"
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
      automountServiceAccountToken: false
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
            - name: MACHINE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: PEER_SECRET
              valueFrom:
                secretKeyRef:
                  name: single-secrets
                  key: SINGLE_NODE_SECRET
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
            readOnlyRootFilesystem: true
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
            - name: tmp
              mountPath: /tmp
            - name: runtime
              mountPath: /node-runtime
              readOnly: true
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
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: single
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
                  name: single-scripts
              - configMap:
                  name: single-scripts-1
                  items:
                    - key: "_agent.1"
                      path: single.sh.1
        - name: runtime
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
