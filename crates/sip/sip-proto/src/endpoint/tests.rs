//! Random sequences of messages: all tables must be empty once the transactions have ended.

use std::time::{Duration, Instant};

use super::*;
use crate::{Delivery, Method, OutgoingRequest, Transport};

/// A pseudorandom generator; the same seed gives the same numbers.
struct Rng(u64);

impl Rng {
    fn below(&mut self, end: u64) -> u64 {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % end
    }
}

fn flow(rng: &mut Rng) -> Flow {
    let connection = rng.below(4);
    Flow {
        connection,
        ..Flow::new(
            if connection == 0 {
                Transport::Udp
            } else {
                Transport::Tcp
            },
            ([192, 0, 2, 10], 5060).into(),
            ([192, 0, 2, 1], 5060).into(),
        )
    }
}

/// A request with few possible values, so that many are retransmissions, merged requests, ACKs or CANCELs of each
/// other.
fn request(rng: &mut Rng) -> Message {
    let method = ["INVITE", "ACK", "CANCEL", "BYE", "OPTIONS"][rng.below(5) as usize];
    let branch = rng.below(6);
    let call = rng.below(4);
    let tag = ["", ";tag=b1", ";tag=b2"][rng.below(3) as usize];
    let text = format!(
        "{method} sip:a@192.0.2.10 SIP/2.0\r\nVia: SIP/2.0/UDP 192.0.2.1;branch=z9hG4bK{branch}\r\n\
         From: <sip:b@192.0.2.1>;tag=a1\r\nTo: <sip:a@192.0.2.10>{tag}\r\nCall-ID: {call}\r\nCSeq: 1 {method}\r\n\r\n"
    );
    Message::parse(text.into(), &Limits::default()).expect("a message")
}

/// A response that may match one of our requests.
fn response(rng: &mut Rng) -> Message {
    let status = 100 + rng.below(200);
    let id = rng.below(40);
    let text = format!(
        "SIP/2.0 {status} x\r\nVia: SIP/2.0/UDP 192.0.2.10;branch=z9hG4bK0-{id:x}\r\nFrom: <sip:a@h>;tag=1\r\n\
         To: <sip:b@h>;tag=2\r\nCall-ID: 1\r\nCSeq: 1 BYE\r\n\r\n"
    );
    Message::parse(text.into(), &Limits::default()).expect("a message")
}

fn bye() -> OutgoingRequest {
    let call_id = ("Call-ID".to_owned(), "1".into());
    OutgoingRequest::new(Method::Bye, "sip:b@192.0.2.1", vec![call_id])
}

fn step(endpoint: &mut Endpoint, rng: &mut Rng, now: Instant) {
    let tx = ServerTx(1 + rng.below(endpoint.next_id + 1));
    let flow = flow(rng);
    match rng.below(12) {
        0..5 => endpoint.handle_message(request(rng), flow, now),
        5..8 => {
            let status = [180, 200, 200, 404, 503][rng.below(5) as usize];
            let tag = ["b1", "b2"][rng.below(2) as usize];
            endpoint.respond(tx, &Reply::new(status).to_tag(tag), now);
        }
        8 => endpoint.handle_connection_lost(rng.below(4), Failure::Unreachable, now),
        9 => endpoint.handle_unreachable(&flow, Failure::Unreachable, now),
        10 if rng.below(3) == 0 => endpoint.abandon(tx),
        10 => drop(endpoint.request(&bye(), flow, now)),
        _ => endpoint.handle_message(response(rng), flow, now),
    }
}

/// Takes all messages, and gives each tracked one a random report.
fn deliver(endpoint: &mut Endpoint, rng: &mut Rng, now: Instant) {
    while let Some(transmit) = endpoint.poll_transmit() {
        let delivery = match rng.below(5) {
            0 => Delivery::Failed,
            connection => Delivery::Sent {
                connection,
                is_replaceable: rng.below(4) > 0,
            },
        };
        if let Some(tracking) = transmit.tracking {
            endpoint.handle_delivery(tracking, delivery, now);
        }
    }
}

fn assert_consistent(endpoint: &Endpoint) {
    let (servers, clients) = endpoint.held();
    assert_eq!(
        endpoint.server_by_key.len() + endpoint.finished.len(),
        servers
    );
    assert_eq!(endpoint.client_by_key.len(), clients);
    assert_eq!(endpoint.shares.total().transactions, servers + clients);
    assert!(endpoint.server_by_merge_key.len() <= servers);
    assert!(endpoint.server_by_ack_key.len() <= servers);
    assert!(endpoint.flows.len_by_connection() <= servers + 2 * clients);
}

#[test]
fn no_state_remains() {
    for seed in 0..300 {
        let mut rng = Rng(seed);
        // Every other run has a table that is crowded and full at times.
        let mut endpoint = Endpoint::new(EndpointConfig {
            max_transactions: if seed % 2 == 0 { 1000 } else { 12 },
            ..EndpointConfig::default()
        });
        let mut now = Instant::now();
        for _ in 0..200 {
            step(&mut endpoint, &mut rng, now);
            assert_consistent(&endpoint);
            now += Duration::from_millis(rng.below(1500));
            endpoint.handle_timeout(now);
            deliver(&mut endpoint, &mut rng, now);
            endpoint.events.clear();
        }
        let open: Vec<u64> = endpoint.servers.keys().copied().collect();
        for id in open {
            endpoint.respond(ServerTx(id), &Reply::new(500).to_tag("b1"), now);
        }
        while let Some(at) = endpoint.poll_timeout() {
            now = now.max(at);
            endpoint.handle_timeout(now);
        }
        assert_eq!(endpoint.held(), (0, 0), "seed {seed}");
        assert_eq!(endpoint.held_octets(), 0, "seed {seed}");
        assert_consistent(&endpoint);
        assert!(endpoint.server_by_merge_key.is_empty(), "seed {seed}");
        assert!(endpoint.server_by_ack_key.is_empty(), "seed {seed}");
        assert!(endpoint.flows.is_empty(), "seed {seed}");
        assert!(!endpoint.shares.has_owners(), "seed {seed}");
    }
}

#[test]
fn retransmission_of_a_late_invite_is_refused() {
    let mut rng = Rng(1);
    let is_new_call = |message: &Message| {
        message.method() == Method::Invite && policy::is_outside_dialog(message)
    };
    let invite = std::iter::repeat_with(|| request(&mut rng))
        .find(is_new_call)
        .expect("an INVITE");
    let flow = flow(&mut rng);
    let now = Instant::now();
    let mut endpoint = Endpoint::new(EndpointConfig::default());
    endpoint.handle_late_message(invite.clone(), flow, now);
    assert!(endpoint.take_shed_call().is_some());
    endpoint.handle_message(invite, flow, now);
    assert!(endpoint.take_shed_call().is_none(), "a call counts once");
    assert_eq!(endpoint.counters().overloaded, 2);
    assert!(endpoint.poll_event().is_none());
}
