#!/usr/bin/env bash
# The Rust crate rtc-dtls 0.21.2 cannot create its self-signed certificate with rcgen 0.14.12, which its manifest allows:
# "Unsupported key_pair". That rcgen generates P-384 keys by default, where 0.14.10 generates P-256.
# Expected: a certificate with both versions.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
mkdir "$folder/src"
cat >"$folder/src/main.rs" <<'RUST'
fn main() {
    let provider = rtc_crypto::default_provider().expect("ring");
    let made = rtc_dtls::crypto::Certificate::generate_self_signed(["peer".to_owned()], provider.crypto());
    println!("{}", made.map_or_else(|error| format!("{error:?}"), |_| "created".to_owned()));
}
RUST
with_rcgen() {
    cat >"$folder/Cargo.toml" <<TOML
[package]
name = "finding"
version = "0.0.0"
edition = "2021"
[dependencies]
rcgen = "=$1"
rtc-crypto = "=0.21.2"
rtc-dtls = "=0.21.2"
TOML
    CARGO_TARGET_DIR=$folder/target cargo run --quiet --manifest-path "$folder/Cargo.toml"
}
older=$(with_rcgen 0.14.10)
newer=$(with_rcgen 0.14.12)
echo "rtc-dtls 0.21.2 | rcgen 0.14.10: $older | rcgen 0.14.12: $newer"
[ "$older" = created ] && [ "$newer" = 'Other("Unsupported key_pair")' ] || { echo "the behaviour has changed" >&2; exit 1; }
