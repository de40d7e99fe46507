name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # As in ci.yml, but without its cache: this run also shows that a bare machine gets the same result.
    container:
      image: rust:1.95-bookworm
      options: --privileged --init
    env:
      CI: "true"
    steps:
      - uses: actions/checkout@v4
      # Debian's Go and Node.js are too old for the clients.
      - uses: actions/setup-go@v5
        with: {go-version-file: examples/grpc/go/go.mod, cache: false}
      - uses: actions/setup-node@v4
        with: {node-version: 20.20.2}
      - run: cargo xtask nightly

  kubernetes:
    # The runner has Docker, kind, kubectl and Helm.
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      CI: "true"
      IMAGE: tandem:nightly
    steps:
      - uses: actions/checkout@v4
      - run: docker build -f cluster/Dockerfile -t "$IMAGE" .
      # The default limits are too low for seven kubelets.
      - run: sudo sysctl fs.inotify.max_user_instances=1024 fs.inotify.max_user_watches=1048576
      - run: kind create cluster --config tests/deployment/kubernetes/kind.yaml --wait 5m
      - run: kind load docker-image "$IMAGE"
      - run: tests/deployment/kubernetes/run
