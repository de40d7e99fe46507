use bytes::{Buf, Bytes, BytesMut};

use crate::message::{Head, scan};
use crate::{Limits, Malformed, MalformedKind, Message};

/// Splits a stream into messages and keep-alives (RFC 3261 §18.3).
///
/// Messages are parsed by the same scanner that finds their ends, so that no request can be hidden in a body. After an
/// error, the position in the stream is unknown: close the connection.
#[derive(Default)]
pub struct StreamFramer {
    buffer: BytesMut,
    /// The size of the current message, once its header is complete. Nothing is parsed again until that much has
    /// arrived.
    needed: usize,
    /// The empty line does not begin before this position. Searching all again for each octet would take quadratic time.
    searched: usize,
    limits: Limits,
}

/// The keep-alive of RFC 5626 §3.5.1.
const PING: &[u8] = b"\r\n\r\n";

/// The next element of a stream.
#[derive(Debug)]
pub enum Framed {
    Message(Message),
    /// A double CRLF, to be answered with one CRLF (RFC 5626 §3.5.1).
    Ping,
}

impl StreamFramer {
    #[must_use]
    pub fn new(limits: Limits) -> Self {
        Self {
            buffer: BytesMut::new(),
            needed: 0,
            searched: 0,
            limits,
        }
    }

    /// Appends received octets.
    pub fn push(&mut self, octets: &[u8]) {
        self.buffer.extend_from_slice(octets);
    }

    /// Whether an incomplete message is buffered. A single CRLF does not count, because some peers send it as a keep-alive.
    #[must_use]
    pub fn is_waiting(&self) -> bool {
        !PING.starts_with(&self.buffer)
    }

    /// Returns the next message or keep-alive, if it is complete.
    ///
    /// # Errors
    /// [`Malformed`]: answer with the status of its kind, then close the connection.
    pub fn next_frame(&mut self) -> Result<Option<Framed>, Malformed> {
        if self.buffer.len() < self.needed {
            return Ok(None);
        }
        // Line ends are consumed one by one, so that the result does not depend on how the stream was cut.
        loop {
            if self.buffer.starts_with(PING) {
                self.buffer.advance(PING.len());
                return Ok(Some(Framed::Ping));
            }
            if PING.starts_with(&self.buffer) {
                return Ok(None);
            }
            if !matches!(self.buffer.first(), Some(b'\r' | b'\n')) {
                break;
            }
            self.buffer.advance(1);
        }
        let Some(head) = Head::find(&self.buffer[self.searched..]) else {
            // The empty line may have begun in the last two octets.
            self.searched = self.buffer.len().saturating_sub(b"\n\r".len());
            if self.buffer.len() > self.limits.header_octets {
                return Err(too_large(
                    MalformedKind::HeaderTooLarge,
                    "Message Too Large",
                ));
            }
            return Ok(None);
        };
        let head_end = std::mem::take(&mut self.searched) + head.end;
        // The header is scanned alone first, because only its Content-Length tells where the message ends.
        let header = Bytes::copy_from_slice(&self.buffer[..head_end]);
        let (message, fault) = scan(header, &self.limits)?;
        if let Some((kind, reason)) = fault {
            return Err(message.refused(kind, reason));
        }
        let length = match message.content_length() {
            Ok(Some(length)) => length,
            // RFC 3261 §20.14: mandatory on streams, as the end of the message is unknown without it.
            Ok(None) => {
                return Err(
                    message.refused(MalformedKind::ContentLength, "Content-Length is missing")
                );
            }
            Err(error) => return Err(message.refused(MalformedKind::ContentLength, error.0)),
        };
        if length > self.limits.body_octets {
            return Err(message.refused(MalformedKind::BodyTooLarge, "Body Too Large"));
        }
        self.needed = head_end + length;
        if self.buffer.len() < self.needed {
            return Ok(None);
        }
        let whole = self
            .buffer
            .split_to(std::mem::take(&mut self.needed))
            .freeze();
        Message::parse(whole, &self.limits).map(|message| Some(Framed::Message(message)))
    }
}

