//! Limits on the work that a client causes on this node. Budgets belong to its identity and its room, and so survive a
//! rejoin.
//!
//! A *budget* is a rate with a burst, for one `Resource`. An identity that has overdrawn its budget must wait. The
//! budget of a room refuses nothing: beyond it, all work costs the identities more.

use std::hash::Hash;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_limits::RecentMap;
use tandem_model::RoomName;
use tandem_rooms::Budget;
use tandem_tasks::lock;

/// The most identities, and the most rooms, whose budgets are remembered. A running session keeps its budgets even if
/// the table has forgotten them.
const CAPACITY: usize = 32_768;
/// While a room is beyond its budget, everything counts this many times for the identity that causes it. So the largest
/// users meet their own limit, and the others notice nothing.
const CROWDED_FACTOR: usize = 8;

/// Work that a client causes.
#[derive(Clone, Copy, Debug)]
pub(super) enum Resource {
    /// Requests to join, resume or validate.
    Joins,
    /// Bytes of decoded requests, and of the copies that others get of its changes.
    Signalling,
    /// Bytes of the copies of its data packets.
    Data,
}

/// The amounts of a resource for each second, and the time for which they can be saved up.
struct Limit {
    of_identity: u32,
    of_room: u32,
    burst: Duration,
}

impl Resource {
    const ALL: [Self; 3] = [Self::Joins, Self::Signalling, Self::Data];

    fn limit(self) -> Limit {
        match self {
            // LiveKit's SDKs make ten attempts to reconnect, with growing pauses.
            Self::Joins => Limit {
                of_identity: 2,
                of_room: 100,
                burst: Duration::from_secs(10),
            },
            Self::Signalling => Limit {
                of_identity: 512 << 10,
                of_room: 8 << 20,
                burst: Duration::from_secs(4),
            },
            Self::Data => Limit {
                of_identity: 4 << 20,
                of_room: 8 << 20,
                burst: Duration::from_secs(1),
            },
        }
    }
}

/// The budgets of all identities and rooms.
pub(super) struct Budgets(Mutex<Tables>);

struct Tables {
    by_identity: Table<(RoomName, Box<str>)>,
    by_room: Table<RoomName>,
}

struct Table<K>(RecentMap<K, Option<Account>>);

/// One budget for each [`Resource`]. Clones share them.
#[derive(Clone)]
struct Account(Arc<Mutex<[Budget; Resource::ALL.len()]>>);

/// The budgets of one identity in one room. Clones share them.
#[derive(Clone)]
pub(super) struct Allowance {
    own: Account,
    room: Account,
}

impl Budgets {
    pub(super) fn new() -> Self {
        Self(Mutex::new(Tables {
            by_identity: Table(RecentMap::new(CAPACITY)),
            by_room: Table(RecentMap::new(CAPACITY)),
        }))
    }

    /// Counts a request to join.
    ///
    /// # Errors
    /// The time until the identity may ask again.
    pub(super) fn admit(
        &self,
        room: &RoomName,
        identity: &str,
        now: Instant,
    ) -> Result<Allowance, Duration> {
        let allowance = self.allowance(room, identity, now);
        // A debt for signalling also delays a join, because the request to join is itself signalling.
        let waits = [Resource::Joins, Resource::Signalling]
            .map(|resource| allowance.overdrawn_until(resource, now));
        if let Some(until) = waits.into_iter().flatten().max() {
            return Err(until - now);
        }
        allowance.spend(Resource::Joins, 1, now);
        Ok(allowance)
    }

    fn allowance(&self, room: &RoomName, identity: &str, now: Instant) -> Allowance {
        let mut tables = lock(&self.0);
        let key = (room.clone(), identity.into());
        Allowance {
            own: tables
                .by_identity
                .account(key, |limit| limit.of_identity, now),
            room: tables
                .by_room
                .account(room.clone(), |limit| limit.of_room, now),
        }
    }
}

impl<K: Eq + Hash> Table<K> {
    fn account(&mut self, key: K, rate: fn(&Limit) -> u32, now: Instant) -> Account {
        let full = || {
            let limits = Resource::ALL.map(Resource::limit);
            let budgets = limits.map(|limit| Budget::new(rate(&limit), limit.burst, now));
            Account(Arc::new(Mutex::new(budgets)))
        };
        self.0.entry(key).get_or_insert_with(full).clone()
    }
}

impl Allowance {
    /// Counts work that has been done.
    pub(super) fn spend(&self, resource: Resource, amount: usize, now: Instant) {
        // A room beyond its budget refuses nobody: a hard limit would let one guest lock the others out.
        let room_has_it = lock(&self.room.0)[resource as usize].try_spend(amount, now);
        // One large request of an ordinary client must not stop its pings for long, only because others crowd its room.
        let max_surcharge = resource.limit().of_identity as usize;
        let surcharge = if room_has_it {
            0
        } else {
            max_surcharge.min(amount * (CROWDED_FACTOR - 1))
        };
        lock(&self.own.0)[resource as usize].spend(amount + surcharge, now);
    }

    /// The time until which the identity must cause no more of this work; `None` while it is within its budget.
    pub(super) fn overdrawn_until(&self, resource: Resource, now: Instant) -> Option<Instant> {
        lock(&self.own.0)[resource as usize].overdrawn_until(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn room(name: &str) -> RoomName {
        RoomName::try_new(name).expect("a name")
    }

    #[test]
    fn joins_of_one_identity_have_a_rate() {
        let budgets = Budgets::new();
        let now = Instant::now();
        let admitted = |name, identity, now| {
            (0..100)
                .filter(|_| budgets.admit(&room(name), identity, now).is_ok())
                .count()
        };
        assert_eq!(admitted("lobby", "eve", now), 21);
        assert_eq!(admitted("lobby", "eve", now + Duration::from_secs(3)), 6);
        assert_eq!(admitted("lobby", "ann", now), 21);
        assert_eq!(admitted("board", "eve", now), 21);
    }

    #[test]
    fn debts_survive_a_rejoin() {
        let budgets = Budgets::new();
        let now = Instant::now();
        let admit = |now| budgets.admit(&room("lobby"), "eve", now);
        let first = admit(now).expect("admitted");
        first.spend(Resource::Data, 8 << 20, now);
        let second = admit(now).expect("admitted");
        assert_eq!(
            second.overdrawn_until(Resource::Data, now),
            Some(now + Duration::from_secs(1))
        );
        second.spend(Resource::Signalling, 3 << 20, now);
        assert_eq!(admit(now).err(), Some(Duration::from_secs(2)));
        assert!(admit(now + Duration::from_secs(2)).is_ok());
    }

    #[test]
    fn largest_users_of_a_crowded_room_give_way() {
        let budgets = Budgets::new();
        let start = Instant::now();
        let admit = |identity: &str| {
            budgets
                .admit(&room("lobby"), identity, start)
                .expect("admitted")
        };
        let large: Vec<_> = (0..10).map(|number| admit(&number.to_string())).collect();
        let small = admit("ann");
        let mut total = 0;
        for now in (0..10_000).map(|ms| start + Duration::from_millis(ms)) {
            for guest in large
                .iter()
                .filter(|guest| guest.overdrawn_until(Resource::Data, now).is_none())
            {
                guest.spend(Resource::Data, 16 << 10, now);
                total += 16 << 10;
            }
            small.spend(Resource::Data, 100, now);
            assert_eq!(small.overdrawn_until(Resource::Data, now), None);
        }
        // Without the room's budget, they would get 440 MiB.
        assert!(total < 140 << 20, "{} MiB", total >> 20);
    }
}
