//! The loop of a media thread. A *leg* is the audio of one call, a *mix* is the legs of one room, and a *shard* is the
//! legs of one thread. Each frame of 20 ms has four *slots* of 5 ms, and each leg is processed in one of them.
//!
//! Each leg has a `Route`, also called its *place*: alone, echo, in a mix, or relayed to the node of its room. `run` is
//! the loop, `handle` applies a command, and `run_slot` produces the audio. The submodules read the sockets, and pass
//! on the audio that does not wait for its slot.

mod arrival;
mod dormant;
mod idle;
mod panics;
mod pause;
mod receive;
mod shared;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use ahash::RandomState;
use nix::sys::epoll::EpollEvent;
use tandem_rtp_proto::prefetch;
use tandem_tasks::contain_panic;

use self::dormant::DormantMixes;
use crate::activity::Activity;
use crate::audience::MIN_PHONES;
use crate::batch::{ReceiveBatch, SendBatch};
use crate::command::Command;
use crate::config::MediaConfig;
use crate::counters::Counters;
use crate::dropped::DropReason;
use crate::event::{MediaEvent, MediaEvents};
use crate::handover::Handover;
use crate::id::{LegId, MixId};
use crate::leg::{Leg, Route, Work, prefetch_legs};
use crate::mixer::Mixer;
use crate::ntp::ntp_now;
use crate::port_table::{LatePackets, PortTable};
use crate::ports::{KEEP_TIME, Ports};
use crate::priority::raise_priority;
use crate::queue::{Receiver, Sender};
use crate::relay::RelayEnd;
use crate::rtp_socket::MAX_PACKET_LEN;
use crate::shared_port::SharedPort;
use crate::sockets::PortChange;
use crate::speech::MixSpeech;
use crate::stats::StatsDelta;
use crate::tick_clock::{Tick, TickClock};

/// Slots in a frame of 20 ms.
const SLOTS: usize = 4;
/// Ready sockets that one call of `epoll_wait` returns at most.
const MAX_READY: usize = 1024;
/// How often unused sockets are closed and late packets are reported, while the shard has sockets.
const SWEEP_INTERVAL: Duration = Duration::from_secs(1);
/// Sockets closed in one slot at most.
const CLOSE_BUDGET: usize = 64;
/// Mixes whose legs are prefetched together. Those of more would not fit into the cache.
const PREFETCHED_MIXES: usize = 16;
/// Commands handled in a row at most.
const COMMAND_BUDGET: usize = 4096;
/// How long a stopping engine waits for legs that move between shards. A move takes one or two slots.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(1);

/// A media thread, which owns one shard of the legs.
pub(crate) struct Engine {
    config: Arc<MediaConfig>,
    commands: Receiver<Command>,
    events: Arc<dyn MediaEvents>,
    counters: Arc<Counters>,
    ports: Ports,
    table: PortTable,
    /// The shared ports that this shard reads.
    shared_ports: Vec<Arc<SharedPort>>,
    received: ReceiveBatch<MAX_PACKET_LEN>,
    unsent: SendBatch,
    /// Legs whose tracks, streams or taps may have got audio since the last flush, as indexes into `legs`.
    fed_sinks: Vec<usize>,
    /// Legs whose audio is sent as it arrives (see `direct.rs`), and has frames waiting behind a missing one, as
    /// indexes into `legs`.
    gaps: Vec<usize>,
    /// Boxed, so that an empty entry is small and moving a leg copies only a pointer.
    legs: Vec<Option<Box<Leg>>>,
    /// Indexes of the empty entries of `legs`.
    free: Vec<usize>,
    index_by_leg: HashMap<LegId, usize, RandomState>,
    slots: [Slot; SLOTS],
    dormant: DormantMixes,
    mixer: Mixer,
    handover: Handover,
    activity: Activity,
    /// The scheduled time of the latest slot.
    slot_due: Instant,
    sweep_at: Instant,
    /// Set after a pause of the whole process: received audio is dropped until then.
    backlog_until: Option<Instant>,
    /// Counts not yet added to the shared metrics.
    unreported: StatsDelta,
    /// Legs whose statistics leave with the next sweep. One by one, each would wake a SIP thread.
    reporting: Vec<LegId>,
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

impl Slot {
    fn is_empty(&self) -> bool {
        self.solos.is_empty() && self.mixes.is_empty()
    }
}

impl Engine {
    pub(crate) fn new(
        config: Arc<MediaConfig>,
        shard: usize,
        commands: Receiver<Command>,
        shards: Vec<Sender<Command>>,
        ports: Ports,
        events: Arc<dyn MediaEvents>,
        counters: Arc<Counters>,
    ) -> io::Result<Self> {
        Ok(Self {
            config,
            commands,
            events,
            counters,
            ports,
            table: PortTable::new(shard)?,
            activity: Activity::new(Instant::now()),
            slot_due: Instant::now(),
            sweep_at: Instant::now(),
            backlog_until: None,
            shared_ports: Vec::new(),
            received: ReceiveBatch::default(),
            unsent: SendBatch::default(),
            fed_sinks: Vec::new(),
            gaps: Vec::new(),
            legs: Vec::new(),
            free: Vec::new(),
            index_by_leg: HashMap::default(),
            slots: Default::default(),
            dormant: DormantMixes::default(),
            mixer: Mixer::default(),
            handover: Handover::new(shards),
            unreported: StatsDelta::default(),
            reporting: Vec::new(),
            stops_by: None,
        })
    }

