//! The interface through which changed call records reach a database. The crate `call-store` implements it.

use tandem_model::{ProjectId, ReasonCode, Residency, RoutingKey, SpeechUsage, Timestamp, TrunkId};

use crate::CallRecord;

/// A change that a database must learn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RecordChange {
    /// The call was answered, or an answered call has entered its room. Its record is needed if the process crashes.
    Opened,
    /// Like [`Self::Opened`], for an answered call that has come from another process. That one may write a record too.
    Resumed,
    /// The call goes on in another process, which writes its record.
    HandedOver,
    /// The call has ended.
    Ended,
    /// The call was refused before it had a dialog.
    Refused,
    /// The call was refused in a flood, or never confirmed in one.
    Flooded,
    /// The record of an ended call has got a notice: an irregularity that was found after its end.
    Amended,
}

/// An inbound call that an overloaded node has refused. It counts in the statistics, but has no record there.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ShedCall {
    pub project: ProjectId,
    /// `None` if the INVITE does not prove that it came over one.
    pub trunk: Option<TrunkId>,
    pub reason: ReasonCode,
}

/// One step of a call for the routing counts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RoutingCount {
    pub project: ProjectId,
    /// When the call has reached the last object of its route. A later failure has this time too.
    pub time: Timestamp,
    pub key: RoutingKey,
}

/// Receives the records that are to be stored.
pub trait RecordSink: Send + Sync {
    /// Called on a SIP thread while the record is locked, so it must not block.
    fn record_changed(&self, change: RecordChange, record: Box<CallRecord>);

    /// Bills speech whose call has no record at this node any more. It must not block either.
    fn add_late_speech(&self, project: ProjectId, usage: SpeechUsage);

    /// Counts a call in the statistics. It must not block either.
    fn count_shed(&self, call: ShedCall);

    /// Adds a step to the routing counts. It must not block either.
    fn count_routing(&self, count: RoutingCount);
}

/// The fields whose change makes a live call be stored again. Copying them allocates nothing.
#[derive(PartialEq)]
pub(crate) struct OpenState {
    is_answered: bool,
    has_room: bool,
    has_agent: bool,
    hops: usize,
    is_number_hidden: bool,
    residency: Residency,
}

impl OpenState {
    pub(crate) fn of(record: &CallRecord) -> Self {
        Self {
            is_answered: record.times.answered.is_some(),
            has_room: record.room.is_some(),
            has_agent: record.details.agent.is_some(),
            hops: record.details.path.len(),
            is_number_hidden: record.details.is_number_hidden,
            residency: record.details.residency.clone(),
        }
    }
}
