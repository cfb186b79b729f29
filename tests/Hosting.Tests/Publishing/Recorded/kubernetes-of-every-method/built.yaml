apiVersion: apps/v1
kind: Deployment
metadata:
  name: built
  labels:
    app.kubernetes.io/name: built
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: built
  template:
    metadata:
      labels:
        app.kubernetes.io/name: built
    spec:
      enableServiceLinks: false
      containers:
        - name: built
          image: built:latest
          command:
            - /bin/sh
          args:
            - "-c"
            - exec redis-server
