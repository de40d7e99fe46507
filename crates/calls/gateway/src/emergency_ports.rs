//! Keeps RTP ports free for emergency calls, and shares them among accounts.

use tandem_model::AccountId;
use tandem_pools::{Permit, Pool, PoolKind};
use tandem_rtp_io::NoPort;

use crate::services::Services;

/// An emergency call has one leg to its phone, and one to the carrier.
const PORTS_PER_CALL: usize = 2;
/// One port in this many is reserved.
const RESERVED_PART: usize = 50;
/// A small range still has room for the emergency calls of two accounts.
const MIN_RESERVED: usize = 2 * PORTS_PER_CALL;

/// Decides whether a new leg may take a port.
pub(crate) struct EmergencyPorts {
    pool: Pool,
    reserved: usize,
    max_per_account: usize,
}

impl EmergencyPorts {
    pub(crate) fn new(ports: usize) -> Self {
        Self {
            pool: Pool::new(PoolKind::EmergencyPorts, ports),
            reserved: (ports / RESERVED_PART).max(MIN_RESERVED).min(ports / 2),
            max_per_account: (ports / 2).max(PORTS_PER_CALL),
        }
    }

    /// `in_emergency` is the account whose emergency call the leg belongs to. Such a leg keeps the permit until it ends.
    pub(crate) fn admit(
        &self,
        in_emergency: Option<&AccountId>,
        services: &Services,
    ) -> Result<Option<Permit>, NoPort> {
        // Only the phones of accounts place emergency calls, so a cluster without accounts reserves nothing.
        let has_spare = !services.plane.cluster_routing().root().has_any_account()
            || services.media.has_more_free_ports_than(self.reserved);
        self.decide(in_emergency, has_spare)
    }

    /// `has_spare` if more than the reserved ports are free.
    fn decide(
        &self,
        in_emergency: Option<&AccountId>,
        has_spare: bool,
    ) -> Result<Option<Permit>, NoPort> {
        let Some(account) = in_emergency else {
            return has_spare.then_some(None).ok_or(NoPort);
        };
        // The reserved ports are for the first emergency call of each account.
        let max_ports = if has_spare {
            self.max_per_account
        } else {
            PORTS_PER_CALL
        };
        self.pool
            .try_acquire_up_to(account.as_str(), max_ports)
            .map(Some)
            .ok_or(NoPort)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn emergency_calls_of_one_account_leave_ports() {
        let ports = EmergencyPorts::new(60);
        let [ann, bob] = [1, 2].map(AccountId::from_random);
        let mut legs = Vec::new();
        let mut take_all = |account| {
            let before = legs.len();
            while let Ok(permit) = ports.decide(account, 60 - legs.len() > ports.reserved) {
                legs.push(permit);
            }
            legs.len() - before
        };
        assert_eq!(take_all(Some(&ann)), 30);
        assert_eq!(take_all(None), 26);
        assert_eq!(take_all(Some(&ann)), 0);
        assert_eq!(take_all(Some(&bob)), PORTS_PER_CALL);
    }
}
