//! The handles from which the services are built.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_control_plane::ControlPlane;
use tandem_coordination::Coordination;
use tandem_rooms::Cluster;
use tandem_sip_proto::RefusedNetworks;
use tandem_streams::Streams;

use crate::commands::Commands;
use crate::endpoints::Endpoints;
use crate::forward::Forwarder;
use crate::key_limits::KeyLimits;
use crate::secrets::Secrets;
use crate::signer::SigningKeyGenerator;
use crate::warnings::{KnownWorkers, RuleWarnings};

/// The handles that several services share. A service clones those that it needs when it is built, and keeps no others.
pub struct Handles {
    /// The catalog, its log and the vault.
    pub plane: ControlPlane,
    /// The state that nodes exchange outside the log.
    pub coordination: Coordination,
    /// The rooms of all nodes.
    pub rooms: Cluster,
    /// The media streams of this node.
    pub streams: Streams,
    /// Writes to the catalog.
    pub commands: Commands,
    /// Requests to other nodes.
    pub forwarder: Forwarder,
    /// Conversions of objects with secrets.
    pub secrets: Secrets,
    /// Warnings about rules.
    pub warnings: RuleWarnings,
    /// The agent workers of all nodes; `None` if an external server has the rooms.
    pub workers: Option<Arc<dyn KnownWorkers>>,
    /// Checks of the buckets that requests name.
    pub endpoints: Endpoints,
    /// The keys for the first webhook.
    pub signing_keys: SigningKeyGenerator,
    /// Has an entry for every API key.
    pub key_limits: Arc<BTreeMap<String, KeyLimits>>,
    /// Addresses that outbound trunks must not have.
    pub refused: RefusedNetworks,
}