    /// Handles one slot every 5 ms: commands, received packets, then the 20 ms of a quarter of the mixes.
    pub(crate) fn run(mut self) {
        raise_priority();
        let mut ready = vec![EpollEvent::empty(); MAX_READY];
        let mut clock = TickClock::new(Instant::now());
        let mut slot = 0;
        loop {
            slot = self.skip_empty_slots(slot, &mut clock, &mut ready);
            self.rest_until_slot(&clock);
            // The delay is read before the tick, which moves the schedule on.
            let began = Instant::now();
            let behind = clock.behind(began);
            let tick = clock.tick(began);
            self.slot_due = tick.due;
            self.recover_from_pause(behind, &mut ready, began);
            self.take_commands(began);
            if self.may_stop(began) {
                return self.close_all();
            }
            self.read(&mut ready, tick.is_punctual);
            self.close_gaps(tick.due);
            self.flush();
            // With the scheduled time, not the real one: a late thread then takes the same frames as a punctual one.
            self.run_slot(slot, tick.due);
            self.flush();
            self.sweep(began);
            self.count(tick, began);
            slot = (slot + 1) % SLOTS;
        }
    }

    /// Closes unused sockets, and reports statistics and late packets, if that is due.
    fn sweep(&mut self, now: Instant) {
        if now < self.sweep_at {
            return;
        }
        let mut closed = 0;
        while self.ports.close_expired(now) {
            closed += 1;
            // Closing a socket is slow, so the next slot continues.
            if closed == CLOSE_BUDGET {
                return;
            }
        }
        self.sweep_at = now + SWEEP_INTERVAL;
        for id in self.reporting.drain(..) {
            if let Some(leg) = self
                .index_by_leg
                .get(&id)
                .and_then(|index| self.legs[*index].as_ref())
            {
                self.events
                    .media_event(leg.cookie(), MediaEvent::Report(leg.summary()));
            }
        }
        for LatePackets {
            cookie,
            source,
            packets,
            ..
        } in self.table.sweep(now)
        {
            self.counters
                .after_end
                .fetch_add(packets, Ordering::Relaxed);
            self.counters.dropped.add(DropReason::AfterEnd, packets);
            self.events
                .media_event(cookie, MediaEvent::AfterEnd { source, packets });
        }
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
        self.count_busy(began);
    }

    fn count_busy(&self, began: Instant) {
        let busy = u64::try_from(began.elapsed().as_micros()).unwrap_or(u64::MAX);
        self.counters.busy_us.fetch_add(busy, Ordering::Relaxed);
    }

    fn take_commands(&mut self, now: Instant) {
        self.handover.flush();
        for _ in 0..COMMAND_BUDGET {
            let Some(command) = self.commands.try_recv() else {
                return;
            };
            self.activity.note_command(self.awake_legs(), now);
            self.handle(command, now);
        }
    }

