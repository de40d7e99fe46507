//! A trunk's limit of calls per second. A call above it waits in a queue for its *turn*, the permit to send one INVITE.

use std::time::Duration;

use tandem_model::{OutboundTrunkSpec, TrunkId};

/// How long a call waits for its turn if its trunk has no `max_queue_time`.
const DEFAULT_QUEUE_TIME: Duration = Duration::from_secs(60);

/// The rate of a trunk whose calls wait for their turn.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Rate {
    /// The trunk.
    pub trunk: TrunkId,
    /// At least 1.
    pub calls_per_second: u32,
    /// The longest wait. A call is refused at once if the calls before it need longer.
    pub max_wait: Duration,
}

impl Rate {
    /// `None` if the trunk has no rate, or refuses the calls above it.
    #[must_use]
    pub fn of(trunk: &TrunkId, spec: &OutboundTrunkSpec) -> Option<Self> {
        let options = spec.options.as_ref()?;
        let calls_per_second = options.limits.quota.calls_per_second;
        let max_wait = options.max_queue_time.unwrap_or(DEFAULT_QUEUE_TIME);
        let is_limited = calls_per_second > 0 && calls_per_second != Self::LIFTED;
        (is_limited && !max_wait.is_zero()).then(|| Self {
            trunk: trunk.clone(),
            calls_per_second,
            max_wait,
        })
    }

    /// The rate in the copy of a trunk whose call has had its turn. Unlike with 0, the gateway still counts the call.
    pub(crate) const LIFTED: u32 = u32::MAX;

    /// Keeps the gateway from refusing a call that has had its turn. The gateway's counts are less exact than the
    /// queue.
    pub fn lift(spec: &mut OutboundTrunkSpec) {
        if let Some(options) = &mut spec.options {
            options.limits.quota.calls_per_second = Self::LIFTED;
        }
    }
}
