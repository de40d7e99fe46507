//! The node's HTTP client and its own credentials, which all operations on buckets share.

use std::io;
use std::sync::Arc;
use std::time::Instant;

use object_store::aws::AwsCredentialProvider;
use tandem_http_client::{ChosenBy, HttpClient};
use tokio::sync::OnceCell;

use crate::bucket::OpenBucket;
use crate::http_client::Transport;
use crate::{AwsEnvironment, Bucket, RecorderConfig};

pub(crate) struct Connections {
    environment: AwsEnvironment,
    http: Arc<HttpClient>,
    /// Created on first use, because most nodes have no bucket.
    credentials: OnceCell<AwsCredentialProvider>,
}

impl Connections {
    pub(crate) fn new(config: &RecorderConfig) -> Self {
        Self {
            environment: config.aws.clone(),
            http: Arc::new(HttpClient::trusting(config.networks.clone(), &config.cas)),
            credentials: OnceCell::new(),
        }
    }

    pub(crate) async fn open(
        &self,
        bucket: &Bucket,
        chosen_by: ChosenBy,
    ) -> io::Result<OpenBucket> {
        let transport = || Transport::new(Arc::clone(&self.http), chosen_by);
        if !bucket.access_key.is_empty() {
            return bucket.connect(transport(), None);
        }
        // The node's own credentials must not go to a store that a client names.
        if !matches!(chosen_by, ChosenBy::Operator) {
            return Err(io::Error::other("the requested bucket has no access_key"));
        }
        let create = async || self.environment.provider(bucket, transport());
        let provider = self.credentials.get_or_try_init(create).await?;
        // The library's error may quote a response with credentials.
        provider.get_credential().await.map_err(|_| {
            io::Error::other(
                "the node gets no credentials from AWS: check the role of its pod, task or instance, or set recordings.s3.access_key",
            )
        })?;
        bucket.connect(transport(), Some(Arc::clone(provider)))
    }

    pub(crate) fn http_client(&self) -> &HttpClient {
        &self.http
    }

    pub(crate) fn close_idle(&self) {
        self.http.close_idle(Instant::now());
    }
}
