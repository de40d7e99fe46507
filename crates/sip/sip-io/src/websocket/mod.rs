//! SIP over WebSocket (RFC 7118): a layer between the octets of a connection and its messages.

mod handshake;
#[cfg(test)]
mod tests;

use std::io::{self, Cursor, Read, Write};

use bytes::{Bytes, BytesMut};
use tandem_sip_proto::{Limits, Message};
use tungstenite::protocol::frame::FrameHeader;
use tungstenite::protocol::frame::coding::OpCode;
use tungstenite::protocol::{Role, WebSocketConfig, WebSocketContext};
use tungstenite::{Error, Message as Frame};

use crate::received::Received;

pub(crate) use self::handshake::AllowedPages;

/// The end of an HTTP request head, and the keep-alive of RFC 5626 §3.5.1.
const DOUBLE_CRLF: &[u8] = b"\r\n\r\n";
/// The library's initial buffer, enough for a REGISTER. Its default is 128 KiB for each connection.
const READ_BUFFER_OCTETS: usize = 1024;

/// The server side of a WebSocket. Does no I/O.
pub(crate) struct WebSocketLayer {
    context: WebSocketContext,
    /// An incomplete handshake or frame. The library only gets whole frames, because it does not report a partial one,
    /// whose time must be limited.
    buffer: BytesMut,
    limits: Limits,
    pages: AllowedPages,
    is_upgraded: bool,
    /// Whether the last frame of a message is still missing.
    is_fragmented: bool,
    /// Whether the peer has sent nothing since our last ping.
    has_pinged: bool,
}

impl WebSocketLayer {
    pub(crate) fn new(limits: Limits, pages: AllowedPages) -> Self {
        let config = WebSocketConfig::default()
            .read_buffer_size(READ_BUFFER_OCTETS)
            .write_buffer_size(0)
            .max_message_size(Some(longest_message(limits)));
        Self {
            context: WebSocketContext::new(Role::Server, Some(config)),
            buffer: BytesMut::new(),
            limits,
            pages,
            is_upgraded: false,
            is_fragmented: false,
            has_pinged: false,
        }
    }

    /// Whether the handshake or a message is incomplete.
    pub(crate) fn is_waiting(&self) -> bool {
        !self.is_upgraded || self.is_fragmented || !self.buffer.is_empty()
    }

    /// Takes octets of the peer, and returns the number of keep-alives of any kind in them. `reply` must be sent even
    /// after an `Err`, which ends the connection.
    pub(crate) fn read(
        &mut self,
        octets: &[u8],
        received: &mut Vec<Received>,
        reply: &mut Vec<u8>,
    ) -> io::Result<usize> {
        self.has_pinged = false;
        // The end of the head may be split between two reads.
        let searched = self.buffer.len().saturating_sub(DOUBLE_CRLF.len());
        self.buffer.extend_from_slice(octets);
        if !self.is_upgraded {
            let Some(head) = self.next_head(searched)? else {
                return Ok(0);
            };
            handshake::respond(&head, &self.pages, reply)?;
            self.is_upgraded = true;
        }
        let mut keep_alives = 0;
        while let Some(frame) = self.next_frame()? {
            let payload = self.payload(&frame, reply).map_err(io::Error::other)?;
            let is_blank = payload.trim_ascii().is_empty();
            // Between fragments, the time limit of their message applies instead.
            keep_alives += usize::from(is_blank && !self.is_fragmented);
            if payload == DOUBLE_CRLF {
                reply.extend(self.frame(b"\r\n")?);
            } else if !is_blank {
                // As in a datagram, Content-Length is optional (RFC 7118 §5.1).
                let parsed = Message::parse(payload, &self.limits);
                received.push(parsed.map_or_else(Received::Malformed, Received::Message));
            }
        }
        Ok(keep_alives)
    }

