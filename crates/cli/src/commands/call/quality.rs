//! The audio quality of a call, in the same terms for both directions.

use tandem_wire::admin::Call;

/// One direction of a whole call. A value is `None` if it was not measured.
#[derive(Clone, Copy, PartialEq, Default, Debug)]
pub(super) struct Quality {
    /// The estimated mean opinion score, 1 to 4.5.
    pub(super) mos: Option<f64>,
    /// The share of lost packets, 0 to 1.
    pub(super) loss: Option<f64>,
    pub(super) jitter_ms: Option<f64>,
    pub(super) round_trip_ms: Option<f64>,
}

impl Quality {
    /// The audio from the peer.
    pub(super) fn received(call: &Call) -> Self {
        let Some(media) = call.media.filter(|media| media.packets_received > 0) else {
            return Self::default();
        };
        let expected = media.packets_received.saturating_add(media.packets_lost);
        Self {
            mos: score(media.mos),
            loss: share(media.packets_lost, expected),
            jitter_ms: Some(media.jitter_ms.into()),
            round_trip_ms: None,
        }
    }

    /// The audio to the peer, from its RTCP reports.
    pub(super) fn sent(call: &Call) -> Self {
        let Some(report) = call.sent_quality else {
            return Self::default();
        };
        let sent = call.media.map_or(0, |media| media.packets_sent);
        Self {
            mos: score(report.mos),
            loss: share(report.packets_lost, sent),
            jitter_ms: Some(report.jitter_ms.into()),
            round_trip_ms: report.round_trip_ms.map(f64::from),
        }
    }
}

/// A record has 0 for no score.
fn score(mos: f32) -> Option<f64> {
    (mos > 0.0).then_some(mos.into())
}

fn share(lost: u64, all: u64) -> Option<f64> {
    // A peer may report more lost packets than it was sent.
    (all > 0).then(|| lost.min(all) as f64 / all as f64)
}
