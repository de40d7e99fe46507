//! A gateway tells its own lost path from a carrier that is down.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use tandem_dispatch::carrier_paths::{
    CarrierPaths, CarrierServer, Finding, Reach, Suspicion, Symptom, Verdict,
};
use tandem_model::{ProjectId, TrunkId};
use tandem_sip_proto::Transport;

const SECOND: Duration = Duration::from_secs(1);
const WITNESS: u64 = 2;

fn server(host: u8) -> CarrierServer {
    CarrierServer {
        transport: Transport::Udp,
        address: ([192, 0, 2, host], 5060).into(),
        tls_name: "".into(),
    }
}

fn address() -> SocketAddr {
    server(1).address
}

fn trunk() -> TrunkId {
    TrunkId::try_new("ST_1").expect("an id")
}

fn suspicion(symptom: Symptom) -> Suspicion {
    Suspicion {
        server: server(1),
        symptom,
        project: ProjectId::DEFAULT,
        trunk: Some(trunk()),
        is_floating: false,
    }
}

fn witnessed(reach: Reach) -> Finding {
    Finding::Witnessed {
        node: WITNESS,
        reach,
        has_substitutes: true,
    }
}

fn checked(suspicion: Suspicion, finding: Finding, now: Instant) -> CarrierPaths {
    let mut paths = CarrierPaths::default();
    paths.suspect(suspicion, now);
    let check = paths.poll_check(now).expect("a check");
    assert_eq!(check.silent_since, Some(now));
    assert_eq!(paths.verdict(address().ip(), now), None);
    paths.end_check(address(), finding, now);
    paths
}

fn lost(now: Instant) -> CarrierPaths {
    let finding = witnessed(Reach::Responds);
    checked(suspicion(Symptom::NoResponse), finding, now)
}

#[test]
fn verdicts() {
    use Symptom::{NoAudio, NoResponse};
    let now = Instant::now();
    for (symptom, finding, verdict) in [
        (NoResponse, Finding::Responds, Verdict::Open),
        (NoResponse, Finding::Unwitnessed, Verdict::Open),
        (NoResponse, witnessed(Reach::Silent), Verdict::CarrierDown),
        (NoResponse, witnessed(Reach::Traffic), Verdict::Open),
        (NoResponse, witnessed(Reach::Responds), Verdict::Lost),
        (NoAudio, witnessed(Reach::Silent), Verdict::CarrierDown),
        (NoAudio, witnessed(Reach::Traffic), Verdict::Open),
        (NoAudio, witnessed(Reach::Responds), Verdict::Lost),
    ] {
        let mut paths = checked(suspicion(symptom), finding, now);
        assert_eq!(paths.verdict(address().ip(), now), Some(verdict));
        let is_lost = verdict == Verdict::Lost;
        assert_eq!(paths.lost_trunks(now) == [trunk()], is_lost);
        let detour = paths.detour(address().ip(), false, now);
        assert_eq!(detour, is_lost.then_some(WITNESS));
        assert_eq!(paths.detour(server(2).address.ip(), false, now), None);
    }
}

#[test]
fn carrier_without_options_needs_a_long_silence_and_a_trial_call() {
    let now = Instant::now();
    let peer = address().ip();
    let traffic = witnessed(Reach::Traffic);
    let mut paths = checked(suspicion(Symptom::NoResponse), traffic, now);
    for (seconds, is_lost) in [(7, false), (8, true), (38, true)] {
        let at = now + seconds * SECOND;
        paths.suspect(suspicion(Symptom::NoResponse), at);
        paths.poll_check(at).expect("due");
        paths.end_check(address(), traffic, at);
        assert_eq!(paths.verdict(peer, at) == Some(Verdict::Lost), is_lost);
    }
    let due = now + 38 * SECOND;
    assert_eq!(paths.lost_trunks(due), []);
    assert_eq!(paths.detour(peer, false, due), None);
    assert_eq!(paths.detour(peer, false, due), Some(WITNESS));
    paths.handle_response(address(), due);
    assert_eq!(paths.lost().count(), 0);
}

#[test]
fn response_during_a_check_outweighs_its_witnesses() {
    let now = Instant::now();
    let mut paths = CarrierPaths::default();
    paths.suspect(suspicion(Symptom::NoResponse), now);
    paths.poll_check(now).expect("a check");
    paths.handle_response(address(), now + SECOND);
    paths.suspect(suspicion(Symptom::NoResponse), now + SECOND);
    paths.end_check(address(), witnessed(Reach::Responds), now + SECOND);
    assert_eq!(paths.lost().count(), 0);
    let next = paths.poll_check(now + 2 * SECOND).expect("a second check");
    assert_eq!(next.silent_since, Some(now + SECOND));
}

#[test]
fn lost_path_is_probed_until_it_responds() {
    let now = Instant::now();
    let mut paths = lost(now);
    for (seconds, finding) in [(1, Finding::Unwitnessed), (2, Finding::Responds)] {
        assert_eq!(paths.lost_trunks(now), [trunk()]);
        let due = now + seconds * SECOND;
        assert_eq!(paths.poll_timeout(), Some(due));
        assert_eq!(paths.poll_check(due).expect("due").silent_since, None);
        paths.end_check(address(), finding, due);
    }
    assert_eq!(paths.lost_trunks(now), []);
    assert_eq!(paths.poll_timeout(), None);
    paths.expire(|_| true, now + 60 * SECOND);
    assert!(paths.is_empty());
}

