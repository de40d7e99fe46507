#!/usr/bin/env bash
# The DTLS server of the Rust crate rtc-dtls 0.21.2 puts the extension supported_groups (10) into its ServerHello, where
# RFC 8422 §5.2 defines only ec_point_formats. The client of pion/dtls v4.0.0-rc.8, which LiveKit's Go SDK 2.20.0 uses, ends the
# handshake with "extension 10 in DTLS 1.2 ServerHello". This script shows the server's side.
# Seen: the ServerHello has the extensions [65281, 23, 10, 11]
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
mkdir "$folder/src"
cat >"$folder/Cargo.toml" <<'TOML'
[package]
name = "finding"
version = "0.0.0"
edition = "2021"
[dependencies]
rcgen = "=0.14.10"
rtc-crypto = "=0.21.2"
rtc-dtls = "=0.21.2"
rtc-shared = "=0.21.2"
TOML
cat >"$folder/src/main.rs" <<'RUST'
use std::sync::Arc;

use rtc_dtls::config::ConfigBuilder;
use rtc_dtls::crypto::Certificate;
use rtc_dtls::endpoint::Endpoint;
use rtc_shared::TransportProtocol::UDP;

/// The types of the extensions, if the datagram begins with a ServerHello (RFC 6347 §4.1 and §4.2.2).
fn extensions(datagram: &[u8]) -> Option<Vec<u16>> {
    let number = |at: usize| u16::from_be_bytes([datagram[at], datagram[at + 1]]);
    if (datagram[0], datagram[13]) != (22, 2) {
        return None;
    }
    let session_id = 13 + 12 + 2 + 32;
    let list = session_id + 1 + usize::from(datagram[session_id]) + 3;
    let (mut at, mut types) = (list + 2, Vec::new());
    while at < list + 2 + usize::from(number(list)) {
        types.push(number(at));
        at += 4 + usize::from(number(at + 2));
    }
    Some(types)
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let (now, provider) = (std::time::Instant::now(), rtc_crypto::default_provider()?);
    let config = |is_client| {
        ConfigBuilder::default()
            .with_crypto_provider(provider.clone())
            .with_certificates(vec![Certificate::generate_self_signed(["peer".to_owned()], provider.crypto())?])
            .with_insecure_skip_verify(true)
            .with_server_name("peer".to_owned())
            .build(is_client, None)
            .map(Arc::new)
    };
    let addresses = ["127.0.0.1:5000".parse()?, "127.0.0.1:6000".parse()?];
    let mut ends = [Endpoint::new(addresses[0], UDP, None), Endpoint::new(addresses[1], UDP, Some(config(false)?))];
    ends[0].connect(now, addresses[1], config(true)?, None)?;
    let mut seen = None;
    for from in [0, 1].repeat(2) {
        while let Some(datagram) = ends[from].poll_transmit() {
            seen = seen.or(extensions(&datagram.message));
            ends[1 - from].read(now, addresses[from], None, datagram.message)?;
        }
    }
    let seen = seen.ok_or("no ServerHello")?;
    println!("rtc-dtls 0.21.2 | the ServerHello has the extensions {seen:?}");
    assert!(seen.contains(&10), "the behaviour has changed");
    Ok(())
}
RUST
CARGO_TARGET_DIR=$folder/target cargo run --quiet --manifest-path "$folder/Cargo.toml"
