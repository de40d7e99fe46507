use std::sync::Arc;

use tokio::time::Instant;

use crate::auth::Authenticator;
use crate::config::TurnConfig;
use crate::lease::Leases;
use crate::limits::Limits;
use crate::refusal::RefusalCounters;
use crate::relay::Relays;

/// The state that the tasks of all ports and clients share.
pub(crate) struct Shared {
    pub(crate) started_at: Instant,
    pub(crate) limits: Limits,
    pub(crate) auth: Authenticator,
    pub(crate) relays: Relays,
    pub(crate) refusals: RefusalCounters,
}

impl Shared {
    pub(crate) fn new(config: &TurnConfig, limits: Limits) -> Arc<Self> {
        Arc::new(Self {
            started_at: Instant::now(),
            limits,
            auth: Authenticator::new(&rand::random()),
            relays: Relays {
                media: config.media,
                advertised_ip: config.advertised_ip,
                leases: Leases::new(limits.allocations, limits.allocations_per_participant),
            },
            refusals: RefusalCounters::default(),
        })
    }
}
