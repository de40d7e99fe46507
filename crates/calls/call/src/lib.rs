//! One call, from INVITE to BYE, as a state machine.
//!
//! [`Call`] is an [`InboundCall`] or an [`OutboundCall`]. Events go in as [`Input`], actions come out as [`Output`].
//! The state machine has no SIP messages, sockets or clock: `tandem-gateway` turns its outputs into messages, media
//! and room participants. After every input, drain [`Call::poll_output`] until it returns `None`.
//!
//! [`Transfer`] follows a REFER that we send. [`Referral`] and [`PendingTransfer`] follow one that the peer sends.

mod call;
mod conversation;
mod ending;
mod inbound;
mod interface;
mod liveness;
mod outbound;
mod pending_transfer;
mod pin_entry;
mod referral;
mod replaces;
mod resumption;
pub mod ringing;
mod transfer;
mod wait;

pub use call::Call;
pub use conversation::ConversationMeter;
pub use inbound::{AnswerPolicy, CallConfig, InboundCall};
pub use interface::{Input, Output, PinCheck, PinPrompt, RingOutcome, RouteOutcome};
pub use liveness::Liveness;
pub use outbound::{OutboundCall, OutboundConfig};
pub use pending_transfer::{PendingStep, PendingTransfer, TransferredParty};
pub use pin_entry::MAX_PIN_DIGITS;
pub use referral::{Referral, ReferralStep, SavedReferral};
pub use replaces::{NotReplaced, ReplacesTarget};
pub use resumption::{Resumption, ResumptionStep};
pub use tandem_model::CallStatus;
pub use transfer::{
    Transfer, TransferInput, TransferOutcome, TransferOutput, TransferProgress, TransferStatuses,
};
