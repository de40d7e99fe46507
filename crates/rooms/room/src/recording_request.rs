use std::fmt;
use std::sync::Arc;

/// The request of an API client for a recording. A room saves it, so that its next node can repeat it.
#[derive(Clone, PartialEq, Eq)]
pub struct RecordingRequest {
    /// The same in every instance of the room. If it is empty, the room takes the identity of the recorder.
    pub id: Box<str>,
    /// A method of `livekit.Egress`.
    pub method: Box<str>,
    /// The encoded request, which is not interpreted here. It may contain the password of a bucket.
    pub message: Arc<[u8]>,
    /// The API key or person that has sent it.
    pub key: Box<str>,
    /// The id of the call, if only its participant or its track is recorded. The room sets it.
    pub call: Option<Box<str>>,
}

impl RecordingRequest {
    /// Whether the recording may have the voice of the call with this id.
    #[must_use]
    pub fn concerns(&self, call: &str) -> bool {
        self.call.as_deref().is_none_or(|own| own == call)
    }

    /// Its key in [`HaltedRecordings`](crate::HaltedRecordings).
    #[must_use]
    pub fn lasting_name(&self) -> String {
        format!("request {}", self.id)
    }
}

/// Leaves out the message.
impl fmt::Debug for RecordingRequest {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "RecordingRequest({})", self.id)
    }
}
