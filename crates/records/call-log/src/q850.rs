//! The cause of a call's end as telephone networks name it (ITU-T Q.850).

use crate::{CallRecord, CallState};

const NORMAL_CLEARING: u8 = 16;
const TEMPORARY_FAILURE: u8 = 41;
const INTERWORKING: u8 = 127;

impl CallRecord {
    /// The cause in the peer's `Reason` (RFC 3326), or else that of the final status. `None` while the call is live.
    #[must_use]
    pub fn q850_cause(&self) -> Option<u8> {
        if self.state != CallState::Ended {
            return None;
        }
        if let Some(cause) = self.peer_reason.as_deref().and_then(cause_in_reason) {
            return Some(cause);
        }
        if self.is_end_estimated() {
            return Some(TEMPORARY_FAILURE);
        }
        Some(self.final_status.map_or(INTERWORKING, cause_of_status))
    }
}

/// Reads `Q.850;cause=16` among the values of `Reason` header fields.
fn cause_in_reason(reasons: &str) -> Option<u8> {
    reasons.split(',').find_map(|reason| {
        let mut parts = reason.split(';').map(str::trim);
        parts
            .next()
            .filter(|protocol| protocol.eq_ignore_ascii_case("Q.850"))?;
        let mut parameters = parts.filter_map(|part| part.split_once('='));
        let (_, cause) = parameters.find(|(name, _)| name.trim().eq_ignore_ascii_case("cause"))?;
        cause
            .trim()
            .parse()
            .ok()
            .filter(|cause| (1..=127).contains(cause))
    })
}

/// RFC 3398 §8.2.6.1. It leaves 487 and 488 open: a caller who gives up clears normally, and 488 names the media.
fn cause_of_status(status: u16) -> u8 {
    match status {
        200..=299 | 487 => NORMAL_CLEARING,
        404 | 485 | 604 => 1,
        486 | 600 => 17,
        480 => 18,
        401..=403 | 407 | 603 => 21,
        410 => 22,
        482 | 483 => 25,
        484 => 28,
        502 => 38,
        400 | 481 | 500 | 503 => TEMPORARY_FAILURE,
        405 => 63,
        488 | 606 => 65,
        406 | 415 | 501 => 79,
        408 | 504 => 102,
        _ => INTERWORKING,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log::tests::record;

    #[test]
    fn cause_of_the_peer_comes_before_that_of_the_status() {
        let cause = |status, reason: &str| {
            let ended = CallRecord {
                state: CallState::Ended,
                final_status: Some(status),
                peer_reason: Some(reason.into()),
                ..record(1)
            };
            ended.q850_cause()
        };
        assert_eq!(cause(503, "SIP;cause=503, q.850 ; cause = 34"), Some(34));
        assert_eq!(cause(486, "SIP;cause=21"), Some(17));
        assert_eq!(cause(200, "Q.850;cause=200"), Some(16));
        assert_eq!(record(1).q850_cause(), None);
    }
}
