//! A model of the gateway: it carries calls, sends re-INVITEs, and follows the outputs of the protocol.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use tandem_failover::{
    ADDRESS_CHECK_TIMEOUT, Advice, Approach, AudioCheck, AudioStep, Config, End, EndGuard,
    FloatingPort, LostCall, MovedAudio, Observation, Orphan, Ownership, PeerAudio, PortState,
    Process, Protocol, Saved,
};
use tandem_model::{AnchoredClock, CallId, ReasonCode, Timestamp};

use crate::calls::{Calls, Sbc, Source};
use crate::floating::FLOATING_IP;
use crate::network::{Network, region_name, region_of};

const SKIPPED_REQUESTS: u32 = 1_000;
const MAX_TRIED_EPOCHS: u32 = 256;
/// How long a re-INVITE or a probe is repeated.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(5);
/// The time between the answer to a probe and the re-INVITE.
const RETURN_TIMEOUT: Duration = Duration::from_secs(5);
const STALL_TIMEOUT: Duration = Duration::from_millis(500);
/// How long a call sends no audio while it is offered to another gateway.
const MAX_AUDIO_PAUSE: Duration = Duration::from_secs(1);
const BOT_TIMEOUT: Duration = Duration::from_secs(5);
const MEDIA_TIMEOUT: Duration = Duration::from_secs(15);

pub(crate) struct Gateway {
    process: Process,
    calls: BTreeMap<CallId, LiveCall>,
    /// The calls that have ended here, and have not moved away.
    ended: BTreeSet<CallId>,
    lease: Instant,
}

struct LiveCall {
    clock: AnchoredClock,
    source: Source,
    /// Whether the copy shows that the audio at the floating address has stopped.
    is_stalled: bool,
    state: SavedState,
    /// `None` once the peer has accepted this gateway.
    attempt: Option<Attempt>,
    heard_at: Instant,
    /// When the peer would last have accepted an OPTIONS.
    signalled_at: Instant,
    sends_from: Instant,
    audio_check: Option<AudioCheck>,
    reached_bot_at: Instant,
    guard: EndGuard,
    /// An end that has yet to pass the guard.
    ending: Option<ReasonCode>,
    /// Set while the call is offered to another gateway.
    frozen_until: Option<Instant>,
}

struct Attempt {
    /// `None` until the peer has answered a probe.
    invites_at: Option<Instant>,
    gives_up_at: Instant,
}

/// The saved state of a call.
#[derive(Clone, Copy)]
pub(crate) struct SavedState {
    pub(crate) sequence: u32,
    /// Counts the requests that have changed the call, such as a mute.
    pub(crate) changes: u32,
    started: Timestamp,
}

impl SavedState {
    /// `None` for an outline.
    pub(crate) fn read(octets: &[u8]) -> Option<Self> {
        let (sequence, rest) = octets.split_first_chunk()?;
        let (changes, started) = rest.split_first_chunk()?;
        Some(Self {
            sequence: u32::from_be_bytes(*sequence),
            changes: u32::from_be_bytes(*changes),
            started: read_time(started)?,
        })
    }

    pub(crate) fn skip(mut self, epochs: u32) -> Self {
        self.sequence += SKIPPED_REQUESTS * epochs;
        self
    }
}

fn read_time(octets: &[u8]) -> Option<Timestamp> {
    let unix_nanos = u64::from_be_bytes(octets.try_into().ok()?);
    Some(Timestamp { unix_nanos })
}

impl LiveCall {
    fn save(&self, id: &CallId, cx: &mut Context<'_>) {
        let octets = [self.state.sequence, self.state.changes].map(u32::to_be_bytes);
        let started = self.state.started.unix_nanos.to_be_bytes();
        let port = FloatingPort {
            address: (FLOATING_IP, 10_000).into(),
            local_ip: FLOATING_IP,
            state: if self.is_stalled {
                PortState::Stalled
            } else {
                PortState::Active
            },
        };
        let saved = Saved {
            state: [octets.as_flattened(), &started].concat().into(),
            clock: Some(self.clock),
            is_ringing: false,
            residency: cx.calls.get(id).residency.clone(),
            outline: started.to_vec().into(),
            floating_port: self.source.is_floating.then_some(port),
        };
        cx.protocol.save(id, saved);
    }
}

/// The world around a gateway.
pub(crate) struct Context<'a> {
    pub(crate) protocol: &'a mut Protocol,
    pub(crate) calls: &'a mut Calls,
    pub(crate) network: &'a Network,
    pub(crate) wall_clock: AnchoredClock,
    pub(crate) now: Instant,
}

