//! Limits the guessing of passwords.
//!
//! A *source* is an IPv4 address or an IPv6 /64. Failures are counted for each user at a source, and for the source as
//! a whole. A user's attempts are first delayed, and then refused for a while, which is a *lock-out*. A source that
//! reaches its own, higher limit is locked out for all users that have not authenticated from it before.

use std::hash::Hash;
use std::time::{Duration, Instant};

use ahash::RandomState;

use crate::{RecentMap, Source};

/// The most users, and the most sources, whose failures are remembered.
const MAX_FAILED: usize = 100_000;
/// The most users whose success is remembered.
const MAX_SUCCEEDED: usize = 200_000;
/// Attempts are delayed after this many failures.
const FAILURES_BEFORE_DELAY: u32 = 3;
/// Each further failure adds this to the delay.
const DELAY_STEP: Duration = Duration::from_millis(100);
const MAX_DELAY: Duration = Duration::from_secs(1);
/// A source may fail this many times more often than one user, because it may be the NAT of an office.
const SOURCE_FACTOR: u32 = 10;

/// The limit of wrong credentials.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LockoutPolicy {
    /// The failures of one user at one source that begin a lock-out; 10 by default, and 0 for no limit.
    pub failures: u32,
    /// The period in which failures are counted, and the length of a lock-out; 5 minutes by default.
    pub duration: Duration,
}

impl Default for LockoutPolicy {
    fn default() -> Self {
        Self {
            failures: 10,
            duration: Duration::from_secs(300),
        }
    }
}

/// The effect of earlier failures on an attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Penalty {
    /// Check the credentials now.
    None,
    /// Check them after this time, unless a lock-out has begun by then.
    Delay(Duration),
    /// Refuse even the right credentials. The lock-out ends after this time.
    Locked(Duration),
}

/// The extent of a lock-out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockScope {
    /// One user at the source.
    User,
    /// All users at the source, except those that have authenticated from it before.
    Source,
}

/// Slows down and then stops the guessing of passwords. A user is never locked out at other sources, or any stranger
/// could lock out any user. Report only attempts whose source address is verified, by a connection or a nonce.
///
/// `S` is the source, together with the project if user names belong to projects.
#[derive(Debug)]
pub struct Lockout<S = Source> {
    policy: LockoutPolicy,
    /// Users are stored as hashes of source and name, because the peer chooses the length of a name.
    hasher: RandomState,
    users: RecentMap<u64, Failures>,
    sources: RecentMap<S, Failures>,
    succeeded: RecentMap<u64, ()>,
}

#[derive(Default, Debug)]
struct Failures {
    count: u32,
    expires_at: Option<Instant>,
}

impl Failures {
    /// The count, and the time for which it stays.
    fn current(&self, now: Instant) -> Option<(u32, Duration)> {
        let expires_at = self.expires_at.filter(|at| *at > now)?;
        Some((self.count, expires_at - now))
    }

    /// Returns whether this failure reaches the limit.
    fn add(&mut self, limit: u32, duration: Duration, now: Instant) -> bool {
        self.count = self
            .current(now)
            .map_or(1, |(count, _)| count.saturating_add(1));
        // The first failure begins the period of counting, and the one that reaches the limit begins the lock-out.
        if self.count == 1 || self.count == limit {
            self.expires_at = Some(now + duration);
        }
        self.count == limit
    }
}

impl<S: Copy + Eq + Hash> Lockout<S> {
    /// Begins without failures.
    #[must_use]
    pub fn new(policy: LockoutPolicy) -> Self {
        Self {
            policy,
            hasher: RandomState::new(),
            users: RecentMap::new(MAX_FAILED),
            sources: RecentMap::new(MAX_FAILED),
            succeeded: RecentMap::new(MAX_SUCCEEDED),
        }
    }

