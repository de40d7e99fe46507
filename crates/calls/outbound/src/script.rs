//! Types for changing the verbs and streams of a live call.
//!
//! A call's *script* is its list of TwiML verbs, and its *streams* carry its audio to bots over WebSockets.

use tandem_model::{CallId, StreamSpec};
use tandem_twiml::{ScriptChange, ScriptError};
use tandem_usage::CallOwner;

/// A request for the script of a call on this node.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScriptRequest {
    /// The call.
    pub call: CallId,
    /// `None` only asks for the call's streams.
    pub change: Option<ScriptChange>,
    /// The requester's limits, for a change that may dial.
    pub owner: Option<CallOwner>,
}

/// The result of a [`ScriptRequest`].
pub type ScriptOutcome = Result<ScriptState, ScriptRefusal>;

/// The work that runs beside the verbs of a call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScriptState {
    /// Its streams.
    pub streams: Vec<StreamSpec>,
    /// The id of its recording.
    pub recording: Option<String>,
}

/// Why a [`ScriptRequest`] has changed nothing.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ScriptRefusal {
    /// This node has no such live call.
    #[error("unknown call")]
    UnknownCall,
    /// The gateway's queue of commands is full, or the gateway has stopped.
    #[error("the gateway is too busy: try again")]
    GatewayBusy,
    /// The call cannot take the change.
    #[error(transparent)]
    Script(#[from] ScriptError),
}
