//! Several shards in one thread, so that a test controls the order of their steps.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Mutex;

use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use tandem_audio::Prompt;
use tandem_rtp_proto::sdp::AudioStream;
use tandem_rtp_proto::{Codec, RtpPacket};
use tandem_test_kit::{media_ports, wait_until};

use super::*;
use crate::player::Clip;
use crate::queue::bounded;
use crate::router::Router;
use crate::tick_clock::{FRAME, SLOT};
use crate::{LegConfig, PortRange};

const HOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const SHARDS: usize = 3;
/// Small enough that shards often find each other's queue full.
const QUEUE: usize = 8;

#[derive(Default)]
struct Closed {
    cookies: Mutex<Vec<u64>>,
}

impl MediaEvents for Closed {
    fn media_event(&self, cookie: u64, event: MediaEvent) {
        if matches!(event, MediaEvent::Closed(_)) {
            self.cookies.lock().expect("no panics").push(cookie);
        }
    }
}

/// The shards, and the router that sends them commands.
struct Shards {
    engines: Vec<Engine>,
    senders: Vec<Sender<Command>>,
    router: Router,
    ports: Ports,
    closed: Arc<Closed>,
    counters: Arc<Counters>,
}

thread_local! {
    /// Reserved once for each test, because a test makes hundreds of engines, one after the other.
    static PORTS: PortRange = PortRange(media_ports(100));
}

impl Shards {
    fn new() -> Self {
        let (senders, inboxes): (Vec<_>, Vec<_>) = (0..SHARDS)
            .map(|_| bounded(QUEUE).expect("a queue"))
            .unzip();
        let ports = Ports::new(&PORTS.with(PortRange::clone), Duration::ZERO);
        let closed = Arc::new(Closed::default());
        let counters = Arc::new(Counters::default());
        let engine = |(shard, inbox)| {
            let events: Arc<dyn MediaEvents> = closed.clone();
            let config = Arc::new(MediaConfig::default());
            Engine::new(
                config,
                shard,
                inbox,
                senders.clone(),
                ports.clone(),
                events,
                Arc::clone(&counters),
            )
        };
        let engines = inboxes.into_iter().enumerate().map(engine);
        Self {
            engines: engines.collect::<io::Result<_>>().expect("epoll"),
            router: Router::new(senders.clone()),
            senders,
            ports,
            closed,
            counters,
        }
    }

    fn open(&self, leg: LegId) {
        self.open_for(leg, SocketAddr::new(HOST, 9));
    }

    /// Opens a leg for the phone at `remote`, and returns the leg's own address.
    fn open_for(&self, leg: LegId, remote: SocketAddr) -> SocketAddr {
        let reservation = self.ports.reserve(HOST, HOST).expect("a port");
        let address = reservation.address();
        let config = LegConfig {
            stream: Some(AudioStream {
                remote_rtcp: SocketAddr::new(HOST, 9),
                ..AudioStream::plain(Codec::Pcmu, remote)
            }),
            signalling: tandem_rtp_proto::Signalling::admitted([192, 0, 2, 1].into()),
            media_timeout: None,
            detects_dtmf: Some(false),
            drops_audio_during_dtmf: false,
            cookie: leg.0,
        };
        let command = Command::Open(leg, Box::new((reservation, config)));
        self.router.open(leg, command);
        address
    }

    /// Lets one shard handle one command. Returns whether there was one.
    fn step(&mut self, shard: usize) -> bool {
        let engine = &mut self.engines[shard];
        engine.handover.flush();
        let command = engine.commands.try_recv();
        let is_command = command.is_some();
        if let Some(command) = command {
            engine.handle(command, Instant::now());
        }
        is_command
    }

    /// Runs all shards until no command is left.
    fn settle(&mut self) {
        while (0..SHARDS).any(|shard| self.step(shard)) {}
        let is_settled = |engine: &Engine| engine.handover.is_settled();
        assert!(self.engines.iter().all(is_settled), "a leg is still moving");
    }

