# Builds the API container image. Run this command from the repository root:
#   docker build -f ApiService/Dockerfile -t api .
# See RaftNode/Dockerfile for details on the platform and the build arguments.
ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:11.0
ARG BASE_IMAGE=docker.io/library/debian:bookworm-slim

FROM --platform=${BUILDPLATFORM:-linux} ${SDK_IMAGE} AS build
ARG TARGETARCH
ARG RUNTIME_IDENTIFIER
WORKDIR /source
COPY global.json .editorconfig BannedSymbols.txt Directory.Build.props Directory.Packages.props ./
COPY Resp Resp
COPY Shared Shared
COPY RedisLib RedisLib
COPY HealthChecks HealthChecks
COPY ServiceDefaults ServiceDefaults
COPY ApiService ApiService
RUN architecture=$(echo "${TARGETARCH:-$(uname -m)}" | sed -e s/amd64/x64/ -e s/x86_64/x64/ -e s/aarch64/arm64/) && \
    dotnet publish ApiService -c Release -r "${RUNTIME_IDENTIFIER:-linux-$architecture}" --self-contained \
      -p:RunAnalyzers=false -p:DebugType=none -o /app

# Specify the platform, because Podman would otherwise reuse the platform of the previous stage.
FROM --platform=${TARGETPLATFORM:-linux} ${BASE_IMAGE}
# TLS connections require both packages. Skip the download if the base image already has them.
RUN dpkg --status libssl3 ca-certificates >/dev/null 2>&1 || \
    { apt-get update && apt-get install --yes --no-install-recommends libssl3 ca-certificates && rm -rf /var/lib/apt/lists/*; }
COPY --from=build /app /app
# Use a numeric user ID so that orchestrators can verify that the container doesn't run as root.
USER 999:999
WORKDIR /app
ENV HTTP_PORTS=8080
EXPOSE 8080
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 CMD ["/bin/bash", "-c", \
  "exec 3<>/dev/tcp/127.0.0.1/${HTTP_PORTS%%;*} && printf 'GET /health HTTP/1.0\\r\\n\\r\\n' >&3 && head -n 1 <&3 | grep -q ' 200 '"]
ENTRYPOINT ["/app/ApiService"]