fn too_large(kind: MalformedKind, reason: &'static str) -> Malformed {
    Malformed {
        kind,
        reason,
        message: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OPTIONS: &str = "OPTIONS sip:a@b SIP/2.0\r\nVia: SIP/2.0/TCP h;branch=z9hG4bK1\r\nFrom: <sip:x@y>;tag=1\r\n\
        To: <sip:a@b>\r\nCall-ID: 1\r\nCSeq: 1 OPTIONS\r\n";

    fn frames(chunks: impl IntoIterator<Item = Vec<u8>>) -> Result<Vec<String>, MalformedKind> {
        let mut framer = StreamFramer::default();
        let mut frames = Vec::new();
        for chunk in chunks {
            framer.push(&chunk);
            while let Some(frame) = framer.next_frame().map_err(|error| error.kind)? {
                frames.push(match frame {
                    Framed::Message(message) => format!("{message:?} {}", message.body().len()),
                    Framed::Ping => "ping".to_owned(),
                });
            }
        }
        Ok(frames)
    }

    #[test]
    fn framing_independent_of_chunks() {
        let stream = format!(
            "{OPTIONS}l : 3\r\n\r\nabc\r\n\r\n{OPTIONS}Content-Length:\r\n 0\r\n\r\n{OPTIONS}Content-Length: 1\r\n\r\nx"
        );
        let expected = [
            "OPTIONS request 3",
            "ping",
            "OPTIONS request 0",
            "OPTIONS request 1",
        ];
        for at in 0..stream.len() {
            let (one, other) = stream.as_bytes().split_at(at);
            assert_eq!(
                frames([one.to_vec(), other.to_vec()]).as_deref(),
                Ok(&expected.map(str::to_owned)[..]),
                "at {at}"
            );
        }
        let single = stream.bytes().map(|octet| vec![octet]);
        assert_eq!(
            frames(single).as_deref(),
            Ok(&expected.map(str::to_owned)[..])
        );
    }

    #[test]
    fn stray_line_ends_between_messages() {
        let stream = b"\n\r\n\r\n\n\r\r\n\r\n\r\n\n";
        let expected = frames([stream.to_vec()]);
        assert_eq!(expected, Ok(vec!["ping".to_owned(); 2]));
        for at in 0..stream.len() {
            let (one, other) = stream.split_at(at);
            assert_eq!(frames([one.to_vec(), other.to_vec()]), expected, "at {at}");
        }
    }

    #[test]
    fn single_line_end_begins_no_message() {
        let mut framer = StreamFramer::default();
        for (octets, is_waiting) in [(b"\r\n", false), (b"IN", true)] {
            framer.push(octets);
            assert!(matches!(framer.next_frame(), Ok(None)));
            assert_eq!(framer.is_waiting(), is_waiting);
        }
    }

    #[test]
    fn no_request_smuggling() {
        let inner = format!("{OPTIONS}Content-Length: 0\r\n\r\n");
        for length in ["Content-Length : ", "Content-Length\t: ", "l: "] {
            let stream = format!("{OPTIONS}{length}{}\r\n\r\n{inner}", inner.len());
            let one = format!("OPTIONS request {}", inner.len());
            assert_eq!(frames([stream.into_bytes()]), Ok(vec![one]));
        }
        let twice = format!(
            "{OPTIONS}Content-Length: {}\r\nContent-Length: 0\r\n\r\n{inner}",
            inner.len()
        );
        assert_eq!(
            frames([twice.into_bytes()]),
            Err(MalformedKind::ContentLength)
        );
        let missing = format!("{OPTIONS}\r\n{inner}");
        assert_eq!(
            frames([missing.into_bytes()]),
            Err(MalformedKind::ContentLength)
        );
    }

    #[test]
    fn oversized_messages_refused() {
        let endless = format!("{OPTIONS}X: {}", "a".repeat(40_000));
        assert_eq!(
            frames([endless.into_bytes()]),
            Err(MalformedKind::HeaderTooLarge)
        );
        let huge = format!("{OPTIONS}Content-Length: 9999999\r\n\r\n");
        assert_eq!(
            frames([huge.into_bytes()]),
            Err(MalformedKind::BodyTooLarge)
        );
    }
}
