//! The bindings, calls and waiting messages of accounts. Every node has all of them in memory, outside the log.

mod follow;
mod from_wire;
mod service;
mod to_wire;

use std::sync::{Arc, Mutex};

use tandem_control_plane::ControlPlane;
use tandem_model::{Account, AccountId, CallId, Revision};
use tandem_provisioning::Catalog;
use tandem_registrar::{Directory, LocationService};
use tandem_telemetry::now;
use tokio::sync::watch;

use crate::lock;

pub use service::PhonesService;
pub use tandem_registrar::{
    AccountDialog, Binding, DialogRole, DialogState, MessageSummary, Presence,
};

/// The state of all accounts' phones, as this node knows it.
pub struct PhoneRegistry {
    plane: ControlPlane,
    locations: Mutex<LocationService>,
    /// Wakes the requests of other nodes that wait for a change.
    changed: watch::Sender<()>,
}

struct CatalogDirectory(Arc<Catalog>);

impl Directory for CatalogDirectory {
    fn revision(&self) -> Revision {
        self.0.revision()
    }

    fn account(&self, id: &AccountId) -> Option<&Account> {
        self.0.accounts().by_id(id.as_str()).map(Arc::as_ref)
    }
}

impl PhoneRegistry {
    pub(crate) fn new(plane: ControlPlane) -> Self {
        Self {
            locations: Mutex::new(LocationService::new(plane.node_id(), rand::random())),
            changed: watch::Sender::new(()),
            plane,
        }
    }

    /// The registered contacts of an account at all gateways: by descending `q`, then newest first.
    #[must_use]
    pub fn bindings(&self, account: &AccountId) -> Vec<Binding> {
        self.presence(account).bindings
    }

    /// The state of an account's phones at all gateways.
    #[must_use]
    pub fn presence(&self, account: &AccountId) -> Presence {
        let directory = CatalogDirectory(self.plane.catalog());
        self.with_locations(|locations| locations.presence(account, &directory, now()))
    }

    /// Reports a call of an account's phone at this node. The account is busy until [`DialogState::Terminated`] follows,
    /// or until 12 s after this node has stopped.
    pub fn set_dialog(
        &self,
        account: &AccountId,
        call: &CallId,
        role: DialogRole,
        state: DialogState,
    ) {
        let revision = self.plane.catalog().revision();
        self.with_locations(|locations| {
            locations.set_dialog(account, revision, call, role, state, now())
        });
    }

    /// Sets the counts of waiting messages that an account's phones show. They last as long as any node runs.
    pub fn set_messages(&self, account: &AccountId, messages: MessageSummary) {
        let revision = self.plane.catalog().revision();
        self.with_locations(|locations| locations.set_messages(account, revision, messages, now()));
    }

    /// Locks the location service, and announces any change to the other nodes. SIP threads wait for this lock: work on one
    /// account or one shard.
    pub fn with_locations<T>(&self, work: impl FnOnce(&mut LocationService) -> T) -> T {
        let mut service = lock(&self.locations);
        let before = service.cursor();
        let result = work(&mut service);
        if service.cursor() != before {
            drop(service);
            // Fails if no node is waiting.
            let _ = self.changed.send(());
        }
        result
    }
}
