apiVersion: v1
kind: Service
metadata:
  name: api
spec:
  ports:
    - name: port-5180
      port: 5180
      targetPort: 5180
  selector:
    app.kubernetes.io/name: api
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  name: api-public
spec:
  ports:
    - name: port-5180
      port: 5180
      targetPort: 5180
  selector:
    app.kubernetes.io/name: api
  type: LoadBalancer
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: api
  labels:
    app.kubernetes.io/name: api
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: api
  template:
    metadata:
      labels:
        app.kubernetes.io/name: api
    spec:
      containers:
        - name: api
          env:
            - name: OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY
              value: in_memory
            - name: ASPNETCORE_FORWARDEDHEADERS_ENABLED
              value: "true"
            - name: HTTP_PORTS
              value: "5180"
            - name: GREETING
              valueFrom:
                secretKeyRef:
                  name: testhost-secrets
                  key: GREETING
            - name: ConnectionStrings__single
              valueFrom:
                secretKeyRef:
                  name: testhost-secrets
                  key: SINGLE_CONNECTIONSTRING
            - name: ConnectionStrings__pair
              valueFrom:
                secretKeyRef:
                  name: testhost-secrets
                  key: PAIR_CONNECTIONSTRING
            - name: ConnectionStrings__watched
              valueFrom:
                secretKeyRef:
                  name: testhost-secrets
                  key: WATCHED_CONNECTIONSTRING
            - name: ConnectionStrings__cluster
              valueFrom:
                secretKeyRef:
                  name: testhost-secrets
                  key: CLUSTER_CONNECTIONSTRING
            - name: ConnectionStrings__group
              valueFrom:
                secretKeyRef:
                  name: testhost-secrets
                  key: GROUP_CONNECTIONSTRING
            - name: ConnectionStrings__existing
              valueFrom:
                secretKeyRef:
                  name: testhost-secrets
                  key: EXISTING_CONNECTIONSTRING
          image: api:latest
          ports:
            - containerPort: 5180
          readinessProbe:
            tcpSocket:
              port: 5180
      enableServiceLinks: false
