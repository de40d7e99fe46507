//! The loop of a media thread. A *leg* is the audio of one call, a *mix* is the legs of one room, and a *shard* is the
//! legs of one thread. Each frame of 20 ms has four *slots* of 5 ms, and each leg is processed in one of them.

#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::io;
use std::net::UdpSocket;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant, SystemTime};

use ahash::RandomState;
use crossbeam_channel::{Receiver, Sender, TryRecvError};
use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent, EpollFlags, EpollTimeout};

use crate::dropped::DropReason;

use crate::handover::Handover;
use crate::input::InputFrame;
use crate::leg::{LONGEST_PACKET, Leg, Place, Received};
use crate::media::{
    Command, Counters, LegConfig, LegId, MediaConfig, MediaEvent, MediaEvents, MixId,
};
use crate::mixer::Mixer;
use crate::ports::Reservation;
use crate::quarantine::{ClosedPort, PortQuarantine};
use crate::relay::RelayEnd;
use crate::relay_link::RelayLink;
use crate::sockets::LegSockets;
use crate::stats::StatsDelta;
use crate::tick_clock::{Tick, TickClock};

/// Slots in a frame of 20 ms.
const SLOTS: usize = 4;
/// Ready sockets that one call of `epoll_wait` returns at most.
const MAX_READY: usize = 1024;
/// Calls of `epoll_wait` in one slot at most.
const MAX_POLLS: usize = 4;
/// How often the ports of ended calls are read while there are no legs.
const QUARANTINE_INTERVAL: Duration = Duration::from_millis(50);
/// Commands handled in one slot at most.
const COMMAND_BUDGET: usize = 4096;
/// How long a stopping engine waits for legs that move between shards. A move takes one or two slots.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(1);
/// The thread's nice value.
const NICE: i32 = -15;
/// Seconds from 1900, where NTP begins, to 1970.
const NTP_OFFSET_S: u64 = 2_208_988_800;

/// A media thread, which owns one shard of the legs.
pub(crate) struct Engine {
    config: Arc<MediaConfig>,
    commands: Receiver<Command>,
    events: Arc<dyn MediaEvents>,
    counters: Arc<Counters>,
    epoll: Epoll,
    /// Boxed, so that an empty slot is small and moving a leg copies only a pointer.
    legs: Vec<Option<Box<Leg>>>,
    /// Indexes of the empty entries of `legs`.
    free: Vec<usize>,
    index_by_leg: HashMap<LegId, usize, RandomState>,
    slots: [Slot; SLOTS],
    mixer: Mixer,
    handover: Handover,
    quarantine: PortQuarantine,
    /// Counts not yet added to the shared metrics.
    unreported: StatsDelta,
    /// Set when the engine stops: the latest time at which it ends.
    stops_by: Option<Instant>,
}

/// The legs and mixes that are processed in one slot of each frame.
#[derive(Default)]
struct Slot {
    /// Legs outside any mix, as indexes into `Engine::legs`.
    solos: Vec<usize>,
    mixes: HashMap<MixId, Vec<usize>, RandomState>,
}

