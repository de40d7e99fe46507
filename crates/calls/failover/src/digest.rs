//! A summary of a set of calls, by which a primary finds out which copies its standby lacks.
//!
//! Both sides update their digest with each call that comes or goes, so neither its size nor its cost grows with the calls.

use tandem_model::CallId;

/// A lost copy makes the primary send the calls of its bucket again, which is this part of all calls.
const BUCKETS: usize = 16;

/// The XOR of the hashes of call ids, in buckets. Other releases compute it too, so the hash must never change.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Digest(pub [u32; BUCKETS]);

impl Digest {
    /// Adds a call that is not in the set, or removes one that is.
    pub(crate) fn toggle(&mut self, id: &CallId) {
        let (bucket, hash) = bucket_and_hash(id);
        self.0[bucket] ^= hash;
    }

    /// The digest of the calls that are in only one of the two sets.
    pub(crate) fn difference(&self, other: &Self) -> Self {
        Self(std::array::from_fn(|at| self.0[at] ^ other.0[at]))
    }

    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Also true for the other calls in the bucket of a member.
    pub(crate) fn may_contain(&self, id: &CallId) -> bool {
        self.0[bucket_and_hash(id).0] != 0
    }
}

/// From FNV-1a with 64 bits. The hash is never 0, so that a single call always shows.
fn bucket_and_hash(id: &CallId) -> (usize, u32) {
    let octets = id.as_str().bytes();
    let hash = octets.fold(0xcbf2_9ce4_8422_2325_u64, |hash, octet| {
        (hash ^ u64::from(octet)).wrapping_mul(0x0100_0000_01b3)
    });
    let [low @ .., bucket, _, _, _] = hash.to_le_bytes();
    (
        usize::from(bucket) % BUCKETS,
        u32::from_le_bytes(low).max(1),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn digest(calls: impl IntoIterator<Item = u128>) -> Digest {
        let mut digest = Digest::default();
        for call in calls {
            digest.toggle(&CallId::from_random(call));
        }
        digest
    }

    #[test]
    fn difference_names_few_calls_beside_the_missing_one() {
        let lacking = digest((0..1_000).rev().filter(|call| *call != 7));
        let missing = digest(0..1_000).difference(&lacking);
        assert!(missing.may_contain(&CallId::from_random(7)));
        let suspects = (0..1_000).filter(|call| missing.may_contain(&CallId::from_random(*call)));
        assert!(suspects.count() < 200);
    }

    #[test]
    fn hash_is_that_of_other_releases() {
        let id = CallId::try_new("SCL_4mJq8ZrT2vXw").expect("an id");
        assert_eq!(bucket_and_hash(&id), (14, 0x9f9c_b175));
    }
}
