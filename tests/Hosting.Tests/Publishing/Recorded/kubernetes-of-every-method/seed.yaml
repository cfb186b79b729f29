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
  ttlSecondsAfterFinished: 100
  completions: 1
  parallelism: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: seed
    spec:
      enableServiceLinks: false
      restartPolicy: OnFailure
      containers:
        - name: seed
          image: redis-topologies-test:7.0
          command:
            - /bin/sh
          args:
            - "-c"
            - echo seeded >/shared/note
          env:
            - name: SHARED
              value: /shared
          volumeMounts:
            - name: shared
              mountPath: /shared
      volumes:
        - name: shared
          persistentVolumeClaim:
            claimName: shared
