//! Keeps one peer from using up the TCP connections of the node.
//!
//! A peer is *known* if `TransactionUser::knows` says so, and a *stranger* otherwise. When there are too many
//! connections, the stranger with the most loses one: its oldest, or the new one if that is its own. If no stranger can
//! give way, the known source with the most connections does, unless it has no more than the newcomer.
//!
//! The carrier of a trunk gets a *reserved* connection, for which any other gives way, and which itself never does. The
//! reserves set no connections aside, so phones can use all of them until a carrier connects.

use std::net::IpAddr;

use ahash::HashMap;
use rustix::process::{Resource, getrlimit};
use tandem_limits::{ProjectShares, Shares, Source, units_to_leave};
use tandem_model::{PoolOwner, ProjectId};
use tandem_pools::{Permit, Pool, PoolKind};

use crate::Config;

/// Strangers may use a quarter of the process's file descriptors. Calls, the API and the log need the rest.
const STRANGERS_PART: u64 = 4;
/// If one known source fills the table, an eighth of it is still kept for strangers. Being known proves little: one
/// call to a trunk that admits everybody is enough.
const RESERVED_PART: usize = 8;
/// The operator's carriers can reserve an eighth of the table, and those of all customers another eighth.
const CARRIERS_PART: usize = 8;

/// Counts the connections of each source, and chooses one to close when there are too many.
pub(crate) struct ConnectionShares {
    peers: HashMap<u64, IpAddr>,
    known: Shares<u64>,
    /// A peer that has become known moves to `known` when its connection would be closed.
    strangers: Shares<u64>,
    stranger_count: usize,
    /// The reserved connections, which are in neither `known` nor `strangers`.
    reserved: Shares<u64>,
    permits: HashMap<u64, Permit>,
    operator_reserve: Pool,
    /// Apart from the operator's, because customers choose the addresses that their trunks list.
    customer_reserve: Pool,
    /// The connections that this node has opened for customers, beyond their reserved ones.
    projects: HashMap<u64, ProjectId>,
    project_shares: ProjectShares,
    max: usize,
    max_of_strangers: usize,
    max_per_stranger: usize,
}

