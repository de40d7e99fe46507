use std::time::Instant;

use tandem_model::WaitPolicy;

use crate::{InboundCall, Input, OutboundCall, Output};

/// An inbound or outbound call.
pub enum Call {
    /// The peer called.
    Inbound(InboundCall),
    /// We called.
    Outbound(OutboundCall),
}

impl Call {
    /// Handles an event. Does nothing once the call is over.
    pub fn handle_input(&mut self, input: Input, now: Instant) {
        match self {
            Self::Inbound(call) => call.handle_input(input, now),
            Self::Outbound(call) => call.handle_input(input, now),
        }
    }

    /// Applies a wait policy. Call it for [`Output::Enter`].
    pub fn set_wait_policy(&mut self, policy: &WaitPolicy) {
        match self {
            Self::Inbound(call) => call.set_wait_policy(policy),
            Self::Outbound(call) => call.set_wait_policy(policy),
        }
    }

    /// Handles expired timers.
    pub fn handle_timeout(&mut self, now: Instant) {
        match self {
            Self::Inbound(call) => call.handle_timeout(now),
            Self::Outbound(call) => call.handle_timeout(now),
        }
    }

    /// The next instant at which [`Self::handle_timeout`] must run.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        match self {
            Self::Inbound(call) => call.poll_timeout(),
            Self::Outbound(call) => call.poll_timeout(),
        }
    }

    /// When the call reaches its maximum duration.
    #[must_use]
    pub fn ends_at(&self) -> Instant {
        match self {
            Self::Inbound(call) => call.ends_at,
            Self::Outbound(call) => call.ends_at,
        }
    }

    /// The next action to carry out.
    pub fn poll_output(&mut self) -> Option<Output> {
        match self {
            Self::Inbound(call) => call.poll_output(),
            Self::Outbound(call) => call.poll_output(),
        }
    }

    /// Whether the call was answered. Also `true` once it is over.
    #[must_use]
    pub fn is_answered(&self) -> bool {
        match self {
            Self::Inbound(call) => call.is_answered(),
            Self::Outbound(call) => call.is_answered(),
        }
    }
}
