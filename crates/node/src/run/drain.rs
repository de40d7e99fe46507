//! Carries out an operator's Drain and Undrain.

use tandem_coordination::Coordination;
use tandem_gateway::GatewayCommand;
use tandem_rooms::Cluster;
use tandem_sip_io::CommandSender;

use super::shut_down::transfer_leadership;

/// Passes each change on to the gateway and the rooms, until it is dropped. Other nodes, and the registrations of
/// trunks, follow the node's heartbeat.
pub(super) async fn follow_admission(
    coordination: &Coordination,
    rooms: &Cluster,
    gateway: CommandSender<GatewayCommand>,
) {
    let mut admission = coordination.nodes().watch_admission();
    // The API is up before the gateway.
    admission.mark_changed();
    while admission.changed().await.is_ok() {
        let is_draining = coordination.nodes().is_draining();
        rooms.set_draining(is_draining);
        coordination.plane().decline_lead(is_draining);
        for thread in gateway.to_each() {
            if thread
                .post(GatewayCommand::SetDraining(is_draining))
                .is_err()
            {
                tracing::error!("the gateway did not receive Drain or Undrain: repeat the request");
            }
        }
        if is_draining {
            tracing::info!("drained: new calls and rooms are refused");
            transfer_leadership(coordination).await;
        }
    }
}
