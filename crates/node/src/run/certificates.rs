//! The certificates for HTTPS, SIP and TURN: from the operator's files, or by ACME.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tandem_acme::Acme;
use tandem_control_plane::ControlPlane;
use tandem_health::{Check, Problem};
use tandem_http_client::HttpClient;
use tandem_node::certificates::{expiry_problems, sip_tls};
use tandem_node::config::Config;
use tandem_sip_io::Tls;
use tandem_tasks::Spawner;
use tandem_tls::TrustedCas;
use tonic::service::Routes;

/// How long a start waits for the first certificate. Calls over UDP need none.
const FIRST_ORDER_TIMEOUT: Duration = Duration::from_secs(20);

/// A handle to the certificates.
#[derive(Clone)]
pub(super) struct Certificates {
    tls: Option<Tls>,
    /// With the file that it renews.
    acme: Option<(Acme, PathBuf)>,
}

impl Certificates {
    pub(super) async fn start(
        config: &Config,
        plane: &ControlPlane,
        tasks: &Spawner,
    ) -> Result<Self> {
        let Some(settings) = config.acme() else {
            return Ok(Self {
                tls: sip_tls(config).context("sip.tls")?,
                acme: None,
            });
        };
        settings.store.provide_placeholder()?;
        let file = settings.store.certificate_file();
        let tls = sip_tls(config)
            .context("sip.tls")?
            .expect("ACME has a file in [sip.tls]");
        let cas = TrustedCas::from_file_or_public(config.public.acme_ca.as_deref())
            .context("public.acme_ca")?;
        let http = HttpClient::trusting(config.webhooks.networks(), &cas);
        let acme = Acme::start(settings, http, tls.clone(), plane.clone(), tasks)
            .await
            .context("public.acme_listen")?;
        Ok(Self {
            tls: Some(tls),
            acme: Some((acme, file)),
        })
    }

    /// `None` without `[sip.tls]` and without a domain.
    pub(super) fn tls(&self) -> Option<&Tls> {
        self.tls.as_ref()
    }

    /// Adds the service by which other nodes share the certificate.
    pub(super) fn add_service(&self, services: Routes) -> Routes {
        services.add_service(Acme::server(self.acme.as_ref().map(|(acme, _)| acme)))
    }

    pub(super) async fn wait_for_first_order(&self) {
        if let Some((acme, _)) = &self.acme {
            // The banner reports an order that is still open.
            let _ = tokio::time::timeout(FIRST_ORDER_TIMEOUT, acme.settled()).await;
        }
    }

    /// Each text ends with its remedy.
    pub(super) fn problems(&self) -> Vec<Problem> {
        let renewed = self.acme.as_ref().map(|(_, file)| file.as_path());
        let of_acme = self.acme.as_ref().and_then(|(acme, _)| acme.problem());
        self.tls
            .iter()
            .flat_map(|tls| expiry_problems(tls, renewed))
            .chain(of_acme.map(|text| Problem::new(Check::Certificate, text)))
            .collect()
    }
}
