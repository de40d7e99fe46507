use tandem_sip_proto::digest::{DigestClient, Login};
use tandem_sip_proto::{
    Dialog, DialogClient, DialogRequest, Failure, Method, ReferProgress, RequestOutcome, glare_wait,
};

use super::*;
use crate::endpoint::rig::MINUTE;

/// An answered call, its dialog and a sender of requests.
fn answered_call(login: Option<Login>) -> (Bench, Dialog, DialogClient) {
    let mut bench = Bench::new();
    bench.receive(200, "b1", &[CONTACT]);
    let answered = bench.answered.take().expect("an answer");
    let client = DialogClient::new(43, login.map(DigestClient::new), 5);
    (bench, answered.dialog, client)
}

fn request(method: Method<'static>) -> DialogRequest {
    DialogRequest {
        method,
        headers: vec![("X-Why".to_owned(), "test".to_owned())],
        body: None,
    }
}

/// Receives a response. Returns the outcome of the request, and the messages sent in response.
fn receive(
    bench: &mut Bench,
    dialog: &mut Dialog,
    client: &mut DialogClient,
    text: String,
) -> (Option<RequestOutcome>, Vec<Sent>) {
    let mut sent = bench.rig.receive_on(udp(), Bytes::from(text));
    let mut outcome = None;
    let now = bench.rig.now;
    for event in bench.rig.events() {
        if let Event::Response {
            tx, message, token, ..
        } = event
        {
            assert_eq!(token, 43);
            outcome = client.handle_response(tx, message, dialog, &mut bench.rig.endpoint, now);
        }
    }
    sent.extend(bench.rig.sent());
    (outcome, sent)
}

#[test]
fn refer_with_credentials_and_progress() {
    let login = Login {
        username: "u".to_owned(),
        password: "p".to_owned(),
    };
    let (mut bench, mut dialog, mut client) = answered_call(Some(login));
    let mut refer = request(Method::Refer);
    let target = ("Refer-To".to_owned(), "<sip:new@x>".to_owned());
    refer.headers.push(target);
    let endpoint = &mut bench.rig.endpoint;
    let now = bench.rig.now;
    assert_eq!(client.ask(&mut dialog, refer, endpoint, now), Ok(()));
    let first = bench.rig.sent().remove(0);
    assert_eq!(first.header("Refer-To"), "<sip:new@x>");
    assert_eq!(first.header("Contact"), "<sip:192.0.2.10:5060>");
    let challenge = r#"WWW-Authenticate: Digest realm="r", nonce="n", qop="auth""#;
    let text = response_to(&first, 401, "", &[challenge]);
    let (outcome, sent) = receive(&mut bench, &mut dialog, &mut client, text);
    assert!(outcome.is_none());
    assert_eq!(methods(&sent), ["REFER"]);
    assert!(sent[0].header("Authorization").contains("nc=00000001"));
    assert_eq!(sent[0].header("CSeq"), "3 REFER");
    let text = response_to(&sent[0], 202, "", &[]);
    let (outcome, _) = receive(&mut bench, &mut dialog, &mut client, text);
    assert!(matches!(
        outcome,
        Some(RequestOutcome::Answered {
            method: Method::Refer,
            ..
        })
    ));
    for (state, body, expected) in [
        ("active;expires=60", "SIP/2.0 180 Ringing", (180, false)),
        (
            "terminated;reason=noresource",
            "SIP/2.0 486 Busy",
            (486, true),
        ),
    ] {
        let notify = format!(
            "NOTIFY sip:192.0.2.10 SIP/2.0\r\nVia: SIP/2.0/UDP 192.0.2.1;branch=z9hG4bK{}\r\nMax-Forwards: 70\r\n\
             From: {};tag=b1\r\nTo: <sip:+4930111@192.0.2.10>;tag=t1\r\nCall-ID: out-1@192.0.2.10\r\nCSeq: {} NOTIFY\r\n\
             Event: refer;id=3\r\nSubscription-State: {state}\r\nContent-Type: message/sipfrag\r\n\
             Content-Length: {}\r\n\r\n{body}",
            expected.0,
            bench.invite.header("To"),
            expected.0,
            body.len()
        );
        assert_eq!(bench.rig.receive_on(udp(), Bytes::from(notify)), []);
        let Some(Event::Request { message, .. }) = bench.rig.events().pop() else {
            panic!("it is told")
        };
        assert_eq!(message.method(), Method::Notify);
        assert_eq!(dialog.accept(&message), Ok(()));
        let progress = ReferProgress::of(&message).expect("progress");
        assert_eq!((progress.status, progress.is_last), expected);
    }
}

#[test]
fn reinvite_acknowledged_and_target_refreshed() {
    let (mut bench, mut dialog, mut client) = answered_call(None);
    let endpoint = &mut bench.rig.endpoint;
    let now = bench.rig.now;
    assert_eq!(
        client.ask(&mut dialog, request(Method::Invite), endpoint, now),
        Ok(())
    );
    assert!(client.is_inviting());
    let sent = bench.rig.sent().remove(0);
    assert_eq!(sent.header("CSeq"), "2 INVITE");
    let moved = "Contact: <sip:moved@192.0.2.1:5099>";
    let text = response_to(&sent, 200, "", &[moved]);
    let (outcome, acks) = receive(&mut bench, &mut dialog, &mut client, text.clone());
    assert!(matches!(
        outcome,
        Some(RequestOutcome::Answered {
            method: Method::Invite,
            ..
        })
    ));
    assert!(!client.is_inviting());
    assert_eq!(lines(&acks), ["ACK sip:moved@192.0.2.1:5099 SIP/2.0"]);
    assert_eq!(acks[0].header("CSeq"), "2 ACK");
    let (outcome, again) = receive(&mut bench, &mut dialog, &mut client, text);
    assert!(outcome.is_none());
    assert_eq!(again[0].bytes, acks[0].bytes);
}

#[test]
fn timeouts_and_limit_of_open_requests() {
    let (mut bench, mut dialog, mut client) = answered_call(None);
    let endpoint = &mut bench.rig.endpoint;
    let now = bench.rig.now;
    for _ in 0..DialogClient::MAX_OPEN {
        assert_eq!(
            client.ask(&mut dialog, request(Method::Info), endpoint, now),
            Ok(())
        );
    }
    assert!(
        client
            .ask(&mut dialog, request(Method::Bye), endpoint, now)
            .is_err()
    );
    bench.rig.advance(MINUTE);
    let failed = bench.rig.events().into_iter().filter_map(|event| {
        if let Event::ClientFailed { tx, failure, .. } = event {
            client.handle_failure(tx, failure)
        } else {
            None
        }
    });
    let timed_out = |one: &RequestOutcome| {
        matches!(
            one,
            RequestOutcome::Failed {
                method: Method::Info,
                failure: Failure::Timeout
            }
        )
    };
    assert_eq!(failed.filter(timed_out).count(), DialogClient::MAX_OPEN);
}

#[test]
fn wait_after_glare() {
    for random in 0..1000 {
        assert!((2100..=4000).contains(&glare_wait(true, random).as_millis()));
        assert!((0..=2000).contains(&glare_wait(false, random).as_millis()));
    }
}
