//! The settings of a node's provider.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use openidconnect::IssuerUrl;
use openidconnect::url::{Host, Url};
use tandem_model::{ProjectId, Role};

/// How a node uses its provider. It has no `Debug`, because of the secret.
#[derive(Clone)]
pub struct Settings {
    pub issuer: Issuer,
    /// The client that is registered at the provider, and the audience of its ID tokens.
    pub client_id: String,
    /// `None` for a public client.
    pub client_secret: Option<String>,
    /// Whether the secret is sent as `client_secret_post`, and not as `client_secret_basic`.
    pub is_secret_in_body: bool,
    /// The scopes besides `openid`. If empty, those usual ones that the provider lists.
    pub scopes: Vec<String>,
    /// How long after a sign-in its token may be renewed.
    pub max_session_age: Duration,
    /// Further parameters of the authorization request.
    pub parameters: BTreeMap<String, String>,
    /// The claim with a person's name.
    pub name_claim: String,
    /// The claim with a person's groups: its name, or a path with dots.
    pub groups_claim: String,
    pub role_by_group: BTreeMap<String, Role>,
    /// The same for each other project.
    pub role_by_group_by_project: BTreeMap<ProjectId, BTreeMap<String, Role>>,
    /// Keeps the provider's public keys for a start while the provider is away.
    pub key_file: PathBuf,
}

/// The URL that identifies a provider. Tokens must have exactly this text as `iss`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Issuer(IssuerUrl);

impl Issuer {
    /// The URL as it was written.
    #[must_use]
    pub fn as_str(&self) -> &str {
        self.0.as_str()
    }

    pub(crate) fn to_url(&self) -> IssuerUrl {
        self.0.clone()
    }
}

impl FromStr for Issuer {
    type Err = String;

    /// Accepts `https`, and `http` at the loopback, without query and fragment (OpenID Connect Discovery §3).
    fn from_str(text: &str) -> Result<Self, String> {
        let malformed = || {
            format!(
                "{text:?} is not an issuer: write a URL such as \"https://id.example.com/realms/staff\""
            )
        };
        let issuer = IssuerUrl::new(text.to_owned()).map_err(|_| malformed())?;
        let url = issuer.url();
        if !is_web_url(text) || url.query().is_some() || url.fragment().is_some() {
            return Err(malformed());
        }
        // Anybody on the path could otherwise replace the provider's keys, and become an admin.
        if url.scheme() == "http" && !is_loopback(url) {
            return Err(format!(
                "{text:?} has no TLS, which only a provider on this machine may lack: use https"
            ));
        }
        Ok(Self(issuer))
    }
}

pub(crate) fn is_web_url(text: &str) -> bool {
    text.starts_with("https://") || text.starts_with("http://")
}

fn is_loopback(url: &Url) -> bool {
    match url.host() {
        Some(Host::Domain(name)) => name == "localhost",
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.is_loopback(),
        None => false,
    }
}
