# This file is overwritten on every publish. Put your changes in docker-compose.override.yaml.
services:
  api:
    image: ${API_IMAGE:-api:latest}
    environment:
      OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY: in_memory
      ASPNETCORE_FORWARDEDHEADERS_ENABLED: "true"
      HTTP_PORTS: "5180"
      GREETING: ${GREETING:?set it in .env}
      ConnectionStrings__single: ${SINGLE_CONNECTIONSTRING:?set it in .env}
      ConnectionStrings__pair: ${PAIR_CONNECTIONSTRING:?set it in .env}
      ConnectionStrings__watched: ${WATCHED_CONNECTIONSTRING:?set it in .env}
      ConnectionStrings__cluster: ${CLUSTER_CONNECTIONSTRING:?set it in .env}
      ConnectionStrings__group: ${GROUP_CONNECTIONSTRING:?set it in .env}
      ConnectionStrings__existing: ${EXISTING_CONNECTIONSTRING:?set it in .env}
    ports:
      - "5180:5180"
    restart: unless-stopped
