# Builds, tests and publishes a tagged version. For the variables and secrets, see "Release" in CONTRIBUTING.md.
name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1

jobs:
  packages:
    name: Packages
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      # The API check reads the previous release's API and docs.
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false

      - uses: ./.github/actions/prepare

      - run: scripts/release/check-source.sh "$GITHUB_REF_NAME"
      - run: scripts/check-forwarder.sh
      - run: scripts/release/build-packages.sh
      - run: scripts/release/try-packages.sh

      - uses: actions/upload-artifact@v4
        with:
          name: release-packages
          path: artifacts/release
          if-no-files-found: error

  image:
    name: RaftNode image
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - run: scripts/release/build-image.sh
      - run: scripts/release/try-image.sh

      - uses: actions/upload-artifact@v4
        with:
          name: release-image
          path: artifacts/release
          if-no-files-found: error

  # Only this job receives the credentials. It builds nothing, so no dependency's code runs with them.
  publish:
    name: Publish
    needs: [packages, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: read
      id-token: write # For NuGet's trusted publishing.
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x

      - uses: actions/download-artifact@v5
        with:
          pattern: release-*
          path: artifacts/release
          merge-multiple: true

      # Exchanges the job's identity for an API key that expires after an hour. A feed without trusted publishing uses the secret instead.
      - id: nuget
        if: vars.NUGET_USER != ''
        uses: NuGet/login@v1
        with:
          user: ${{ vars.NUGET_USER }}

      - run: scripts/release/publish.sh
        env:
          NUGET_FEED: ${{ vars.NUGET_FEED }}
          RESUME_UPLOAD: ${{ vars.RESUME_UPLOAD }}
          NUGET_API_KEY: ${{ steps.nuget.outputs.NUGET_API_KEY || secrets.NUGET_API_KEY }}
          IMAGE_REPOSITORY: ${{ vars.IMAGE_REPOSITORY }}
          REGISTRY_USERNAME: ${{ vars.REGISTRY_USERNAME }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
