use bytes::Bytes;
use tandem_model::{Erasure, ProjectId};

/// One event for one receiver. The field numbers are part of the journal's format.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Delivery {
    /// The same for all receivers and attempts.
    #[prost(string, tag = "1")]
    pub event_id: String,
    /// The name of the event, such as `room_started`.
    #[prost(string, tag = "2")]
    pub event: String,
    /// A name that [`Receivers`](crate::Receivers) knows. Appears in logs, so it must contain no secret.
    #[prost(string, tag = "3")]
    pub receiver: String,
    /// Deliveries for the same receiver and room arrive in order.
    #[prost(string, optional, tag = "4")]
    pub room: Option<String>,
    /// Deliveries for the same receiver and call arrive in order.
    #[prost(string, optional, tag = "5")]
    pub call: Option<String>,
    /// The time of the event, in nanoseconds since 1970.
    #[prost(uint64, tag = "6")]
    pub created_at: u64,
    /// The body of the request.
    #[prost(bytes = "bytes", tag = "7")]
    pub body: Bytes,
    /// The project of the event; empty for the default one.
    #[prost(string, tag = "8")]
    pub project: String,
    /// Only for a status callback, whose URL belongs to its call: the encrypted destination, which its
    /// [`CallbackSender`](crate::CallbackSender) reads.
    #[prost(bytes = "bytes", optional, tag = "9")]
    pub callback: Option<Bytes>,
}

impl Delivery {
    /// The event of the last status callback of a call.
    pub const STATUS_CALLBACK: &str = "status_callback";

    /// The project of the event.
    #[must_use]
    pub fn project_id(&self) -> ProjectId {
        ProjectId::from_field(&self.project).unwrap_or_default()
    }

    /// Whether the budget of its project has dropped the body, so that it cannot be sent again.
    pub(crate) fn is_tombstone(&self) -> bool {
        !self.project.is_empty() && self.body.is_empty()
    }

    pub(crate) fn is_covered_by(&self, erasure: &Erasure) -> bool {
        self.project_id() == erasure.project()
            && erasure.covers(
                &String::from_utf8_lossy(&self.body),
                self.room.iter().chain(&self.call),
            )
    }

    /// For an event after the erasure. The number alone does not count, because the person may have called again.
    pub(crate) fn has_id_of(&self, erasure: &Erasure) -> bool {
        erasure.has_id_in(&String::from_utf8_lossy(&self.body))
    }
}

/// The progress of a delivery.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct DeliveryStatus {
    /// A [`DeliveryState`].
    #[prost(enumeration = "DeliveryState", tag = "1")]
    pub state: i32,
    /// Completed attempts.
    #[prost(uint32, tag = "2")]
    pub attempts: u32,
    /// Why the last attempt failed; empty otherwise.
    #[prost(string, tag = "3")]
    pub error: String,
}

/// The state of a delivery.
#[derive(Clone, Copy, PartialEq, Eq, Debug, prost::Enumeration)]
pub enum DeliveryState {
    /// Waiting for an attempt, or for its response.
    Pending = 0,
    /// Accepted by the receiver.
    Delivered = 1,
    /// Set aside until an operator sends it again.
    Failed = 2,
}
