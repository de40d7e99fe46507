//! The revoked tokens of room participants.

use std::time::Duration;

use imbl::OrdMap;
use tandem_model::Timestamp;

use crate::Refusal;

/// How long a revocation lasts. LiveKit's tokens are valid for 6 hours by default.
const RETENTION: Duration = Duration::from_hours(7 * 24);
/// The most revocations of one API key within that time.
const MAX_PER_KEY: usize = 10_000;

/// Refuses the earlier tokens of one identity in one room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TokenRevocation {
    /// A hash of the room's name and the identity. The journal keeps it for ever.
    pub participant: Box<str>,
    /// Tokens that are valid from before this Unix time in seconds are refused.
    pub cutoff: u64,
    /// The API key that has asked for it.
    pub key: Box<str>,
}

impl TokenRevocation {
    fn has_expired(&self, now: Timestamp) -> bool {
        let oldest = Duration::from_nanos(now.unix_nanos).saturating_sub(RETENTION);
        self.cutoff < oldest.as_secs()
    }
}

/// The event of a [`TokenRevocation`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TokensRevoked {
    /// The new revocation.
    pub revocation: TokenRevocation,
    /// The participants whose revocations have run out. The leader decides that, so that all catalogs stay equal.
    pub expired: Vec<Box<str>>,
}

/// The revocations of a catalog.
#[derive(Clone, Default, Debug)]
pub struct TokenRevocations(OrdMap<Box<str>, TokenRevocation>);

impl TokenRevocations {
    /// Whether a token of this participant is revoked. `valid_from` is its Unix time in seconds; a token without one is revoked
    /// with any other.
    #[must_use]
    pub fn refuses(&self, participant: &str, valid_from: Option<u64>) -> bool {
        let revocation = self.0.get(participant);
        revocation.is_some_and(|revocation| valid_from.is_none_or(|from| from < revocation.cutoff))
    }

    /// The events that would create these revocations.
    pub fn events(&self) -> impl Iterator<Item = TokensRevoked> {
        self.0.values().map(|revocation| TokensRevoked {
            revocation: revocation.clone(),
            expired: Vec::new(),
        })
    }

    /// `None` if these tokens are revoked already. A clock that is far ahead would end all revocations, so they expire only
    /// by `confirmed_now`. The limit counts by `now`, so that those which wait for their expiry block no new one.
    pub(crate) fn decide(
        &self,
        revocation: &TokenRevocation,
        now: Timestamp,
        confirmed_now: Option<Timestamp>,
    ) -> Result<Option<TokensRevoked>, Refusal> {
        if self
            .0
            .get(&revocation.participant)
            .is_some_and(|known| known.cutoff >= revocation.cutoff)
        {
            return Ok(None);
        }
        if self
            .0
            .values()
            .filter(|known| known.key == revocation.key && !known.has_expired(now))
            .count()
            >= MAX_PER_KEY
        {
            let text = format!(
                "revoke_token_ts is set, but this API key has made {MAX_PER_KEY} revocations in a week: leave it out, and issue tokens that expire soon"
            );
            return Err(Refusal::invalid("revoke_token_ts", text));
        }
        Ok(Some(TokensRevoked {
            revocation: revocation.clone(),
            expired: self
                .0
                .values()
                .filter(|known| confirmed_now.is_some_and(|now| known.has_expired(now)))
                .map(|known| known.participant.clone())
                .collect(),
        }))
    }

    pub(crate) fn fold(&mut self, event: &TokensRevoked) {
        for participant in &event.expired {
            self.0.remove(participant);
        }
        let revocation = event.revocation.clone();
        self.0.insert(revocation.participant.clone(), revocation);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn revoke(revocations: &mut TokenRevocations, participant: &str, cutoff: u64) {
        let revocation = TokenRevocation {
            participant: participant.into(),
            cutoff,
            key: "key".into(),
        };
        let now = Timestamp {
            unix_nanos: cutoff * 1_000_000_000,
        };
        if let Some(event) = revocations
            .decide(&revocation, now, Some(now))
            .expect("within the limit")
        {
            revocations.fold(&event);
        }
    }

    #[test]
    fn only_earlier_tokens_are_refused() {
        let mut revocations = TokenRevocations::default();
        revoke(&mut revocations, "ann", 100);
        revoke(&mut revocations, "ann", 50);

        let refused = [None, Some(99), Some(100)].map(|from| revocations.refuses("ann", from));

        assert_eq!(refused, [true, true, false]);
        assert!(!revocations.refuses("bob", None));
    }

    #[test]
    fn later_revocation_removes_those_that_have_run_out() {
        let mut revocations = TokenRevocations::default();
        revoke(&mut revocations, "ann", 100);

        revoke(&mut revocations, "bob", 100 + RETENTION.as_secs());
        assert!(revocations.refuses("ann", None));
        revoke(&mut revocations, "eve", 101 + RETENTION.as_secs());
        assert!(!revocations.refuses("ann", None));
    }

    #[test]
    fn unconfirmed_clock_ends_no_revocation() {
        let mut revocations = TokenRevocations::default();
        revoke(&mut revocations, "ann", 100);
        let far_ahead = Timestamp::default().saturating_add(2 * RETENTION);
        let revocation = TokenRevocation {
            participant: "bob".into(),
            cutoff: 2 * RETENTION.as_secs(),
            key: "key".into(),
        };

        let event = revocations.decide(&revocation, far_ahead, None);
        revocations.fold(&event.expect("within the limit").expect("new"));

        assert!(revocations.refuses("ann", None) && revocations.refuses("bob", None));
    }
}
