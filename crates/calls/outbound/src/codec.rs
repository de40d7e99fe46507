//! Requests as bytes, for the copies of calls.

use bytes::Bytes;
use prost::Message as _;

use crate::{OutboundRequest, from_wire, to_wire};

impl OutboundRequest {
    /// Encodes the request as another node would receive it. The password stays sealed.
    #[must_use]
    pub fn encode(&self) -> Bytes {
        to_wire::request(self).encode_to_vec().into()
    }

    /// Decodes the output of [`Self::encode`]; `None` if this release cannot read it.
    #[must_use]
    pub fn decode(octets: Bytes) -> Option<Self> {
        from_wire::request(prost::Message::decode(octets).ok()?).ok()
    }
}
