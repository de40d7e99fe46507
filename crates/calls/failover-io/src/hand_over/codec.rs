//! The wire form of the outcome of an offer.

use tandem_wire::internal as wire;

use super::OfferOutcome;

pub(super) fn to_wire(outcome: OfferOutcome) -> wire::OfferReply {
    let outcome = match outcome {
        OfferOutcome::Moved => wire::OfferOutcome::Moved,
        OfferOutcome::Declined => wire::OfferOutcome::Declined,
        OfferOutcome::Busy => wire::OfferOutcome::Busy,
        OfferOutcome::Refused => wire::OfferOutcome::Refused,
        OfferOutcome::Unreachable => wire::OfferOutcome::Unreachable,
        OfferOutcome::Unknown => wire::OfferOutcome::Unknown,
    };
    wire::OfferReply {
        outcome: outcome.into(),
    }
}

/// An outcome of a later release counts as unknown.
pub(super) fn from_wire(reply: wire::OfferReply) -> OfferOutcome {
    match reply.outcome() {
        wire::OfferOutcome::Moved => OfferOutcome::Moved,
        wire::OfferOutcome::Declined => OfferOutcome::Declined,
        wire::OfferOutcome::Busy => OfferOutcome::Busy,
        wire::OfferOutcome::Refused => OfferOutcome::Refused,
        wire::OfferOutcome::Unreachable => OfferOutcome::Unreachable,
        wire::OfferOutcome::Unknown => OfferOutcome::Unknown,
    }
}
