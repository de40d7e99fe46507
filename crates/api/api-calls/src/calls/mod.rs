//! Places, transfers and moves calls. Their gateway does the work, on this node or on another.

mod addresses;
mod call_owner;
mod dialtone;
mod dry_run;
mod move_participant;
mod outbound_call;
mod participants;
mod route_set;
mod sip_failure;
mod source_call;
mod transfer;

use std::sync::Arc;

use tandem_api_base::Handles;
use tandem_api_base::call_changes::CallChanges;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::keys::LimitsByKey;
use tandem_api_base::secrets::Secrets;
use tandem_control_plane::ControlPlane;
use tandem_outbound::{LocalGateway, Outbound, Ringer};
use tandem_rooms::Cluster;

pub use self::dry_run::{DryRun, GATEWAY_HOST, attempts_to_wire};
pub use self::sip_failure::with_details;

/// The methods that place, transfer and move calls.
#[derive(Clone)]
pub struct CallService {
    plane: ControlPlane,
    gateway: Arc<LocalGateway>,
    call_changes: CallChanges,
    outbound: Arc<Outbound>,
    ringer: Arc<Ringer>,
    rooms: Cluster,
    forwarder: Forwarder,
    secrets: Secrets,
    key_limits: LimitsByKey,
}

impl CallService {
    /// Clones the handles that it needs.
    #[must_use]
    pub fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            gateway: handles.outbound.gateway().clone(),
            call_changes: CallChanges::new(handles),
            outbound: handles.outbound.clone(),
            ringer: handles.ringer.clone(),
            rooms: handles.rooms.clone(),
            forwarder: handles.forwarder.clone(),
            secrets: handles.secrets.clone(),
            key_limits: handles.key_limits.clone(),
        }
    }
}
