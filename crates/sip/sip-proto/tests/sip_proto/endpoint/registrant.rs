//! Outgoing registrations (RFC 3261 §10.2).

use std::time::Duration;

use bytes::Bytes;
use tandem_sip_proto::digest::{Credentials, Login};
use tandem_sip_proto::{Binding, Event, Flow, HostName, Registrant, RegistrationState};

use crate::endpoint::rig::{LOCAL, Rig, Sent, udp, udp_from};
use crate::endpoint::uac::response_to;

const CHALLENGE: &str =
    r#"WWW-Authenticate: Digest realm="r", nonce="n1", algorithm=MD5, qop="auth""#;

struct Bench {
    rig: Rig,
    registrant: Registrant,
    /// The last REGISTER.
    last: Option<Sent>,
}

fn binding() -> Binding {
    Binding {
        registrar: "sip:provider.example".to_owned(),
        record: "sip:ann@provider.example".to_owned(),
        user: "ann".to_owned(),
        line: String::new(),
        expires_s: 600,
        login: Some(Login {
            username: "ann".to_owned(),
            password: "secret".to_owned(),
        }),
        host: HostName::default(),
    }
}

fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

impl Bench {
    /// Sends the first REGISTER.
    fn new(targets: Vec<Flow>) -> Self {
        Self::with(binding(), targets)
    }

    fn with(binding: Binding, targets: Vec<Flow>) -> Self {
        let rig = Rig::new();
        let mut registrant = Registrant::new(binding, 9, "r1".to_owned(), 7);
        registrant.set_targets(targets, rig.now);
        let mut bench = Self {
            rig,
            registrant,
            last: None,
        };
        assert_eq!(bench.advance(Duration::ZERO).len(), 1);
        bench
    }

    /// Lets time pass. Returns the requests without retransmissions.
    fn advance(&mut self, by: Duration) -> Vec<Sent> {
        let end = self.rig.now + by;
        let mut sent = Vec::new();
        while let Some(at) = self.registrant.poll_timeout().filter(|at| *at <= end) {
            sent.extend(self.rig.advance(at - self.rig.now));
            self.settle();
            let now = self.rig.now;
            self.registrant.handle_timeout(&mut self.rig.endpoint, now);
            sent.extend(self.rig.sent());
        }
        sent.extend(self.rig.advance(end - self.rig.now));
        self.settle();
        self.note(sent)
    }

    fn note(&mut self, mut sent: Vec<Sent>) -> Vec<Sent> {
        sent.dedup_by_key(|one| one.header("CSeq"));
        self.last = sent.last().cloned().or(self.last.take());
        sent
    }

    /// Answers the last REGISTER. Returns the messages sent in response.
    fn receive(&mut self, status: u16, lines: &[&str]) -> Vec<Sent> {
        let last = self.last.clone().expect("a request");
        let text = response_to(&last, status, "t", lines);
        let mut sent = self.rig.receive_on(last.flow, Bytes::from(text));
        self.settle();
        sent.extend(self.rig.sent());
        self.note(sent)
    }

    fn settle(&mut self) {
        let now = self.rig.now;
        for event in self.rig.events() {
            let endpoint = &mut self.rig.endpoint;
            match event {
                Event::Response { tx, message, .. } => {
                    self.registrant.handle_response(tx, &message, endpoint, now);
                }
                Event::ClientFailed { tx, .. } => {
                    self.registrant.handle_failure(tx, endpoint, now);
                }
                Event::Request { .. }
                | Event::Cancelled { .. }
                | Event::Accepted { .. }
                | Event::Declined { .. }
                | Event::AckTimedOut { .. }
                | Event::ServerFailed { .. } => panic!("{event:?} of a request of ours"),
            }
        }
    }

    fn state(&self) -> RegistrationState {
        self.registrant.state(self.rig.now)
    }
}

