//! The node's HTTP client and its own credentials, which all operations on buckets share.
//!
//! Without a key in its settings, the node's bucket gets the credentials that AWS's SDKs would find: a key in the environment,
//! the role of a pod (IRSA or EKS Pod Identity) or of an ECS task, or else that of the EC2 instance.

use std::io;
use std::sync::Arc;
use std::time::Instant;

use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey as Key, AwsCredentialProvider};
use tandem_http_client::{ChosenBy, HttpClient, Networks};
use tokio::sync::OnceCell;

use crate::Bucket;
use crate::bucket::OpenBucket;
use crate::error::blocking;
use crate::http_client::{Transport, new_client};

const VARIABLES: [(&str, Key); 12] = [
    ("AWS_ACCESS_KEY_ID", Key::AccessKeyId),
    ("AWS_SECRET_ACCESS_KEY", Key::SecretAccessKey),
    ("AWS_SESSION_TOKEN", Key::Token),
    ("AWS_WEB_IDENTITY_TOKEN_FILE", Key::WebIdentityTokenFile),
    ("AWS_ROLE_ARN", Key::RoleArn),
    ("AWS_ROLE_SESSION_NAME", Key::RoleSessionName),
    ("AWS_ENDPOINT_URL_STS", Key::StsEndpoint),
    (
        "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
        Key::ContainerCredentialsRelativeUri,
    ),
    (
        "AWS_CONTAINER_CREDENTIALS_FULL_URI",
        Key::ContainerCredentialsFullUri,
    ),
    (
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
        Key::ContainerAuthorizationTokenFile,
    ),
    ("AWS_METADATA_ENDPOINT", Key::MetadataEndpoint),
    ("AWS_EC2_METADATA_SERVICE_ENDPOINT", Key::MetadataEndpoint),
];

/// The variables by which AWS names the credentials of a process.
#[derive(Clone, Default)]
pub struct AwsEnvironment(Vec<(Key, String)>);

impl AwsEnvironment {
    /// `variable` returns the value of a variable of the environment.
    pub fn read(variable: impl Fn(&str) -> Option<String>) -> Self {
        let read = |(name, key)| Some((key, variable(name).filter(|value| !value.is_empty())?));
        Self(VARIABLES.into_iter().filter_map(read).collect())
    }

    fn has(&self, wanted: Key) -> bool {
        self.0.iter().any(|(key, _)| *key == wanted)
    }

    /// The provider caches the credentials, and renews them before they expire.
    fn provider(&self, bucket: &Bucket, transport: Transport) -> io::Result<AwsCredentialProvider> {
        // The library would go on to the role of the host.
        if self.has(Key::ContainerCredentialsFullUri)
            && !self.has(Key::ContainerAuthorizationTokenFile)
        {
            return Err(io::Error::other(
                "AWS_CONTAINER_CREDENTIALS_FULL_URI needs AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: set that too",
            ));
        }
        // The library appends its paths to an endpoint.
        let set = |builder: AmazonS3Builder, (key, value): &(Key, String)| {
            if *key == Key::MetadataEndpoint {
                return builder.with_metadata_endpoint(value.trim_end_matches('/'));
            }
            builder.with_config(*key, value)
        };
        let store = self.0.iter().fold(bucket.builder(transport), set).build()?;
        Ok(Arc::clone(store.credentials()))
    }
}

/// Both parts are created on first use, because most nodes have no bucket.
pub(crate) struct Connections {
    networks: Networks,
    environment: AwsEnvironment,
    http: OnceCell<Arc<HttpClient>>,
    credentials: OnceCell<AwsCredentialProvider>,
}

impl Connections {
    pub(crate) fn new(networks: Networks, environment: AwsEnvironment) -> Self {
        Self {
            networks,
            environment,
            http: OnceCell::new(),
            credentials: OnceCell::new(),
        }
    }

    pub(crate) async fn open(
        &self,
        bucket: &Bucket,
        chosen_by: ChosenBy,
    ) -> io::Result<OpenBucket> {
        let client = self.http_client().await?;
        let transport = || Transport::new(Arc::clone(client), chosen_by);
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

    pub(crate) async fn http_client(&self) -> io::Result<&Arc<HttpClient>> {
        let create = || {
            let networks = self.networks.clone();
            blocking(move || new_client(networks))
        };
        self.http.get_or_try_init(create).await
    }

    pub(crate) fn close_idle(&self) {
        if let Some(client) = self.http.get() {
            client.close_idle(Instant::now());
        }
    }
}
