//! Health checks of targets.

use std::time::Duration;

use bytes::Bytes;
use tandem_sip_proto::{Event, Health, Probe};

use crate::endpoint::rig::{Rig, Sent, udp};
use crate::endpoint::uac::response_to;

const INTERVAL: Duration = Duration::from_secs(30);

struct Bench {
    rig: Rig,
    probe: Probe,
}

impl Bench {
    fn new() -> Self {
        let rig = Rig::new();

        let probe = Probe::new(
            udp(),
            "sip:provider.example".into(),
            INTERVAL,
            9,
            "p1".to_owned(),
            7,
            rig.now,
        );
        Self { rig, probe }
    }

    fn advance(&mut self, by: Duration) -> Vec<Sent> {
        let end = self.rig.now + by;
        let mut sent = Vec::new();
        while self.probe.poll_timeout() <= end {
            let step = self.probe.poll_timeout() - self.rig.now;
            sent.extend(self.rig.advance(step));
            self.settle();
            let now = self.rig.now;
            self.probe.handle_timeout(&mut self.rig.endpoint, now);
            sent.extend(self.rig.sent());
        }
        sent.extend(self.rig.advance(end - self.rig.now));
        self.settle();
        sent
    }

    /// The next request, at the time when it is sent.
    fn question(&mut self) -> Sent {
        let wait = self.probe.poll_timeout() - self.rig.now;
        assert!(wait <= INTERVAL && !self.probe.is_open());
        self.advance(wait).remove(0)
    }

    fn receive(&mut self, question: &Sent, status: u16) {
        let text = response_to(question, status, "t", &[]);
        self.rig.receive_on(udp(), Bytes::from(text));
        self.settle();
    }

    fn settle(&mut self) {
        let now = self.rig.now;
        for event in self.rig.events() {
            match event {
                Event::Response {
                    tx, token, message, ..
                } => {
                    assert_eq!(token, 9);
                    self.probe.handle_response(tx, &message, now);
                }
                Event::ClientFailed { tx, .. } => self.probe.handle_failure(tx, now),
                Event::Request { .. }
                | Event::Cancelled { .. }
                | Event::Accepted { .. }
                | Event::Declined { .. }
                | Event::AckTimedOut { .. }
                | Event::ServerFailed { .. } => panic!("{event:?} of a request of ours"),
            }
        }
    }
}

#[test]
fn health_by_status() {
    let mut bench = Bench::new();
    assert_eq!(bench.probe.health(), Health::Unknown);
    for (status, health) in [
        (200, Health::Up),
        (503, Health::Down),
        (404, Health::Up),
        (405, Health::Up),
        (501, Health::Up),
        (401, Health::Up),
        (603, Health::Up),
    ] {
        let question = bench.question();
        assert_eq!(
            question.start_line(),
            "OPTIONS sip:provider.example SIP/2.0"
        );
        bench.receive(&question, 100);
        assert!(bench.probe.is_open(), "a 100 is not an answer");
        bench.receive(&question, status);
        assert_eq!(
            (bench.probe.health(), bench.probe.status()),
            (health, Some(status))
        );
        assert!(bench.probe.round_trip().is_some());
    }
}

#[test]
fn unresponsive_target_is_down() {
    let mut bench = Bench::new();
    let first = bench.advance(Duration::from_secs(1));
    assert_eq!(
        bench.advance(Duration::from_millis(2500)).len(),
        2,
        "repeated"
    );
    assert_eq!(bench.probe.health(), Health::Unknown);
    bench.advance(Duration::from_millis(1500));
    assert_eq!(
        (bench.probe.health(), bench.probe.status()),
        (Health::Down, None)
    );
    bench.receive(&first[0], 200);
    assert_eq!(bench.probe.health(), Health::Down, "too late");
    let again = bench.advance(INTERVAL);
    let again = again.iter().find(|sent| sent.header("CSeq") == "2 OPTIONS");
    bench.receive(again.expect("it is asked again"), 200);
    assert_eq!(bench.probe.health(), Health::Up);
}
