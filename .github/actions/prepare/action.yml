name: Prepare an Ubuntu runner
description: Installs the tools that ./test can't install by itself, or that need different handling on Ubuntu.

runs:
  using: composite
  steps:
    - uses: actions/setup-dotnet@v5
      with:
        dotnet-version: 11.0.x

    - uses: actions/setup-node@v5
      with:
        node-version: 26

    # micromamba provides current versions of Redis and Valkey.
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none

    # With an engine running, topologies that don't specify a runtime would pull their image from a registry.
    - name: Stop the runner's container engines
      shell: bash
      run: |
        sudo systemctl stop docker.socket docker.service containerd.service
        sudo rm -f /usr/bin/podman /usr/local/bin/podman

    - name: Install prerequisites
      shell: bash
      run: |
        # The test images are built from Debian's packages. The Redis package starts a service, but the tests start their own servers.
        sudo apt-get update
        sudo apt-get install --yes --no-install-recommends debian-archive-keyring redis-server
        sudo systemctl stop redis-server

        # Use the runner's Compose plugin instead of Ubuntu's Compose 1 package.
        printf '#!/bin/sh\nexec docker compose "$@"\n' | sudo tee /usr/local/bin/docker-compose >/dev/null
        sudo chmod +x /usr/local/bin/docker-compose

        # Ubuntu provides Chromium only as a snap. Fall back to Chrome if the runner has no Chromium.
        command -v chromium || sudo ln -s /usr/bin/google-chrome /usr/bin/chromium