    /// Runs each shard until its queue has room for the three commands of a move.
    fn make_room(&mut self) {
        for shard in 0..SHARDS {
            while self.senders[shard].is_congested() {
                self.step(shard);
            }
        }
    }

    fn leg(&self, id: LegId) -> Option<(usize, &Leg)> {
        let shards = self.engines.iter().enumerate();
        let mut found = shards.filter_map(|(shard, engine)| {
            let index = engine.index_by_leg.get(&id)?;
            Some((shard, engine.legs[*index].as_deref()?))
        });
        let leg = found.next();
        assert!(found.next().is_none(), "{id:?} is on two shards");
        leg
    }

    fn closed(&self) -> Vec<u64> {
        let mut closed = self.closed.cookies.lock().expect("no panics").clone();
        closed.sort_unstable();
        closed
    }
}

/// A route without its state.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Place {
    Alone,
    Echo,
    Mix(MixId),
}

fn place(leg: &Leg) -> Place {
    match leg.route() {
        Route::Alone => Place::Alone,
        Route::Echo => Place::Echo,
        route @ Route::Mix(_) => Place::Mix(route.mix().unwrap()),
        Route::Relayed(_) => panic!("no leg is attached"),
    }
}

/// The expected state of a leg.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Expected {
    place: Place,
    is_started: bool,
    is_prompting: bool,
}

const NEW_LEG: Expected = Expected {
    place: Place::Alone,
    is_started: false,
    is_prompting: false,
};

/// Sends a random command to a leg and updates its expected state.
fn act(world: &Shards, leg: LegId, expected: &mut Expected, random: &mut StdRng) {
    match random.random_range(0..12) {
        0 => {
            expected.place = Place::Alone;
            world.router.send_to_leg(leg, Command::Leave(leg));
        }
        1 => {
            expected.place = Place::Echo;
            world.router.send_to_leg(leg, Command::Echo(leg));
        }
        2 => {
            expected.is_started = true;
            world.router.send_to_leg(leg, Command::Start(leg));
        }
        3 => {
            expected.is_prompting = true;
            world
                .router
                .send_to_leg(leg, Command::Play(leg, Clip::Prompt(Prompt::Joining)));
        }
        _ => {
            let mix = MixId(random.random_range(0..6));
            expected.place = Place::Mix(mix);
            world.router.join(leg, mix);
        }
    }
}

#[test]
fn moving_legs_lose_no_command() {
    for seed in 0..200 {
        let mut random = StdRng::seed_from_u64(seed);
        let mut world = Shards::new();
        let mut expected: BTreeMap<LegId, Expected> = BTreeMap::new();
        let mut next = 0;
        let mut closed = Vec::new();
        for _ in 0..400 {
            world.make_room();
            match random.random_range(0..40) {
                0..4 if expected.len() < 5 => {
                    next += 1;
                    world.open(LegId(next));
                    expected.insert(LegId(next), NEW_LEG);
                }
                4 => {
                    if let Some((leg, _)) = expected.pop_first() {
                        closed.push(leg.0);
                        world.router.close(leg);
                        world.router.join(leg, MixId(random.random_range(0..6)));
                    }
                }
                5..16 => {
                    let mut legs: Vec<_> = expected.iter_mut().collect();
                    if !legs.is_empty() {
                        let chosen = random.random_range(0..legs.len());
                        let (leg, expected) = &mut legs[chosen];
                        act(&world, **leg, expected, &mut random);
                    }
                }
                _ => {
                    let shard = random.random_range(0..SHARDS);
                    world.step(shard);
                }
            }
        }
        world.settle();
        closed.sort_unstable();
        assert_eq!(world.closed(), closed, "seed {seed}");
        for (id, expected) in &expected {
            let (shard, leg) = world.leg(*id).expect("an open leg is on one shard");
            let found = Expected {
                place: place(leg),
                is_started: leg.may_play(),
                is_prompting: leg.transcoder().is_prompting(),
            };
            assert_eq!(found, *expected, "seed {seed}, {id:?}");
            if let Place::Mix(mix) = found.place {
                assert_eq!(shard as u64, mix.0 % SHARDS as u64, "seed {seed}, {id:?}");
            }
        }
        assert_eq!(world.ports.in_use(), expected.len(), "seed {seed}");
    }
}

