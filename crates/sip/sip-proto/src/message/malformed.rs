use crate::Message;

/// A message that cannot be processed.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{reason}")]
pub struct Malformed {
    pub kind: MalformedKind,
    /// A description for the reason phrase and the log.
    pub reason: &'static str,
    /// The readable part of the message. If it is a request, it can be answered.
    pub message: Option<Box<Message>>,
}

/// The kind of fault in a message.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum MalformedKind {
    /// The start line is not SIP.
    StartLine,
    /// The version is not SIP/2.0.
    Version,
    /// A header line has no colon or an invalid name.
    HeaderLine,
    /// A header field is malformed, missing or repeated.
    HeaderField,
    /// `Content-Length` is malformed, or does not match the body.
    ContentLength,
    /// The header has more octets or lines than [`Limits`](crate::Limits) allow.
    HeaderTooLarge,
    /// The body is larger than [`Limits`](crate::Limits) allow.
    BodyTooLarge,
    /// Only line ends: a keep-alive.
    Empty,
}

impl MalformedKind {
    /// The status to answer a request with; `None` if it is not answered.
    #[must_use]
    pub fn status(self) -> Option<u16> {
        match self {
            Self::StartLine | Self::HeaderLine | Self::HeaderField | Self::ContentLength => {
                Some(400)
            }
            Self::Version => Some(505),
            Self::BodyTooLarge => Some(413),
            Self::HeaderTooLarge => Some(513),
            Self::Empty => None,
        }
    }
}