#[test]
fn loss_ends_when_the_carrier_goes_down_for_all() {
    let now = Instant::now();
    let mut paths = lost(now);
    let later = now + 30 * SECOND;
    let check = paths.poll_check(later).expect("due");
    assert_eq!(check.silent_since, Some(now));
    paths.end_check(address(), witnessed(Reach::Silent), later);
    let verdict = paths.verdict(address().ip(), later);
    assert_eq!(verdict, Some(Verdict::CarrierDown));
}

#[test]
fn loss_lasts_as_long_as_its_trunk() {
    let now = Instant::now();
    let mut paths = lost(now);
    paths.expire(|_| true, now + 3_600 * SECOND);
    assert_eq!(paths.lost_trunks(now), [trunk()]);
    paths.expire(|_| false, now + 3_600 * SECOND);
    assert!(paths.is_empty());
}

/// Each gateway places ten calls a second, and asks its next four.
#[test]
fn probes_to_a_dead_carrier_are_bounded_with_25_gateways() {
    let start = Instant::now();
    let mut gateways = Vec::from_iter((0..25).map(|_| CarrierPaths::default()));
    let mut probes = 0;
    for now in (0..3_000).map(|tenth| start + SECOND * tenth / 10) {
        for own in 0..gateways.len() {
            gateways[own].suspect(suspicion(Symptom::NoResponse), now);
            if gateways[own].poll_check(now).is_none() {
                continue;
            }
            probes += 1;
            for witness in (1..=4).map(|next| (own + next) % 25) {
                if gateways[witness].begin_witness(&server(1), ProjectId::DEFAULT, now) {
                    probes += 1;
                    gateways[witness].handle_silent_probe(address(), now);
                }
            }
            gateways[own].end_check(address(), witnessed(Reach::Silent), now);
            assert_eq!(gateways[own].lost().count(), 0);
        }
    }
    // Less than one for each gateway in five seconds.
    assert!((25..25 * 60).contains(&probes), "{probes}");
}

#[test]
fn witness_knows_responses_since_it_was_asked() {
    let now = Instant::now();
    let mut paths = CarrierPaths::default();
    assert!(!paths.awaits_news(address(), now));
    assert!(paths.begin_witness(&server(1), ProjectId::DEFAULT, now));
    assert!(paths.awaits_news(address(), now));
    paths.handle_response(address(), now + SECOND);
    assert!(paths.has_responded_since(address(), now));
    assert!(!paths.has_responded_since(address(), now + 2 * SECOND));
    assert_eq!(paths.poll_timeout(), None);
}

#[test]
fn floating_address_moves_only_if_allowed_and_of_use() {
    let now = Instant::now();
    for (is_floating, has_substitutes) in [(true, true), (true, false), (false, true)] {
        let suspicion = Suspicion {
            is_floating,
            ..suspicion(Symptom::NoAudio)
        };
        let finding = Finding::Witnessed {
            node: WITNESS,
            reach: Reach::Responds,
            has_substitutes,
        };
        let mut paths = checked(suspicion, finding, now);
        assert!(!paths.wants_address_move());
        paths.allow_address_move(address().ip());
        assert_eq!(paths.wants_address_move(), is_floating && has_substitutes);
    }
}

#[test]
fn one_ordinary_call_in_each_interval_tries_a_path_without_audio() {
    let now = Instant::now();
    let peer = address().ip();
    let mut paths = CarrierPaths::default();
    paths.handle_audio_loss(peer, ProjectId::DEFAULT, WITNESS, now);
    paths.add_trunks(peer, [trunk()]);
    paths.handle_response(address(), now);
    assert_eq!(paths.lost_trunks(now), [trunk()]);
    for due in [now + 300 * SECOND, now + 600 * SECOND] {
        assert_eq!(paths.lost_trunks(due), []);
        assert_eq!(paths.detour(peer, true, due), Some(WITNESS));
        assert_eq!(paths.detour(peer, false, due), None);
        assert_eq!(paths.detour(peer, false, due), Some(WITNESS));
        assert_eq!(paths.lost_trunks(due), [trunk()]);
    }
    paths.handle_audio(peer);
    assert!(paths.is_empty());
}

#[test]
fn project_with_many_lost_paths_evicts_only_its_own() {
    let now = Instant::now();
    let mut paths = lost(now);
    let greedy = ProjectId::from_random(1);
    for host in 0..=u8::MAX {
        paths.handle_audio_loss([198, 51, 100, host].into(), greedy, WITNESS, now);
    }
    assert_eq!(paths.lost().count(), 256);
    assert_eq!(paths.detour(address().ip(), false, now), Some(WITNESS));
    assert_eq!(paths.detour([198, 51, 100, 0].into(), false, now), None);
}
