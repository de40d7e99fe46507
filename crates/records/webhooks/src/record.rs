//! The format of the journal. Stored records must stay readable, so field numbers never change.

use std::borrow::Cow;

use bytes::Bytes;
use tandem_model::Erasure;

use crate::{Delivery, DeliveryStatus};

/// Records that are read completely or not at all.
#[derive(prost::Message)]
pub(crate) struct Batch {
    #[prost(message, repeated, tag = "1")]
    pub(crate) records: Vec<Record>,
}

/// One change of the outbox.
#[derive(Clone, prost::Message)]
pub(crate) struct Record {
    /// The number of the delivery or subject. Numbers increase in the order of the events.
    #[prost(uint64, tag = "1")]
    pub(crate) sequence: u64,
    #[prost(oneof = "Change", tags = "2, 3, 4, 5, 6")]
    pub(crate) change: Option<Change>,
}

#[derive(Clone, prost::Oneof)]
pub(crate) enum Change {
    #[prost(message, tag = "2")]
    Added(Delivery),
    #[prost(message, tag = "3")]
    Status(DeliveryStatus),
    #[prost(message, tag = "4")]
    Removed(()),
    #[prost(message, tag = "5")]
    Subject(Subject),
    /// A node with 0.4.0 skips this record. It would read `Added` without the destination, and report a failing receiver.
    #[prost(message, tag = "6")]
    AddedCallback(Delivery),
}

impl Change {
    pub(crate) fn added(delivery: Delivery) -> Self {
        match delivery.callback {
            Some(_) => Self::AddedCallback(delivery),
            None => Self::Added(delivery),
        }
    }
}

impl Record {
    pub(crate) fn new(sequence: u64, change: Change) -> Self {
        Self {
            sequence,
            change: Some(change),
        }
    }
}

/// A room, call or other object whose end must be reported, even if this process is killed.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Subject {
    /// Unique among all subjects.
    #[prost(string, tag = "1")]
    pub id: String,
    /// The data for reporting its end; not interpreted. `None` once the subject has ended.
    #[prost(bytes = "bytes", optional, tag = "2")]
    pub final_event: Option<Bytes>,
    /// The project of the final event; empty for the default one.
    #[prost(string, tag = "3")]
    pub project: String,
}

impl Subject {
    /// Also for a room that has closed, and whose last event still waits to be converted.
    pub(crate) fn is_covered_by(&self, erasure: &Erasure) -> bool {
        let text = self.final_text();
        // The event is JSON, and its room and its call are among its strings.
        let strings = Vec::from_iter(text.split('"').map(str::to_owned));
        self.project == erasure.project().to_field() && erasure.covers(&text, strings.iter())
    }

    /// See [`Delivery::has_id_of`].
    pub(crate) fn has_id_of(&self, erasure: &Erasure) -> bool {
        erasure.has_id_in(&self.final_text())
    }

    fn final_text(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(self.final_event.as_deref().unwrap_or_default())
    }
}
