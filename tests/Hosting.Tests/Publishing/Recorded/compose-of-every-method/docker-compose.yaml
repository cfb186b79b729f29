# This file is overwritten on every publish. Put your changes in docker-compose.override.yaml.
services:
  "0-node-runtime":
    image: mcr.microsoft.com/dotnet/runtime:11.0
    user: "0"
    entrypoint:
      - /bin/sh
      - /topology/_runtime.sh
      - stay
    volumes:
      - "0-node-runtime:/node-runtime"
      - "./nodes/<omitted>/_runtime.sh:/topology/_runtime.sh:ro"
    healthcheck:
      test:
        - CMD
        - test
        - "-e"
        - /tmp/runtime-copied
      interval: "5s"
      timeout: "5s"
      start_period: "600s"
    restart: unless-stopped
  pair-1:
    image: redis-topologies-test:7.0
    user: "999"
    entrypoint:
      - /bin/sh
      - /topology/pair.sh
    environment:
      NODE: pair-1
      NODE_SHAPE: "2 0 0"
      REDIS_PASSWORD: ${OWN_PASSWORD:?set it in .env}
      PEER_SECRET: ${PAIR_NODE_SECRET:?set it in .env}
    volumes:
      - pair-1:/data
      - "./nodes/<omitted>/pair.sh:/topology/pair.sh:ro"
      - "0-node-runtime:/node-runtime:ro"
      - pair-shape:/var/tmp
    healthcheck:
      test:
        - CMD
        - /bin/sh
        - /topology/pair.sh
        - ready
      interval: "10s"
      timeout: "5s"
      start_period: "600s"
    labels:
      redis-topologies.protocol: "1"
    stop_grace_period: "40s"
    restart: unless-stopped
  pair-2:
    extends:
      service: pair-1
    environment:
      NODE: pair-2
      NODE_SHAPE: ""
    volumes:
      - pair-2:/data
  seed:
    image: redis-topologies-test:7.0
    entrypoint:
      - /bin/sh
    command:
      - "-c"
      - echo seeded >/shared/note
    environment:
      SHARED: /shared
    volumes:
      - type: volume
        source: shared
        target: /shared
    restart: on-failure
  store:
    image: redis-topologies-test:7.0
    pull_policy: never
    container_name: every-method-store
    entrypoint:
      - redis-server
    command:
      - "--port"
      - "6400"
      - "--protected-mode"
      - "no"
      - "--save"
      - ""
    environment:
      PORT: "6400"
      GREETING: ${GREETING:?set it in .env}
      PRICE: $$5 or $$$$6
      SUFFIX: ${SUFFIX-}
      TOKEN: ${TOKEN:?set it in .env}
      OWNER: ${USER:?set it in .env}
      COLLECTOR: http://collector.example
      ConnectionStrings__orders: ${ORDERS:?set it in .env}
      ConnectionStrings__banner: text=${GREETING:?set it in .env}
      API_TLS: "False"
      API_ADMIN: http://api:8080
    volumes:
      - type: volume
        source: shared
        target: /shared
        read_only: true
      - type: volume
        source: shared
        target: /again
      - type: volume
        target: /scratch
    ports:
      - "15181:15181/udp"
    networks:
      default:
        aliases:
          - depot
    depends_on:
      seed:
        condition: service_completed_successfully
    restart: unless-stopped
  api:
    image: ${API_IMAGE:-api:latest}
    command:
      - "--Commit"
      - "80412e7"
    environment:
      OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY: in_memory
      ASPNETCORE_FORWARDEDHEADERS_ENABLED: "true"
      HTTP_PORTS: "15181;8080"
      HTTPS_PORTS: ""
      Redis__Mode: master-replica
      ConnectionStrings__master-replica: pair-1:6379,pair-2:6379,password=${OWN_PASSWORD:?set it in .env}
      ConnectionStrings__master_replica: pair-1:6379,pair-2:6379,password=${OWN_PASSWORD:?set it in .env}
      MASTER_REPLICA_HOST: pair-1
      MASTER_REPLICA_PORT: "6379"
      MASTER_REPLICA_PASSWORD: ${OWN_PASSWORD:?set it in .env}
      MASTER_REPLICA_URI: redis://:${OWN_PASSWORD:?set it in .env}@pair-1:6379
      MASTER_REPLICA_ENDPOINTS: pair-1:6379,pair-2:6379
      MASTER_REPLICA_MODE: master-replica
      MASTER_REPLICA_REGION: north
    ports:
      - "15181-15182:15181"
    deploy:
      replicas: 2
    depends_on:
      pair-1:
        condition: service_healthy
      store:
        condition: service_started
    restart: unless-stopped
  web:
    image: ${WEB_IMAGE:-web:latest}
    environment:
      OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY: in_memory
      HTTP_PORTS: "15181"
      Redis__Mode: master-replica
      ConnectionStrings__master-replica: pair-1:6379,pair-2:6379,password=${OWN_PASSWORD:?set it in .env}
      ConnectionStrings__master_replica: pair-1:6379,pair-2:6379,password=${OWN_PASSWORD:?set it in .env}
      MASTER_REPLICA_HOST: pair-1
      MASTER_REPLICA_PORT: "6379"
      MASTER_REPLICA_PASSWORD: ${OWN_PASSWORD:?set it in .env}
      MASTER_REPLICA_URI: redis://:${OWN_PASSWORD:?set it in .env}@pair-1:6379
      MASTER_REPLICA_ENDPOINTS: pair-1:6379,pair-2:6379
      MASTER_REPLICA_MODE: master-replica
      MASTER_REPLICA_REGION: north
      API_HTTP: http://api:15181
      services__api__http__0: http://api:15181
      API_HTTPS: http://api:15181
      services__api__https__0: http://api:15181
      API_ADMIN: http://api:8080
      services__api__admin__0: http://api:8080
      STORE_REDIS: tcp://store:6400
      services__store__redis__0: tcp://store:6400
      services__docs__default__0: https://docs.example/
      docs: https://docs.example/
      PAY: https://pay.example/
      services__pay__https__0: https://pay.example/
    ports:
      - "15183:15181"
    depends_on:
      pair-1:
        condition: service_healthy
      api:
        condition: service_started
    restart: unless-stopped
  built:
    image: ${BUILT_IMAGE:-built:latest}
    entrypoint:
      - /bin/sh
    command:
      - "-c"
      - exec redis-server
    restart: unless-stopped
volumes:
  pair-1: {}
  pair-2: {}
  shared: {}
  pair-shape: {}
  "0-node-runtime": {}