impl Engine {
    pub(crate) fn new(
        config: Arc<MediaConfig>,
        commands: Receiver<Command>,
        shards: Vec<Sender<Command>>,
        events: Arc<dyn MediaEvents>,
        counters: Arc<Counters>,
    ) -> io::Result<Self> {
        Ok(Self {
            quarantine: PortQuarantine::new(config.quarantine),
            config,
            commands,
            events,
            counters,
            epoll: Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC)?,
            legs: Vec::new(),
            free: Vec::new(),
            index_by_leg: HashMap::default(),
            slots: Default::default(),
            mixer: Mixer::default(),
            handover: Handover::new(shards),
            unreported: StatsDelta::default(),
            stops_by: None,
        })
    }

    /// Handles one slot every 5 ms: commands, received packets, then the 20 ms of a quarter of the mixes. Sleeps while
    /// there are no legs.
    pub(crate) fn run(mut self) {
        raise_priority();
        let mut ready = vec![EpollEvent::empty(); MAX_READY];
        let mut clock = TickClock::new(Instant::now());
        for slot in (0..SLOTS).cycle() {
            if self.may_sleep() {
                match self.commands.recv() {
                    Ok(command) => self.handle(command, Instant::now()),
                    Err(_) => return,
                }
                clock.restart(Instant::now());
            } else if self.is_idle() {
                if let Ok(command) = self.commands.recv_timeout(QUARANTINE_INTERVAL) {
                    self.handle(command, Instant::now());
                }
                clock.restart(Instant::now());
            }
            std::thread::sleep(clock.wait(Instant::now()));
            let began = Instant::now();
            let tick = clock.tick(began);
            self.take_commands();
            if self.may_stop(began) {
                return self.close_all();
            }
            self.read(&mut ready, tick.is_punctual);
            self.run_slot(slot, tick.due);
            let late = self.quarantine.release_expired(began);
            self.counters.after_end.fetch_add(late, Ordering::Relaxed);
            self.counters.dropped.add(DropReason::AfterEnd, late);
            self.count(tick, began);
        }
    }

    /// Whether there is nothing to do until the next command.
    fn may_sleep(&self) -> bool {
        self.is_idle() && self.quarantine.is_empty()
    }

    /// Whether no audio is due.
    fn is_idle(&self) -> bool {
        self.index_by_leg.is_empty() && self.handover.is_idle() && self.stops_by.is_none()
    }

    /// Whether the engine can stop: no leg is moving to or from this shard, or the time limit has passed.
    fn may_stop(&self, now: Instant) -> bool {
        self.stops_by
            .is_some_and(|stops_by| self.handover.is_settled() || now >= stops_by)
    }

    fn count(&self, tick: Tick, began: Instant) {
        let counters = &self.counters;
        counters
            .stalls
            .fetch_add(tick.is_stall.into(), Ordering::Relaxed);
        let busy = u64::try_from(began.elapsed().as_micros()).unwrap_or(u64::MAX);
        counters.busy_us.fetch_add(busy, Ordering::Relaxed);
    }

    fn take_commands(&mut self) {
        self.handover.flush();
        for _ in 0..COMMAND_BUDGET {
            match self.commands.try_recv() {
                Ok(command) => self.handle(command, Instant::now()),
                Err(TryRecvError::Empty) => return,
                Err(TryRecvError::Disconnected) => {
                    self.stops_by = Some(Instant::now());
                    return;
                }
            }
        }
    }

    fn handle(&mut self, command: Command, now: Instant) {
        let Some(command) = self.handover.keep(command) else {
            return;
        };
        match command {
            Command::Open(leg, reservation, config) => self.open(leg, *reservation, &config, now),
            Command::OpenRelayed(leg, begin) => self.begin(Leg::relayed(leg, *begin, now)),
            Command::Attach(leg, end) => self.attach(leg, *end, now),
            Command::Relayed(leg, arrived) => {
                self.with(leg, |leg| leg.receive_relayed(&arrived, now));
            }
            Command::Early(leg) => self.with(leg, Leg::start_early),
            Command::Start(leg) => self.with(leg, |leg| leg.start(now)),
            Command::Update(leg, stream) => self.with(leg, |leg| leg.update(*stream, now)),
            Command::Trust(leg, signalling) => self.with(leg, |leg| leg.trust(signalling)),
            Command::Join(leg, mix) => self.place(leg, Place::Mix(mix)),
            Command::Leave(leg) => self.place(leg, Place::Alone),
            Command::Echo(leg) => self.place(leg, Place::Echo),
            Command::Play(leg, clip) => self.with(leg, |leg| leg.transcoder.queue(clip)),
            Command::Music(leg, music) => self.with(leg, |leg| leg.transcoder.set_music(music)),
            Command::Fork(leg, targets) => self.with(leg, |leg| leg.forks.set(*targets)),
            Command::Dial(leg, digits) => self.with(leg, |leg| leg.queue_keys(&digits)),
            Command::Signal(leg, toward, signal) => {
                self.with(leg, |leg| leg.transcoder.signal(toward, signal));
            }
            Command::SuppressNoise(leg) => self.with(leg, |leg| leg.transcoder.suppress_noise()),
            Command::Mute(leg, is_muted) => self.with(leg, |leg| leg.is_muted = is_muted),
            Command::Deafen(leg, is_deaf) => self.with(leg, |leg| leg.is_deaf = is_deaf),
            Command::SetTrack(leg, sink) => self.with(leg, |leg| leg.set_track(sink)),
            Command::Record(leg, sink) => {
                self.with(leg, |leg| leg.transcoder.recorder = Some(sink))
            }
            Command::Close(leg) => self.close(leg, now),
            Command::Await(leg) => self.handover.awaits(leg),
            Command::Move(id, to) => {
                let leg = self.take(id);
                self.handover.hand_over(id, leg, to);
            }
            Command::Adopt(id, leg) => {
                if let Some(leg) = leg {
                    self.put(leg);
                }
                for command in self.handover.take_kept(id) {
                    self.handle(command, now);
                }
            }
            Command::Stop => self.stops_by = Some(now + HANDOVER_TIMEOUT),
        }
    }

    fn with(&mut self, leg: LegId, act: impl FnOnce(&mut Leg)) {
        let index = self.index_by_leg.get(&leg).copied();
        if let Some(leg) = index.and_then(|index| self.legs[index].as_mut()) {
            act(leg);
        }
    }

    fn open(&mut self, id: LegId, reservation: Reservation, config: &LegConfig, now: Instant) {
        self.begin(Leg::new(id, reservation, config, &self.config, now));
    }

    /// Relays the leg's audio to and from another node.
    fn attach(&mut self, id: LegId, end: RelayEnd, now: Instant) {
        let relay = Box::new(RelayLink::new(Some(end), None, now));
        self.with(id, |leg| leg.relay = Some(relay));
        self.place(id, Place::Relayed);
    }

    fn begin(&mut self, leg: Leg) {
        self.put(Box::new(leg));
        self.counters.legs.fetch_add(1, Ordering::Relaxed);
    }

    fn close(&mut self, id: LegId, now: Instant) {
        let Some(mut leg) = self.take(id) else {
            return;
        };
        leg.send_bye();
        self.counters.add(leg.take_stats_delta());
        let report = leg.summary();
        self.counters.legs.fetch_sub(1, Ordering::Relaxed);
        self.counters.lost.fetch_add(report.lost, Ordering::Relaxed);
        self.counters.dropped.add(DropReason::Late, report.late);
        let (cookie, events) = (leg.cookie, self.events_of(&leg));
        // Frees the port before the event, so that a handler can reserve it.
        if let Some(socket) = leg.sockets.take().map(LegSockets::close) {
            self.quarantine.watch(ClosedPort {
                cookie,
                events: Arc::clone(&events),
                socket,
                closed_at: now,
            });
        }
        drop(leg);
        events.media_event(cookie, MediaEvent::Closed(report));
    }

    /// The receiver of a leg's events.
    fn events_of(&self, leg: &Leg) -> Arc<dyn MediaEvents> {
        let relay = leg.relay.as_ref();
        let relay_events = relay.and_then(|relay| relay.events.as_ref());
        Arc::clone(relay_events.unwrap_or(&self.events))
    }

    /// Adds a leg, outside any mix.
    fn put(&mut self, leg: Box<Leg>) {
        let index = self.free.pop().unwrap_or_else(|| {
            self.legs.push(None);
            self.legs.len() - 1
        });
        if let Some(sockets) = &leg.sockets {
            self.watch(&sockets.rtp, token(index, false));
        }
        if let Some(socket) = leg.sockets.as_ref().and_then(LegSockets::rtcp) {
            self.watch(socket, token(index, true));
        }
        self.index_by_leg.insert(leg.id, index);
        self.slots[index % SLOTS].solos.push(index);
        self.legs[index] = Some(leg);
    }

    /// Removes a leg from its mix and from this shard.
    fn take(&mut self, id: LegId) -> Option<Box<Leg>> {
        self.place(id, Place::Alone);
        let index = self.index_by_leg.remove(&id)?;
        self.slots[index % SLOTS]
            .solos
            .retain(|other| *other != index);
        self.free.push(index);
        let leg = self.legs[index].take()?;
        let sockets = leg.sockets.as_ref();
        let sockets = [
            sockets.map(|sockets| &sockets.rtp),
            sockets.and_then(LegSockets::rtcp),
        ];
        for socket in sockets.into_iter().flatten() {
            // Fails only if the socket was never registered.
            let _ = self.epoll.delete(socket);
        }
        Some(leg)
    }

    fn watch(&self, socket: &UdpSocket, token: u64) {
        let event = EpollEvent::new(EpollFlags::EPOLLIN, token);
        if let Err(error) = self.epoll.add(socket, event) {
            tracing::error!(%error, "a media socket cannot be added to epoll");
        }
    }

    fn close_all(&mut self) {
        let all: Vec<LegId> = self.index_by_leg.keys().copied().collect();
        for leg in all {
            self.close(leg, Instant::now());
        }
    }

    /// Changes where a leg's audio goes.
    fn place(&mut self, id: LegId, place: Place) {
        let Some(index) = self.index_by_leg.get(&id).copied() else {
            return;
        };
        let Some(leg) = self.legs[index].as_mut() else {
            return;
        };
        let old = std::mem::replace(&mut leg.place, place);
        if old == place {
            return;
        }
        // The link to the former room's node would time out, and end the call.
        leg.relay.take_if(|_| old == Place::Relayed);
        match old {
            Place::Alone | Place::Echo | Place::Relayed => self.slots[index % SLOTS]
                .solos
                .retain(|other| *other != index),
            Place::Mix(mix) => {
                let mixes = &mut self.slots[slot_of(mix)].mixes;
                if let Some(members) = mixes.get_mut(&mix) {
                    members.retain(|other| *other != index);
                    if members.is_empty() {
                        mixes.remove(&mix);
                    }
                }
            }
        }
        match place {
            Place::Alone | Place::Echo | Place::Relayed => {
                self.slots[index % SLOTS].solos.push(index);
            }
            Place::Mix(mix) => self.slots[slot_of(mix)]
                .mixes
                .entry(mix)
                .or_default()
                .push(index),
        }
    }

    /// Reads one packet from each ready socket, and repeats that up to [`MAX_POLLS`] times.
    fn read(&mut self, ready: &mut [EpollEvent], is_punctual: bool) {
        let mut buffer = [0; LONGEST_PACKET];
        let now = Instant::now();
        for _ in 0..MAX_POLLS {
            let found = self.epoll.wait(ready, EpollTimeout::ZERO);
            let Ok(count @ 1..) = found else {
                return;
            };
            for event in &ready[..count] {
                self.read_socket(event.data(), &mut buffer, now, is_punctual);
            }
        }
    }

    fn read_socket(
        &mut self,
        token: u64,
        buffer: &mut [u8; LONGEST_PACKET],
        now: Instant,
        is_punctual: bool,
    ) {
        let index = usize::try_from(token >> 1).expect("tokens are indexes");
        let Some(leg) = self.legs.get_mut(index).and_then(Option::as_mut) else {
            return;
        };
        if token & 1 == 1 {
            let socket = leg.sockets.as_ref().and_then(LegSockets::rtcp);
            let received = socket.map(|socket| socket.recv_from(buffer));
            if let Some(Ok((count, source))) = received {
                leg.receive_rtcp(&mut buffer[..count], source, now);
                if leg.take_return() {
                    let back = MediaEvent::Returned;
                    self.events.media_event(leg.cookie, back);
                }
            }
            return;
        }
        let received = leg
            .sockets
            .as_ref()
            .map(|sockets| sockets.rtp.recv_from(buffer));
        let Some(Ok((count, source))) = received else {
            return;
        };
        let received = leg.receive(&mut buffer[..count], source, now, is_punctual);
        if leg.take_return() {
            let back = MediaEvent::Returned;
            self.events.media_event(leg.cookie, back);
        }
        match received {
            Received::KeepAlive => return,
            Received::Dropped(reason) => return self.counters.drop_one(reason),
            Received::OtherPayloadType(number) => {
                let event = MediaEvent::OtherPayloadType(number);
                self.events.media_event(leg.cookie, event);
                return self.counters.drop_one(DropReason::PayloadType);
            }
            Received::FirstForeign => {
                let event = MediaEvent::Foreign(source);
                self.events.media_event(leg.cookie, event);
                return self.counters.drop_one(DropReason::ForeignSource);
            }
            Received::Audio => {}
            Received::NotReceiving => self.counters.dropped.add(DropReason::NotReceiving, 1),
            Received::Digit(digit) => self
                .events
                .media_event(leg.cookie, MediaEvent::Digit(digit)),
        }
        if let Some(source) = leg.take_new_source() {
            let latched = MediaEvent::Latched(source);
            self.events.media_event(leg.cookie, latched);
        }
        self.counters.packets_in.fetch_add(1, Ordering::Relaxed);
        self.open_rtcp(index, now);
    }

    /// Opens a leg's RTCP port when it is needed.
    fn open_rtcp(&mut self, index: usize, now: Instant) {
        let leg = self.legs[index].as_mut();
        if leg.is_some_and(|leg| leg.open_rtcp(&self.config, now)) {
            let leg = self.legs[index].as_ref();
            if let Some(socket) = leg.and_then(|leg| leg.sockets.as_ref()?.rtcp()) {
                self.watch(socket, token(index, true));
            }
        }
    }

    /// Processes 20 ms of every leg in a slot.
    fn run_slot(&mut self, slot: usize, now: Instant) {
        let ntp = ntp_now();
        let Slot { solos, mixes } = std::mem::take(&mut self.slots[slot]);
        for index in &solos {
            self.tick(*index, ntp, now);
            if let Some(leg) = self.legs[*index].as_mut() {
                self.mixer.solo(leg, now);
            }
        }
        for members in mixes.values() {
            for index in members {
                self.tick(*index, ntp, now);
            }
            self.run_mix(members, now);
        }
        self.slots[slot] = Slot { solos, mixes };
        self.counters.add(std::mem::take(&mut self.unreported));
    }

    fn run_mix(&mut self, members: &[usize], now: Instant) {
        if let [only] = *members
            && let Some(leg) = self.legs[only].as_mut()
            && leg.track.is_none()
        {
            return self.mixer.solo(leg, now);
        }
        if let [one, other] = *members
            && let Ok([Some(one), Some(other)]) = self.legs.get_disjoint_mut([one, other])
        {
            return self.mixer.pair([one, other], now);
        }
        let mut members = members.to_vec();
        members.sort_unstable();
        let mut legs: Vec<&mut Leg> = Vec::with_capacity(members.len());
        let mut rest = self.legs.as_mut_slice();
        let mut offset = 0;
        for index in members {
            let (_, tail) = rest.split_at_mut(index - offset);
            let Some((leg, tail)) = tail.split_first_mut() else {
                break;
            };
            legs.extend(leg.as_deref_mut());
            rest = tail;
            offset = index + 1;
        }
        let inputs: Vec<InputFrame> = legs.iter_mut().map(|leg| leg.next_frame(now)).collect();
        self.mixer.room(&mut legs, &inputs, now);
    }

    /// Handles the prompts, timeouts and reports of a leg.
    fn tick(&mut self, index: usize, ntp: u64, now: Instant) {
        self.open_rtcp(index, now);
        let Some(leg) = self.legs[index].as_mut() else {
            return;
        };
        if let Some(silence) = leg.silence(&self.config, now) {
            let event = MediaEvent::Silent(silence);
            self.events.media_event(leg.cookie, event);
        }
        if leg.tick_relay(now) {
            let relay_events = leg.relay.as_ref().and_then(|relay| relay.events.as_ref());
            relay_events
                .unwrap_or(&self.events)
                .media_event(leg.cookie, MediaEvent::RelayLost);
        }
        leg.report(ntp, now);
        leg.forks.tick(now);
        self.unreported += leg.take_stats_delta();
        if leg.dial() {
            self.events.media_event(leg.cookie, MediaEvent::Dialled);
        }
        if let Some(digit) = leg.take_detected_key() {
            self.events
                .media_event(leg.cookie, MediaEvent::DtmfDetected(digit));
        }
        if leg.may_play()
            && let Some((payload, ended)) = leg.transcoder.prompt()
        {
            leg.send_prompt(&payload);
            if let Some(prompt) = ended {
                self.events
                    .media_event(leg.cookie, MediaEvent::PromptDone(prompt));
            }
        }
    }
}

fn slot_of(mix: MixId) -> usize {
    usize::try_from(mix.0 % SLOTS as u64).expect("a remainder below 4 fits")
}

/// The epoll token of a socket: the leg's index, followed by one bit that is set for RTCP.
fn token(index: usize, is_rtcp: bool) -> u64 {
    (index as u64) << 1 | u64::from(is_rtcp)
}

/// Raises the thread's priority, because peers hear every delay. Without the privilege it keeps the normal one.
pub(crate) fn raise_priority() {
    if let Err(error) = rustix::process::setpriority_process(None, NICE) {
        tracing::debug!(%error, "the priority of the media thread could not be raised");
    }
}

/// The wall-clock time in NTP format, for sender reports.
#[expect(
    clippy::disallowed_methods,
    reason = "RFC 3550 §6.4.1 wants wall time; an adapter may read it"
)]
fn ntp_now() -> u64 {
    let since = SystemTime::now()
        .duration_since(SystemTime::UNIX_EPOCH)
        .unwrap_or_default();
    let fraction = (u64::from(since.subsec_nanos()) << 32) / 1_000_000_000;
    (since.as_secs() + NTP_OFFSET_S) << 32 | fraction
}
