//! The keys by which the endpoint finds the transaction of a message in its tables.

use ahash::RandomState;
use smallvec::SmallVec;

use crate::{Message, Method};

/// The prefix of globally unique branches (RFC 3261 §8.1.1.7).
const MAGIC_COOKIE: &[u8] = b"z9hG4bK";

/// Hosts up to this length are compared without a heap allocation: enough for an IPv6 address.
const INLINE_HOST: usize = 48;

/// Identifies a transaction by a 128-bit keyed hash of the octets that its messages share. The octets themselves are
/// not compared, as collisions are practically impossible.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Key(u64, u64);

impl Key {
    /// Half of the key. Enough to compare it with one other key.
    pub(crate) fn short(self) -> u64 {
        self.0
    }
}

/// Computes keys. The hash seeds are random, so that an attacker cannot construct collisions.
#[derive(Default)]
pub(crate) struct Keys(RandomState, RandomState);

impl Keys {
    fn joined(&self, parts: &[&[u8]]) -> Key {
        Key(self.0.hash_one(parts), self.1.hash_one(parts))
    }

    /// The key of a request's server transaction (RFC 3261 §17.2.3). An ACK has the key of its INVITE. A CANCEL has its
    /// own key, or, with `of_invite`, that of the INVITE that it cancels.
    ///
    /// The key includes Call-ID and the caller's tag, which all requests of a transaction share. Some programs reuse
    /// the same branches after a restart, and their calls must not be mistaken for older ones.
    pub(crate) fn server(&self, request: &Message, of_invite: bool) -> Option<Key> {
        let via = request.top_via().ok()?;
        let method = request.method();
        let is_of_invite = method == Method::Ack || (method == Method::Cancel && of_invite);
        let method = if is_of_invite { Method::Invite } else { method };
        let port = via.port().unwrap_or(0).to_be_bytes();
        let from = request.from().ok()?;
        let call_id = request.call_id().ok()?;
        let tag = from.tag().unwrap_or_default();
        let branch = via.branch().unwrap_or_default();
        // The cookie alone is no unique branch (RFC 4475 §3.2.1).
        if branch.len() > MAGIC_COOKIE.len() && branch.starts_with(MAGIC_COOKIE) {
            let mut host = SmallVec::<[u8; INLINE_HOST]>::from_slice(via.host());
            host.make_ascii_lowercase();
            return Some(self.joined(&[branch, &host, &port, method.as_bytes(), tag, call_id]));
        }
        // RFC 2543: all fields that a retransmission repeats, except for the tag in To, which only the ACK has.
        let sequence = request.cseq().ok()?.sequence.to_be_bytes();
        Some(self.joined(&[
            request.request_uri(),
            tag,
            call_id,
            &sequence,
            branch,
            via.host(),
            &port,
            method.as_bytes(),
        ]))
    }

    /// Identifies a request, or with another `method` the request that it cancels, whichever path it has taken.
    pub(crate) fn request(&self, request: &Message, method: Method<'_>) -> Option<u64> {
        let tags = (request.from().ok()?.tag(), request.to().ok()?.tag());
        let sequence = request.cseq().ok()?.sequence;
        Some(
            self.0
                .hash_one((request.call_id().ok()?, tags, sequence, method.as_bytes())),
        )
    }

    /// The key of a response's client transaction (RFC 3261 §17.1.3).
    pub(crate) fn client(&self, branch: &[u8], method: &[u8]) -> Key {
        self.joined(&[branch, method])
    }

    /// The key that detects merged requests: outside a dialog, each request should arrive only once (RFC 3261
    /// §8.2.2.2).
    pub(crate) fn merge(&self, request: &Message) -> Option<Key> {
        let from = request.from().ok()?;
        let cseq = request.cseq().ok()?;
        let tag = from.tag()?;
        let sequence = cseq.sequence.to_be_bytes();
        Some(self.joined(&[
            tag,
            request.call_id().ok()?,
            &sequence,
            cseq.method.as_bytes(),
        ]))
    }

    /// The key that connects the ACK of a 2xx with its INVITE (RFC 3261 §13.2.2.4).
    pub(crate) fn ack(&self, message: &Message, local_tag: &[u8]) -> Option<Key> {
        let from = message.from().ok()?;
        let sequence = message.cseq().ok()?.sequence.to_be_bytes();
        Some(self.joined(&[
            message.call_id().ok()?,
            &sequence,
            from.tag().unwrap_or_default(),
            local_tag,
        ]))
    }
}
