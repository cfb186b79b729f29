name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1

defaults:
  run:
    shell: bash

jobs:
  linux:
    name: Linux
    # Ubuntu 24.04 ships Redis 7.0.15, the version that the conformance tests compare RaftNode with.
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - uses: ./.github/actions/prepare

      # The container tests start their own engine and build their own images, which requires root.
      - name: Build and test
        run: sudo --preserve-env env "PATH=$PATH" .ci/run

  # .ci/run includes the main container tests. This job runs all of them, and deploys the sample with Docker Compose.
  containers:
    name: Containers
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - uses: ./.github/actions/prepare

      - run: sudo --preserve-env env "PATH=$PATH" ./test --suite=containers

  # These jobs run only the tests that don't need redis-server, a shell, POSIX signals, /proc or /dev.
  portable:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: Windows, os: windows-latest }
          - { name: macOS, os: macos-latest }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x

      - name: Build
        id: build
        run: dotnet build aspire.sln --configuration Release

      # TlsFileFormatTests runs openssl in a shell, and the connect timeout test relies on how Linux handles a full accept queue.
      - name: Test RedisLib
        env:
          FILTER: >-
            Duration!=Long
            & FullyQualifiedName!~.TlsFileFormatTests.
            & FullyQualifiedName!~.Connecting_times_out_if_the_server_never_accepts
        run: dotnet test tests/RedisLib.Tests -c Release --no-build --filter "$FILTER"

      # DirectoryDiskTests writes to /dev/full.
      - name: Test RaftNode
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        env:
          FILTER: >-
            Duration!=Long
            & FullyQualifiedName!~.DirectoryDiskTests.
            & (FullyQualifiedName~RaftNode.Tests.Commands.
            | FullyQualifiedName~RaftNode.Tests.Store.
            | FullyQualifiedName~RaftNode.Tests.Raft.Core.
            | FullyQualifiedName~RaftNode.Tests.Raft.Host.
            | FullyQualifiedName~RaftNode.Tests.Raft.Wal.
            | FullyQualifiedName~RaftNode.Tests.Persistence.Aof.
            | FullyQualifiedName~RaftNode.Tests.Persistence.Snapshots.
            | FullyQualifiedName~RaftNode.Tests.Persistence.Files.DataFilesTests.)
        run: dotnet test tests/RaftNode.Tests -c Release --no-build --filter "$FILTER"

      - name: Run the simulation tests
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        env:
          FILTER: Duration!=Long
        run: dotnet test tests/Simulation.Tests -c Release --no-build --filter "$FILTER"

      - name: Run a drill
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        timeout-minutes: 10
        run: dotnet test tests/Hosting.Tests -c Release --no-build --filter PortableDrillTests -- RunConfiguration.TreatNoTestsAsError=true
