name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The set-up installs Debian's packages. The tests of regions, disks and packages make namespaces and mounts.
    container:
      image: rust:1.95-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
      # Debian's Go and Node.js are too old for the clients.
      - uses: actions/setup-go@v5
        with: {go-version-file: examples/grpc/go/go.mod, cache: false}
      - uses: actions/setup-node@v4
        with: {node-version: 20.20.2}
      # An entry cannot be changed, so the key names all that decides its content. A stale one still saves most of the work.
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/tandem
            ~/.cache/go-build
            ~/go/pkg/mod
            /usr/local/cargo/registry/cache
          key: tools-${{ hashFiles('Cargo.*', 'rust-toolchain.toml', 'tests/setup', '**/requirements.txt', '**/package-lock.json', '**/go.sum') }}
          restore-keys: tools-
      - run: .ci/run
