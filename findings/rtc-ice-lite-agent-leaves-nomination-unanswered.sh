#!/usr/bin/env bash
# The ICE-lite agent of the Rust crate rtc-ice 0.21.2 does not answer a first check that nominates its pair. It sends a
# check of its own instead, and selects no pair. Clients that nominate at once connect only after a retransmission.
# Expected (RFC 8445 §2.5, §7.3.2): a lite agent sends no checks, answers this one, and selects the pair.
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
rtc-crypto = "=0.21.2"
rtc-ice = "=0.21.2"
rtc-shared = "=0.21.2"
rtc-stun = "=0.21.2"
sansio = "1"
TOML
cat >"$folder/src/main.rs" <<'RUST'
use rtc_ice::agent::{agent_config::AgentConfig, Agent};
use rtc_ice::attributes::{control::AttrControlling, priority::PriorityAttr, use_candidate::UseCandidateAttr};
use rtc_ice::candidate::{unmarshal_candidate, CandidateType};
use rtc_shared::{TaggedBytesMut, TransportContext};
use rtc_stun::{attributes::ATTR_USERNAME, fingerprint::FINGERPRINT, integrity::MessageIntegrity, message::*, textattrs::Username};
use sansio::Protocol;

const PASSWORD: &str = "apasswordofenoughletters";

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let (now, provider) = (std::time::Instant::now(), rtc_crypto::default_provider()?);
    let config = AgentConfig {
        lite: true,
        candidate_types: vec![CandidateType::Host],
        local_ufrag: "lite".into(),
        local_pwd: PASSWORD.into(),
        ..Default::default()
    };
    let mut agent = Agent::new(now, config.into(), provider.clone())?;
    agent.add_local_candidate(unmarshal_candidate("1 1 udp 2130706431 127.0.0.1 5000 typ host")?)?;
    agent.start_connectivity_checks(now, false, "full".into(), PASSWORD.into())?;
    let mut check = Message::new();
    check.build(&[
        Box::new(BINDING_REQUEST),
        Box::new(TransactionId::new()),
        Box::new(Username::new(ATTR_USERNAME, "lite:full".into())),
        Box::new(AttrControlling(1)),
        Box::new(PriorityAttr(1)),
        Box::new(UseCandidateAttr),
        Box::new(MessageIntegrity::new_short_term_integrity_with_provider(PASSWORD.into(), provider.crypto())),
        Box::new(FINGERPRINT),
    ])?;
    let transport = TransportContext { local_addr: "127.0.0.1:5000".parse()?, peer_addr: "127.0.0.1:6000".parse()?, ..Default::default() };
    agent.handle_read(TaggedBytesMut { now, transport, message: check.raw[..].into() })?;
    let mut sent = Vec::new();
    while let Some(datagram) = agent.poll_write() {
        check.unmarshal_binary(&datagram.message)?;
        sent.push(check.typ.to_string());
    }
    let is_selected = agent.get_selected_candidate_pair().is_some();
    println!("rtc-ice 0.21.2 | sent: {sent:?} | pair selected: {is_selected}");
    assert!(sent == ["Binding request"] && !is_selected, "the behaviour has changed");
    Ok(())
}
RUST
CARGO_TARGET_DIR=$folder/target cargo run --quiet --manifest-path "$folder/Cargo.toml"
