use super::simulation::{AP, EU, Power, Simulation, region_of};
use super::*;
use crate::nodes::heartbeat::tests::heartbeat;

const SECOND: Duration = Duration::from_secs(1);

/// A cluster in which all nodes know each other, and have finished their first checks.
fn settled(size: NodeId, seed: u64) -> Simulation {
    let mut cluster = Simulation::new(size, seed);
    cluster.until_verdicts_are_right();
    cluster.run(3 * SECOND);
    cluster
}

fn state(detector: &Detector, node: NodeId) -> Option<NodeState> {
    detector.liveness(node).map(|liveness| liveness.state)
}

fn is_silent(detector: &Detector, node: NodeId) -> bool {
    matches!(state(detector, node), Some(NodeState::Silent { .. }))
}

/// The figures of one size of cluster. Times end when the last node knows.
#[derive(Debug)]
struct Figures {
    mean_bytes_a_second: usize,
    max_bytes_a_second: usize,
    drain: Duration,
    death: Duration,
    restart: Duration,
    power_loss: Duration,
}

fn measure(size: NodeId) -> Figures {
    const IDLE_SECONDS: usize = 10;
    let mut cluster = settled(size, size);
    for node in 1..=size {
        cluster.host(node).sent_bytes = 0;
    }
    for _ in 0..IDLE_SECONDS {
        cluster.run(SECOND);
    }
    let rates = cluster.running();
    let rates: Vec<_> = rates
        .map(|(_, host)| host.sent_bytes / IDLE_SECONDS)
        .collect();

    // In ap, which is farthest from the others.
    let subject = 6;
    cluster.host(subject).heartbeat.is_draining = true;
    let drain = cluster.until_all(|node, detector| {
        node == subject || detector.heartbeat(subject).is_some_and(|it| it.is_draining)
    });
    cluster.stop(subject, Power::Killed);
    let death = cluster.until_all(|_, detector| state(detector, subject) == Some(NodeState::Dead));
    cluster.start(subject);
    let restart = cluster.until_verdicts_are_right();
    cluster.run(SECOND);
    cluster.stop(subject, Power::Off);
    let power_loss = cluster.until_all(|_, detector| is_silent(detector, subject));

    let mut alarms = cluster.alarms.iter();
    assert_eq!(alarms.find(|(_, other)| *other != subject), None);
    Figures {
        mean_bytes_a_second: rates.iter().sum::<usize>() / rates.len(),
        max_bytes_a_second: rates.into_iter().max().expect("nodes"),
        drain,
        death,
        restart,
        power_loss,
    }
}

#[test]
fn traffic_and_delays_do_not_grow_with_the_cluster() {
    let all = [10, 30, 200].map(|size| (size, measure(size)));
    for (size, figures) in &all {
        println!("{size} nodes: {figures:?}");
    }
    let (_, among_ten) = &all[0];
    for (size, figures) in &all {
        let is_bounded = figures.max_bytes_a_second <= 6_000
            && figures.mean_bytes_a_second * 10 <= among_ten.mean_bytes_a_second * 12
            && figures.drain <= SECOND
            && figures.death <= 3 * SECOND
            && figures.restart <= 5 * SECOND
            && figures.power_loss <= 6 * SECOND;
        assert!(is_bounded, "{size} nodes: {figures:?}");
    }
}

#[test]
fn broken_link_parts_only_its_two_regions() {
    for (size, seed) in [(9, 1), (10, 2), (30, 3), (31, 4)] {
        let mut cluster = settled(size, seed);
        cluster.cut = Some([EU, AP]);
        let noticed = cluster.until_verdicts_are_right();
        assert!(noticed <= 7 * SECOND, "{size} nodes: {noticed:?}");
        // Reports still come through us, and must not bring the other side back.
        cluster.host(3).heartbeat.is_draining = true;
        cluster.run(10 * SECOND);
        assert_eq!(cluster.until_verdicts_are_right(), Duration::ZERO);
        let seen_from_eu = &cluster.host(4).detector;
        assert!(seen_from_eu.heartbeat(3).is_some_and(|it| it.is_draining) || size == 9);

        cluster.cut = None;
        let healed = cluster.until_verdicts_are_right();
        assert!(healed <= 6 * SECOND, "{size} nodes: {healed:?}");
        for (node, other) in cluster.alarms {
            let regions = [region_of(node), region_of(other)];
            assert!(
                regions == [EU, AP] || regions == [AP, EU],
                "{node} has declared {other} down"
            );
        }
    }
}