#[test]
fn registration_lifecycle() {
    let mut bench = Bench::new(vec![udp()]);
    let first = bench.last.clone().expect("it is out");
    assert_eq!(first.start_line(), "REGISTER sip:provider.example SIP/2.0");
    assert_eq!(first.header("To"), "<sip:ann@provider.example>");
    let contact = format!("<sip:ann@{LOCAL}>");
    assert_eq!(first.header("Contact"), format!("{contact};expires=600"));
    assert_eq!(first.header("Expires"), "600");
    let again = bench.receive(401, &[CHALLENGE]);
    assert_eq!(again[0].header("CSeq"), "2 REGISTER");
    for field in ["Call-ID", "From", "To"] {
        assert_eq!(
            again[0].header(field),
            first.header(field),
            "RFC 3261 §10.2"
        );
    }
    let credentials = again[0].header("Authorization");
    let credentials = Credentials::parse(credentials.as_bytes()).expect("credentials");
    assert!(credentials.prove("ann", "r", "secret", b"REGISTER"));
    let other = "<sip:ann@192.0.2.99>;expires=9";
    let granted = format!("Contact: {other}, {contact};expires=100");
    bench.receive(200, &[&granted, "Expires: 5"]);
    assert_eq!(bench.state(), RegistrationState::Registered);
    assert_eq!(bench.advance(seconds(79)), []);
    let refresh = bench.advance(seconds(2));
    assert!(refresh[0].header("Authorization").contains("nc=00000002"));
    bench.receive(200, &["Expires: 100"]);
    let now = bench.rig.now;
    bench.registrant.remove(&mut bench.rig.endpoint, now);
    let sent = bench.rig.sent();
    let sent = bench.note(sent);
    assert_eq!(sent[0].header("Contact"), format!("{contact};expires=0"));
    assert_eq!(sent[0].header("Expires"), "0");
    assert_eq!(bench.state(), RegistrationState::Removing);
    bench.receive(200, &[]);
    assert_eq!(bench.state(), RegistrationState::Removed);
    assert_eq!(bench.registrant.poll_timeout(), None);
}

#[test]
fn min_expires_adopted_once() {
    let mut bench = Bench::new(vec![udp()]);
    let more = bench.receive(423, &["Min-Expires: 1800"]);
    assert_eq!(more[0].header("Expires"), "1800");
    bench.receive(200, &["Expires: 1800"]);
    assert_eq!(bench.advance(seconds(1439)), []);
    assert_eq!(bench.advance(seconds(2)).len(), 1);
    for wanted in [
        "Min-Expires: 1800",
        "Min-Expires: 999999",
        "Min-Expires: x",
        "X: 1",
    ] {
        assert_eq!(bench.receive(423, &[wanted]), [], "{wanted}");
        bench.advance(seconds(301));
    }
}

#[test]
fn failover_and_waits() {
    let mut bench = Bench::new(vec![udp(), udp_from("192.0.2.2:5060")]);
    let second = bench.receive(503, &[]);
    assert_eq!(second[0].flow.peer, udp_from("192.0.2.2:5060").peer);
    assert_eq!(bench.receive(500, &[]), []);
    assert_eq!(
        (bench.state(), bench.registrant.failures()),
        (RegistrationState::Failed, 1)
    );
    let again = bench.advance(seconds(2));
    assert_eq!(again[0].flow.peer, udp().peer);
    // No responses: 8 s for each target, then growing waits of up to five minutes.
    bench.advance(seconds(3600));
    let failures = bench.registrant.failures();
    let start = bench.rig.now;
    bench.advance(seconds(3600));
    let rounds = bench.registrant.failures() - failures;
    assert!((3600 / 317..=3600 / 166 + 1).contains(&rounds), "{rounds}");
    assert!(bench.rig.now > start);
    let sent = |bench: &mut Bench| !bench.advance(seconds(1)).is_empty();
    assert!((0..320).any(|_| sent(&mut bench)));
    bench.receive(200, &["Expires: 60"]);
    assert_eq!(
        (bench.state(), bench.registrant.failures()),
        (RegistrationState::Registered, 0)
    );
}

#[test]
fn waits_after_rejections() {
    for (status, lines, least) in [
        (403, vec![], 300),
        (404, vec![], 300),
        (503, vec!["Retry-After: 120"], 120),
        (486, vec!["Retry-After: 99999"], 3600),
        (401, vec!["WWW-Authenticate: Basic realm=\"x\""], 300),
    ] {
        let mut bench = Bench::new(vec![udp()]);
        bench.receive(status, &lines);
        assert_eq!(bench.state(), RegistrationState::Failed, "{status}");
        assert_eq!(bench.registrant.status(), Some(status));
        assert_eq!(bench.advance(seconds(least - 1)), [], "{status}");
        assert_eq!(bench.advance(seconds(2)).len(), 1, "{status}");
    }
}

#[test]
fn registration_lasts_until_expiry() {
    let mut bench = Bench::new(vec![udp()]);
    bench.receive(200, &["Expires: 100"]);
    bench.advance(seconds(80));
    bench.receive(500, &[]);
    assert_eq!(bench.state(), RegistrationState::Registered);
    bench.advance(seconds(20));
    assert_eq!(bench.state(), RegistrationState::Failed);
    // A registration that is granted for 0 s has failed.
    let mut bench = Bench::new(vec![udp()]);
    bench.receive(200, &["Expires: 0"]);
    assert_eq!(bench.state(), RegistrationState::Failed);
}

