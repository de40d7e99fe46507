//! Finds out whether the audio of a call has followed its move, and repairs the move if not.
//!
//! A 200 only shows that the peer's signalling has moved. Many SBCs *latch*: they send to the source of the packets that
//! they receive after an SDP, whatever address that has. If the former gateway is still sending then, the caller is never
//! heard again. An offer from a new port makes such a peer latch anew.
//!
//! The former gateway keeps a [`MediaHistory`], whose summary travels with the call's copy. The new gateway runs an
//! [`AudioCheck`] with it.

use std::time::{Duration, Instant};

/// The wait for audio after the move, and after each further offer.
const WAITS: [Duration; 4] = [
    Duration::from_secs(1),
    Duration::from_secs(1),
    Duration::from_secs(2),
    Duration::from_secs(4),
];
/// How often the audio is examined while the former gateway is out of reach.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The same after the verdict. A host without power stays out of reach for as long as the call lasts.
const IDLE_INTERVAL: Duration = Duration::from_secs(4);
/// How long audio must last while the former gateway may be sending too. rtpengine follows every source for 3 s after an
/// SDP, and only then settles on one.
const SETTLE_TIME: Duration = Duration::from_secs(4);
/// After this many pauses the history no longer changes, so that a peer with silence suppression does not cause a new
/// copy of its call with every sentence.
const MAX_PAUSES: u8 = 3;
/// After this much audio without a pause, the few pauses before it count as faults of the network.
const STEADY_TIME: Duration = Duration::from_secs(10);
/// Audio whose stop is noticed sooner than this after its start was only a burst, with which a silent peer opens its NAT.
const MAX_BURST: Duration = Duration::from_secs(1);

/// The audio that a peer was sending when its call was saved.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum PeerAudio {
    /// It has sent none, or the call is on hold.
    #[default]
    Absent,
    /// It has sent audio, and has stopped.
    Paused,
    /// It sends with pauses, so its silence proves nothing.
    Intermittent,
    /// It has not paused lately, and hardly ever before.
    Steady,
}

/// The RTP that the peer of a call has sent so far.
#[derive(Default)]
pub struct MediaHistory {
    has_flowed: bool,
    flowing_since: Option<Instant>,
    pauses: u8,
    has_paused_lately: bool,
    /// Present while the audio flows after a recent pause.
    steady_at: Option<Instant>,
}

impl MediaHistory {
    /// The history at the new gateway of a call.
    #[must_use]
    pub fn resumed(before: PeerAudio) -> Self {
        let has_paused_lately = matches!(before, PeerAudio::Paused | PeerAudio::Intermittent);
        Self {
            has_flowed: before != PeerAudio::Absent,
            pauses: u8::from(has_paused_lately),
            has_paused_lately,
            ..Self::default()
        }
    }

    /// Notes that RTP has begun to arrive, or has stopped for half a second. `is_expected` is false if a stop has another
    /// cause than the peer, such as a hold or a move.
    pub fn handle_media(&mut self, is_flowing: bool, is_expected: bool, now: Instant) {
        if self.is_flowing() && !is_flowing && is_expected {
            self.pauses = self.pauses.saturating_add(1);
            self.has_paused_lately = true;
        }
        self.has_flowed |= is_flowing;
        self.flowing_since = is_flowing.then(|| self.flowing_since.unwrap_or(now));
        let may_steady = is_flowing && self.has_paused_lately && self.pauses < MAX_PAUSES;
        self.steady_at = may_steady.then(|| now + STEADY_TIME);
    }

    /// When [`Self::handle_timeout`] must run next.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.steady_at
    }

    /// Forgets a pause that lies long enough in the past. Returns whether the summary has changed.
    pub fn handle_timeout(&mut self, now: Instant) -> bool {
        let is_steady = self.steady_at.take_if(|at| now >= *at).is_some();
        self.has_paused_lately &= !is_steady;
        is_steady
    }

    /// Whether RTP has arrived within the last half second.
    #[must_use]
    pub fn is_flowing(&self) -> bool {
        self.flowing_since.is_some()
    }

    /// Whether a stop of the audio at this time would hint at a fault, and not at a quiet caller.
    #[must_use]
    pub fn is_reliable(&self, now: Instant) -> bool {
        self.peer_audio() == PeerAudio::Steady
            && self
                .flowing_since
                .is_some_and(|since| now >= since + MAX_BURST)
    }

    /// The summary for a call that is not on hold.
    #[must_use]
    pub fn peer_audio(&self) -> PeerAudio {
        match self.pauses {
            _ if !self.has_flowed => PeerAudio::Absent,
            MAX_PAUSES.. => PeerAudio::Intermittent,
            _ if !self.is_flowing() => PeerAudio::Paused,
            _ if self.has_paused_lately => PeerAudio::Intermittent,
            _ => PeerAudio::Steady,
        }
    }
}