#[test]
fn last_of_several_moves_wins() {
    let mut world = Shards::new();
    let leg = LegId(0);
    world.open(leg);
    for mix in [1, 0, 1] {
        world.router.join(leg, MixId(mix));
    }
    // The second shard receives all its commands before the first one hands over the leg.
    while world.step(1) {}
    world.settle();
    let (shard, leg) = world.leg(leg).expect("the leg is open");
    assert_eq!((shard, place(leg)), (1, Place::Mix(MixId(1))));
}

#[test]
fn leg_closed_during_a_move_closes_once() {
    let mut world = Shards::new();
    let leg = LegId(0);
    world.open(leg);
    world.router.join(leg, MixId(1));
    world.router.close(leg);
    world.router.join(leg, MixId(2));
    while world.step(1) {}
    assert!(world.closed().is_empty(), "the leg has not arrived yet");
    world.settle();
    assert_eq!(world.closed(), [0]);
    assert_eq!(world.ports.in_use(), 0);
}

#[test]
fn stop_during_moves_closes_every_leg() {
    for seed in 0..50 {
        let mut random = StdRng::seed_from_u64(seed);
        let mut world = Shards::new();
        for leg in 0..8 {
            world.make_room();
            world.open(LegId(leg));
            for _ in 0..random.random_range(0..4) {
                world.make_room();
                world
                    .router
                    .join(LegId(leg), MixId(random.random_range(0..6)));
            }
        }
        world.make_room();
        world.router.stop();
        // Each shard runs until it may stop, independent of the others.
        let now = Instant::now();
        let mut running: Vec<usize> = (0..SHARDS).collect();
        for _ in 0..10_000 {
            if running.is_empty() {
                break;
            }
            let chosen = random.random_range(0..running.len());
            let shard = running[chosen];
            world.step(shard);
            if world.engines[shard].may_stop(now) {
                world.engines[shard].close_all();
                running.remove(chosen);
            }
        }
        assert!(running.is_empty(), "seed {seed}: {running:?} never stop");
        assert_eq!(world.closed(), (0..8).collect::<Vec<_>>(), "seed {seed}");
        assert_eq!(world.ports.in_use(), 0, "seed {seed}");
        assert_eq!(world.counters.legs.load(Ordering::Relaxed), 0);
    }
}

#[test]
fn each_shard_uses_all_its_slots() {
    for shards in 1..=8 {
        let of_first_shard = (0..SLOTS * shards).step_by(shards);
        let slots = of_first_shard.map(|mix| slot_of(MixId(mix as u64), shards));
        assert!(slots.eq(0..SLOTS), "{shards} shards");
    }
}

/// A forwarded pair on the first shard, with simulated time.
struct Pair {
    world: Shards,
    phones: [UdpSocket; 2],
    ports: [SocketAddr; 2],
    start: Instant,
    frame: u32,
}

impl Pair {
    const LEGS: [LegId; 2] = [LegId(0), LegId(1)];

    fn new() -> Self {
        let mut world = Shards::new();
        let phones = [(); 2].map(|()| UdpSocket::bind((HOST, 0)).expect("a port"));
        let ports = [0, 1].map(|index| {
            let (leg, phone) = (Self::LEGS[index], &phones[index]);
            phone.set_nonblocking(true).expect("a socket");
            let port = world.open_for(leg, phone.local_addr().expect("bound"));
            world.router.send_to_leg(leg, Command::Start(leg));
            world.router.join(leg, MixId(0));
            world.settle();
            port
        });
        Self {
            world,
            phones,
            ports,
            start: Instant::now(),
            frame: 0,
        }
    }

