//! DTMF from the peer.

use std::time::{Duration, Instant};

use tandem_limits::{Rate, TokenBucket};

/// A key that is detected in the audio and signalled within this time counts once. INFO may follow only when the key is
/// released.
const DUPLICATE_WINDOW: Duration = Duration::from_secs(2);
/// The keys of a call. A dialler sends at most 12 a second (ITU-T Q.24), but each key costs a webhook and a message to every
/// participant.
const KEY_RATE: Rate = Rate::per_second(20, 40);

/// How DTMF arrives from the peer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum DtmfSource {
    /// As RFC 4733 events.
    Events,
    /// By INFO.
    Info,
    /// As tones detected in the audio.
    Tone,
}

/// The most time from the beginning of a tone until the call learns of its key.
const TONE_DELAY: Duration = Duration::from_millis(200);

/// DTMF of one call. Counts a key once, even if the peer sends it in two ways.
///
/// It is not saved: the next key shows again how the peer sends them.
#[derive(Default, Debug)]
pub(crate) struct DtmfFilter {
    /// How the first signalled key arrived.
    source: Option<DtmfSource>,
    /// The last key that was detected in the audio.
    heard: Option<(char, Instant)>,
    presses: TokenBucket,
    /// When the last sensitive input has ended.
    sensitive_until: Option<Instant>,
}

impl DtmfFilter {
    /// Whether this is a new key press, within the call's rate.
    pub(crate) fn register_press(&mut self, source: DtmfSource, key: char, now: Instant) -> bool {
        self.is_new(source, key, now) && self.presses.take(KEY_RATE, now)
    }

    pub(crate) fn end_sensitive_input(&mut self, now: Instant) {
        self.sensitive_until = Some(now);
    }

    /// Whether a key that arrives now may have been pressed during a sensitive input that has ended.
    pub(crate) fn is_left_from_sensitive_input(&self, source: DtmfSource, now: Instant) -> bool {
        source == DtmfSource::Tone
            && self
                .sensitive_until
                .is_some_and(|end| now < end + TONE_DELAY)
    }

    /// Once the peer has signalled a key, only keys that arrive in the same way count.
    /// Tones stop counting then, because a voice may be mistaken for a key and must not displace the signalled ones.
    fn is_new(&mut self, source: DtmfSource, key: char, now: Instant) -> bool {
        if source == DtmfSource::Tone {
            let is_new = self.source.is_none();
            self.heard = is_new.then_some((key, now));
            return is_new;
        }
        let first = *self.source.get_or_insert(source);
        let heard = self.heard.take();
        let is_same = heard.is_some_and(|(heard, at)| {
            heard == key && now.saturating_duration_since(at) <= DUPLICATE_WINDOW
        });
        first == source && !is_same
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_of_a_call_have_a_rate() {
        let mut keys = DtmfFilter::default();
        let start = Instant::now();
        let times = (0..1_000).map(|ms| start + Duration::from_millis(ms));
        let counted = times
            .filter(|now| keys.register_press(DtmfSource::Info, '1', *now))
            .count();
        assert_eq!(counted, 59);
    }

    #[test]
    fn duplicate_keys_count_once() {
        use DtmfSource::{Events, Info, Tone};
        let start = Instant::now();
        type Press = (DtmfSource, char, u64);
        let table: [(&str, &[Press], &str); 7] = [
            (
                "events alone",
                &[(Events, '1', 0), (Events, '1', 300)],
                "11",
            ),
            (
                "events and their sound",
                &[
                    (Events, '1', 0),
                    (Tone, '1', 80),
                    (Events, '2', 500),
                    (Tone, '2', 580),
                ],
                "12",
            ),
            (
                "sound, then INFO at the key's end",
                &[
                    (Tone, '5', 0),
                    (Info, '5', 900),
                    (Tone, '6', 2000),
                    (Info, '6', 2200),
                ],
                "56",
            ),
            (
                "events and INFO",
                &[
                    (Events, '1', 0),
                    (Info, '1', 10),
                    (Events, '2', 500),
                    (Info, '2', 510),
                ],
                "12",
            ),
            ("sound alone", &[(Tone, '9', 0), (Tone, '9', 300)], "99"),
            (
                "a voice mistaken for a key",
                &[(Tone, '3', 0), (Events, '7', 5000), (Tone, '3', 6000)],
                "37",
            ),
            (
                "the same key long after",
                &[(Tone, '3', 0), (Events, '3', 5000)],
                "33",
            ),
        ];
        for (what, pressed, counted) in table {
            let mut keys = DtmfFilter::default();
            let new = pressed.iter().filter(|(source, key, ms)| {
                keys.register_press(*source, *key, start + Duration::from_millis(*ms))
            });
            let new: String = new.map(|(_, key, _)| *key).collect();
            assert_eq!(new, counted, "{what}");
        }
    }
}