#[test]
fn holder_of_floating_address_is_known_while_it_runs() {
    let ip = IpAddr::from([192, 0, 2, 100]);
    for size in [9, 30] {
        let mut cluster = settled(size, 1);
        cluster.host(7).heartbeat.held_ips = vec![ip];
        cluster.run(SECOND);
        assert_eq!(cluster.host(1).detector.holders_of(ip), [7]);
        cluster.stop(7, Power::Off);
        cluster.until_verdicts_are_right();
        assert!(cluster.host(1).detector.holders_of(ip).is_empty());
    }
}

#[test]
fn failed_zone_is_found_at_once() {
    let mut cluster = settled(60, 1);
    // Ten neighbours in the ring of eu.
    for node in (4..=31).step_by(3) {
        cluster.stop(node, Power::Off);
    }
    let noticed = cluster.until_verdicts_are_right();
    assert!(noticed <= 8 * SECOND, "{noticed:?}");
}

#[test]
fn calm_minutes_with_loss_raise_no_alarm() {
    let mut cluster = settled(12, 1);
    // One member of each region.
    cluster.host(4).detector.watch_closely([8, 9, 10].into());
    cluster.run(120 * SECOND);
    assert!(cluster.lost_packets > 10, "{}", cluster.lost_packets);
    assert_eq!(cluster.alarms, BTreeSet::new());
}

#[test]
fn close_watch_finds_silence_within_a_second() {
    // Node 7 is a neighbour of node 4, and has a slow request open. Node 1 is none, and has no connection.
    for (subject, lead) in [(7, SECOND), (7, Duration::ZERO), (1, Duration::ZERO)] {
        let mut cluster = settled(30, 1);
        assert_eq!(cluster.host(4).detector.is_watched(subject), subject == 7);
        cluster.host(4).detector.watch_closely([subject].into());
        cluster.run(lead);
        cluster.stop(subject, Power::Off);
        let noticed = cluster.until_all(|node, detector| node != 4 || is_silent(detector, subject));
        assert!(noticed <= Duration::from_millis(800), "{noticed:?}");
    }
}

#[test]
fn late_close_watch_does_not_delay_the_verdict() {
    let noticed = |watch_after: Option<Duration>| {
        let mut cluster = settled(6, 1);
        // Nodes 1 and 4 are in one region.
        cluster.stop(1, Power::Off);
        if let Some(delay) = watch_after {
            cluster.run(delay);
            cluster.host(4).detector.watch_closely([1].into());
        }
        let rest = cluster.until_all(|node, detector| node != 4 || is_silent(detector, 1));
        watch_after.unwrap_or_default() + rest
    };

    let unwatched = noticed(None);

    assert!(unwatched <= SECOND + TICK, "{unwatched:?}");
    let delays = (0..).map(|ticks| ticks * TICK);
    for delay in delays.take_while(|delay| *delay < unwatched) {
        assert!(noticed(Some(delay)) <= unwatched, "after {delay:?}");
    }
}