    /// Runs these frames. Returns the frame and the timestamp of each packet that the second phone gets.
    fn run(&mut self, frames: u32) -> Vec<(u32, u32)> {
        self.world.settle();
        let engine = &mut self.world.engines[0];
        let mut heard = Vec::new();
        for frame in self.frame..self.frame + frames {
            for (slot, number) in (0..SLOTS).zip(0..) {
                engine.slot_due = self.start + FRAME * frame + SLOT * number;
                engine.read(&mut [EpollEvent::empty(); 4], true);
                engine.run_slot(slot, engine.slot_due);
                engine.flush();
            }
            let mut octets = [0; MAX_PACKET_LEN];
            while let Ok(length) = self.phones[1].recv(&mut octets) {
                let packet = RtpPacket::parse(&octets[..length]).expect("RTP");
                heard.push((frame, packet.header.timestamp));
            }
        }
        self.frame += frames;
        heard
    }

    fn has_timer(&self) -> bool {
        !self.world.engines[0].slots.iter().all(Slot::is_empty)
    }
}

/// The frames of the packets, whose timestamps must have kept pace with them.
fn frames_of(heard: &[(u32, u32)]) -> Vec<u32> {
    let offset = |(frame, timestamp): &(u32, u32)| timestamp.wrapping_sub(frame * 160);
    assert!(
        heard.iter().all(|one| offset(one) == offset(&heard[0])),
        "{heard:?}"
    );
    heard.iter().map(|(frame, _)| *frame).collect()
}

#[test]
fn pair_without_audio_gets_one_packet_and_silence_after_half_a_second() {
    let mut pair = Pair::new();
    let callee = Pair::LEGS[1];
    let await_beep = Command::AwaitBeep(callee, Duration::from_secs(90));
    pair.world.router.send_to_leg(callee, await_beep);
    let mut heard = pair.run(10);
    assert!(!pair.has_timer());
    heard.extend(pair.run(19));
    assert_eq!(frames_of(&heard), [0, 25, 26, 27, 28]);
}

#[test]
fn packet_wakes_a_dormant_pair() {
    let mut pair = Pair::new();
    let mut heard = pair.run(5);
    let mut packet = [0; 172];
    packet[0] = 0x80;
    pair.phones[0]
        .send_to(&packet, pair.ports[0])
        .expect("sent");
    wait_until("the packet has arrived", || {
        pair.world.engines[0].read(&mut [EpollEvent::empty(); 4], true);
        pair.has_timer()
    });
    heard.extend(pair.run(1));
    assert_eq!(frames_of(&heard), [0, 5]);
    assert!(pair.has_timer());
}

#[test]
fn prompt_wakes_a_dormant_pair() {
    let mut pair = Pair::new();
    let mut heard = pair.run(5);
    let leg = Pair::LEGS[1];
    let prompt = Command::Play(leg, Clip::Prompt(Prompt::Joining));
    pair.world.router.send_to_leg(leg, prompt);
    heard.extend(pair.run(3));
    assert_eq!(frames_of(&heard), [0, 5, 6, 7]);
}

#[test]
fn third_leg_and_hang_up_wake_a_dormant_pair() {
    let mut pair = Pair::new();
    pair.run(5);
    pair.world.open(LegId(2));
    pair.world.router.join(LegId(2), MixId(0));
    assert_eq!(frames_of(&pair.run(2)), [5, 6]);
    pair.world.router.close(LegId(2));
    assert_eq!(frames_of(&pair.run(3)), [7]);
    pair.world.router.close(Pair::LEGS[0]);
    assert_eq!(frames_of(&pair.run(2)), [10, 11]);
    assert_eq!(pair.world.engines[0].dormant.next_timeout(), None);
}
