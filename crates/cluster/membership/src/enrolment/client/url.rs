//! The URL of `--join`, and the port between nodes that it leads to.

use std::fmt;
use std::io::ErrorKind;
use std::str::FromStr;
use std::time::Duration;

use bytes::Bytes;
use http::uri::Authority;
use http::{Request, StatusCode, Uri};
use tandem_http_client::{ChosenBy, HttpClient, RequestError};
use tandem_trust::Fingerprint;
use tokio::time::timeout;

use super::leader::LeaderClient;
use crate::enrolment::error::JoinError;
use crate::enrolment::join_secret::JoinSecret;

/// The path at which a member's API names its port between nodes, as `host:port`.
pub const ADDRESS_PATH: &str = "/v1/cluster/address";

/// A host name has at most 253 octets (RFC 1035 §2.3.4), and a port follows.
const MAX_ADDRESS_LEN: usize = 300;
const HINT_TIMEOUT: Duration = Duration::from_secs(5);

/// A member's API, such as `http://10.0.0.1:7880`, or its port between nodes, such as `10.0.0.1:7883`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClusterUrl {
    /// `None` without a scheme.
    hint: Option<Uri>,
    /// Host and port of the URL itself.
    address: String,
}

/// How a node recognises a server of its cluster.
#[derive(Clone, Copy)]
enum ServerCheck<'a> {
    Authorities(&'a [Fingerprint]),
    Secret(&'a JoinSecret),
}

impl ServerCheck<'_> {
    async fn connect(self, address: &str) -> Result<LeaderClient, JoinError> {
        match self {
            Self::Authorities(authorities) => LeaderClient::connect(address, authorities).await,
            Self::Secret(secret) => LeaderClient::connect_with_secret(address, secret).await,
        }
    }
}

impl ClusterUrl {
    /// Host and port of the URL.
    #[must_use]
    pub fn address(&self) -> &str {
        &self.address
    }

    /// Connects to the leader of the member at this URL.
    ///
    /// The API's answer is only a hint, which needs no protection: the node trusts only a server whose certificate is
    /// signed by one of the CAs in `authorities`.
    ///
    /// # Errors
    /// [`JoinError::Unavailable`] or [`JoinError::Untrusted`].
    pub async fn connect(
        &self,
        http: &HttpClient,
        authorities: &[Fingerprint],
    ) -> Result<LeaderClient, JoinError> {
        self.connect_checked(http, ServerCheck::Authorities(authorities))
            .await
    }

    /// Like [`Self::connect`], but the server must know the join secret: see [`LeaderClient::connect_with_secret`].
    ///
    /// # Errors
    /// [`JoinError::Unavailable`] or [`JoinError::Untrusted`].
    pub async fn connect_with_secret(
        &self,
        http: &HttpClient,
        secret: &JoinSecret,
    ) -> Result<LeaderClient, JoinError> {
        self.connect_checked(http, ServerCheck::Secret(secret))
            .await
    }

    async fn connect_checked(
        &self,
        http: &HttpClient,
        check: ServerCheck<'_>,
    ) -> Result<LeaderClient, JoinError> {
        let Some(hint) = &self.hint else {
            return check.connect(&self.address).await;
        };
        let request = Request::get(hint).body(Bytes::new());
        let request = request.map_err(JoinError::unavailable)?;
        let fetched = http.fetch(request, ChosenBy::Operator, MAX_ADDRESS_LEN);
        match timeout(HINT_TIMEOUT, fetched).await {
            Ok(Ok(response)) => {
                let address = self.read_hint(response.status(), response.body())?;
                check.connect(address.as_str()).await
            }
            Ok(Err(error)) => self.connect_directly(&error, check).await,
            Err(_) => Err(JoinError::Unavailable(format!(
                "{self} does not answer; in a private network, give --join a member's private address, such as 10.0.0.1:7883"
            ))),
        }
    }

    fn read_hint(&self, status: StatusCode, body: &[u8]) -> Result<Authority, JoinError> {
        if status == StatusCode::NOT_FOUND {
            return Err(JoinError::Untrusted(format!(
                "{self} is no member of a cluster that has its own CA: check --join, start the first node with \
                 `tandem serve --init`, or convert the cluster with `tandem cluster authority rotate`"
            )));
        }
        Authority::try_from(body.trim_ascii()).map_err(|_| {
            JoinError::Unavailable(format!("{self} answers {status}, and names no address"))
        })
    }

    /// The URL may name the port between nodes, which speaks no plain HTTP.
    async fn connect_directly(
        &self,
        cause: &RequestError,
        check: ServerCheck<'_>,
    ) -> Result<LeaderClient, JoinError> {
        let is_refused = matches!(cause, RequestError::Io(error) if error.kind() == ErrorKind::ConnectionRefused);
        let connected = check.connect(&self.address).await;
        connected.map_err(|error| match error {
            JoinError::Untrusted(text) => JoinError::Untrusted(format!(
                "{text} ({self} was tried as the port between nodes, because as an API {cause})"
            )),
            // Both attempts have met the same closed port.
            JoinError::Unavailable(_) if is_refused => JoinError::Unavailable(format!(
                "{self}: {cause}: start that node; if it has --domain, name its port 7883"
            )),
            JoinError::Unavailable(text) | JoinError::Refused(text) => JoinError::Unavailable(
                format!("{self}: {cause}; as the port between nodes: {text}"),
            ),
        })
    }
}

impl FromStr for ClusterUrl {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let wrong = || {
            "write a member's API, as http://10.0.0.1:7880, or its port between nodes, as 10.0.0.1:7883".to_owned()
        };
        let url: Uri = text.parse().map_err(|_| wrong())?;
        let host = url.host().filter(|host| !host.is_empty());
        let host = host.ok_or_else(wrong)?;
        // `LIVEKIT_URL` often has the scheme of a WebSocket.
        let (scheme, default_port) = match url.scheme_str() {
            Some("http" | "ws") => (Some("http"), 80),
            Some("https" | "wss") => (Some("https"), 443),
            Some(_) => return Err(wrong()),
            None => (None, 7883),
        };
        let address = format!("{host}:{}", url.port_u16().unwrap_or(default_port));
        let prefix = url.path().trim_end_matches('/');
        let hint =
            scheme.map(|scheme| format!("{scheme}://{address}{prefix}{ADDRESS_PATH}").parse());
        Ok(Self {
            hint: hint.transpose().map_err(|_| wrong())?,
            address,
        })
    }
}

impl fmt::Display for ClusterUrl {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.hint.as_ref().and_then(Uri::scheme_str) {
            Some(scheme) => write!(formatter, "{scheme}://{}", self.address),
            None => formatter.write_str(&self.address),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forms_of_the_url() {
        for (text, address, hint) in [
            (
                "http://a:7880/",
                "a:7880",
                "http://a:7880/v1/cluster/address",
            ),
            ("wss://a", "a:443", "https://a:443/v1/cluster/address"),
            ("[::1]:7000", "[::1]:7000", ""),
            ("a", "a:7883", ""),
        ] {
            let url: ClusterUrl = text.parse().expect(text);
            assert_eq!(url.address(), address);
            assert_eq!(
                url.hint.map(|url| url.to_string()).unwrap_or_default(),
                hint
            );
        }
        for wrong in ["", "/path", "ftp://a", "http://"] {
            assert!(wrong.parse::<ClusterUrl>().is_err(), "{wrong}");
        }
    }
}
