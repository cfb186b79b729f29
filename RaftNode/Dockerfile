# Builds the RaftNode container image. Run this command from the repository root:
#   docker build -f RaftNode/Dockerfile -t raftnode .
# To build for another architecture, add an option such as --platform linux/amd64.
ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:11.0
ARG BASE_IMAGE=docker.io/library/debian:bookworm-slim

# Run the SDK on the build machine's architecture and cross-compile, because .NET is unreliable under emulation.
# Docker's legacy builder doesn't set the platform arguments, so each of them falls back to the build machine's architecture.
FROM --platform=${BUILDPLATFORM:-linux} ${SDK_IMAGE} AS build
ARG TARGETARCH
ARG RUNTIME_IDENTIFIER
WORKDIR /source
COPY global.json .editorconfig BannedSymbols.txt Directory.Build.props Directory.Packages.props ./
COPY Resp Resp
COPY Shared Shared
COPY RaftNode RaftNode
RUN architecture=$(echo "${TARGETARCH:-$(uname -m)}" | sed -e s/amd64/x64/ -e s/x86_64/x64/ -e s/aarch64/arm64/) && \
    dotnet publish RaftNode -c Release -r "${RUNTIME_IDENTIFIER:-linux-$architecture}" --self-contained \
      -p:RunAnalyzers=false -p:DebugType=none -o /app

# Specify the platform, because Podman would otherwise reuse the platform of the previous stage.
FROM --platform=${TARGETPLATFORM:-linux} ${BASE_IMAGE}
# The server requires the OpenSSL library, and backups to cloud storage require the CA certificates. A published node also requires sh,
# base64, gzip and sed, which Debian includes. Skip the download if the base image already has both packages.
RUN dpkg --status libssl3 ca-certificates >/dev/null 2>&1 || \
    { apt-get update && apt-get install --yes --no-install-recommends libssl3 ca-certificates && rm -rf /var/lib/apt/lists/*; }
# Use a numeric user ID so that orchestrators can verify that the container doesn't run as root. The official Redis images also use 999.
RUN useradd --system --uid 999 --user-group --no-create-home --home-dir /data raftnode && \
    install --directory --owner 999 --group 999 /data /backup
COPY --from=build /app /app
USER 999:999
WORKDIR /data
VOLUME /data
EXPOSE 6379 9180
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 CMD ["/app/RaftNode", "--check-health", "/app/container.conf"]
ENTRYPOINT ["/app/RaftNode", "/app/container.conf"]