#[test]
fn removal_before_registration() {
    let mut rig = Rig::new();
    let mut registrant = Registrant::new(binding(), 9, "r1".to_owned(), 7);
    let now = rig.now;
    registrant.remove(&mut rig.endpoint, now);
    assert_eq!(registrant.state(now), RegistrationState::Removed);
    assert_eq!(rig.sent(), []);
    // The first REGISTER may have arrived, so it must be undone. The registrar does not respond.
    let mut bench = Bench::new(vec![udp()]);
    let now = bench.rig.now;
    bench.registrant.remove(&mut bench.rig.endpoint, now);
    assert_eq!(bench.rig.sent()[0].header("Expires"), "0");
    bench.advance(seconds(8));
    assert_eq!(bench.state(), RegistrationState::Removed);
}

#[test]
fn registration_of_a_host_name() {
    let binding = Binding {
        host: HostName::new("sbc.example.com"),
        ..binding()
    };
    let mut bench = Bench::with(binding, vec![udp()]);
    let contact = "<sip:ann@sbc.example.com:5060>";
    let sent = bench.last.clone().expect("it is out");
    assert_eq!(sent.header("Contact"), format!("{contact};expires=600"));
    let others = "<sip:ann@192.0.2.99>;expires=9";
    bench.receive(200, &[&format!("Contact: {others}, {contact};expires=100")]);
    // The refresh follows after four fifths of the time granted to this contact.
    assert!(bench.advance(seconds(79)).is_empty());
    assert_eq!(bench.advance(seconds(2)).len(), 1);
}

#[test]
fn challenges_are_answered_after_many_failures() {
    let mut bench = Bench::new(vec![udp()]);
    for attempt in 0..10 {
        assert_eq!(bench.receive(401, &[CHALLENGE]).len(), 1, "{attempt}");
        bench.receive(403, &[]);
        bench.advance(seconds(300));
    }
}

const FORMER: &str = "<sip:ann@192.0.2.77:5060>";

impl Bench {
    /// Takes over from [`FORMER`].
    fn taking_over() -> Self {
        let mut bench = Self::new(vec![udp()]);
        let rig = &mut bench.rig;
        let former = vec![FORMER.to_owned()];
        bench
            .registrant
            .take_over(former, &mut rig.endpoint, rig.now);
        bench
    }

    /// The Contacts of the REGISTER that is due within this time.
    fn next_contacts(&mut self, within: Duration) -> Vec<String> {
        let sent = self.advance(within);
        sent.last()
            .map_or_else(Vec::new, |one| one.headers("Contact"))
    }
}

#[test]
fn take_over_replaces_contact_in_one_request() {
    let mut bench = Bench::taking_over();
    let own = format!("<sip:ann@{LOCAL}>;expires=600");
    let contacts = bench.next_contacts(Duration::ZERO);
    assert_eq!(contacts, [own.clone(), format!("{FORMER};expires=0")]);
    bench.receive(200, &[]);
    assert_eq!(bench.state(), RegistrationState::Registered);
    assert_eq!(bench.next_contacts(seconds(480)), [own]);
}

#[test]
fn take_over_in_two_requests() {
    let still_listed = format!("Contact: {FORMER};expires=300");
    for (status, lines) in [(400, vec![]), (403, vec![]), (200, vec![&*still_listed])] {
        let mut bench = Bench::taking_over();
        bench.advance(Duration::ZERO);
        bench.receive(status, &lines);
        let removal = bench.next_contacts(Duration::ZERO);
        assert_eq!(removal, [format!("{FORMER};expires=0")]);
        bench.receive(200, &[]);
        let own = bench.next_contacts(Duration::ZERO);
        assert_eq!(own, [format!("<sip:ann@{LOCAL}>;expires=600")]);
        bench.receive(200, &[]);
        assert_eq!(bench.state(), RegistrationState::Registered);
    }
}

#[test]
fn forbidden_take_over_is_repeated_a_few_times() {
    let mut bench = Bench::taking_over();
    let mut requests = 0;
    while requests < 10 && !bench.next_contacts(seconds(1)).is_empty() {
        bench.receive(403, &[]);
        requests += 1;
    }
    assert_eq!(requests, 6);
    assert_eq!(bench.state(), RegistrationState::Failed);
}
