//! The parts of a node that the API serves.

use std::sync::Arc;

use tandem_api_base::events::queue::EventQueue;
use tandem_api_calls::LocalRecorder;
use tandem_call_store::CallStore;
use tandem_failover_io::{HandOver, Replication};
use tandem_membership::Membership;
use tandem_outbound::{Outbound, Ringer};
use tandem_registrar_io::phones::PhoneRegistry;
use tandem_replicas::ReplicaTracker;
use tandem_rooms::Cluster;
use tandem_telemetry::instruments::MetricsPage;
use tandem_usage::Usage;
use tandem_webhooks::Webhooks;

/// The running parts of a node. The API uses them, and neither starts nor stops them.
pub struct Backends {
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
    /// This node's call records.
    pub records: CallStore,
    /// Knows which data of each node has a replica. The API adds its audit entries.
    pub replica_tracker: Arc<ReplicaTracker>,
    /// The rooms of all nodes.
    pub rooms: Cluster,
    /// The recorder of this node.
    pub recorder: LocalRecorder,
    /// Takes the events for webhooks.
    pub events: EventQueue,
    /// The stored webhook events of this node.
    pub webhooks: Webhooks,
    /// The page at `/metrics`.
    pub metrics: MetricsPage,
}
