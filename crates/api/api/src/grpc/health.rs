//! The gRPC health service (`grpc.health.v1`), which agrees with `/readyz`, and under the name `writez` with `/writez`.

use std::sync::Arc;
use std::time::Duration;

use futures::stream::{self, BoxStream, StreamExt as _};
use tandem_tasks::CancellationToken;
use tonic::{Request, Response, Status};
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_server::Health;
use tonic_health::pb::{HealthCheckRequest, HealthCheckResponse};

use crate::methods::rpc_names;
use crate::ready::Readiness;

/// The name for clients that balance changes or watches.
const WRITEZ: &str = "writez";

/// How often a watch checks for a change.
const WATCH_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Clone)]
pub(crate) struct HealthService {
    /// A closure, because under `#[async_trait]` rustc takes seconds to prove that all of [`Readiness`] is `Send`.
    is_ready: Arc<dyn Fn() -> bool + Send + Sync>,
    can_write: Arc<dyn Fn() -> bool + Send + Sync>,
    /// Ends the watches when the server stops.
    stopping: CancellationToken,
}

impl HealthService {
    pub(crate) fn new(readiness: Readiness, stopping: CancellationToken) -> Self {
        let writes = readiness.clone();
        Self {
            is_ready: Arc::new(move || readiness.not_ready_reason().is_none()),
            can_write: Arc::new(move || writes.write_obstacle().is_none()),
            stopping,
        }
    }

    async fn status(&self, service: &str) -> ServingStatus {
        let is_serving = if service == WRITEZ {
            (self.can_write)()
        } else if service.is_empty() || rpc_names().any(|(known, _)| known == service) {
            // The empty name stands for the whole server.
            (self.is_ready)()
        } else {
            return ServingStatus::ServiceUnknown;
        };
        if is_serving {
            ServingStatus::Serving
        } else {
            ServingStatus::NotServing
        }
    }

    /// The first status of a service that differs from `last`; `None` when the server stops.
    async fn next_status(
        &mut self,
        service: &str,
        last: Option<ServingStatus>,
    ) -> Option<ServingStatus> {
        loop {
            let status = self.status(service).await;
            if Some(status) != last {
                return Some(status);
            }
            tokio::select! {
                // An open watch would delay the shutdown of the server.
                () = self.stopping.cancelled() => return None,
                () = tokio::time::sleep(WATCH_INTERVAL) => {}
            }
        }
    }
}

fn response(status: ServingStatus) -> HealthCheckResponse {
    HealthCheckResponse {
        status: status.into(),
    }
}

#[tonic::async_trait]
impl Health for HealthService {
    type WatchStream = BoxStream<'static, Result<HealthCheckResponse, Status>>;

    async fn check(
        &self,
        request: Request<HealthCheckRequest>,
    ) -> Result<Response<HealthCheckResponse>, Status> {
        let service = request.into_inner().service;
        let status = self.status(&service).await;
        if status == ServingStatus::ServiceUnknown {
            let text = format!(
                "unknown service {service:?}: leave service empty to check the whole server, or name {WRITEZ:?}"
            );
            return Err(Status::not_found(text));
        }
        Ok(Response::new(response(status)))
    }

    async fn watch(
        &self,
        request: Request<HealthCheckRequest>,
    ) -> Result<Response<Self::WatchStream>, Status> {
        let service = request.into_inner().service;
        let state = (self.clone(), service, None);
        let statuses = stream::unfold(state, |(mut health, service, last)| async move {
            let status = health.next_status(&service, last).await?;
            Some((Ok(response(status)), (health, service, Some(status))))
        });
        Ok(Response::new(statuses.boxed()))
    }
}
