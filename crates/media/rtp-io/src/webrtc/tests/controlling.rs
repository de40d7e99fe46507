//! The leg as the controlling agent.

use super::*;

const DEAD: u16 = 3;
const TICK: Duration = Duration::from_millis(20);

fn controlling(ports: &[u16]) -> WebRtcParameters {
    WebRtcParameters {
        role: IceRole::Controlling(ports.iter().copied().map(address).collect()),
        ..parameters(DtlsRole::Client, dtls_fingerprint())
    }
}

/// A check that the leg has sent.
#[derive(PartialEq, Debug)]
struct Sent {
    port: u16,
    is_nomination: bool,
}

/// Runs the leg for this many ticks against a lite peer that answers at `port`. Returns the checks.
fn run(leg: &mut WebRtcTransport, port: u16, now: &mut Instant, ticks: u32) -> Vec<Sent> {
    let mut sent = Vec::new();
    for _ in 0..ticks {
        *now += TICK;
        let Some((datagram, to)) = leg.poll_check(*now) else {
            continue;
        };
        let check = IceCheck::verify(&datagram, to, &credentials("browser"), None).expect("valid");
        sent.push(Sent {
            port: to.port(),
            is_nomination: check.is_nominated,
        });
        if to.port() == port {
            assert_eq!(
                leg.receive(&check.response, to, *now, |_, _| {}),
                Ok(Protocol::Stun)
            );
        }
    }
    sent
}

fn connected(now: &mut Instant) -> WebRtcTransport {
    let mut leg = WebRtcTransport::new(&controlling(&[BROWSER]));
    run(&mut leg, BROWSER, now, 2);
    handshake(&mut leg, &mut browser(DtlsRole::Server), BROWSER);
    assert_eq!(leg.destination(), Some(address(BROWSER)));
    leg
}

#[test]
fn first_candidate_that_answers_is_nominated() {
    let mut leg = WebRtcTransport::new(&controlling(&[DEAD, BROWSER, OTHER]));
    let sent = run(&mut leg, BROWSER, &mut Instant::now(), 50);
    let expected = [(DEAD, false), (BROWSER, false), (BROWSER, true)];
    assert_eq!(
        sent,
        expected.map(|(port, is_nomination)| Sent {
            port,
            is_nomination
        })
    );
    assert_eq!(leg.selected(), Some(address(BROWSER)));
}

#[test]
fn silent_candidate_gets_few_checks_and_nothing_else() {
    let mut leg = WebRtcTransport::new(&controlling(&[DEAD]));
    let mut now = Instant::now();
    assert!(!leg.tick(now, |_, _| panic!("no handshake without an answer")));
    assert_eq!(run(&mut leg, BROWSER, &mut now, 1_500).len(), 21);
    assert!(leg.tick(now, |_, _| panic!("no handshake without an answer")));
}

#[test]
fn answer_from_another_address_is_ignored() {
    let mut leg = WebRtcTransport::new(&controlling(&[BROWSER, OTHER]));
    let now = Instant::now();
    let (check, _) = leg.poll_check(now).expect("due");
    let received = leg.receive(&answer(&check), address(OTHER), now, |_, _| {});
    assert_eq!(received, Err(DropReason::UnprovenSource));
}

#[test]
fn peer_behind_nat_is_found_by_its_check() {
    let mut leg = checked(&controlling(&[DEAD]));
    assert_eq!(leg.selected(), None, "only we nominate");
    run(&mut leg, BROWSER, &mut Instant::now(), 5);
    assert_eq!(leg.selected(), Some(address(BROWSER)));
}

#[test]
fn path_fails_without_consent() {
    let mut now = Instant::now();
    let mut leg = connected(&mut now);
    let refreshes = run(&mut leg, BROWSER, &mut now, 3_000).len();
    assert!((9..=15).contains(&refreshes), "{refreshes} in a minute");
    assert!(!leg.tick(now, |_, _| {}));
    run(&mut leg, DEAD, &mut now, 1_500);
    assert!(leg.tick(now, |_, _| {}));
}

#[test]
fn restart_keeps_the_path_until_another_answers() {
    let mut now = Instant::now();
    let mut leg = connected(&mut now);
    leg.update(&WebRtcParameters {
        ice: credentials("new"),
        ..controlling(&[OTHER])
    });
    run(&mut leg, DEAD, &mut now, 5);
    assert_eq!(leg.destination(), Some(address(BROWSER)));
    run(&mut leg, OTHER, &mut now, 50);
    assert_eq!(leg.destination(), Some(address(OTHER)));
}
