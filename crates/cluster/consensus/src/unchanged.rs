//! The requests with an idempotency key that have changed nothing.
//!
//! Such a request has no envelope, so the event ids of the revisions cannot show that it was answered. Its repeat would be
//! decided again, and overwrite a later change. So it gets a log entry of its own, which makes no revision.

use std::collections::{HashMap, VecDeque};
use std::io;

use tandem_model::{EventId, PinTag, Revision};

use crate::generated::raft as wire;

/// The number of remembered requests. It equals that of event ids, so that one figure holds for all idempotency keys.
const MAX_REQUESTS: usize = 65_536;

/// A request that has changed nothing.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct UnchangedRequest {
    /// The id that its envelope would have had.
    pub event_id: EventId,
    /// The revision at which it was decided.
    pub revision: Revision,
    /// A digest of its content. It is keyed like that of a PIN, because the request may contain one.
    pub tag: PinTag,
}

impl UnchangedRequest {
    pub(crate) fn to_wire(&self) -> wire::UnchangedRequest {
        wire::UnchangedRequest {
            event_id: self.event_id.to_string(),
            revision: self.revision.0,
            tag: self.tag.0.to_vec().into(),
        }
    }

    pub(crate) fn from_wire(message: &wire::UnchangedRequest) -> io::Result<Self> {
        let malformed = || {
            io::Error::new(
                io::ErrorKind::InvalidData,
                "the entry of an unchanged request is malformed",
            )
        };
        Ok(Self {
            event_id: EventId::try_new(&message.event_id).map_err(|_| malformed())?,
            revision: Revision(message.revision),
            tag: PinTag(message.tag[..].try_into().map_err(|_| malformed())?),
        })
    }
}

/// The newest requests that have changed nothing.
#[derive(Default)]
pub(crate) struct UnchangedRequests {
    order: VecDeque<EventId>,
    by_id: HashMap<EventId, UnchangedRequest>,
}

impl UnchangedRequests {
    /// Of two attempts that overlap, the first one stays.
    pub(crate) fn push(&mut self, request: UnchangedRequest) {
        if self.by_id.contains_key(&request.event_id) {
            return;
        }
        if self.order.len() == MAX_REQUESTS
            && let Some(oldest) = self.order.pop_front()
        {
            self.by_id.remove(&oldest);
        }
        self.order.push_back(request.event_id.clone());
        self.by_id.insert(request.event_id.clone(), request);
    }

    pub(crate) fn get(&self, id: &EventId) -> Option<&UnchangedRequest> {
        self.by_id.get(id)
    }

    /// Oldest first.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &UnchangedRequest> {
        self.order.iter().filter_map(|id| self.by_id.get(id))
    }
}

impl FromIterator<UnchangedRequest> for UnchangedRequests {
    fn from_iter<I: IntoIterator<Item = UnchangedRequest>>(requests: I) -> Self {
        let mut all = Self::default();
        for request in requests {
            all.push(request);
        }
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(id: usize, revision: u64) -> UnchangedRequest {
        UnchangedRequest {
            event_id: EventId::from_random(id as u128),
            revision: Revision(revision),
            tag: PinTag([0; 16]),
        }
    }

    #[test]
    fn newest_requests_keep_their_first_revision() {
        let mut all: UnchangedRequests = (0..=MAX_REQUESTS).map(|id| request(id, 1)).collect();
        all.push(request(1, 2));

        assert_eq!(all.get(&request(0, 1).event_id), None);
        assert_eq!(all.iter().next(), Some(&request(1, 1)));
        assert_eq!(all.iter().count(), MAX_REQUESTS);
    }
}