/// Whether the peer's audio has followed the last move of its call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MovedAudio {
    /// The check goes on.
    Awaited,
    /// The audio arrives.
    Arrived {
        /// The number of further offers that it took.
        offers: u8,
    },
    /// The call is on hold, or its peer may have nothing to send.
    NotExpected,
    /// The audio was steady before the move, and no offer has brought it back.
    Missing,
}

/// The state of a call at one moment.
#[derive(Clone, Copy, Debug)]
pub struct Observation {
    /// See [`MediaHistory::is_flowing`].
    pub is_flowing: bool,
    /// Whether the agreed stream is not `sendrecv`.
    pub is_on_hold: bool,
    /// See [`Protocol::may_former_primary_send`](crate::Protocol::may_former_primary_send).
    pub may_former_primary_send: bool,
    /// Whether yet another gateway may have taken the call over. An offer could take the audio away from that one.
    pub may_be_replaced: bool,
}

/// The next action for an [`AudioCheck`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AudioStep {
    /// Send an offer from a new port, and call [`AudioCheck::handle_offer_outcome`] when it has its outcome.
    Offer,
    /// [`AudioCheck::verdict`] is final. This comes once.
    Report,
}

/// Watches the audio of one call, from its move until no former gateway can draw that audio away.
pub struct AudioCheck {
    before: PeerAudio,
    verdict: MovedAudio,
    /// `None` while an offer is pending, and when the check is over.
    due_at: Option<Instant>,
    offers: u8,
    /// The offers since the move, or since the former gateway has stopped. Indexes [`WAITS`].
    offers_in_round: usize,
    flowing_since: Option<Instant>,
    /// The number of offers after which audio first arrived, unless a former gateway could still draw it away then.
    heard_after: Option<u8>,
    partition: Partition,
    /// Whether the call may return to a floating address.
    awaits_address: bool,
    /// A call without audio waits no longer for a partition to heal, or for its address.
    gives_up_at: Instant,
}

/// Whether this gateway reaches all others that may have the call.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Partition {
    None,
    Lasting,
    Healed,
}

impl AudioCheck {
    /// Begins when the peer has accepted the move. A call without audio waits at most `max_outage` for its former gateway
    /// to learn of that.
    #[must_use]
    pub fn new(before: PeerAudio, max_outage: Duration, now: Instant) -> Self {
        let wait = match before {
            PeerAudio::Absent => Duration::ZERO,
            PeerAudio::Paused | PeerAudio::Intermittent | PeerAudio::Steady => WAITS[0],
        };
        Self {
            before,
            verdict: MovedAudio::Awaited,
            due_at: Some(now + wait),
            offers: 0,
            offers_in_round: 0,
            flowing_since: None,
            heard_after: None,
            partition: Partition::None,
            awaits_address: false,
            gives_up_at: now + max_outage,
        }
    }

    /// The result so far.
    #[must_use]
    pub fn verdict(&self) -> MovedAudio {
        self.verdict
    }

    /// The audio from before the move, while the verdict is open. A copy must say this, because the call may move again.
    #[must_use]
    pub fn awaited(&self) -> Option<PeerAudio> {
        (self.verdict == MovedAudio::Awaited).then_some(self.before)
    }

