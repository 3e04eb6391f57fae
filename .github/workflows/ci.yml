name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The tests install Debian 12 packages, and need root for network namespaces, tap devices and mounts.
    container:
      image: debian:12
      options: --privileged --init --shm-size 4g
    env:
      DEBIAN_FRONTEND: noninteractive
    steps:
      - name: Install what the checkout and the SDK need
        run: apt-get update -q && apt-get install -y -q --no-install-recommends ca-certificates curl git libicu72
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Let root use the checkout, which belongs to the runner
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - uses: azure/setup-helm@v4
      # ./test installs the S3 servers and Node.js with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Test
        run: .ci/run
      - name: Keep the logs
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          path: artifacts/test