impl ConnectionShares {
    pub(crate) fn new(config: &Config) -> Self {
        let descriptors = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX);
        Self {
            max_of_strangers: usize::try_from(descriptors / STRANGERS_PART).unwrap_or(usize::MAX),
            max_per_stranger: config.max_connections_per_source,
            ..Self::with_size(config.max_connections)
        }
    }

    fn with_size(max: usize) -> Self {
        let reserve = || Pool::new(PoolKind::CarrierConnections, max.div_ceil(CARRIERS_PART));
        Self {
            peers: HashMap::default(),
            known: Shares::default(),
            strangers: Shares::default(),
            stranger_count: 0,
            reserved: Shares::default(),
            permits: HashMap::default(),
            operator_reserve: reserve(),
            customer_reserve: reserve(),
            projects: HashMap::default(),
            project_shares: ProjectShares::default(),
            max,
            max_of_strangers: max,
            max_per_stranger: max,
        }
    }

    /// Makes the new connection of a carrier a reserved one, unless its owner has its share. [`Self::insert`] follows.
    pub(crate) fn reserve(&mut self, id: u64, owner: &PoolOwner) -> bool {
        let reserve = if owner.project().is_default() {
            &self.operator_reserve
        } else {
            &self.customer_reserve
        };
        let Some(permit) = reserve.try_acquire(owner) else {
            return false;
        };
        self.permits.insert(id, permit);
        true
    }

    /// Counts a connection that this node opens, unless its project has its share. A customer can name any number of
    /// servers, so the shares of sources do not bound it. [`Self::insert`] follows.
    pub(crate) fn admit_own(&mut self, id: u64, project: ProjectId) -> bool {
        if project.is_default() {
            return true;
        }
        let held = self.project_shares.count(project);
        // Strangers give way, so their connections count as free.
        let free = (self.max + self.stranger_count).saturating_sub(self.peers.len());
        // The first one may displace a connection of the largest source, like that of any newcomer.
        if held > 0 && free <= units_to_leave(held, self.max) {
            return false;
        }
        self.projects.insert(id, project);
        self.project_shares.add(project);
        true
    }

    /// Adds a connection. Returns a connection that must be closed for it, which may be the new one.
    pub(crate) fn insert(
        &mut self,
        id: u64,
        peer: IpAddr,
        knows: impl Fn(IpAddr) -> bool,
    ) -> Option<u64> {
        let source = Source::from(peer);
        self.peers.insert(id, peer);
        let is_reserved = self.permits.contains_key(&id);
        let is_known = knows(peer);
        if is_reserved {
            self.reserved.insert(source, id);
        } else if is_known {
            self.known.insert(source, id);
        } else {
            self.stranger_count += usize::from(self.strangers.insert(source, id));
        }
        // A customer's trunk may list any address, so a reserved connection lifts no limit of a stranger.
        if !is_known
            && self.strangers.count(source) + self.reserved.count(source) > self.max_per_stranger
        {
            return Some(id);
        }
        while self.peers.len() > self.max || self.stranger_count > self.max_of_strangers {
            match self
                .strangers
                .largest()
                .filter(|_| !self.spares_strangers())
            {
                Some((other, oldest)) if knows(self.peers[&oldest]) => {
                    self.stranger_count -= usize::from(self.strangers.remove(other, oldest));
                    self.known.insert(other, oldest);
                }
                Some((other, oldest)) if other != source || is_reserved => return Some(oldest),
                Some((_, oldest)) if oldest != id => return Some(id),
                // Known peers have most other connections. One of them must not keep everybody else out.
                Some(_) | None => {
                    let own = self.known.count(source).max(1);
                    let larger = self
                        .known
                        .largest()
                        .filter(|(other, _)| is_reserved || self.known.count(*other) > own);
                    return Some(larger.map_or(id, |(_, oldest)| oldest));
                }
            }
        }
        None
    }

    /// Whether a known source must give way first: it has more connections than a stranger may, and the strangers are
    /// within their reserved part.
    fn spares_strangers(&self) -> bool {
        self.stranger_count <= (self.max / RESERVED_PART).min(self.max_of_strangers)
            && self
                .known
                .largest()
                .is_some_and(|(source, _)| self.known.count(source) > self.max_per_stranger)
    }

    pub(crate) fn remove(&mut self, id: u64) {
        self.permits.remove(&id);
        if let Some(project) = self.projects.remove(&id) {
            self.project_shares.remove(project);
        }
        if let Some(source) = self.peers.remove(&id).map(Source::from) {
            self.reserved.remove(source, id);
            self.known.remove(source, id);
            self.stranger_count -= usize::from(self.strangers.remove(source, id));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Connects these hosts to a table of four, and returns the closed connections. Host 9 is known from the second
    /// connection on.
    fn closed(hosts: &[u8], max_of_strangers: usize) -> Vec<u64> {
        let mut shares = ConnectionShares {
            max_of_strangers,
            max_per_stranger: 2,
            ..ConnectionShares::with_size(4)
        };
        let at = |host| IpAddr::from([192, 0, 2, host]);
        let connect = |(id, host): (u64, &u8)| {
            shares
                .insert(id, at(*host), |peer| id > 0 && peer == at(9))
                .inspect(|id| shares.remove(*id))
        };
        (0..).zip(hosts).filter_map(connect).collect()
    }

    #[test]
    fn full_table_closes_connections_of_the_largest_stranger() {
        assert_eq!(closed(&[9, 1, 2, 2, 2, 3, 4], 9), [4, 2, 1]);
    }

    #[test]
    fn known_peer_may_fill_the_table_but_keeps_nobody_out() {
        assert_eq!(closed(&[9, 9, 9, 9, 9, 1, 2], 9), [4, 0, 5]);
    }

    #[test]
    fn known_peer_leaves_strangers_their_reserve() {
        let mut shares = ConnectionShares {
            max_per_stranger: 2,
            ..ConnectionShares::with_size(16)
        };
        let at = |host: u8| IpAddr::from([192, 0, 2, host]);
        let hosts = [1].into_iter().chain([9; 16]).chain([2]);
        let connect = |(id, host): (u64, u8)| {
            shares
                .insert(id, at(host), |peer| peer == at(9))
                .inspect(|id| shares.remove(*id))
        };
        let closed: Vec<u64> = (0..).zip(hosts).filter_map(connect).collect();
        assert_eq!(closed, [16, 1]);
    }

    /// A table of 64 that is full of registered phones, each with an address of its own.
    fn full_of_phones() -> ConnectionShares {
        let mut shares = ConnectionShares::with_size(64);
        assert!((0..64).all(|id| connect_phone(&mut shares, id).is_none()));
        shares
    }

    fn connect_phone(shares: &mut ConnectionShares, id: u8) -> Option<u64> {
        shares
            .insert(id.into(), IpAddr::from([198, 51, 100, id]), |_| true)
            .inspect(|closed| shares.remove(*closed))
    }

    /// Opens 20 connections of a project's carrier, with ids from `host` times 100. Returns how many stay open.
    fn connect_carrier(shares: &mut ConnectionShares, project: ProjectId, host: u8) -> usize {
        let first = u64::from(host) * 100;
        let ids = first..first + 20;
        for id in ids.clone() {
            shares.reserve(id, &project.pool_owner(&host.to_string()));
            if let Some(closed) = shares.insert(id, IpAddr::from([192, 0, 2, host]), |_| true) {
                shares.remove(closed);
            }
        }
        ids.filter(|id| shares.peers.contains_key(id)).count()
    }

    #[test]
    fn phones_give_way_to_carriers_within_the_reserves() {
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let mut shares = full_of_phones();
        let operator = ProjectId::DEFAULT;
        let open = [(bob, 1), (bob, 2), (ann, 3), (operator, 4), (operator, 5)]
            .map(|(project, host)| connect_carrier(&mut shares, project, host));
        assert_eq!(open, [7, 0, 1, 7, 1]);
        assert_eq!(shares.peers.len(), 64);
    }

    #[test]
    fn reserved_connections_outlast_new_phones_and_are_returned() {
        let mut shares = full_of_phones();
        assert_eq!(connect_carrier(&mut shares, ProjectId::DEFAULT, 1), 7);
        assert_eq!(connect_phone(&mut shares, 64), Some(64));
        for id in 100..107 {
            shares.remove(id);
            assert_eq!(connect_phone(&mut shares, id as u8 - 30), None);
        }
        assert_eq!(connect_carrier(&mut shares, ProjectId::DEFAULT, 2), 7);
    }

    #[test]
    fn strangers_leave_descriptors() {
        assert_eq!(closed(&[1, 2, 3, 9], 2), [0]);
    }

    #[test]
    fn servers_of_one_project_leave_connections() {
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let mut shares = ConnectionShares::with_size(16);
        let mut connect = |host: u8, project| {
            let peer = IpAddr::from([192, 0, 2, host]);
            shares.admit_own(host.into(), project)
                && shares.insert(host.into(), peer, |_| true).is_none()
        };
        assert_eq!((0..20).filter(|host| connect(*host, bob)).count(), 14);
        assert!(connect(20, ann));
    }
}
