//! Carries out an operator's Drain and Undrain.

use tandem_control_plane::ControlPlane;
use tandem_gateway::GatewayCommand;
use tandem_rooms::Cluster;
use tandem_sip_io::CommandSender;

use super::shut_down::transfer_leadership;

/// Passes each change on to the gateway and the rooms, until it is dropped. Other nodes, and the registrations of
/// trunks, follow the node's heartbeat.
pub(super) async fn follow_admission(
    plane: &ControlPlane,
    rooms: &Cluster,
    gateway: CommandSender<GatewayCommand>,
) {
    let mut admission = plane.nodes().watch_admission();
    // The API is up before the gateway.
    admission.mark_changed();
    while admission.changed().await.is_ok() {
        let is_draining = plane.nodes().is_draining();
        rooms.set_draining(is_draining);
        plane.decline_lead(is_draining);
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
            transfer_leadership(plane).await;
        }
    }
}
