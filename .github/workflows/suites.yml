name: Nightly suites

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1

jobs:
  hosted:
    name: ${{ matrix.suite }}
    strategy:
      fail-fast: false
      matrix:
        suite: [backup, chaos, containers, deployment, drills, libraries, nightly, operations, packages, redis, simulation, upgrade]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      # The upgrade suite builds an earlier commit.
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false

      - uses: ./.github/actions/prepare

      - run: sudo --preserve-env env "PATH=$PATH" ./test --suite=${{ matrix.suite }}

  # These suites require Debian 12 and cgroup v1, which GitHub's runners don't have. To run them, set the repository variable
  # DEBIAN_RUNNER to the label of a self-hosted runner that has the .NET SDK, micromamba and passwordless sudo.
  self-hosted:
    name: ${{ matrix.suite }}
    if: vars.DEBIAN_RUNNER != ''
    strategy:
      fail-fast: false
      max-parallel: 1
      matrix:
        suite: [desktop, kubernetes]
    runs-on: ${{ vars.DEBIAN_RUNNER }}
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false

      - run: sudo --preserve-env env "PATH=$PATH" ./test --suite=${{ matrix.suite }}

      - name: Let the next checkout delete the build output
        if: always()
        run: sudo chown -R "$(id -u)" .
