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
  single-1:
    image: valkey/valkey:9.1
    user: "999"
    entrypoint:
      - /bin/sh
      - /topology/single.sh
    environment:
      NODE: single-1
      PEER_SECRET: ${SINGLE_NODE_SECRET:?set it in .env}
    volumes:
      - single-1:/data
      - "./nodes/<omitted>/single.sh:/topology/single.sh:ro"
      - "0-node-runtime:/node-runtime:ro"
    healthcheck:
      test:
        - CMD
        - /bin/sh
        - /topology/single.sh
        - ready
      interval: "10s"
      timeout: "5s"
      start_period: "600s"
    labels:
      redis-topologies.protocol: "1"
    depends_on:
      - "0-node-runtime"
    stop_grace_period: "40s"
    restart: unless-stopped
  pair-1:
    image: redis:8.6
    user: "999"
    entrypoint:
      - /bin/sh
      - /topology/pair.sh
    environment:
      NODE: pair-1
      NODE_SHAPE: "2 0 0"
      REDIS_PASSWORD: ${PAIR_PASSWORD:?set it in .env}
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
  watched-1:
    image: redis:8.6
    user: "999"
    entrypoint:
      - /bin/sh
      - /topology/watched.sh
    environment:
      NODE: watched-1
      NODE_SHAPE: "3 3 0"
      REDIS_PASSWORD: ${WATCHED_PASSWORD:?set it in .env}
      PEER_SECRET: ${WATCHED_NODE_SECRET:?set it in .env}
    volumes:
      - watched-1:/data
      - "./nodes/<omitted>/watched.sh:/topology/watched.sh:ro"
      - "0-node-runtime:/node-runtime:ro"
      - watched-shape:/var/tmp
    healthcheck:
      test:
        - CMD
        - /bin/sh
        - /topology/watched.sh
        - ready
      interval: "10s"
      timeout: "5s"
      start_period: "600s"
    labels:
      redis-topologies.protocol: "1"
    stop_grace_period: "40s"
    restart: unless-stopped
  watched-2:
    extends:
      service: watched-1
    environment:
      NODE: watched-2
      NODE_SHAPE: ""
    volumes:
      - watched-2:/data
  watched-3:
    extends:
      service: watched-1
    environment:
      NODE: watched-3
      NODE_SHAPE: ""
    volumes:
      - watched-3:/data
  watched-sentinel-1:
    image: redis:8.6
    user: "999"
    entrypoint:
      - /bin/sh
      - /topology/watched-sentinel.sh
    environment:
      NODE: watched-sentinel-1
      NODE_SHAPE: ""
      REDIS_PASSWORD: ${WATCHED_PASSWORD:?set it in .env}
      PEER_SECRET: ${WATCHED_NODE_SECRET:?set it in .env}
    volumes:
      - watched-sentinel-1:/data
      - "./nodes/<omitted>/watched-sentinel.sh:/topology/watched-sentinel.sh:ro"
      - "0-node-runtime:/node-runtime:ro"
      - watched-shape:/var/tmp
    healthcheck:
      test:
        - CMD
        - /bin/sh
        - /topology/watched-sentinel.sh
        - ready
      interval: "10s"
      timeout: "5s"
      start_period: "600s"
    labels:
      redis-topologies.protocol: "1"
    stop_grace_period: "40s"
    restart: unless-stopped
  watched-sentinel-2:
    extends:
      service: watched-sentinel-1
    environment:
      NODE: watched-sentinel-2
      NODE_SHAPE: ""
    volumes:
      - watched-sentinel-2:/data
  watched-sentinel-3:
    extends:
      service: watched-sentinel-1
    environment:
      NODE: watched-sentinel-3
      NODE_SHAPE: ""
    volumes:
      - watched-sentinel-3:/data
  cluster-1:
    image: redis:8.6
    user: "999"
    entrypoint:
      - /bin/sh
      - /topology/cluster.sh
    environment:
      NODE: cluster-1
      NODE_SHAPE: "6 0 1"
      REDIS_PASSWORD: ${CLUSTER_PASSWORD:?set it in .env}
      PEER_SECRET: ${CLUSTER_NODE_SECRET:?set it in .env}
    volumes:
      - cluster-1:/data
      - "./nodes/<omitted>/cluster.sh:/topology/cluster.sh:ro"
      - "0-node-runtime:/node-runtime:ro"
      - cluster-shape:/var/tmp
    healthcheck:
      test:
        - CMD
        - /bin/sh
        - /topology/cluster.sh
        - ready
      interval: "10s"
      timeout: "5s"
      start_period: "600s"
    labels:
      redis-topologies.protocol: "1"
    stop_grace_period: "40s"
    restart: unless-stopped
  cluster-2:
    extends:
      service: cluster-1
    environment:
      NODE: cluster-2
      NODE_SHAPE: ""
    volumes:
      - cluster-2:/data
  cluster-3:
    extends:
      service: cluster-1
    environment:
      NODE: cluster-3
      NODE_SHAPE: ""
    volumes:
      - cluster-3:/data
  cluster-4:
    extends:
      service: cluster-1
    environment:
      NODE: cluster-4
      NODE_SHAPE: ""
    volumes:
      - cluster-4:/data
  cluster-5:
    extends:
      service: cluster-1
    environment:
      NODE: cluster-5
      NODE_SHAPE: ""
    volumes:
      - cluster-5:/data
  cluster-6:
    extends:
      service: cluster-1
    environment:
      NODE: cluster-6
      NODE_SHAPE: ""
    volumes:
      - cluster-6:/data
  group-1:
    image: registry.example/raftnode:1.0
    user: "999"
    entrypoint:
      - /bin/sh
      - /topology/group.sh
    environment:
      NODE: group-1
      NODE_SHAPE: "3 0 0"
      REDIS_PASSWORD: ${GROUP_PASSWORD:?set it in .env}
      PEER_SECRET: ${GROUP_RAFT_SECRET:?set it in .env}
    volumes:
      - group-1:/data
      - "./nodes/<omitted>/group.sh:/topology/group.sh:ro"
      - "0-node-runtime:/node-runtime:ro"
      - group-shape:/var/tmp
    healthcheck:
      test:
        - CMD
        - /bin/sh
        - /topology/group.sh
        - ready
      interval: "10s"
      timeout: "5s"
      start_period: "600s"
    labels:
      redis-topologies.protocol: "1"
    stop_grace_period: "40s"
    restart: unless-stopped
  group-2:
    extends:
      service: group-1
    environment:
      NODE: group-2
      NODE_SHAPE: ""
    volumes:
      - group-2:/data
  group-3:
    extends:
      service: group-1
    environment:
      NODE: group-3
      NODE_SHAPE: ""
    volumes:
      - group-3:/data
  api:
    image: ${API_IMAGE:-api:latest}
    environment:
      OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY: in_memory
      ASPNETCORE_FORWARDEDHEADERS_ENABLED: "true"
      HTTP_PORTS: "5180"
      GREETING: ${GREETING:?set it in .env}
      ConnectionStrings__single: single-1:6379
      SINGLE_HOST: single-1
      SINGLE_PORT: "6379"
      SINGLE_URI: redis://single-1:6379
      SINGLE_ENDPOINTS: single-1:6379
      SINGLE_MODE: master-replica
      ConnectionStrings__pair: pair-1:6379,pair-2:6379,password=${PAIR_PASSWORD:?set it in .env}
      PAIR_HOST: pair-1
      PAIR_PORT: "6379"
      PAIR_PASSWORD: ${PAIR_PASSWORD:?set it in .env}
      PAIR_URI: redis://:${PAIR_PASSWORD:?set it in .env}@pair-1:6379
      PAIR_ENDPOINTS: pair-1:6379,pair-2:6379
      PAIR_MODE: master-replica
      ConnectionStrings__watched: watched-sentinel-1:26379,watched-sentinel-2:26379,watched-sentinel-3:26379,serviceName=mymaster,password=${WATCHED_PASSWORD:?set it in .env}
      WATCHED_HOST: watched-sentinel-1
      WATCHED_PORT: "26379"
      WATCHED_PASSWORD: ${WATCHED_PASSWORD:?set it in .env}
      WATCHED_URI: redis://:${WATCHED_PASSWORD:?set it in .env}@watched-sentinel-1:26379
      WATCHED_ENDPOINTS: watched-sentinel-1:26379,watched-sentinel-2:26379,watched-sentinel-3:26379
      WATCHED_MODE: sentinel
      WATCHED_SERVICENAME: mymaster
      ConnectionStrings__cluster: cluster-1:6379,cluster-2:6379,cluster-3:6379,cluster-4:6379,cluster-5:6379,cluster-6:6379,password=${CLUSTER_PASSWORD:?set it in .env}
      CLUSTER_HOST: cluster-1
      CLUSTER_PORT: "6379"
      CLUSTER_PASSWORD: ${CLUSTER_PASSWORD:?set it in .env}
      CLUSTER_URI: redis://:${CLUSTER_PASSWORD:?set it in .env}@cluster-1:6379
      CLUSTER_ENDPOINTS: cluster-1:6379,cluster-2:6379,cluster-3:6379,cluster-4:6379,cluster-5:6379,cluster-6:6379
      CLUSTER_MODE: cluster
      ConnectionStrings__group: group-1:6379,group-2:6379,group-3:6379,password=${GROUP_PASSWORD:?set it in .env}
      GROUP_HOST: group-1
      GROUP_PORT: "6379"
      GROUP_PASSWORD: ${GROUP_PASSWORD:?set it in .env}
      GROUP_URI: redis://:${GROUP_PASSWORD:?set it in .env}@group-1:6379
      GROUP_ENDPOINTS: group-1:6379,group-2:6379,group-3:6379
      GROUP_MODE: raft
      GROUP_SERVICENAME: group
      ConnectionStrings__existing: ${EXISTING_CONNECTIONSTRING:?set it in .env}
    ports:
      - "5180:5180"
    depends_on:
      single-1:
        condition: service_healthy
      pair-1:
        condition: service_healthy
      watched-sentinel-1:
        condition: service_healthy
      cluster-1:
        condition: service_healthy
      group-1:
        condition: service_healthy
    restart: unless-stopped
volumes:
  single-1: {}
  pair-1: {}
  pair-2: {}
  watched-1: {}
  watched-2: {}
  watched-3: {}
  watched-sentinel-1: {}
  watched-sentinel-2: {}
  watched-sentinel-3: {}
  cluster-1: {}
  cluster-2: {}
  cluster-3: {}
  cluster-4: {}
  cluster-5: {}
  cluster-6: {}
  group-1: {}
  group-2: {}
  group-3: {}
  pair-shape: {}
  watched-shape: {}
  cluster-shape: {}
  group-shape: {}
  "0-node-runtime": {}
