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
      containers:
        - name: built
          args:
            - "-c"
            - exec redis-server
          command:
            - /bin/sh
          image: built:latest
      enableServiceLinks: false
