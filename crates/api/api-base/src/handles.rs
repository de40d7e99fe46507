//! The handles from which the services are built.

use std::sync::Arc;

use tandem_control_plane::ControlPlane;
use tandem_failover_io::{HandOver, Replication};
use tandem_membership::Membership;
use tandem_model::ProjectId;
use tandem_outbound::{Outbound, Ringer};
use tandem_registrar_io::phones::PhoneRegistry;
use tandem_replicas::ReplicaTracker;
use tandem_rooms::Cluster;
use tandem_signing::SigningKeys;
use tandem_sip_proto::RefusedNetworks;
use tandem_streams::Streams;
use tandem_usage::Usage;

use crate::audit::Audit;
use crate::call_scope::CallScope;
use crate::commands::Commands;
use crate::endpoints::Endpoints;
use crate::forward::Forwarder;
use crate::key_lookup::KeyLookup;
use crate::keys::{KeyLeases, KeyRing, KeyUses, LimitsByKey};
use crate::secrets::Secrets;
use crate::signer::SigningKeyGenerator;
use crate::warnings::{KnownWorkers, Warnings};

/// The handles that several services share. A service clones those that it needs when it is built, and keeps no others.
#[derive(Clone)]
pub struct Handles {
    /// The catalog, its log and the vault.
    pub plane: ControlPlane,
    /// The members of the cluster.
    pub membership: Membership,
    /// The calls that count for quotas.
    pub usage: Arc<Usage>,
    /// The state of the accounts' phones.
    pub phones: Arc<PhoneRegistry>,
    /// Places outbound calls at any gateway, and reaches the calls of this one.
    pub outbound: Arc<Outbound>,
    /// Rings several callees for one answer.
    pub ringer: Arc<Ringer>,
    /// The copies of calls, for failover.
    pub replication: Arc<Replication>,
    /// Moves calls of this gateway to others.
    pub hand_over: Arc<HandOver>,
    /// Knows which data of each node has a replica.
    pub replica_tracker: Arc<ReplicaTracker>,
    /// The rooms of all nodes.
    pub rooms: Cluster,
    /// The media streams of this node.
    pub streams: Streams,
    /// Writes to the catalog.
    pub commands: Commands,
    /// Records downloads and erasures.
    pub audit: Audit,
    /// Requests to other nodes.
    pub forwarder: Forwarder,
    /// Conversions of objects with secrets.
    pub secrets: Secrets,
    /// Warnings about settings that cannot work yet.
    pub warnings: Warnings,
    /// The agent workers of all nodes; `None` if an external server has the rooms.
    pub workers: Option<Arc<dyn KnownWorkers>>,
    /// Checks of the buckets that requests name.
    pub endpoints: Endpoints,
    /// The keys for the first webhook.
    pub signing_keys: SigningKeyGenerator,
    /// The API keys, without those that are configured only for VideoSDK's API.
    pub key_ring: KeyRing,
    /// The limits of every API key.
    pub key_limits: LimitsByKey,
    /// The last use of API keys at this node.
    pub key_uses: KeyUses,
    /// Ends streams with their API key.
    pub key_leases: KeyLeases,
    /// Waits for API keys that this node does not have yet.
    pub key_lookup: KeyLookup,
    /// Keeps API keys to their own calls.
    pub call_scope: CallScope,
    /// The API keys that sign callbacks, media streams and webhooks in LiveKit's form.
    pub callback_keys: SigningKeys,
    /// Addresses that outbound trunks must not have.
    pub refused: RefusedNetworks,
}

impl Handles {
    /// The handles from which the services of one project are built.
    pub(crate) fn of_project(&self, project: ProjectId) -> Self {
        let plane = self.plane.of_project(project);
        Self {
            commands: self.commands.with_plane(plane.clone()),
            secrets: self.secrets.of_project(project),
            signing_keys: SigningKeyGenerator::default(),
            plane,
            ..self.clone()
        }
    }
}
