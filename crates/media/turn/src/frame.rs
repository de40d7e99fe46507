//! ChannelData messages (RFC 8656 §12.4), and the boundaries of messages in a stream (§12.5).

use std::ops::RangeInclusive;

use bytes::BytesMut;
use rtc_stun::message::MESSAGE_HEADER_SIZE;

use crate::Refusal;

/// The longest message in octets. WebRTC keeps its datagrams below 1,500.
pub(crate) const MAX_MESSAGE_LEN: usize = 2048;
/// The range of RFC 5766, which clients still use. RFC 8656 ends it at 0x4fff.
pub(crate) const CHANNELS: RangeInclusive<u16> = 0x4000..=0x7fff;
/// Octets of the channel number and the length.
const CHANNEL_HEADER: usize = 4;

pub(crate) struct ChannelData<'a> {
    pub(crate) channel: u16,
    pub(crate) data: &'a [u8],
}

impl<'a> ChannelData<'a> {
    /// `None` for other messages, and for truncated ones.
    pub(crate) fn decode(message: &'a [u8]) -> Option<Self> {
        let (channel, length) = header(message)?;
        let data = message.get(CHANNEL_HEADER..CHANNEL_HEADER + length)?;
        CHANNELS
            .contains(&channel)
            .then_some(Self { channel, data })
    }

    /// Adds the padding that streams require and UDP allows. `None` if the length does not fit its field.
    pub(crate) fn encode(&self) -> Option<Vec<u8>> {
        let length = u16::try_from(self.data.len()).ok()?;
        let padding = &[0; 3][..self.data.len().next_multiple_of(4) - self.data.len()];
        Some(
            [
                &self.channel.to_be_bytes(),
                &length.to_be_bytes(),
                self.data,
                padding,
            ]
            .concat(),
        )
    }
}

/// Removes the first message from the octets of a stream. `None` while it is incomplete.
///
/// # Errors
/// The stream is not TURN, or the message is too long. The connection must be closed.
pub(crate) fn split_message(stream: &mut BytesMut) -> Result<Option<BytesMut>, Refusal> {
    let length = match header(stream) {
        None => return Ok(None),
        Some((kind, length)) if kind < *CHANNELS.start() => MESSAGE_HEADER_SIZE + length,
        Some((kind, length)) if CHANNELS.contains(&kind) => {
            CHANNEL_HEADER + length.next_multiple_of(4)
        }
        Some(_) => return Err(Refusal::BadMessage),
    };
    if length > MAX_MESSAGE_LEN {
        return Err(Refusal::BadMessage);
    }
    Ok((stream.len() >= length).then(|| stream.split_to(length)))
}

/// The STUN message type or the channel number, and the length that follows both.
fn header(message: &[u8]) -> Option<(u16, usize)> {
    let (kind, rest) = message.split_first_chunk()?;
    let length = u16::from_be_bytes(*rest.first_chunk()?);
    Some((u16::from_be_bytes(*kind), length.into()))
}
