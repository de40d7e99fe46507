use std::time::{Duration, Instant};

use tandem_rtp_proto::sdp::Direction;

use crate::config::MediaConfig;

/// After this many frames of 20 ms without RTP, the peer's audio counts as stalled.
const STALL_FRAMES: u8 = 25;
/// A forwarded pair without audio is sent continuous silence from this many frames after the answer on.
const FRAMES_BEFORE_SILENCE: u8 = 25;

/// Measures the peer's silence and schedules RTCP reports.
pub(super) struct Clock {
    /// The start of the current silence; `None` before the call is answered.
    silent_since: Option<Instant>,
    /// Whether the peer has sent anything since the last session description.
    has_received: bool,
    /// A silence was reported and has not ended.
    is_silent: bool,
    /// A reported silence has ended, but its end has not been reported yet.
    is_back: bool,
    /// Counts down from `STALL_FRAMES` after each RTP packet.
    frames_until_stall: u8,
    /// Counts down from `FRAMES_BEFORE_SILENCE` after the answer.
    frames_until_silence: u8,
    /// The last result of [`Self::poll_flow`].
    is_flowing: bool,
    media_timeout: Duration,
    pub(super) report_at: Instant,
}

impl Clock {
    /// A stopped clock. A timeout of `None` or zero means the default.
    pub(super) fn new(
        media_timeout: Option<Duration>,
        defaults: &MediaConfig,
        report_at: Instant,
    ) -> Self {
        let own = media_timeout.filter(|time| !time.is_zero());
        Self {
            silent_since: None,
            has_received: false,
            is_silent: false,
            is_back: false,
            frames_until_stall: 0,
            frames_until_silence: FRAMES_BEFORE_SILENCE,
            is_flowing: false,
            media_timeout: own.unwrap_or(defaults.media_timeout),
            report_at,
        }
    }

    /// For a caller on another node. This clock reports no silence, because that node measures it.
    pub(super) fn of_relayed(now: Instant) -> Self {
        Self {
            silent_since: None,
            has_received: false,
            is_silent: false,
            is_back: false,
            frames_until_stall: 0,
            frames_until_silence: FRAMES_BEFORE_SILENCE,
            is_flowing: false,
            media_timeout: Duration::MAX,
            report_at: now,
        }
    }

    /// Starts measuring silence when the call is answered.
    pub(super) fn start(&mut self, now: Instant) {
        self.silent_since.get_or_insert(now);
    }

    /// Whether the call is answered.
    pub(super) fn is_started(&self) -> bool {
        self.silent_since.is_some()
    }

    /// Notes RTP, RTCP or a keep-alive from the peer.
    pub(super) fn mark_received(&mut self, now: Instant) {
        self.silent_since = self.silent_since.map(|since| since.max(now));
        self.has_received = true;
        self.is_back |= std::mem::take(&mut self.is_silent);
    }

    /// Notes RTP from the peer.
    pub(super) fn mark_rtp(&mut self, now: Instant) {
        self.frames_until_stall = STALL_FRAMES;
        self.mark_received(now);
    }

    /// Whether RTP arrives; `None` if that has not changed since the last poll. Poll once for each frame of 20 ms.
    pub(super) fn poll_flow(&mut self) -> Option<bool> {
        self.count_frames(1);
        let is_flowing = self.frames_until_stall > 0;
        (std::mem::replace(&mut self.is_flowing, is_flowing) != is_flowing).then_some(is_flowing)
    }

    /// Notes that frames of 20 ms have passed.
    pub(super) fn count_frames(&mut self, frames: u8) {
        self.frames_until_stall = self.frames_until_stall.saturating_sub(frames);
        if self.is_started() {
            self.frames_until_silence = self.frames_until_silence.saturating_sub(frames);
        }
    }

    /// The rest of the first half second after the answer, in frames; `None` before and after it.
    pub(super) fn frames_until_silence(&self) -> Option<u8> {
        Some(self.frames_until_silence).filter(|frames| *frames > 0 && self.is_started())
    }

    /// Restarts the timeout after a new session description.
    pub(super) fn renew(&mut self, now: Instant) {
        self.has_received = false;
        self.silent_since = self.silent_since.map(|_| now);
    }

    /// Leaves a pause of this process out of the silence. A host that is frozen or migrated may get no packets meanwhile.
    pub(super) fn skip_pause(&mut self, pause: Duration, now: Instant) {
        self.silent_since = self.silent_since.map(|since| now.min(since + pause));
    }

