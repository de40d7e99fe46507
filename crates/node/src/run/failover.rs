//! Starts the copying and the take-over of calls.

use std::sync::Arc;

use tandem_coordination::Coordination;
use tandem_coordination::failover::Failover;
use tandem_gateway::{GatewayCommand, Resumer};
use tandem_node::config::sections::Config;
use tandem_sip_io::SipIo;

/// `None` if this node takes no part in failover.
pub(super) async fn open(config: &Config, coordination: &Coordination) -> Option<Failover> {
    Some(
        Failover::open(
            Arc::clone(coordination.replication()),
            config.failover_config()?,
        )
        .await,
    )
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
