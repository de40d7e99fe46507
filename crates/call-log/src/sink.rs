//! The way of records to a database.

use crate::CallRecord;

/// A change that a database must learn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RecordChange {
    /// The call was answered, or an answered call has come to this process or to another room. Its record is needed if the
    /// process crashes.
    Opened,
    /// The call goes on in another process, which writes its record.
    HandedOver,
    /// The call has ended.
    Ended,
    /// The call was refused before it had a dialog.
    Refused,
    /// The call was refused in a flood, or never confirmed in one.
    Flooded,
    /// The record of an ended call has got a notice.
    Amended,
}

/// Receives the records that are to be stored.
pub trait RecordSink: Send + Sync {
    /// Called on a SIP thread while the record is locked, so it must not block.
    fn record_changed(&self, change: RecordChange, record: &CallRecord);
}
