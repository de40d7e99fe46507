//! Gets and renews the public certificate of a domain by ACME (RFC 8555), and shares it between the nodes behind that name.
//!
//! The certificate and its key are one file, which the node's TLS servers read like any other. Until the first order has
//! succeeded, it holds an expired placeholder. Read [`Acme::start`] and `renewal.rs` first.

mod advice;
mod attempts;
mod challenges;
mod config;
mod order;
mod renewal;
mod sharing;
mod store;
mod transport;

use std::sync::Arc;

use anyhow::{Context as _, Result};
use tandem_api_base::listen::http::serve_http;
use tandem_control_plane::ControlPlane;
use tandem_http_client::HttpClient;
use tandem_sip_io::Tls;
use tandem_tasks::Spawner;
use tandem_tcp_io::{FairListener, PortLimits};
use tandem_wire::internal::acme_server::AcmeServer;
use tokio::sync::watch;

use challenges::Challenges;
pub use config::AcmeConfig;
use renewal::{Renewal, Status};
use sharing::Sharing;
pub use sharing::SharingService;
pub use store::Store;

/// A handle to the tasks that keep the certificate valid.
#[derive(Clone)]
pub struct Acme {
    service: SharingService,
    status: watch::Receiver<Status>,
}

impl Acme {
    /// Starts the server for challenges, and the renewal. `tls` must read the file of `config.store`.
    ///
    /// # Errors
    /// The port for challenges cannot be bound.
    pub async fn start(
        config: AcmeConfig,
        http: HttpClient,
        tls: Tls,
        plane: ControlPlane,
        tasks: &Spawner,
    ) -> Result<Self> {
        let listener = FairListener::bind(config.listen, "http", PortLimits::default())
            .await
            .with_context(|| format!("cannot listen on {}", config.listen))?;
        let challenges = Challenges::default();
        let routes = challenges.routes(config.redirect_url.clone());
        tasks.spawn(
            "server of ACME challenges",
            serve_http(listener, routes, None, tasks.stopping()),
        );

        let sharing = Arc::new(Sharing::new(config.clone(), plane, challenges));
        let service = SharingService::new(&sharing);
        let renewal = Renewal::new(config, http, tls, sharing);
        let (report, status) = watch::channel(Status::Pending);
        tasks.spawn("renewal of the public certificate", renewal.run(report));
        Ok(Self { service, status })
    }

    /// The service for other nodes, which a node without a domain has too.
    #[must_use]
    pub fn server(acme: Option<&Self>) -> AcmeServer<SharingService> {
        AcmeServer::new(acme.map(|acme| acme.service.clone()).unwrap_or_default())
    }

    /// Waits until the node has a valid certificate, or its first order has failed.
    pub async fn settled(&self) {
        // The wait fails only at shutdown.
        let _ = self
            .status
            .clone()
            .wait_for(|status| *status != Status::Pending)
            .await;
    }

    /// Why the node has no certificate or cannot renew it, with the remedy.
    #[must_use]
    pub fn problem(&self) -> Option<String> {
        match &*self.status.borrow() {
            Status::Pending => Some(
                "the certificate has not arrived yet: wait a minute, and see the log".to_owned(),
            ),
            Status::Valid => None,
            Status::Failed(problem) => Some(problem.clone()),
        }
    }
}
