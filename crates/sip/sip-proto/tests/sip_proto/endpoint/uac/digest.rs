use tandem_sip_proto::Method;
use tandem_sip_proto::digest::{Credentials, DigestRefusal, Login};

use super::*;

fn policy() -> UacPolicy {
    UacPolicy {
        login: Some(Login {
            username: "trunk".to_owned(),
            password: "secret".to_owned(),
        }),
        ..UacPolicy::default()
    }
}

fn challenge(nonce: u32) -> String {
    format!(
        r#"Proxy-Authenticate: Digest realm="r", nonce="{nonce}", algorithm=SHA-256, qop="auth""#
    )
}

#[test]
fn challenged_invite_repeated_with_credentials() {
    let mut bench = Bench::with(invitation(), policy(), vec![udp()]);
    let first = bench.invite.clone();
    let sent = bench.receive(407, "p1", &[&challenge(1)]);
    assert_eq!(methods(&sent), ["ACK", "INVITE"]);
    assert_eq!(sent[0].header("Proxy-Authorization"), "", "RFC 3261 §22.1");
    bench.invite = sent[1].clone();
    assert_eq!(bench.invite.header("CSeq"), "2 INVITE");
    for field in ["Call-ID", "From", "To"] {
        assert_eq!(bench.invite.header(field), first.header(field));
    }
    let value = bench.invite.header("Proxy-Authorization");
    let credentials = Credentials::parse(value.as_bytes()).expect("credentials");
    assert!(credentials.prove("trunk", "r", "secret", b"INVITE"));
    assert_eq!(credentials.uri(), b"sip:+4930222@provider.example");
    let acks = bench.receive(200, "b1", &[CONTACT]);
    assert_eq!(acks[0].header("Proxy-Authorization"), "");
    assert_eq!(acks[0].header("CSeq"), "2 ACK");
    let mut digest = bench.answered.take().and_then(|answered| answered.digest);
    let fields = digest
        .as_mut()
        .expect("it is known")
        .fields(Method::Bye, b"sip:x");
    assert!(String::from_utf8_lossy(&fields[0].1).contains("nc=00000002"));
}

#[test]
fn unanswerable_challenge_fails_call() {
    let mut bench = Bench::new();
    bench.receive(407, "p1", &[&challenge(1)]);
    let cause = RefusedBy::Digest(DigestRefusal::NoLogin);
    assert_eq!(bench.refusal(), (407, cause));
    let mut bench = Bench::with(invitation(), policy(), vec![udp()]);
    for nonce in 0..3 {
        let sent = bench.receive(407, "p1", &[&challenge(nonce)]);
        if let Some(invite) = sent.get(1) {
            bench.invite = invite.clone();
        }
    }
    let cause = RefusedBy::Digest(DigestRefusal::Rejected);
    assert_eq!(bench.refusal(), (407, cause));
    assert_eq!(bench.invite.header("CSeq"), "3 INVITE");
}

/// The PRACK of a reliable 183.
fn prack(bench: &mut Bench, rseq: u32) -> Sent {
    let rseq = format!("RSeq: {rseq}");
    bench
        .receive(183, "b1", &["Require: 100rel", &rseq, CONTACT])
        .remove(0)
}

#[test]
fn challenged_prack_repeated_with_credentials() {
    let mut bench = Bench::with(invitation(), policy(), vec![udp()]);
    // More responses than one request may have challenges, each with a new nonce.
    for rseq in 1..=6 {
        let first = prack(&mut bench, rseq);
        let sent = bench.receive_text(response_to(&first, 407, "", &[&challenge(rseq)]));
        assert_eq!(methods(&sent), ["PRACK"]);
        assert_eq!(sent[0].header("RAck"), format!("{rseq} 1 INVITE"));
        assert_eq!(sent[0].header("CSeq"), format!("{} PRACK", 2 * rseq + 1));
        let value = sent[0].header("Proxy-Authorization");
        let credentials = Credentials::parse(value.as_bytes()).expect("credentials");
        assert!(credentials.prove("trunk", "r", "secret", b"PRACK"));
        assert_eq!(bench.receive_text(response_to(&sent[0], 200, "", &[])), []);
    }
    assert!(bench.answered.is_none() && bench.refused.is_empty());
}

#[test]
fn call_outlives_unanswerable_challenge_of_prack() {
    for (policy, repeats) in [(policy(), 2), (UacPolicy::default(), 0)] {
        let mut bench = Bench::with(invitation(), policy, vec![udp()]);
        let mut sent = vec![prack(&mut bench, 1)];
        for nonce in 0..=repeats {
            assert_eq!(methods(&sent), ["PRACK"]);
            sent = bench.receive_text(response_to(&sent[0], 407, "", &[&challenge(nonce)]));
        }
        assert_eq!(sent, []);
        bench.receive(200, "b1", &[CONTACT]);
        assert!(bench.answered.is_some());
    }
}
