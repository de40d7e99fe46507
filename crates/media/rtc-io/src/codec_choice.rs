//! A *caller* is a participant on the phone. A WebRTC client gets a caller's G.711 or G.722 unchanged if it accepts
//! that codec and loses few packets. Otherwise it gets Opus, which costs another encoding but has forward error
//! correction (FEC).

use std::time::{Duration, Instant};

use crate::encoding::{Encoding, PhoneCodecs};

/// The loss in percent from which callers are sent as Opus. Below it, concealing costs less quality than encoding again.
const LOSSY_PERCENT: u32 = 3;
/// The loss in percent at which a link that was lossy stays so.
const STILL_LOSSY_PERCENT: u32 = 1;
/// How long a link counts as lossy after such a loss. Each change of the codec empties the client's jitter buffer.
const LOSSY_TIME: Duration = Duration::from_secs(30);
/// The fewest packets of which a loss is computed, so that one or two lost packets decide nothing.
const MIN_PACKETS: u32 = 100;

/// Decides which callers a client gets in their own codec, and which as Opus.
#[derive(Default)]
pub(crate) struct CodecChoice {
    /// The codecs that all sections accept in which the client receives audio.
    accepted: PhoneCodecs,
    lossy_until: Option<Instant>,
}

/// The counts of a stream, up to one of the client's reception reports (RFC 3550 §6.4.1). Only differences have a meaning.
#[derive(Clone, Copy)]
pub(crate) struct Reception {
    /// The extended highest sequence number.
    pub(crate) highest: u32,
    /// The packets that were sent and have not arrived, in 24 bits.
    pub(crate) lost: u32,
}

impl Reception {
    /// `None` if too few packets were sent since `former`.
    pub(crate) fn loss_percent_since(self, former: Self) -> Option<u32> {
        let expected = self.highest.wrapping_sub(former.highest);
        // The count has a sign, and falls when late packets arrive.
        let lost = (self.lost.wrapping_sub(former.lost) << 8).cast_signed() >> 8;
        (expected >= MIN_PACKETS).then(|| lost.max(0).unsigned_abs() * 100 / expected)
    }
}

impl CodecChoice {
    pub(crate) fn set_accepted(&mut self, accepted: PhoneCodecs) {
        self.accepted = accepted;
    }

    /// The codecs that the client shall get unchanged. On a lossy link there are none, because only Opus has FEC.
    pub(crate) fn kept(&self, now: Instant) -> PhoneCodecs {
        if self.is_lossy(now) {
            PhoneCodecs::NONE
        } else {
            self.accepted
        }
    }

    /// Whether the client can decode a packet.
    pub(crate) fn accepts(&self, encoding: Encoding) -> bool {
        !self.accepted.needs_copy_of(encoding)
    }

    /// Takes the loss of an audio stream on its way to the client. Returns whether the link has become lossy.
    pub(crate) fn add_loss(&mut self, percent: u32, now: Instant) -> bool {
        let was_lossy = self.is_lossy(now);
        let threshold = if was_lossy {
            STILL_LOSSY_PERCENT
        } else {
            LOSSY_PERCENT
        };
        if percent >= threshold {
            self.lossy_until = Some(now + LOSSY_TIME);
        }
        !was_lossy && self.is_lossy(now)
    }

    fn is_lossy(&self, now: Instant) -> bool {
        self.lossy_until.is_some_and(|until| now < until)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lossy_link_gets_opus_until_it_has_been_clean() {
        let mut choice = CodecChoice::default();
        choice.set_accepted(PhoneCodecs::ALL);
        let start = Instant::now();
        let reports = [(0, 2), (5, 3), (30, 1), (55, 0), (60, 0), (65, 2)];
        let gets_opus = reports.map(|(second, percent)| {
            let now = start + Duration::from_secs(second);
            choice.add_loss(percent, now);
            choice.kept(now) == PhoneCodecs::NONE
        });
        assert_eq!(gets_opus, [false, true, true, true, false, false]);
    }

    #[test]
    fn loss_between_reports() {
        let former = Reception {
            highest: 1_000,
            lost: 0xff_fffe,
        };
        let loss = |highest, lost| Reception { highest, lost }.loss_percent_since(former);
        assert_eq!(loss(1_050, 8), None);
        assert_eq!(loss(1_200, 8), Some(5));
        assert_eq!(loss(1_200, 0xff_fff0), Some(0));
    }
}
