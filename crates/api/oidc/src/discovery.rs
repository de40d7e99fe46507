//! The provider's endpoints and keys (OpenID Connect Discovery).

use openidconnect::core::{
    CoreAuthDisplay, CoreClaimName, CoreClaimType, CoreClientAuthMethod, CoreGrantType,
    CoreJsonWebKey, CoreJweContentEncryptionAlgorithm, CoreJweKeyManagementAlgorithm,
    CoreResponseMode, CoreResponseType, CoreSubjectIdentifierType,
};
use openidconnect::{AdditionalProviderMetadata, DiscoveryError, ProviderMetadata};
use serde::{Deserialize, Serialize};

use crate::error::bounded;
use crate::settings::{Issuer, is_web_url};
use crate::transport::{Transport, TransportError};

/// The endpoints that other specifications add to the metadata.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(crate) struct OtherEndpoints {
    /// RFC 8628 §4.
    pub(crate) device_authorization_endpoint: Option<String>,
    /// RFC 8414 §2.
    pub(crate) revocation_endpoint: Option<String>,
}

impl AdditionalProviderMetadata for OtherEndpoints {}

pub(crate) type Metadata = ProviderMetadata<
    OtherEndpoints,
    CoreAuthDisplay,
    CoreClientAuthMethod,
    CoreClaimName,
    CoreClaimType,
    CoreGrantType,
    CoreJweContentEncryptionAlgorithm,
    CoreJweKeyManagementAlgorithm,
    CoreJsonWebKey,
    CoreResponseMode,
    CoreResponseType,
    CoreSubjectIdentifierType,
>;

/// Fetches the metadata and the keys. The error has cause and remedy.
pub(crate) async fn discover(issuer: &Issuer, transport: &Transport) -> Result<Metadata, String> {
    let explained = |cause| {
        format!(
            "oidc.issuer {:?}: {cause}; check the provider, oidc.issuer and oidc.ca or oidc.extra_ca",
            issuer.as_str()
        )
    };
    let metadata = Metadata::discover_async(issuer.to_url(), transport).await;
    let metadata = metadata.map_err(|error| explained(cause(&error)))?;
    // Browsers are sent there, and would run a `javascript:` URL.
    if !is_web_url(metadata.authorization_endpoint()) {
        return Err(explained("its authorization_endpoint is not HTTP".into()));
    }
    Ok(metadata)
}

fn cause(error: &DiscoveryError<TransportError>) -> String {
    // The library's own text for these is only "Request failed" or the like.
    if let DiscoveryError::Request(error) = error {
        return error.to_string();
    }
    if let DiscoveryError::Parse(error) = error {
        return bounded(&format!("its metadata or keys are unreadable: {error}"));
    }
    bounded(&error.to_string())
}
