//! The outcomes of placing an outbound call.

use futures::future::BoxFuture;
use tandem_call::ringing::Failure;
use tandem_consensus::NodeId;
use tandem_dispatch::placement::Unplaced;
use tandem_model::{EndCause, Q850Cause, ReasonCode};

use crate::{CallFailed, PlacedCall};

/// The decision on one of several calls that ring for one answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Settlement {
    /// The call was answered first, and enters the room.
    Connect,
    /// The call ends, whether it is answered or not. The cause is that with which its caller has ended.
    End(ReasonCode, EndCause),
}

/// Why a call was not placed or not answered.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum PlaceError {
    /// No gateway took the call, and no INVITE was sent.
    #[error(transparent)]
    Unplaced(#[from] Unplaced),
    /// The call was placed, and ended before the answer.
    #[error(transparent)]
    Failed(#[from] CallFailed),
    /// The connection to the gateway was lost after this node had told it to send the INVITE. The callee's phone may
    /// ring, so no other gateway is tried.
    #[error(
        "the connection to node {node} was lost while it placed the call, and the callee's phone may ring: check before \
         trying again, or try again with the same idempotency key"
    )]
    Unknown {
        /// The gateway.
        node: NodeId,
    },
}

impl PlaceError {
    /// The reason code.
    #[must_use]
    pub fn reason(&self) -> ReasonCode {
        self.failure().reason()
    }

    /// The cause in the `Reason` of the callee's final response.
    #[must_use]
    pub fn cause(&self) -> Option<Q850Cause> {
        match self {
            Self::Failed(failed) => failed.cause,
            Self::Unplaced(_) | Self::Unknown { .. } => None,
        }
    }

    /// The error without its texts.
    #[must_use]
    pub fn failure(&self) -> Failure {
        match self {
            Self::Unplaced(unplaced) => Failure::Unplaced(unplaced.reason),
            Self::Failed(failed) => Failure::Ended(failed.reason, failed.sip_status),
            Self::Unknown { .. } => Failure::Unplaced(ReasonCode::GatewaysAway),
        }
    }
}

/// A call whose INVITE was sent.
pub(crate) struct RingingCall {
    pub(crate) node: NodeId,
    pub(crate) call: PlacedCall,
    /// Must only be awaited if the request waits for the answer.
    pub(crate) answer: BoxFuture<'static, Result<(), PlaceError>>,
}
