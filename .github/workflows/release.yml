# Publishes a release for a tag such as v0.2.0. Started by hand, it only builds. See CONTRIBUTING.md.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    # Named, because only then a failure inside a pipe fails the step.
    shell: bash

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v4
      - name: Compare the tag with Cargo.toml and the changelog
        if: github.event_name == 'push'
        run: cluster/packages/release-notes "$GITHUB_REF_NAME"

  packages:
    needs: version
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with: {go-version: stable, cache: false}
      - name: Name the published image in the chart
        run: |
          sed -i "s|^  repository: tandem$|  repository: ghcr.io/${GITHUB_REPOSITORY,,}|" cluster/helm/values.yaml
      - run: cluster/packages/build
      - run: tests/setup packages
      - run: tests/deployment/packages target/packages
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ runner.arch }}
          path: target/packages
          if-no-files-found: error

  book:
    needs: version
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: cargo xtask book
        env:
          SOURCE_URL: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.sha }}
      - run: tar -czf target/tandem-book.tar.gz -C target book
      - uses: actions/upload-artifact@v4
        with:
          name: book
          path: target/tandem-book.tar.gz
          if-no-files-found: error

  publish:
    if: github.event_name == 'push'
    needs: [packages, book]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with: {path: artifacts}
      - name: Collect the files
        run: |
          mkdir release
          # Both architectures have a chart and checksums, so these overwrite each other.
          for folder in artifacts/*; do cp "$folder"/* release; done
          cd release
          sha256sum tandem* >SHA256SUMS
      - name: Push the image and the chart
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          version=${GITHUB_REF_NAME#v}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for architecture in amd64 arm64; do
            skopeo copy "docker-archive:release/tandem-$version-image-$architecture.tar" "docker://$image:$version-$architecture"
          done
          docker buildx imagetools create --tag "$image:$version" "$image:$version-amd64" "$image:$version-arm64"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm push "release/tandem-$version.tgz" "oci://$image/charts"
      - name: Create the release
        run: |
          cluster/packages/release-notes "$GITHUB_REF_NAME" >notes.md
          options=(--verify-tag --title "Tandem ${GITHUB_REF_NAME#v}" --notes-file notes.md)
          [[ $GITHUB_REF_NAME != *-* ]] || options+=(--prerelease)
          gh release create "$GITHUB_REF_NAME" "${options[@]}" release/*