    fn handle(&mut self, command: Command, now: Instant) {
        // A command for a leg that is on its way to this thread waits for the leg.
        let Some(command) = self.handover.pass_or_keep(command) else {
            return;
        };
        if !self.dormant.is_empty()
            && let Some(&index) = command.leg().and_then(|leg| self.index_by_leg.get(&leg))
        {
            self.wake_leg(index);
        }
        match command {
            Command::Open(leg, open) => {
                let (reservation, config) = *open;
                self.open(leg, reservation, &config, now);
            }
            Command::OpenRelayed(leg, begin) => self.begin(Leg::relayed(leg, *begin, now)),
            Command::OpenStream(leg, ends) => self.begin(Leg::of_stream(leg, ends, now)),
            Command::Attach(leg, end) => self.attach(leg, *end, now),
            Command::Relayed(leg, arrived) => self.receive_relayed(leg, &arrived, now),
            Command::Datagram(leg, datagram) => self.receive_datagram(leg, *datagram, now),
            Command::Read(port) => self.poll_shared(port),
            Command::Early(leg) => self.with(leg, Leg::start_early),
            Command::EarlySending(leg) => self.with(leg, Leg::start_sending_early),
            Command::Start(leg) => self.with(leg, |leg| leg.start(now)),
            Command::Update(leg, stream) => self.with(leg, |leg| leg.update(*stream, now)),
            Command::UpdateWebRtc(leg, update) => {
                let (stream, parameters) = *update;
                self.with(leg, |leg| leg.update_webrtc(stream, &parameters, now));
            }
            Command::Trust(leg, signalling) => self.with(leg, |leg| leg.trust(signalling, now)),
            Command::PauseSending(leg, is_paused) => {
                self.with(leg, |leg| leg.pause_sending(is_paused))
            }
            Command::ChangePort(leg, change) => self.change_port(leg, *change),
            Command::Join(leg, mix) => self.set_route(leg, Route::from_mix(mix)),
            Command::Leave(leg) => self.set_route(leg, Route::Alone),
            Command::Echo(leg) => self.set_route(leg, Route::Echo),
            Command::Play(leg, clip) => self.with(leg, |leg| leg.transcoder_mut().queue(clip)),
            Command::Music(leg, music) => {
                self.with(leg, |leg| leg.transcoder_mut().set_music(music))
            }
            Command::Playback(leg, playback) => {
                self.with(leg, |leg| leg.transcoder_mut().set_playback(playback))
            }
            Command::Fork(leg, targets) => self.with(leg, |leg| leg.forks_mut().set(*targets)),
            Command::Tap(leg, side, tap) => self.with(leg, |leg| leg.forks_mut().add(side, *tap)),
            Command::Dial(leg, digits) => self.with(leg, |leg| leg.queue_keys(&digits)),
            Command::Signal(leg, toward, signal) => {
                self.with(leg, |leg| leg.transcoder_mut().signal(toward, signal));
            }
            Command::SuppressNoise(leg) => {
                self.with(leg, |leg| leg.transcoder_mut().suppress_noise())
            }
            Command::AwaitSpeech(leg) => self.with(leg, Leg::await_speech),
            Command::AwaitSound(leg) => self.with(leg, Leg::await_sound),
            Command::AwaitBeep(leg, duration) => {
                self.with(leg, |leg| leg.await_beep(duration, now))
            }
            Command::DetectMachine(leg, settings) => {
                self.with(leg, |leg| leg.detect_machine(*settings))
            }
            Command::Listen(leg, Some(request)) => self.with(leg, |leg| leg.listen(*request)),
            Command::Listen(leg, None) => {
                self.with(leg, |leg| leg.detectors_mut().stop_listening())
            }
            Command::SetRole(leg, role) => self.with(leg, |leg| leg.detectors_mut().set_role(role)),
            Command::SetSensitive(leg, is_sensitive) => self.with(leg, |leg| {
                leg.detectors_mut().set_sensitive(is_sensitive, now)
            }),
            Command::Mute(leg, is_muted) => self.with(leg, |leg| leg.set_muted(is_muted)),
            Command::Deafen(leg, is_deaf) => self.with(leg, |leg| leg.set_deaf(is_deaf)),
            Command::SetUnheard(leg, others) => self.with(leg, |leg| leg.set_unheard(others)),
            Command::SetTrack(leg, sink) => self.with(leg, |leg| leg.set_track(sink)),
            Command::Record(leg, sink) => self.with(leg, |leg| {
                leg.transcoder_mut().recorders.set_room_sink(sink)
            }),
            Command::RecordLeg(leg, sink) => {
                self.with(leg, |leg| leg.transcoder_mut().recorders.add_leg_sink(sink))
            }
            Command::Close(leg) => self.close(leg, now),
            Command::Await(leg) => self.handover.awaits(leg),
            Command::Move(id, to) => {
                let leg = self.take(id);
                if let Some(sockets) = leg.as_ref().and_then(|leg| leg.sockets()) {
                    self.table.remove(sockets);
                }
                self.handover.hand_over(id, leg, to);
                // Without its last leg, the thread runs no slot to add these counts.
                self.counters.add(std::mem::take(&mut self.unreported));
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
        if let Some(&index) = self.index_by_leg.get(&leg) {
            self.with_index(index, act);
        }
    }

    fn with_index(&mut self, index: usize, act: impl FnOnce(&mut Leg)) {
        self.for_leg(index, |engine| {
            if let Some(leg) = &mut engine.legs[index] {
                act(leg);
            }
        });
    }

    fn change_port(&mut self, id: LegId, change: PortChange) {
        if let Some(&index) = self.index_by_leg.get(&id)
            && let Some(sockets) = self.legs[index].as_mut().and_then(|leg| leg.sockets_mut())
        {
            self.table.remove(sockets);
            sockets.change_port(change);
            self.table.insert(sockets, index);
        }
    }

    /// Relays the leg's audio to and from another node.
    fn attach(&mut self, id: LegId, end: RelayEnd, now: Instant) {
        let mut route = None;
        self.with(id, |leg| route = leg.attach(end, now));
        if let Some(route) = route {
            self.set_route(id, route);
        }
    }

    fn begin(&mut self, leg: Leg) {
        self.put(Box::new(leg));
        self.counters.legs.fetch_add(1, Ordering::Relaxed);
    }

    fn close(&mut self, id: LegId, now: Instant) {
        let Some(mut leg) = self.take(id) else {
            return;
        };
        let report = contain_panic(|| {
            leg.send_bye();
            self.unreported += leg.take_stats_delta();
            leg.summary()
        });
        let report = report.unwrap_or_default();
        self.counters.add(std::mem::take(&mut self.unreported));
        self.counters.legs.fetch_sub(1, Ordering::Relaxed);
        self.counters.lost.fetch_add(report.lost, Ordering::Relaxed);
        self.counters.dropped.add(DropReason::Late, report.late);
        let cookie = leg.cookie();
        let events = self.events_of(&leg);
        self.leave_port(&leg, now);
        // Frees the port before the event, so that a handler can reserve it.
        drop(leg);
        events.media_event(cookie, MediaEvent::Closed(report));
    }

    /// A port of its own outlives a leg. It remembers the peer, whose late packets must not reach the next call.
    fn leave_port(&mut self, leg: &Leg, now: Instant) {
        if let Some(sockets) = leg.sockets()
            && !sockets.is_shared()
        {
            let rtp = sockets.rtp();
            rtp.last_use().peer = Some((leg.peer_address(), now + self.config.quarantine));
            self.table.end(rtp.id(), leg.cookie(), now);
        }
    }

    /// The receiver of a leg's events.
    fn events_of(&self, leg: &Leg) -> Arc<dyn MediaEvents> {
        Arc::clone(leg.own_events().unwrap_or(&self.events))
    }

    /// Adds a leg, outside any mix.
    fn put(&mut self, mut leg: Box<Leg>) {
        let index = self.free.pop().unwrap_or_else(|| {
            self.legs.push(None);
            self.legs.len() - 1
        });
        leg.set_batch(&self.unsent);
        if let Some(sockets) = leg.sockets() {
            self.table.insert(sockets, index);
        }
        // The leg may come from a shard that was still dropping its backlog. Nothing else would end that here.
        if self.backlog_until.is_none() {
            leg.end_backlog();
        }
        self.index_by_leg.insert(leg.id(), index);
        // The index spreads the legs over the slots, so that their packets do not leave in one burst.
        self.slots[index % SLOTS].solos.push(index);
        self.legs[index] = Some(leg);
    }

    /// Removes a leg from its mix and from this shard.
    fn take(&mut self, id: LegId) -> Option<Box<Leg>> {
        self.set_route(id, Route::Alone);
        let index = self.index_by_leg.remove(&id)?;
        remove(&mut self.slots[index % SLOTS].solos, index);
        self.free.push(index);
        self.legs[index].take()
    }

    fn close_all(&mut self) {
        let all: Vec<LegId> = self.index_by_leg.keys().copied().collect();
        for leg in all {
            self.close(leg, Instant::now());
        }
        while self.ports.close_expired(Instant::now() + KEEP_TIME) {}
    }

    /// Changes where a leg's audio goes.
    fn set_route(&mut self, id: LegId, route: Route) {
        let Some(index) = self.index_by_leg.get(&id).copied() else {
            return;
        };
        let mix = route.mix();
        // Only mixes in their slots gain or lose members.
        self.wake_leg(index);
        if let Some(mix) = mix {
            self.wake_mix(mix, self.slot_due);
        }
        let Some(leg) = self.legs[index].as_mut() else {
            return;
        };
        let Some(old) = leg.replace_route(route) else {
            return;
        };
        if let Route::Relayed(link) = &old {
            leg.detach(link, Instant::now());
        }
        match old.mix() {
            None => remove(&mut self.slots[index % SLOTS].solos, index),
            Some(mix) => {
                let mixes = &mut self.slots[slot_of(mix, self.config.shards)].mixes;
                if let Some(members) = mixes.get_mut(&mix) {
                    members.retain(|other| *other != index);
                    if members.len() < MIN_PHONES {
                        self.mixer.forget(mix);
                    }
                    if members.is_empty() {
                        mixes.remove(&mix);
                    }
                }
            }
        }
        match mix {
            None => self.slots[index % SLOTS].solos.push(index),
            Some(mix) => self.slots[slot_of(mix, self.config.shards)]
                .mixes
                .entry(mix)
                .or_default()
                .push(index),
        }
    }

    /// Opens a leg's RTCP port when it is needed.
    fn open_rtcp(&mut self, index: usize, now: Instant) {
        if let Some(leg) = &mut self.legs[index]
            && leg.open_rtcp(&self.config, now)
            && let Some(sockets) = leg.sockets()
        {
            self.table.poll_rtcp(sockets);
        }
    }

    /// Processes 20 ms of every leg in a slot.
    fn run_slot(&mut self, slot: usize, now: Instant) {
        let ntp = ntp_now();
        self.wake_due_mixes(now);
        // Taken out for the duration, because the methods below borrow the whole engine.
        let Slot { solos, mixes } = std::mem::take(&mut self.slots[slot]);
        for index in &solos {
            self.for_leg(*index, |engine| {
                engine.tick(*index, ntp, now);
                if let Some(leg) = engine.legs[*index].as_mut() {
                    engine.mixer.solo(leg, now);
                }
            });
        }
        // The state of a leg leaves the cache between two frames. It is requested for several mixes at once, so that
        // the waits overlap.
        let mut waiting = mixes.iter();
        let mut idle = Vec::new();
        while waiting.len() > 0 {
            let next = waiting
                .clone()
                .take(PREFETCHED_MIXES)
                .map(|(_, members)| members.as_slice());
            next.clone().for_each(prefetch);
            self.prefetch(next.flatten().copied(), Work::Send);
            for (mix, members) in waiting.by_ref().take(PREFETCHED_MIXES) {
                for index in members {
                    self.for_leg(*index, |engine| engine.tick(*index, ntp, now));
                }
                self.for_mix(members, |engine| {
                    engine.run_mix(members, now);
                    engine.follow_speech(members);
                });
                idle.extend(self.idle_frames(members).map(|frames| (*mix, frames)));
            }
        }
        self.slots[slot] = Slot { solos, mixes };
        for (mix, frames) in idle {
            self.suspend_mix(mix, frames, now);
        }
        self.counters.add(std::mem::take(&mut self.unreported));
    }

    fn prefetch(&self, indexes: impl Iterator<Item = usize>, work: Work) {
        // Collected, because finding the legs costs as much as each of the passes over them.
        let mut legs = Vec::with_capacity(2 * PREFETCHED_MIXES);
        legs.extend(indexes.filter_map(|index| self.legs[index].as_deref()));
        prefetch_legs(&legs, work);
    }

    fn run_mix(&mut self, members: &[usize], now: Instant) {
        if let [only] = *members
            && let Some(leg) = self.legs[only].as_mut()
        {
            return self.mixer.run(&mut [leg], now);
        }
        if let [one, other] = *members
            && let Ok([Some(one), Some(other)]) = self.legs.get_disjoint_mut([one, other])
        {
            return self.mixer.run(&mut [one, other], now);
        }
        // `get_disjoint_mut` needs a constant number of indexes. Sorted ones can be split off the slice one by one.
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
        self.mixer.run(&mut legs, now);
        // Mixing takes long, and finished packets must not wait for further rooms.
        self.unsent.flush();
    }

    /// Tells the legs of a mix who has begun or ceased to speak.
    fn follow_speech(&mut self, members: &[usize]) {
        let mut mix = MixSpeech::default();
        for index in members {
            if let Some(leg) = &mut self.legs[*index]
                && let Some(speech) = leg.detectors_mut().speech()
            {
                mix.add(speech);
            }
        }
        let mut events = Vec::new();
        for index in members {
            let Some(leg) = &mut self.legs[*index] else {
                continue;
            };
            leg.detectors_mut()
                .tick_speech(&mix, |event| events.push(event));
            for event in events.drain(..) {
                leg.own_events()
                    .unwrap_or(&self.events)
                    .media_event(leg.cookie(), MediaEvent::Speech(event));
            }
        }
    }

    /// Handles the prompts, timeouts and reports of a leg.
    fn tick(&mut self, index: usize, ntp: u64, now: Instant) {
        self.open_rtcp(index, now);
        let Some(leg) = self.legs[index].as_mut() else {
            return;
        };
        if let Some(silence) = leg.silence(&self.config, now) {
            let event = MediaEvent::Silent(silence);
            self.events.media_event(leg.cookie(), event);
        }
        if let Some(is_flowing) = leg.poll_flow() {
            let event = MediaEvent::Flowing(is_flowing);
            self.events.media_event(leg.cookie(), event);
        }
        let has_lost_relay = leg.tick_relay(now);
        if has_lost_relay {
            leg.own_events()
                .unwrap_or(&self.events)
                .media_event(leg.cookie(), MediaEvent::RelayLost);
        }
        leg.tick_latch(now);
        let has_webrtc_failed = leg.tick_webrtc(now);
        if has_webrtc_failed {
            self.events
                .media_event(leg.cookie(), MediaEvent::WebRtcFailed);
        }
        if let Some(keys) = leg.take_dtls_keys() {
            self.events
                .media_event(leg.cookie(), MediaEvent::DtlsKeys(keys));
        }
        let has_sent_report = leg.report(ntp, now);
        if has_sent_report {
            self.reporting.push(leg.id());
        }
        if let Some(track) = leg.track_mut() {
            track.tick(now);
        }
        if leg.has_sinks() {
            self.fed_sinks.push(index);
        }
        leg.forks_mut().tick(now);
        self.unreported += leg.take_stats_delta();
        let has_sent_last_key = leg.dial();
        if has_sent_last_key {
            self.events.media_event(leg.cookie(), MediaEvent::Dialled);
        }
        if leg.take_speech_sent() {
            self.events
                .media_event(leg.cookie(), MediaEvent::SpeechSent);
        }
        let greeting = leg.poll_greeting(now);
        if greeting.has_beeped {
            self.events.media_event(leg.cookie(), MediaEvent::Beep);
        }
        if let Some(result) = greeting.answered_by {
            self.events
                .media_event(leg.cookie(), MediaEvent::AnsweredBy(result));
        }
        if let Some(digit) = leg.take_detected_key() {
            self.events
                .media_event(leg.cookie(), MediaEvent::DtmfDetected(digit));
        }
        leg.tick_listener(now);
        if leg.may_play()
            && let Some((payload, ended)) = leg.transcoder_mut().prompt()
        {
            leg.send_prompt(&payload);
            if let Some(event) = ended {
                self.events.media_event(leg.cookie(), event);
            }
        }
    }
}

/// Searches from the end, because most legs are outside a mix only for a moment.
fn remove(solos: &mut Vec<usize>, index: usize) {
    if let Some(at) = solos.iter().rposition(|other| *other == index) {
        solos.swap_remove(at);
    }
}

/// The remainder by `shards` has chosen the shard, so the quotient chooses the slot. Otherwise each of two or four shards
/// would use only some of its slots.
fn slot_of(mix: MixId, shards: usize) -> usize {
    let number = mix.0 / shards.max(1) as u64;
    usize::try_from(number % SLOTS as u64).expect("a remainder below 4 fits")
}
