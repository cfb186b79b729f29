# RaftNode as an image, built in the folder of the repository:
#   docker build -f RaftNode/Dockerfile -t raftnode --build-arg SDK_IMAGE=... .
# Images are named without a registry, so that the engine's own one is asked; where that has none of .NET, SDK_IMAGE is its whole name.
ARG SDK_IMAGE=dotnet/sdk:10.0
ARG BASE_IMAGE=debian:bookworm-slim

FROM ${SDK_IMAGE} AS build
ARG RUNTIME_IDENTIFIER=linux-x64
WORKDIR /source
COPY global.json .editorconfig BannedSymbols.txt Directory.Build.props Directory.Packages.props ./
COPY Resp Resp
COPY Shared Shared
COPY RaftNode RaftNode
RUN dotnet publish RaftNode -c Release -r ${RUNTIME_IDENTIFIER} --self-contained -p:RunAnalyzers=false -p:DebugType=none -o /app

FROM ${BASE_IMAGE}
# The server needs the library of OpenSSL, and the script of a published node with TLS needs its program.
# A base that has it needs no network here. A backup to a cloud store needs the public authorities too.
RUN dpkg --status openssl >/dev/null 2>&1 || \
    { apt-get update && apt-get install --yes --no-install-recommends openssl ca-certificates && rm -rf /var/lib/apt/lists/*; }
# By number, so that an orchestrator sees that it is not root; the official images of Redis have the same one.
RUN useradd --system --uid 999 --user-group --no-create-home --home-dir /data raftnode && install --directory --owner 999 --group 999 /data
COPY --from=build /app /app
USER 999:999
WORKDIR /data
VOLUME /data
EXPOSE 6379 9180
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 CMD ["/app/RaftNode", "--check-health", "/app/container.conf"]
ENTRYPOINT ["/app/RaftNode", "/app/container.conf"]