    /// Whether the peer has sent something after a reported silence. Returns `true` once.
    pub(super) fn take_return(&mut self) -> bool {
        std::mem::take(&mut self.is_back)
    }

    /// Whether the peer has been silent for a third of the initial timeout, so that it may be sending RTCP only.
    pub(super) fn awaits_reports(&self, config: &MediaConfig, now: Instant) -> bool {
        let is_long = |since| now.saturating_duration_since(since) >= config.initial_timeout / 3;
        !self.has_received && self.silent_since.is_some_and(is_long)
    }

    /// The length of a silence that has reached its timeout. Measurement then restarts, so that a lasting silence is
    /// reported repeatedly.
    pub(super) fn silence(
        &mut self,
        direction: Direction,
        config: &MediaConfig,
        now: Instant,
    ) -> Option<Duration> {
        let limit = match direction {
            Direction::SendRecv if self.has_received => self.media_timeout,
            Direction::SendRecv => config.initial_timeout,
            // During hold, neither side has to send (RFC 3264 §8.4).
            Direction::SendOnly | Direction::RecvOnly | Direction::Inactive => config.hold_timeout,
        };
        let since = self.silent_since?;
        if now.saturating_duration_since(since) < limit {
            return None;
        }
        self.silent_since = Some(now);
        self.is_silent = true;
        Some(limit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn started() -> (Clock, MediaConfig, Instant) {
        let config = MediaConfig::default();
        let now = Instant::now();
        let mut clock = Clock::new(None, &config, now);
        clock.start(now);
        (clock, config, now)
    }

    /// The seconds until `end` at which a silence is reported, with its length.
    fn silences(
        clock: &mut Clock,
        direction: Direction,
        (start, end): (Instant, u32),
    ) -> Vec<(u32, u64)> {
        let config = MediaConfig::default();
        let silence = |at| Some((at, clock.silence(direction, &config, start + SECOND * at)?));
        let reported = (0..=end).filter_map(silence);
        reported
            .map(|(at, length)| (at, length.as_secs()))
            .collect()
    }

    #[test]
    fn only_rtp_counts_as_flowing() {
        let (mut clock, _, now) = started();
        clock.mark_received(now);
        assert_eq!(clock.poll_flow(), None);
        clock.mark_rtp(now);
        let changes: Vec<_> = (1..100)
            .filter_map(|frame| Some((frame, clock.poll_flow()?)))
            .collect();
        assert_eq!(changes, [(1, true), (25, false)]);
    }

    #[test]
    fn pause_of_the_process_is_no_silence() {
        let (mut clock, _, now) = started();
        clock.skip_pause(SECOND * 20, now + SECOND * 25);
        let reported = silences(&mut clock, Direction::SendRecv, (now, 65));
        assert_eq!(reported, [(50, 30)]);
    }

    #[test]
    fn silence_is_reported_repeatedly() {
        let (mut clock, _, now) = started();
        let reported = silences(&mut clock, Direction::SendRecv, (now, 65));
        assert_eq!(reported, [(30, 30), (60, 30)]);
        clock.mark_received(now + SECOND * 66);
        assert!(clock.take_return() && !clock.take_return());
        let later = now + SECOND * 66;
        let reported = silences(&mut clock, Direction::SendRecv, (later, 31));
        assert_eq!(reported, [(15, 15), (30, 15)]);
    }

    #[test]
    fn hold_has_its_own_limit() {
        for direction in [
            Direction::SendOnly,
            Direction::RecvOnly,
            Direction::Inactive,
        ] {
            let (mut clock, _, now) = started();
            clock.mark_received(now);
            assert_eq!(silences(&mut clock, direction, (now, 599)), []);
            assert_eq!(silences(&mut clock, direction, (now, 600)), [(600, 600)]);
            // The call is resumed, which restarts the timeout.
            let resumed = now + SECOND * 700;
            clock.renew(resumed);
            let reported = silences(&mut clock, Direction::SendRecv, (resumed, 31));
            assert_eq!(reported, [(30, 30)]);
        }
    }

    #[test]
    fn reports_are_awaited_from_peer_without_media() {
        let (mut clock, config, now) = started();
        assert!(!clock.awaits_reports(&config, now + SECOND * 9));
        assert!(clock.awaits_reports(&config, now + SECOND * 10));
        clock.mark_received(now);
        assert!(!clock.awaits_reports(&config, now + SECOND * 10));
    }
}
