use std::path::PathBuf;
use std::sync::Arc;

use rustls::ClientConfig;
use tandem_http_client::Networks;
use tandem_tls::TrustedCas;

use crate::RetryPolicy;

/// Settings of webhook deliveries.
#[derive(Clone)]
pub struct WebhooksConfig {
    /// Networks that may receive webhooks.
    pub networks: Networks,
    /// The file that keeps deliveries across restarts. Its directory must exist.
    pub journal: PathBuf,
    /// The number and timing of attempts.
    pub retries: RetryPolicy,
    /// TLS settings, with the CAs that sign the certificates of receivers.
    pub(crate) tls: Arc<ClientConfig>,
}

impl WebhooksConfig {
    /// Allows receivers in these networks, whose certificates are signed by these CAs.
    #[must_use]
    pub fn new(journal: PathBuf, networks: Networks, cas: &TrustedCas) -> Self {
        Self {
            networks,
            journal,
            retries: RetryPolicy::default(),
            tls: Arc::new(cas.client_config()),
        }
    }
}