#[test]
fn restarted_node_is_known_although_its_versions_begin_again() {
    let mut cluster = settled(30, 1);
    // Each change of the state raises the version.
    for is_draining in [true, false].repeat(5) {
        cluster.host(5).heartbeat.is_draining = is_draining;
        cluster.run(6 * SECOND);
    }
    let first = cluster.host(5).heartbeat.incarnation;
    cluster.stop(5, Power::Killed);
    cluster.start(5);
    let second = cluster.host(5).heartbeat.incarnation;
    cluster.until_all(|node, detector| {
        let verdict = detector.liveness(5);
        node == 5 || verdict.is_some_and(|it| it.has_ended(first) && !it.has_ended(second))
    });
    cluster.run(3 * SECOND);
    assert!(cluster.outranked_restarts > 0, "no version began again");
    cluster.host(5).heartbeat.is_draining = true;
    let known = cluster.until_all(|node, detector| {
        node == 5 || detector.heartbeat(5).is_some_and(|it| it.is_draining)
    });
    assert!(known <= SECOND, "{known:?}");
}

#[test]
fn every_member_has_a_round_trip() {
    let mut cluster = settled(30, 1);
    let links = &cluster.host(4).links;
    for node in 5..=30 {
        let expected = [1, 90, 240][region_of(node)];
        assert_eq!(links.round_trip(node).as_millis(), expected, "{node}");
    }
}

/// Node 1 of a cluster of two, with its first request open.
fn pair(now: Instant) -> Detector {
    let member = ListedMember {
        address: String::new(),
        region: String::new(),
        is_voter: true,
    };
    let mut detector = Detector::new(1, Incarnation(9));
    detector.set_member_list(MemberList::new(
        1,
        [(1, member.clone()), (2, member)].into(),
    ));
    detector.tick(&heartbeat(), &Links::default(), now);
    assert_eq!(detector.take_requests(now).len(), 1);
    detector
}

fn report(incarnation: u64, version: u64) -> Report {
    Report {
        heartbeat: Heartbeat {
            incarnation: Incarnation(incarnation),
            ..heartbeat()
        },
        version,
        missed: BTreeSet::new(),
    }
}

#[test]
fn own_pause_makes_no_member_silent() {
    let now = Instant::now();
    let mut detector = pair(now);
    detector.tick(&heartbeat(), &Links::default(), now + 60 * SECOND);
    assert_eq!(state(&detector, 2), None);
}

#[test]
fn starved_node_makes_no_member_silent() {
    let mut now = Instant::now();
    let mut detector = pair(now);
    let mut tick_every = |step: Duration| {
        for _ in 0..100 {
            now += step;
            detector.tick(&heartbeat(), &Links::default(), now);
            detector.take_requests(now);
        }
        state(&detector, 2)
    };
    assert_eq!(tick_every(SECOND / 4), None);
    assert!(matches!(
        tick_every(SECOND / 20),
        Some(NodeState::Silent { .. })
    ));
}

#[test]
fn only_death_and_restart_end_an_incarnation() {
    let now = Instant::now();
    let mut detector = pair(now);
    let has_ended = |detector: &Detector| {
        let liveness = detector.liveness(2).expect("a verdict");
        liveness.has_ended(Incarnation(1))
    };
    detector.handle_silence(2, now);
    assert!(!has_ended(&detector));
    detector.handle_fetched(2, report(1, 1), now);
    assert!(!has_ended(&detector));
    // Others still pass on a report of an earlier process.
    detector.handle_indirect_report(2, Arc::new(report(7, 50)), now);
    assert!(!has_ended(&detector));
    detector.handle_outcome(2, Outcome::Refused, now);
    assert!(has_ended(&detector));
    for ticks in 1..100 {
        detector.tick(&heartbeat(), &Links::default(), now + ticks * TICK);
    }
    assert_eq!(state(&detector, 2), Some(NodeState::Dead));
    detector.handle_fetched(2, report(2, 1), now);
    assert!(has_ended(&detector));
}

#[test]
fn removed_member_is_forgotten() {
    let now = Instant::now();
    let mut detector = pair(now);
    detector.handle_fetched(2, report(1, 1), now);
    detector.take_changed();
    detector.set_member_list(MemberList::new(1, BTreeMap::new()));
    assert_eq!(detector.take_changed(), [2].into());
    assert!(detector.heartbeat(2).is_none() && detector.liveness(2).is_none());
}
