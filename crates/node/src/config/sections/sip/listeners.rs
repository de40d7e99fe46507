//! The sections `[[sip.listeners]]` and `[sip.tls]`.

use std::net::SocketAddr;
use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;

use crate::config::sections::loopback;
use crate::config::syntax::{socket_address, socket_addresses};

/// A local address for SIP.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["transport", "address"]))]
pub struct Listener {
    /// The protocol.
    pub transport: Transport,
    /// Address and port; port 0 picks a free one.
    #[serde(deserialize_with = "socket_address")]
    pub address: SocketAddr,
    /// Port for Via and Contact, if peers reach the listener under another one, as with `docker run -p`.
    #[schemars(range(min = 1, max = 65_535))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertised_port: Option<u16>,
    /// The transport of peers, if a proxy terminates TLS in front of a `tcp` or `ws` listener.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertised_transport: Option<SecureTransport>,
}

impl Listener {
    /// The loopback address with SIP's default port.
    #[must_use]
    pub fn default_for(transport: Transport) -> Self {
        Self::new(transport, loopback(5060))
    }

    /// A listener that peers reach directly.
    #[must_use]
    pub fn new(transport: Transport, address: SocketAddr) -> Self {
        Self {
            transport,
            address,
            advertised_port: None,
            advertised_transport: None,
        }
    }
}

/// A placeholder, so that the reader can try each key alone: both are required.
impl Default for Listener {
    fn default() -> Self {
        Self::default_for(Transport::Udp)
    }
}

/// Transport of SIP messages; written `udp`, `tcp`, `ws` or `wss`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Transport {
    /// UDP.
    Udp,
    /// TCP.
    Tcp,
    /// WebSocket.
    Ws,
    /// WebSocket over TLS, with the certificates of `sip.tls`.
    Wss,
}

/// Transport up to a TLS terminator; written `tls` or `wss`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SecureTransport {
    /// TLS, in front of a `tcp` listener.
    Tls,
    /// WebSocket over TLS, in front of a `ws` listener.
    Wss,
}

/// SIP over TLS. The files are in PEM; they are reloaded when they change, and on SIGHUP.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct SipTls {
    /// Address and port to listen on, or a list of them; port 0 picks a free one. Outbound calls use the IP families of
    /// these addresses.
    #[serde(deserialize_with = "socket_addresses")]
    #[schemars(extend("type" = ["string", "array"]))]
    #[default(vec![loopback(5061)])]
    pub listen: Vec<SocketAddr>,
    /// Port for Via and Contact, if peers reach these listeners under another one, as with `docker run -p`.
    #[schemars(range(min = 1, max = 65_535))]
    pub advertised_port: Option<u16>,
    /// This node's certificate chain, leaf first. Servers that it calls also receive it, if they request a certificate and its
    /// extended key usage allows that. Required, unless the node gets one for `public.domain`.
    #[schemars(length(min = 1))]
    pub cert: PathBuf,
    /// Key of this certificate.
    #[schemars(length(min = 1))]
    pub key: PathBuf,
    /// CA that signs the certificates of callers; without it, callers need none.
    #[schemars(length(min = 1))]
    pub client_ca: Option<PathBuf>,
    /// Certificate chain for called servers that request one, in place of `cert`. It is shown whatever its extended key usage.
    #[schemars(length(min = 1))]
    pub client_cert: Option<PathBuf>,
    /// Key of `client_cert`.
    #[schemars(length(min = 1))]
    pub client_key: Option<PathBuf>,
    /// CAs that sign the certificates of called servers, or these certificates themselves; by default the public CAs.
    #[schemars(length(min = 1))]
    pub ca: Option<PathBuf>,
    /// Private CAs or certificates of called servers, which are trusted beside the public CAs or those in `ca`.
    #[schemars(length(min = 1))]
    pub extra_ca: Option<PathBuf>,
    /// Further certificates, selected by the server name that a caller requests (SNI); other callers receive `cert`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub certificates: Vec<SipCertificate>,
}

/// A certificate for further server names.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["cert", "key"]))]
pub struct SipCertificate {
    /// Certificate chain, leaf first.
    #[schemars(length(min = 1))]
    pub cert: PathBuf,
    /// Key of this certificate.
    #[schemars(length(min = 1))]
    pub key: PathBuf,
}
