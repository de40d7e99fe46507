//! Serves this node's changes of phone records to the other nodes, by long polling.

use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_telemetry::now;
use tandem_wire::internal as wire;
use tandem_wire::internal::phones_server::{Phones, PhonesServer};
use tonic::{Request, Response, Status};

use super::{PhoneRegistry, from_wire, to_wire};

/// How long a request waits for a change. An empty page then shows that this node still runs.
const MAX_WAIT: Duration = Duration::from_millis(500);

/// Serves `tandem.internal.v1.Phones`, without keeping the control plane alive.
pub struct PhonesService {
    registry: Weak<PhoneRegistry>,
}

impl PhoneRegistry {
    /// The service from which other nodes copy the state of phones. Serve it only on the listener between nodes.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> PhonesServer<PhonesService> {
        PhonesServer::new(PhonesService {
            registry: Arc::downgrade(self),
        })
    }
}

#[tonic::async_trait]
impl Phones for PhonesService {
    async fn changes(
        &self,
        request: Request<wire::PhoneCursor>,
    ) -> Result<Response<wire::PhoneChanges>, Status> {
        // Upgraded for each use, so that a waiting request does not delay the shutdown.
        let registry = || {
            self.registry
                .upgrade()
                .ok_or_else(|| Status::unavailable("this node is shutting down"))
        };
        let mut cursor = from_wire::cursor(request.into_inner());
        // Subscribed before the comparison, so that no change in between is missed.
        let mut changed = registry()?.changed.subscribe();
        let is_current = registry()?.with_locations(|locations| locations.cursor() == cursor);
        if is_current {
            let _ = tokio::time::timeout(MAX_WAIT, changed.changed()).await;
        }
        let mut records = Vec::new();
        registry()?.with_locations(|locations| {
            locations.read_changes(&mut cursor, |id, record| {
                records.push((id.clone(), record.clone()))
            });
        });
        // Encoded outside the lock, for which SIP threads wait.
        let now = now();
        Ok(Response::new(wire::PhoneChanges {
            records: records
                .iter()
                .map(|(id, record)| to_wire::record(id, record, now))
                .collect(),
            next: Some(to_wire::cursor(cursor)),
        }))
    }
}
