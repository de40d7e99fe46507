//! Types for transferring the peer of a live call by REFER.

use std::time::Duration;

use tandem_model::{CallId, Dialtone};
use tandem_usage::{CallOwner, Denied};

/// A request to transfer the peer of a call on this node (RFC 3515).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TransferRequest {
    /// The call.
    pub call: CallId,
    /// The value of `Refer-To`.
    pub to: Box<str>,
    /// Additional headers of the REFER.
    pub headers: Vec<(Box<str>, Box<str>)>,
    /// The timeout until the transfer target answers.
    pub timeout: Duration,
    /// The ringback tone that the peer hears in the meantime.
    pub dialtone: Option<Dialtone>,
    /// The requester's limits.
    pub owner: CallOwner,
}

/// How a transfer succeeded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Transferred {
    /// The transfer target answered.
    Completed,
    /// The peer accepted the REFER, and hung up without a report that the target was ringing.
    CallEnded,
}

/// Why a transfer failed.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum TransferError {
    /// This node has no such call.
    #[error("unknown call")]
    UnknownCall,
    /// Another transfer of the call is in progress, or its hand-over to another gateway.
    #[error("call already being transferred elsewhere")]
    Elsewhere,
    /// The call is not answered yet.
    #[error("can't transfer non established call")]
    NotEstablished,
    /// The call ended before the peer accepted the REFER.
    #[error("can't transfer hung up call")]
    CallGone,
    /// The call ended while the transfer target was ringing.
    #[error("the call ended while the transfer target was ringing")]
    Abandoned,
    /// The peer rejected the REFER, or did not reach the transfer target.
    #[error("call transfer failed: sip status: {status}: {phrase}")]
    Status {
        /// The status of the REFER or of the last NOTIFY.
        status: u16,
        /// The reason phrase of that status.
        phrase: Box<str>,
        /// Whether the peer accepted the REFER.
        was_accepted: bool,
    },
    /// The peer ended the subscription without reporting an outcome.
    #[error("the peer ended its subscription without reporting an outcome")]
    Unsubscribed,
    /// The transfer target did not answer in time.
    #[error("refer canceled")]
    TimedOut,
    /// A limit forbids the transfer, and no REFER was sent.
    #[error(transparent)]
    Denied(Denied),
}
