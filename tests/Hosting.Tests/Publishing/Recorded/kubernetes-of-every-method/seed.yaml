apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: shared
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: "8Gi"
---
apiVersion: batch/v1
kind: Job
metadata:
  name: seed
  labels:
    app.kubernetes.io/name: seed
spec:
  completions: 1
  parallelism: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: seed
    spec:
      containers:
        - name: seed
          args:
            - "-c"
            - echo seeded >/shared/note
          command:
            - /bin/sh
          env:
            - name: SHARED
              value: /shared
          image: redis-topologies-test:7.0
          volumeMounts:
            - name: shared
              mountPath: /shared
      enableServiceLinks: false
      restartPolicy: OnFailure
      volumes:
        - name: shared
          persistentVolumeClaim:
            claimName: shared
  ttlSecondsAfterFinished: 100
