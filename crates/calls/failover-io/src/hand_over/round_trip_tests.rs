//! Round trips of a successor's replies.

use tandem_failover::MovedAudio;
use tandem_model::ReasonCode;
use tandem_round_trip::{RoundTrips, variant};

use super::audio::{AudioOutcome, ended_reply, live_reply, verdict};
use super::{OfferOutcome, codec};

#[test]
fn replies() {
    RoundTrips::new("internal", "OfferReply CheckAudioReply").run(|s| {
        let outcome =
            variant! { s, OfferOutcome { Moved, Declined, Busy, Refused, Unreachable, Unknown } };
        assert_eq!(codec::from_wire(s.send(&codec::to_wire(outcome))), outcome);

        let audio = variant!(s, MovedAudio { Awaited, Arrived { offers }, NotExpected, Missing });
        let expected = match audio {
            MovedAudio::Awaited => None,
            MovedAudio::Arrived { offers } => Some(AudioOutcome::Arrived {
                further_offers: offers.into(),
            }),
            MovedAudio::NotExpected => Some(AudioOutcome::NotExpected),
            MovedAudio::Missing => Some(AudioOutcome::Missing),
        };
        assert_eq!(verdict(Ok(s.send(&live_reply(audio)))), expected);

        let reason: ReasonCode = s.any();
        let expected = if reason == ReasonCode::AudioNotMoved {
            AudioOutcome::Missing
        } else {
            AudioOutcome::CallEnded(Some(reason))
        };
        assert_eq!(verdict(Ok(s.send(&ended_reply(reason)))), Some(expected));
    });
}
