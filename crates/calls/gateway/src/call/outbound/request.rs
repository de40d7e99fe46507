//! The request of an outbound call, with its encoding for the call's copies.

use std::cell::OnceCell;
use std::ops::{Deref, DerefMut};

use bytes::Bytes;
use tandem_outbound::OutboundRequest;

/// Every copy of a call contains its request, which is large and rarely changes. So it is encoded once, and again only
/// after a mutable access.
pub(super) struct CachedRequest {
    request: OutboundRequest,
    encoded: OnceCell<Bytes>,
}

impl CachedRequest {
    pub(super) fn new(request: OutboundRequest) -> Self {
        Self {
            request,
            encoded: OnceCell::new(),
        }
    }

    pub(super) fn encoded(&self) -> Bytes {
        self.encoded.get_or_init(|| self.request.encode()).clone()
    }
}

impl Deref for CachedRequest {
    type Target = OutboundRequest;

    fn deref(&self) -> &OutboundRequest {
        &self.request
    }
}

impl DerefMut for CachedRequest {
    fn deref_mut(&mut self) -> &mut OutboundRequest {
        self.encoded.take();
        &mut self.request
    }
}

#[cfg(test)]
mod tests {
    use tandem_round_trip::RoundTrips;

    use super::*;
    use crate::saved_call::round_trip_tests::request;

    #[test]
    fn request_is_encoded_again_only_after_a_change() {
        RoundTrips::without_messages().seeds(3).run(|s| {
            let mut cached = CachedRequest::new(request(s));
            let first = cached.encoded();
            assert_eq!(cached.encoded().as_ptr(), first.as_ptr());

            cached.is_emergency = !cached.is_emergency;

            assert_ne!(cached.encoded(), first);
            assert_eq!(cached.encoded(), cached.encode());
        });
    }
}
