#!/usr/bin/env bash
# The DTLS server of the Rust crate rtc-dtls 0.21.2 checks the client's certificate twice in one handshake without loss, and
# calls the application's callback twice. Its client checks the server once. The second check repeats an ECDSA verification.
# Expected: one check on each side.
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
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::sync::Arc;

use rtc_dtls::config::{ClientAuthType, ConfigBuilder};
use rtc_dtls::crypto::Certificate;
use rtc_dtls::endpoint::{Endpoint, EndpointEvent};
use rtc_shared::TransportProtocol::UDP;

static CHECKS: [AtomicU32; 2] = [AtomicU32::new(0), AtomicU32::new(0)];

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let (now, provider) = (std::time::Instant::now(), rtc_crypto::default_provider()?);
    let config = |side: usize| {
        ConfigBuilder::default()
            .with_crypto_provider(provider.clone())
            .with_certificates(vec![Certificate::generate_self_signed(["peer".to_owned()], provider.crypto())?])
            .with_client_auth(ClientAuthType::RequireAnyClientCert)
            .with_insecure_skip_verify(true)
            .with_server_name("peer".to_owned())
            .with_verify_peer_certificate(Some(Arc::new(move |_, _| {
                CHECKS[side].fetch_add(1, Relaxed);
                Ok(())
            })))
            .build(side == 0, None)
            .map(Arc::new)
    };
    let addresses = ["127.0.0.1:5000".parse()?, "127.0.0.1:6000".parse()?];
    let mut ends = [Endpoint::new(addresses[0], UDP, None), Endpoint::new(addresses[1], UDP, Some(config(1)?))];
    ends[0].connect(now, addresses[1], config(0)?, None)?;
    let mut completed = 0;
    for from in [0, 1].repeat(4) {
        while let Some(datagram) = ends[from].poll_transmit() {
            let events = ends[1 - from].read(now, addresses[from], None, datagram.message)?;
            completed += events.iter().filter(|event| matches!(event, EndpointEvent::HandshakeComplete)).count();
        }
    }
    let [client, server] = [0, 1].map(|side| CHECKS[side].load(Relaxed));
    println!("rtc-dtls 0.21.2 | ends that completed: {completed} | checks by the client: {client} | by the server: {server}");
    assert!((completed, client, server) == (2, 1, 2), "the behaviour has changed");
    Ok(())
}
RUST
CARGO_TARGET_DIR=$folder/target cargo run --quiet --manifest-path "$folder/Cargo.toml"
