//! Finds the credentials of the node's bucket if its settings have no key, as AWS's SDKs would: a key in the environment,
//! the role of a pod (IRSA or EKS Pod Identity) or of an ECS task, or else that of the EC2 instance.

use std::io;
use std::sync::Arc;

use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey as Key, AwsCredentialProvider};

use crate::Bucket;
use crate::http_client::Transport;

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
    pub(crate) fn provider(
        &self,
        bucket: &Bucket,
        transport: Transport,
    ) -> io::Result<AwsCredentialProvider> {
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
