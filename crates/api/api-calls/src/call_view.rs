//! A call record as an API client may see it.

use std::ops::Deref;

use tandem_api_base::auth::Caller;
use tandem_call_log::{CallRecord, CallState, Direction, Times};
use tandem_call_store::{StoredCall, Table};
use tandem_model::{ReasonCode, Timestamp};
use tandem_wire::admin as wire;

use crate::call_to_wire::{call_to_wire, time};
use crate::hidden_numbers::as_seen_by;

/// A call of any node. It wraps Admin's message, in which nodes exchange their calls, and gives types to some fields.
#[derive(Clone, Debug)]
pub struct CallView(pub(crate) wire::Call);

impl CallView {
    /// A record with its hidden numbers, for the receivers of webhooks.
    #[must_use]
    pub fn unmasked(record: &CallRecord, region: &str) -> Self {
        Self(wire::Call {
            region: region.to_owned(),
            ..call_to_wire(record)
        })
    }

    pub(crate) fn masked_for(self, caller: &Caller) -> Self {
        Self(as_seen_by(caller, self.0))
    }

    /// A state that only a later release knows counts as active.
    #[must_use]
    pub fn state(&self) -> CallState {
        match self.0.state.as_str() {
            "ringing" => CallState::Ringing,
            "ended" => CallState::Ended,
            _ => CallState::Active,
        }
    }

    /// The side that began the call.
    #[must_use]
    pub fn direction(&self) -> Direction {
        if self.0.direction == Direction::Outbound.name() {
            Direction::Outbound
        } else {
            Direction::Inbound
        }
    }

    /// When the call began, rang, was answered and ended.
    #[must_use]
    pub fn times(&self) -> Times {
        Times {
            started: time(self.0.start_time.unwrap_or_default()),
            ringing: self.0.ring_time.map(time),
            answered: self.0.answer_time.map(time),
            ended: self.0.end_time.map(time),
        }
    }

    /// The final status of the INVITE; `None` while it rings.
    #[must_use]
    pub fn final_status(&self) -> Option<u16> {
        self.0
            .final_status
            .try_into()
            .ok()
            .filter(|status| *status != 0)
    }

    /// Why the call has ended; `None` while it is live, and for a code that only a later release knows.
    #[must_use]
    pub fn reason(&self) -> Option<ReasonCode> {
        ReasonCode::of_code(&self.0.reason)
    }
}

impl Deref for CallView {
    type Target = wire::Call;

    fn deref(&self) -> &wire::Call {
        &self.0
    }
}

/// A stored call as lists and the feed show it to a requester.
pub(crate) fn listed(call: &StoredCall, table: Table, caller: &Caller) -> wire::Call {
    let listed = wire::Call {
        node_id: call.node_id,
        region: call.region.clone(),
        refused_at_once: table == Table::Refused,
        ..call_to_wire(&call.record)
    };
    as_seen_by(caller, listed)
}

/// Orders the records of one call that have the same defects, so that every node and the feed choose the same one.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Recency {
    notices: usize,
    packets_after_end: u64,
    ended: Option<Timestamp>,
}

impl Recency {
    pub(crate) fn new(call: &wire::Call) -> Self {
        Self {
            notices: call.notices.len(),
            packets_after_end: call
                .media
                .as_ref()
                .map_or(0, |media| media.packets_after_end),
            ended: call.end_time.map(time),
        }
    }
}

/// The ways in which a record may be worse than another node's record of the same call, the gravest first.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RecordDefects {
    is_lost: bool,
    /// The node has concluded the end from the peer's silence, as it would after a failover.
    is_inferred: bool,
    /// A copy outside the call's regions has no parties.
    is_redacted: bool,
}

impl RecordDefects {
    pub(crate) fn new(call: &wire::Call) -> Self {
        let reason = ReasonCode::of_code(&call.reason);
        Self {
            is_lost: reason == Some(ReasonCode::NodeLost),
            is_inferred: reason.is_some_and(ReasonCode::is_inferred),
            is_redacted: call.to.is_empty(),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}