    /// The frame for a message: text if it is UTF-8, and otherwise binary (RFC 7118 §4.2).
    pub(crate) fn frame(&mut self, message: &[u8]) -> io::Result<Vec<u8>> {
        self.encode(match str::from_utf8(message) {
            Ok(text) => Frame::text(text),
            Err(_) => Frame::binary(message.to_vec()),
        })
    }

    /// A ping frame, unless the last one is unanswered.
    pub(crate) fn ping(&mut self) -> Option<Vec<u8>> {
        if !self.is_upgraded || std::mem::replace(&mut self.has_pinged, true) {
            return None;
        }
        self.encode(Frame::Ping(Bytes::new())).ok()
    }

    fn encode(&mut self, frame: Frame) -> io::Result<Vec<u8>> {
        let mut output = Vec::new();
        let mut stream = Buffers {
            input: &[],
            output: &mut output,
        };
        self.context
            .write(&mut stream, frame)
            .map_err(io::Error::other)?;
        Ok(output)
    }

    /// Splits off the request head, whose end is not in the first `searched` octets.
    fn next_head(&mut self, searched: usize) -> io::Result<Option<BytesMut>> {
        let mut windows = self.buffer[searched..].windows(DOUBLE_CRLF.len());
        match windows.position(|window| window == DOUBLE_CRLF) {
            Some(at) => Ok(Some(
                self.buffer.split_to(searched + at + DOUBLE_CRLF.len()),
            )),
            None if self.buffer.len() > self.limits.header_octets => Err(too_long()),
            None => Ok(None),
        }
    }

    fn next_frame(&mut self) -> io::Result<Option<BytesMut>> {
        let mut cursor = Cursor::new(&self.buffer[..]);
        let Some((header, length)) = FrameHeader::parse(&mut cursor).map_err(io::Error::other)?
        else {
            return Ok(None);
        };
        if length > longest_message(self.limits) as u64 {
            return Err(too_long());
        }
        let end = usize::try_from(cursor.position() + length).map_err(|_| too_long())?;
        if self.buffer.len() < end {
            return Ok(None);
        }
        if matches!(header.opcode, OpCode::Data(_)) {
            self.is_fragmented = !header.is_final;
        }
        Ok(Some(self.buffer.split_to(end)))
    }

    /// The message that a frame completes; empty if there is none. The library answers ping and close frames.
    fn payload(&mut self, frame: &[u8], reply: &mut Vec<u8>) -> Result<Bytes, Error> {
        let mut stream = Buffers {
            input: frame,
            output: reply,
        };
        match self.context.read(&mut stream) {
            Ok(Frame::Text(text)) => Ok(text.into()),
            Ok(Frame::Binary(octets)) => Ok(octets),
            Ok(Frame::Close(_)) => self
                .context
                .flush(&mut stream)
                .and(Err(Error::ConnectionClosed)),
            Ok(Frame::Ping(_) | Frame::Pong(_) | Frame::Frame(_)) => {
                self.context.flush(&mut stream).map(|()| Bytes::new())
            }
            Err(Error::Io(error)) if error.kind() == io::ErrorKind::WouldBlock => Ok(Bytes::new()),
            Err(error) => Err(error),
        }
    }
}

fn longest_message(limits: Limits) -> usize {
    limits.header_octets + limits.body_octets
}

fn too_long() -> io::Error {
    io::Error::other("the peer exceeds the size limit of a message")
}

/// Stands in for a non-blocking socket, which the library expects.
struct Buffers<'a> {
    input: &'a [u8],
    output: &'a mut Vec<u8>,
}

impl Read for Buffers<'_> {
    fn read(&mut self, space: &mut [u8]) -> io::Result<usize> {
        if self.input.is_empty() {
            return Err(io::ErrorKind::WouldBlock.into());
        }
        self.input.read(space)
    }
}

impl Write for Buffers<'_> {
    fn write(&mut self, octets: &[u8]) -> io::Result<usize> {
        self.output.write(octets)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