    /// When [`Self::poll_step`] must run next.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.due_at
    }

    /// Notes that RTP has begun to arrive. It may stop again before the next observation, as when the caller mutes the phone.
    pub fn handle_audio(&mut self) {
        if self.partition != Partition::Lasting {
            self.heard_after.get_or_insert(self.offers);
        }
    }

    /// Notes that the former gateway may have sent audio after the peer accepted the move, and has stopped by now.
    pub fn handle_overlap(&mut self) {
        self.partition = Partition::Healed;
    }

    /// Lets a call without audio wait for the floating address that it has left, at most for `max_outage`.
    pub fn await_address(&mut self) {
        self.awaits_address = true;
    }

    /// The offer has been accepted or refused, has got no response, or could not be sent.
    pub fn handle_offer_outcome(&mut self, now: Instant) {
        self.due_at = Some(now + WAITS[self.offers_in_round]);
    }

    /// The action that is due. `observe` only runs if the audio must be examined now.
    pub fn poll_step(
        &mut self,
        observe: impl FnOnce() -> Observation,
        now: Instant,
    ) -> Option<AudioStep> {
        self.due_at.take_if(|at| now >= *at)?;
        if self.before == PeerAudio::Absent {
            return self.conclude(MovedAudio::NotExpected);
        }
        let seen = observe();
        if seen.may_former_primary_send || seen.may_be_replaced {
            self.partition = Partition::Lasting;
            self.heard_after = None;
            let interval = self.awaited().map_or(IDLE_INTERVAL, |_| POLL_INTERVAL);
            self.due_at = Some(now + interval);
        } else if self.partition == Partition::Lasting {
            // The former gateway stops about now. Only the audio after that counts, and offers have a new chance.
            self.partition = Partition::Healed;
            self.offers_in_round = 0;
            self.due_at = Some(now + POLL_INTERVAL);
            return None;
        }
        if seen.is_on_hold {
            return self.conclude(MovedAudio::NotExpected);
        }
        if seen.is_flowing {
            let since = *self.flowing_since.get_or_insert(now);
            if seen.may_former_primary_send && now < since + SETTLE_TIME {
                return None;
            }
            let offers = self.offers;
            return self.conclude(MovedAudio::Arrived { offers });
        }
        self.flowing_since = None;
        self.handle_silence(!seen.may_be_replaced, now)
    }

    /// Concludes the check of a call that ends or moves on, and returns whether its verdict was still open.
    pub fn finish(&mut self, is_flowing: bool) -> bool {
        let offers = self.offers;
        let verdict = match self.before {
            _ if is_flowing || self.heard_after.is_some() => MovedAudio::Arrived { offers },
            // The caller has given up before the check has.
            PeerAudio::Steady if offers > 0 => MovedAudio::Missing,
            PeerAudio::Absent | PeerAudio::Paused | PeerAudio::Intermittent | PeerAudio::Steady => {
                MovedAudio::NotExpected
            }
        };
        self.due_at = None;
        self.conclude(verdict).is_some()
    }

    fn handle_silence(&mut self, may_offer: bool, now: Instant) -> Option<AudioStep> {
        let is_open = self.verdict == MovedAudio::Awaited && self.before != PeerAudio::Paused;
        // A peer sends a few packets to the address in the SDP before it latches onto another one. So a burst only
        // counts for a peer that may be silent by itself, and that has had no second source.
        let may_have_latched = self.heard_after.is_none()
            || self.before == PeerAudio::Steady
            || self.partition == Partition::Healed;
        // Nothing tells whether a peer that may be silent by itself has latched onto the former gateway. So it gets one offer
        // when that has stopped.
        let max_offers = if is_open && may_have_latched {
            WAITS.len() - 1
        } else {
            usize::from(is_open || self.partition == Partition::Healed)
        };
        if may_offer && self.offers_in_round < max_offers {
            self.offers_in_round += 1;
            self.offers = self.offers.saturating_add(1);
            self.due_at = None;
            return Some(AudioStep::Offer);
        }
        if let Some(offers) = self.heard_after {
            return self.conclude(MovedAudio::Arrived { offers });
        }
        let may_heal = self.partition == Partition::Lasting && now < self.gives_up_at;
        match self.before {
            PeerAudio::Steady if may_heal => None,
            PeerAudio::Steady if self.awaits_address && now < self.gives_up_at => {
                self.due_at = Some(now + POLL_INTERVAL);
                None
            }
            PeerAudio::Steady => self.conclude(MovedAudio::Missing),
            PeerAudio::Absent | PeerAudio::Paused | PeerAudio::Intermittent => {
                self.conclude(MovedAudio::NotExpected)
            }
        }
    }

    /// Only the first verdict counts.
    fn conclude(&mut self, verdict: MovedAudio) -> Option<AudioStep> {
        if self.verdict != MovedAudio::Awaited {
            return None;
        }
        self.verdict = verdict;
        Some(AudioStep::Report)
    }
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use super::AudioStep::{Offer, Report};
    use super::MovedAudio::{Arrived, Missing, NotExpected};
    use super::PeerAudio::{Absent, Intermittent, Paused, Steady};
    use super::*;

    const NEVER: Range<u64> = 0..0;
    const ALWAYS: Range<u64> = 0..u64::MAX;

    /// The steps of a check with their seconds, and its verdict. Audio flows within `flows`, and the former gateway is out
    /// of reach until `heals_at`.
    fn run(
        before: PeerAudio,
        flows: Range<u64>,
        heals_at: u64,
    ) -> (Vec<(u64, AudioStep)>, MovedAudio) {
        let start = Instant::now();
        let mut check = AudioCheck::new(before, Duration::from_secs(60), start);
        let mut steps = Vec::new();
        while let Some(now) = check.poll_timeout() {
            let second = (now - start).as_secs();
            let observe = || Observation {
                is_flowing: flows.contains(&second),
                is_on_hold: false,
                may_former_primary_send: second < heals_at,
                may_be_replaced: false,
            };
            let step = check.poll_step(observe, now);
            if step == Some(Offer) {
                check.handle_offer_outcome(now);
            }
            steps.extend(step.map(|step| (second, step)));
        }
        (steps, check.verdict())
    }

    #[test]
    fn audio_that_follows_needs_no_offer() {
        let expected = (vec![(1, Report)], Arrived { offers: 0 });
        assert_eq!(run(Steady, ALWAYS, 0), expected);
    }

    #[test]
    fn offer_brings_the_audio_back() {
        let expected = (vec![(1, Offer), (2, Report)], Arrived { offers: 1 });
        assert_eq!(run(Steady, 2..99, 0), expected);
    }

    #[test]
    fn only_steady_audio_can_be_missing() {
        let offers = vec![(1, Offer), (2, Offer), (4, Offer), (8, Report)];
        assert_eq!(run(Steady, NEVER, 0), (offers.clone(), Missing));
        assert_eq!(run(Intermittent, NEVER, 0), (offers, NotExpected));
        assert_eq!(run(Paused, NEVER, 0), (vec![(1, Report)], NotExpected));
        assert_eq!(run(Absent, NEVER, 20), (vec![(0, Report)], NotExpected));
    }

    #[test]
    fn audio_must_last_while_the_former_gateway_may_send() {
        assert_eq!(run(Steady, ALWAYS, 20).0, [(5, Report)]);
        assert_eq!(run(Steady, 0..4, 20).0[0], (4, Offer));
    }

    #[test]
    fn healed_partition_brings_further_offers() {
        let (steps, verdict) = run(Steady, 22..99, 20);
        assert_eq!(steps[3..], [(21, Offer), (22, Report)]);
        assert_eq!(verdict, Arrived { offers: 4 });
    }

    #[test]
    fn lasting_partition_is_given_up() {
        let (steps, verdict) = run(Steady, NEVER, 90);
        assert_eq!(steps[3], (60, Report));
        assert_eq!(verdict, Missing);
    }

    #[test]
    fn later_silence_is_no_failure() {
        let expected = (vec![(5, Report), (23, Offer)], Arrived { offers: 0 });
        assert_eq!(run(Steady, 0..10, 20), expected);
        assert_eq!(run(Paused, NEVER, 20).0, [(1, Report), (23, Offer)]);
    }

    fn silence() -> Observation {
        Observation {
            is_flowing: false,
            is_on_hold: false,
            may_former_primary_send: false,
            may_be_replaced: false,
        }
    }

    /// The steps of a check that never observes audio, after `prepare` has run.
    fn silent_steps(
        before: PeerAudio,
        prepare: fn(&mut AudioCheck),
    ) -> (Vec<AudioStep>, MovedAudio) {
        let mut check = AudioCheck::new(before, Duration::from_secs(60), Instant::now());
        prepare(&mut check);
        let mut steps = Vec::new();
        while let Some(now) = check.poll_timeout() {
            steps.extend(check.poll_step(silence, now));
            if steps.last() == Some(&Offer) {
                check.handle_offer_outcome(now);
            }
        }
        (steps, check.verdict())
    }

    #[test]
    fn deaf_call_waits_for_its_address_until_max_outage() {
        let start = Instant::now();
        let max_outage = Duration::from_secs(60);
        let mut check = AudioCheck::new(Steady, max_outage, start);
        check.await_address();
        let mut last = start;
        while let Some(now) = check.poll_timeout() {
            if check.poll_step(silence, now) == Some(Offer) {
                check.handle_offer_outcome(now);
            }
            last = now;
        }
        assert_eq!((check.verdict(), last - start), (Missing, max_outage));
    }

    #[test]
    fn steady_caller_who_is_heard_only_briefly_gets_all_offers_and_stays() {
        let expected = (vec![Offer, Offer, Offer, Report], Arrived { offers: 0 });
        assert_eq!(silent_steps(Steady, AudioCheck::handle_audio), expected);
    }

    #[test]
    fn caller_with_pauses_who_is_heard_gets_all_offers_only_after_an_overlap() {
        let offers = |prepare| silent_steps(Intermittent, prepare).0.len() - 1;
        assert_eq!(offers(AudioCheck::handle_audio), 1);
        let heard_in_overlap = |check: &mut AudioCheck| {
            check.handle_audio();
            check.handle_overlap();
        };
        assert_eq!(silent_steps(Intermittent, heard_in_overlap).0.len() - 1, 3);
    }

    #[test]
    fn paused_peer_gets_an_offer_after_an_overlap() {
        let expected = (vec![Offer, Report], NotExpected);
        assert_eq!(silent_steps(Paused, AudioCheck::handle_overlap), expected);
    }

    /// The first step of a check whose steady audio has not arrived, and the verdict after it.
    fn first_step(is_on_hold: bool, may_be_replaced: bool) -> (Option<AudioStep>, MovedAudio) {
        let now = Instant::now();
        let mut check = AudioCheck::new(Steady, Duration::from_secs(60), now);
        let observe = || Observation {
            is_flowing: false,
            is_on_hold,
            may_former_primary_send: false,
            may_be_replaced,
        };
        (check.poll_step(observe, now + WAITS[0]), check.verdict())
    }

    #[test]
    fn hold_is_no_failure() {
        assert_eq!(first_step(true, false), (Some(Report), NotExpected));
    }

    #[test]
    fn gateway_that_may_be_replaced_makes_no_offer() {
        assert_eq!(first_step(false, true), (None, MovedAudio::Awaited));
    }

    #[test]
    fn rare_gaps_are_forgotten() {
        let now = Instant::now();
        let mut history = MediaHistory::default();
        history.handle_media(true, true, now);
        for expected in [Steady, Steady, Intermittent] {
            history.handle_media(false, true, now);
            history.handle_media(true, true, now);
            assert!(!history.handle_timeout(now + STEADY_TIME / 2));
            assert_eq!(history.peer_audio(), Intermittent);
            history.handle_timeout(now + STEADY_TIME);
            assert_eq!(history.peer_audio(), expected);
        }
    }

    #[test]
    fn bursts_and_audio_with_pauses_are_not_reliable() {
        let now = Instant::now();
        let mut history = MediaHistory::default();
        history.handle_media(true, true, now);
        assert!(!history.is_reliable(now + MAX_BURST / 2));
        assert!(history.is_reliable(now + MAX_BURST));
        history.handle_media(false, true, now + MAX_BURST);
        history.handle_media(true, true, now + MAX_BURST);
        assert!(!history.is_reliable(now + 3 * MAX_BURST));
    }

    #[test]
    fn history_settles_after_a_few_pauses() {
        let mut history = MediaHistory::default();
        assert_eq!(history.peer_audio(), Absent);
        let mut after = |is_flowing, is_expected| {
            history.handle_media(is_flowing, is_expected, Instant::now());
            history.peer_audio()
        };
        assert_eq!(after(true, true), Steady);
        assert_eq!([after(false, false), after(true, true)], [Paused, Steady]);
        let changes = [false, true, false, true, false, true].map(|flows| after(flows, true));
        let settled = Intermittent;
        assert_eq!(
            changes,
            [Paused, settled, Paused, settled, settled, settled]
        );
    }
}