impl Context<'_> {
    fn check_duration(&mut self, id: &CallId, started: Timestamp, clock: AnchoredClock) {
        let billed = clock.time_at(self.now).abs_diff(started);
        self.calls.get(id).check_duration(billed, self.now);
    }
}

impl Gateway {
    pub(crate) fn new(process: Process, now: Instant) -> Self {
        Self {
            process,
            calls: BTreeMap::new(),
            ended: BTreeSet::new(),
            lease: now,
        }
    }

    pub(crate) fn has(&self, id: &CallId) -> bool {
        self.calls.contains_key(id)
    }

    pub(crate) fn has_ended(&self, id: &CallId) -> bool {
        self.ended.contains(id)
    }

    /// Whether the peer of a call has accepted this gateway.
    pub(crate) fn carries(&self, id: &CallId) -> bool {
        let call = self.calls.get(id);
        call.is_some_and(|call| call.attempt.is_none())
    }

    /// The calls whose peers have yet to accept this gateway.
    pub(crate) fn attempts(&self) -> impl Iterator<Item = &CallId> {
        let calls = self.calls.iter();
        calls
            .filter(|(_, call)| call.attempt.is_some())
            .map(|(id, _)| id)
    }

    /// The calls that this gateway carries, each with whether it holds back an end.
    pub(crate) fn carried(&self) -> impl Iterator<Item = (&CallId, bool)> {
        let carried = self.calls.iter().filter(|(_, call)| call.attempt.is_none());
        carried.map(|(id, call)| (id, call.ending.is_some()))
    }

    pub(crate) fn answer(&mut self, id: &CallId, cx: &mut Context<'_>) {
        let state = SavedState {
            sequence: 1,
            changes: 0,
            started: cx.wall_clock.time_at(cx.now),
        };
        let source = self.source(cx.calls.get(id).is_floating);
        self.add(id, source, state, cx.wall_clock, None, cx);
        self.calls[id].save(id, cx);
    }

    pub(crate) fn resume(&mut self, orphan: &Orphan, cx: &mut Context<'_>) {
        let state = SavedState::read(&orphan.state).expect("state");
        let source = self.source(matches!(orphan.approach, Approach::AtAddress { .. }));
        let timeout = if source.is_floating {
            ADDRESS_CHECK_TIMEOUT
        } else {
            ATTEMPT_TIMEOUT
        };
        let attempt = Attempt {
            invites_at: (orphan.approach != Approach::ProbeFirst).then_some(cx.now),
            gives_up_at: cx.now + timeout,
        };
        self.add(
            &orphan.id,
            source,
            state.skip(orphan.take_overs),
            orphan.clock.unwrap_or(cx.wall_clock),
            Some(attempt),
            cx,
        );
    }

    pub(crate) fn report_lost(&self, call: &LostCall, cx: &mut Context<'_>) {
        if let Some(state) = SavedState::read(&call.saved.state) {
            let has_address = cx.network.holders.contains(&self.process.node);
            let source = self.source(has_address && call.saved.floating_port.is_some());
            send_bye(&call.id, source, state.skip(call.take_overs), cx);
        }
        if !call.is_reported {
            let started = read_time(&call.saved.outline).expect("an outline");
            cx.check_duration(&call.id, started, call.saved.clock.unwrap_or(cx.wall_clock));
            cx.calls.get(&call.id).reporters.push(self.process);
        }
    }

