#!/usr/bin/env bash
# github.com/livekit/server-sdk-go/v2 2.20.0: a program that only imports the SDK does not compile. The SDK passes types of
# pion/dtls v4 to pion/webrtc, which takes those of v3. Its go.mod replaces pion/webrtc and pion/ice with forks, but Go
# ignores the replacements of a dependency. The program compiles once its own go.mod repeats them.
# Seen: transport.go: cannot use dtls.SRTP_AEAD_AES_128_GCM (…) as "github.com/pion/dtls/v3".SRTPProtectionProfile value
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >main.go <<'GO'
package main

import _ "github.com/livekit/server-sdk-go/v2"

func main() {}
GO
go mod init example 2>/dev/null
go get github.com/livekit/server-sdk-go/v2@v2.20.0 2>/dev/null
if go build . 2>errors; then
    echo "it compiles"
    exit 1
fi
grep -m 1 'cannot use dtls.SRTP_AEAD_AES_128_GCM .* as "github.com/pion/dtls/v3"' errors

go mod edit -replace github.com/pion/webrtc/v4=github.com/livekit/webrtc-pion/v4@v4.2.25-warp.3 \
    -replace github.com/pion/ice/v4=github.com/livekit/ice/v4@v4.4.8-warp.4
go build -mod=mod . 2>/dev/null
echo "with the forks, it compiles"
