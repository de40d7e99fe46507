//! A gateway's memory of the voters' answers about API keys.
//!
//! A *proof* shows that a client has the secret of a key: it is a signed token, or the secret itself. A gateway cannot check
//! the proofs of editors and admins, and does not know whether the keys in its own file are the operator's.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use prost::Message;
use ring::digest::{SHA256, digest};
use tandem_limits::RecentMap;
use tandem_wire::internal::VerifyProofRequest;

/// The most proofs that are remembered. A forgotten one costs another request.
const MAX_PROOFS: usize = 8_192;
/// How long a key of the file stays unconfirmed before the voters are asked again.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);
/// How long the proof of a key in the voters' files counts before they are asked again. Its secret can change with their restart.
const RECHECK_INTERVAL: Duration = Duration::from_secs(60);

pub(super) struct Confirmations {
    /// The hashes of genuine proofs, with the time of the voter's answer.
    proofs: RecentMap<[u8; 32], Option<Instant>>,
    configured: HashMap<String, ConfiguredKey>,
}

enum ConfiguredKey {
    /// A voter has the same secret.
    Confirmed,
    Unconfirmed {
        asked_at: Instant,
    },
}

impl Default for Confirmations {
    fn default() -> Self {
        Self {
            proofs: RecentMap::new(MAX_PROOFS),
            configured: HashMap::new(),
        }
    }
}

impl Confirmations {
    pub(super) fn note_proof(
        &mut self,
        proof: &VerifyProofRequest,
        is_genuine: bool,
        now: Instant,
    ) {
        if is_genuine {
            *self.proofs.entry(hash(proof)) = Some(now);
        } else {
            self.proofs.remove(&hash(proof));
        }
    }

    /// Whether a voter has found this proof genuine within the last minute.
    pub(super) fn has_recent_proof(&self, proof: &VerifyProofRequest, now: Instant) -> bool {
        let confirmed_at = self.proofs.get(&hash(proof)).copied().flatten();
        confirmed_at.is_some_and(|at| now < at + RECHECK_INTERVAL)
    }

    pub(super) fn has_proof(&self, proof: &VerifyProofRequest) -> bool {
        self.proofs.get(&hash(proof)).is_some()
    }

    pub(super) fn note_key(&mut self, name: &str, is_confirmed: bool, now: Instant) {
        let state = if is_confirmed || self.has_key(name) {
            ConfiguredKey::Confirmed
        } else {
            ConfiguredKey::Unconfirmed { asked_at: now }
        };
        self.configured.insert(name.to_owned(), state);
    }

    pub(super) fn has_key(&self, name: &str) -> bool {
        matches!(self.configured.get(name), Some(ConfiguredKey::Confirmed))
    }

    pub(super) fn should_ask_for_key(&self, name: &str, now: Instant) -> bool {
        match self.configured.get(name) {
            Some(ConfiguredKey::Confirmed) => false,
            Some(ConfiguredKey::Unconfirmed { asked_at }) => now >= *asked_at + RETRY_INTERVAL,
            None => true,
        }
    }
}

fn hash(proof: &VerifyProofRequest) -> [u8; 32] {
    digest(&SHA256, &proof.encode_to_vec())
        .as_ref()
        .try_into()
        .expect("SHA-256 has 32 bytes")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proof_ages_and_can_be_refuted() {
        let mut confirmations = Confirmations::default();
        let proof = VerifyProofRequest::default();
        let start = Instant::now();
        confirmations.note_proof(&proof, true, start);
        assert!(confirmations.has_recent_proof(&proof, start));

        let later = start + RECHECK_INTERVAL;
        assert!(confirmations.has_proof(&proof) && !confirmations.has_recent_proof(&proof, later));

        confirmations.note_proof(&proof, false, later);
        assert!(!confirmations.has_proof(&proof));
    }
}