    pub(crate) fn advise(&mut self, id: &CallId, advice: Advice, cx: &mut Context<'_>) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        match (advice, &mut call.attempt) {
            (Advice::Withdraw | Advice::Abandon, Some(attempt)) => attempt.gives_up_at = cx.now,
            (
                Advice::Withdraw | Advice::Abandon | Advice::Uncontested | Advice::Address { .. },
                _,
            ) => {}
            (Advice::Return(_), _) => {
                call.source.is_floating = true;
                let peer = cx.calls.get(id);
                if call.source.reaches(peer.host, cx.network) {
                    peer.reinvite(call.source, call.state.sequence);
                }
                call.save(id, cx);
            }
            (Advice::Skip(epochs), _) => {
                call.state = call.state.skip(epochs);
                call.save(id, cx);
            }
        }
    }

    pub(crate) fn fence(&mut self, superseded: &[CallId], lease: Instant, cx: &mut Context<'_>) {
        self.lease = lease;
        for id in superseded {
            self.drop_call(id, cx);
        }
    }

    /// The peer's BYE has arrived.
    pub(crate) fn handle_bye(&mut self, id: &CallId, cx: &mut Context<'_>) {
        if self.has(id) {
            cx.protocol.confirm(id);
            self.end(id, cx);
        }
    }

    /// Holds back the end of a call, for as long as the gateway that it is offered to tries it.
    pub(crate) fn freeze(&mut self, id: &CallId, now: Instant) {
        let call = self.calls.get_mut(id).expect("a call");
        call.frozen_until = Some(now + ATTEMPT_TIMEOUT);
        call.sends_from = now + MAX_AUDIO_PAUSE;
    }

    pub(crate) fn is_frozen(&self, id: &CallId) -> bool {
        self.calls[id].frozen_until.is_some()
    }

    /// Changes a call for an API client, and returns the number of the change.
    pub(crate) fn change(&mut self, id: &CallId, cx: &mut Context<'_>) -> u32 {
        let call = self.calls.get_mut(id).expect("a call");
        call.state.changes += 1;
        call.save(id, cx);
        call.state.changes
    }

    /// Ends a call as soon as this gateway may.
    pub(crate) fn request_end(&mut self, id: &CallId, reason: ReasonCode) {
        if let Some(call) = self.calls.get_mut(id) {
            call.ending.get_or_insert(reason);
        }
    }

    /// Sends the re-INVITEs, and ends calls.
    pub(crate) fn advance(&mut self, cx: &mut Context<'_>) {
        if cx.now > self.lease {
            return;
        }
        for id in self.calls.keys().cloned().collect::<Vec<_>>() {
            if self.calls[&id].attempt.is_some() {
                self.try_call(&id, cx);
            } else if self.listen(&id, cx) {
                self.drop_call(&id, cx);
            } else {
                self.check_audio(&id, cx);
                self.end_if_allowed(&id, cx);
            }
        }
    }

    fn source(&self, is_floating: bool) -> Source {
        Source {
            process: self.process,
            is_floating,
        }
    }

    fn add(
        &mut self,
        id: &CallId,
        source: Source,
        state: SavedState,
        clock: AnchoredClock,
        attempt: Option<Attempt>,
        cx: &mut Context<'_>,
    ) {
        let peer = cx.calls.get(id);
        let region = region_name(region_of(self.process.node));
        assert!(
            peer.residency.allows(Some(&region)),
            "{id} is at {:?}",
            self.process
        );
        cx.check_duration(id, state.started, clock);
        let call = LiveCall {
            clock,
            source,
            is_stalled: false,
            state,
            attempt,
            heard_at: cx.now,
            signalled_at: cx.now,
            sends_from: cx.now,
            audio_check: None,
            reached_bot_at: cx.now,
            guard: EndGuard::default(),
            ending: None,
            frozen_until: None,
        };
        self.calls.insert(id.clone(), call);
    }

    fn try_call(&mut self, id: &CallId, cx: &mut Context<'_>) {
        let call = self.calls.get_mut(id).expect("a call");
        let attempt = call.attempt.as_mut().expect("an attempt");
        let peer = cx.calls.get(id);
        if cx.now < attempt.gives_up_at {
            let status = match attempt.invites_at {
                _ if !call.source.reaches(peer.host, cx.network) => None,
                // Every sign of the peer will do, whatever becomes of the re-INVITE.
                _ if call.source.is_floating => peer
                    .reinvite(call.source, call.state.sequence)
                    .map(|status| if status == 481 { status } else { 200 }),
                None => peer.request(call.source, call.state.sequence),
                Some(at) if cx.now >= at => peer.reinvite(call.source, call.state.sequence),
                Some(_) => None,
            };
            match status {
                None => return,
                Some(status) if attempt.invites_at.is_none() && status != 481 => {
                    attempt.invites_at = Some(cx.now + RETURN_TIMEOUT);
                    attempt.gives_up_at = cx.now + RETURN_TIMEOUT + ATTEMPT_TIMEOUT;
                    return;
                }
                Some(200) => {
                    call.attempt = None;
                    call.heard_at = cx.now;
                    call.signalled_at = cx.now;
                    call.reached_bot_at = cx.now;
                    let max_outage = Config::default().max_outage;
                    call.audio_check = (peer.sbc == Some(Sbc::Latches))
                        .then(|| AudioCheck::new(PeerAudio::Steady, max_outage, cx.now));
                    cx.protocol.confirm(id);
                    return call.save(id, cx);
                }
                Some(_) => cx.protocol.note_refusal(id),
            }
        }
        if cx.protocol.must_give_back(id) {
            cx.protocol.give_back(id);
            self.calls.remove(id);
        } else {
            send_bye(id, call.source, call.state, cx);
            self.end(id, cx);
        }
    }

    /// Follows the audio of the peer and the bot. Returns whether the peer has shown that it has moved.
    fn listen(&mut self, id: &CallId, cx: &mut Context<'_>) -> bool {
        let call = self.calls.get_mut(id).expect("a call");
        let peer = cx.calls.get(id);
        let is_reached = call.source.reaches(peer.host, cx.network);
        if is_reached && call.source.is_floating && peer.is_floating {
            peer.follows = self.process;
            peer.sends_to = Some(self.process);
        }
        if is_reached && cx.now >= call.sends_from {
            peer.sends_to.get_or_insert(self.process);
        }
        let gets_audio = peer.sends_to == Some(self.process) && peer.can_send_audio_to(call.source);
        if is_reached && !peer.is_over && gets_audio {
            call.heard_at = cx.now;
            cx.protocol.note_audio(id);
        }
        if is_reached && !peer.is_over && peer.follows == self.process {
            call.signalled_at = cx.now;
        }
        if is_reached || !peer.has_bot {
            call.reached_bot_at = cx.now;
        }
        if cx.now >= call.reached_bot_at + BOT_TIMEOUT {
            call.ending.get_or_insert(ReasonCode::StreamLost);
        }
        if cx.now >= call.heard_at.max(call.signalled_at) + MEDIA_TIMEOUT {
            call.ending.get_or_insert(ReasonCode::MediaTimeout);
        }
        let is_flowing = cx.now < call.heard_at + STALL_TIMEOUT;
        call.guard.handle_media(is_flowing);
        if call.source.is_floating && call.is_stalled == is_flowing {
            call.is_stalled = !is_flowing;
            call.save(id, cx);
        }
        if is_flowing || !is_reached {
            return false;
        }
        let ownership = cx.protocol.ownership(id, cx.now);
        let status = cx.calls.get(id).request(call.source, call.state.sequence);
        status.is_some_and(|status| call.guard.handle_probe(status, ownership))
    }

    /// Offers a call again whose audio has not followed its move, or ends it.
    fn check_audio(&mut self, id: &CallId, cx: &mut Context<'_>) {
        let call = self.calls.get_mut(id).expect("a call");
        let Some(check) = call
            .audio_check
            .as_mut()
            .filter(|_| call.frozen_until.is_none())
        else {
            return;
        };
        let observe = || Observation {
            is_flowing: cx.now < call.heard_at + STALL_TIMEOUT,
            is_on_hold: false,
            may_former_primary_send: cx.protocol.may_former_primary_send(id),
            may_be_replaced: cx.protocol.ownership(id, cx.now) != Ownership::Certain,
        };
        match check.poll_step(observe, cx.now) {
            Some(AudioStep::Offer) => {
                check.handle_offer_outcome(cx.now);
                let peer = cx.calls.get(id);
                if call.source.reaches(peer.host, cx.network) {
                    peer.reinvite(call.source, call.state.sequence);
                }
            }
            Some(AudioStep::Report) if check.verdict() == MovedAudio::Missing => {
                call.ending.get_or_insert(ReasonCode::AudioNotMoved);
            }
            Some(AudioStep::Report) | None => {}
        }
    }

    fn end_if_allowed(&mut self, id: &CallId, cx: &mut Context<'_>) {
        let call = self.calls.get_mut(id).expect("a call");
        if call.frozen_until.take_if(|at| cx.now >= *at).is_some() {
            cx.protocol.question(id, cx.now);
        }
        let Some(reason) = call.ending.filter(|_| call.frozen_until.is_none()) else {
            return;
        };
        let ownership = cx.protocol.ownership(id, cx.now);
        let may_end = match call.guard.held_for(cx.now) {
            None => !call.guard.hold(reason, ownership, cx.now),
            Some(_) => call.guard.may_end(ownership, cx.now),
        };
        if !may_end {
            return;
        }
        let mut state = call.state;
        if call.guard.take().is_some() && ownership == Ownership::InDoubt {
            state = state.skip(MAX_TRIED_EPOCHS);
        }
        send_bye(id, call.source, state, cx);
        self.end(id, cx);
    }

    fn drop_call(&mut self, id: &CallId, cx: &mut Context<'_>) {
        self.calls.remove(id);
        cx.protocol.end(id);
    }

    fn end(&mut self, id: &CallId, cx: &mut Context<'_>) {
        self.calls.remove(id);
        self.ended.insert(id.clone());
        cx.protocol.close_dialog(id, cx.now);
        if cx.protocol.end(id) == End::Report {
            cx.calls.get(id).reporters.push(self.process);
        }
    }
}

fn send_bye(id: &CallId, source: Source, state: SavedState, cx: &mut Context<'_>) {
    let peer = cx.calls.get(id);
    let node = source.process.node;
    // A BYE ends the call even if its response goes to another host.
    let has_address = !source.is_floating || cx.network.holders.contains(&node);
    if has_address && cx.network.connects(node, peer.host) {
        peer.bye(source, state.sequence + 1);
    }
}