    /// Call this before checking credentials, whether the user exists or not.
    #[must_use]
    pub fn penalty(&self, source: S, user: &[u8], now: Instant) -> Penalty {
        let key = self.hasher.hash_one((source, user));
        if let Some((count, left)) = self.sources.get(&source).and_then(|one| one.current(now))
            && count >= self.source_limit()
            && self.succeeded.get(&key).is_none()
        {
            return Penalty::Locked(left);
        }
        match self.users.get(&key).and_then(|one| one.current(now)) {
            Some((count, left)) if count >= self.policy.failures => Penalty::Locked(left),
            Some((count, _)) if count >= FAILURES_BEFORE_DELAY => {
                Penalty::Delay(MAX_DELAY.min(DELAY_STEP * (count - FAILURES_BEFORE_DELAY + 1)))
            }
            Some(_) | None => Penalty::None,
        }
    }

    /// Counts wrong credentials. Returns the lock-out that begins with them. Attempts do not prolong a lock-out.
    pub fn record_failure(&mut self, source: S, user: &[u8], now: Instant) -> Option<LockScope> {
        let LockoutPolicy { failures, duration } = self.policy;
        if failures == 0 || matches!(self.penalty(source, user, now), Penalty::Locked(_)) {
            return None;
        }
        let key = self.hasher.hash_one((source, user));
        let source_limit = self.source_limit();
        let locks_user = self.users.entry(key).add(failures, duration, now);
        if self.sources.entry(source).add(source_limit, duration, now) {
            Some(LockScope::Source)
        } else {
            locks_user.then_some(LockScope::User)
        }
    }

    /// Forgets the failures of a user. The count of its source stays, or one valid account would allow endless guessing.
    pub fn record_success(&mut self, source: S, user: &[u8]) {
        let key = self.hasher.hash_one((source, user));
        // Two trunks may share a user name. The password of one must not allow endless guessing at the other.
        if self
            .sources
            .get(&source)
            .is_none_or(|one| one.count < self.source_limit())
        {
            self.users.remove(&key);
        }
        self.succeeded.entry(key);
    }

    fn source_limit(&self) -> u32 {
        self.policy.failures.saturating_mul(SOURCE_FACTOR)
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use super::*;

    fn source(host: u8) -> Source {
        IpAddr::from([192, 0, 2, host]).into()
    }

    #[test]
    fn delay_then_lockout_of_one_user_at_one_source() {
        let policy = LockoutPolicy::default();
        let mut lockout = Lockout::new(policy);
        let now = Instant::now();
        for failures in 0..10_000 {
            let penalty = match failures {
                0..3 => Penalty::None,
                3..10 => Penalty::Delay(DELAY_STEP * (failures - 2)),
                _ => Penalty::Locked(policy.duration),
            };
            assert_eq!(lockout.penalty(source(1), b"a", now), penalty);
            assert_eq!(
                lockout.record_failure(source(1), b"a", now),
                (failures == 9).then_some(LockScope::User)
            );
        }
        assert_eq!(lockout.penalty(source(2), b"a", now), Penalty::None);
        assert_eq!(lockout.penalty(source(1), b"b", now), Penalty::None);
        assert_eq!(
            lockout.penalty(source(1), b"a", now + policy.duration),
            Penalty::None
        );
    }

    #[test]
    fn successes_allow_no_endless_guessing() {
        let mut lockout = Lockout::new(LockoutPolicy::default());
        let now = Instant::now();
        for _ in 0..110 {
            lockout.record_success(source(1), b"a");
            lockout.record_failure(source(1), b"a", now);
        }
        assert!(matches!(
            lockout.penalty(source(1), b"a", now),
            Penalty::Locked(_)
        ));
    }

    #[test]
    fn sweep_over_users_spares_earlier_users() {
        let mut lockout = Lockout::new(LockoutPolicy::default());
        let now = Instant::now();
        lockout.record_success(source(1), b"old");
        let begun: Vec<_> = (0..=255)
            .filter_map(|user| lockout.record_failure(source(1), &[user], now))
            .collect();
        assert_eq!(begun, [LockScope::Source]);
        assert!(matches!(
            lockout.penalty(source(1), b"new", now),
            Penalty::Locked(_)
        ));
        assert_eq!(lockout.penalty(source(1), b"old", now), Penalty::None);
    }
}
