#!/usr/bin/env bash
# rclone 1.73.3, `rclone serve s3`: a GET with a Range header gets only the requested octets and a Content-Range, but with
# the status 200 instead of 206 (RFC 9110 §15.3.7). A client that goes by the status takes the part for the whole object.
# Seen: 200 bytes 2-4/10 234
set -euo pipefail
work=$(mktemp -d)
trap 'kill "${server:-}" 2>/dev/null; rm -rf "$work"' EXIT
cd "$work"
micromamba create -y -q -p "$work/rclone" -c conda-forge rclone=1.73.3 >/dev/null
mkdir -p store/calls
printf 0123456789 >store/calls/call.wav
rclone/bin/rclone serve s3 store --addr 127.0.0.1:0 2>log &
server=$!
for _ in {1..100}; do
    url=$(grep -o 'http://127.0.0.1:[0-9]*' log) && break
    sleep 0.1
done
seen="$(curl -s -r 2-4 -o part -w '%{http_code} %header{content-range}' "$url/calls/call.wav") $(cat part)"
echo "$seen"
[ "$seen" = "200 bytes 2-4/10 234" ]
