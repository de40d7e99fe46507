//! Starts the copying and the take-over of calls.

use std::sync::Arc;

use tandem_coordination::Coordination;
use tandem_coordination::failover::{Failover, FailoverConfig};
use tandem_gateway::{GatewayCommand, Resumer};
use tandem_node::config::Config;
use tandem_node::config::sections::Role;
use tandem_sip_io::SipIo;

/// `None` if this node takes no part in failover.
pub(super) async fn open(config: &Config, coordination: &Coordination) -> Option<Failover> {
    if !config.failover.enabled || !config.node.has_role(Role::Gateway) {
        return None;
    }
    let settings = FailoverConfig {
        journal: config.call_journal(),
        silence_timeout: config.failover.silence_timeout,
        max_outage: config.failover.max_outage,
    };
    Some(Failover::open(Arc::clone(coordination.replication()), settings).await)
}

/// The gateway must have its resolver.
pub(super) fn start(
    failover: Option<&mut Failover>,
    coordination: &Coordination,
    sip: &SipIo<GatewayCommand>,
) {
    if let Some(failover) = failover {
        failover.start(Arc::new(Resumer::new(
            coordination.clone(),
            sip.command_sender(),
            sip.locals(),
        )));
    }
}
