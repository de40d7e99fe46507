use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_wire::internal as wire;
use tandem_wire::internal::phones_server::{Phones, PhonesServer};
use tonic::{Request, Response, Status};

use super::{from_wire, to_wire};
use crate::control_plane::Inner;
use crate::{ControlPlane, now};

/// How long a request waits for a change. An empty page then shows that this node still runs.
const LONGEST_WAIT: Duration = Duration::from_millis(500);

/// Serves `tandem.internal.v1.Phones`, without keeping the control plane alive.
pub struct PhonesService {
    plane: Weak<Inner>,
}

impl ControlPlane {
    /// The service from which other nodes copy the state of phones. Serve it only on the listener between nodes.
    #[must_use]
    pub fn phones_server(&self) -> PhonesServer<PhonesService> {
        PhonesServer::new(PhonesService {
            plane: Arc::downgrade(&self.inner),
        })
    }
}

#[tonic::async_trait]
impl Phones for PhonesService {
    async fn changes(
        &self,
        request: Request<wire::PhoneCursor>,
    ) -> Result<Response<wire::PhoneChanges>, Status> {
        let plane = || {
            ControlPlane::upgrade(&self.plane)
                .ok_or_else(|| Status::unavailable("this node is shutting down"))
        };
        let mut cursor = from_wire::cursor(request.into_inner());
        let mut changed = plane()?.inner.locations.changed.subscribe();
        let is_current = plane()?.with_locations(|locations| locations.cursor() == cursor);
        if is_current {
            let _ = tokio::time::timeout(LONGEST_WAIT, changed.changed()).await;
        }
        let mut records = Vec::new();
        plane()?.with_locations(|locations| {
            locations.read_changes(&mut cursor, |id, record| {
                records.push((id.clone(), record.clone()))
            });
        });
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
