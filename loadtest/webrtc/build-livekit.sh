#!/usr/bin/env bash
# Builds LiveKit's server and our SIP bridge on its Go SDK, as `server` and `bridge` in loadtest/webrtc/target/go.
set -euo pipefail
cd "$(dirname "$0")"
built=$PWD/target/go
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

command -v go >/dev/null || { echo "go is missing: see https://go.dev/doc/install" >&2; exit 1; }
if ! pkg-config --exists opus soxr; then
    sudo=""
    [ "$(id -u)" = 0 ] || sudo="sudo"
    $sudo apt-get update -qq
    $sudo apt-get install -y -qq pkg-config libopus-dev libsoxr-dev
fi
[ -x "$built/server" ] || GOBIN=$built go install github.com/livekit/livekit-server/cmd/server@v1.13.5
# The SDK uses every interface except the loopback, and has no option for that. A copy gets the ICE settings that
# keep it on the loopback, without mDNS.
cd bridge
sdk=github.com/livekit/server-sdk-go/v2
go mod download "$sdk"
rm -rf "$built/sdk"
cp -r --no-preserve=mode "$(go list -m -f '{{.Dir}}' "$sdk")" "$built/sdk"
settings='se.SetIncludeLoopbackCandidate(true); se.SetICEMulticastDNSMode(1)'
settings+='; se.SetIPFilter(func(ip net.IP) bool { return ip.IsLoopback() \&\& ip.To4() != nil })'
sed -i "s/se := webrtc.SettingEngine{}/&; $settings/" "$built/sdk/transport.go"
grep -q SetIncludeLoopbackCandidate "$built/sdk/transport.go"
cp go.mod go.sum "$work"
go mod edit -replace "$sdk=$built/sdk" "$work/go.mod"
go build -modfile "$work/go.mod" -tags nolibopusfile -o "$built/bridge" .
