//! The settings of one domain.

use std::net::SocketAddr;

use crate::store::Store;

/// A domain, and the CA that certifies it.
#[derive(Clone, Debug)]
pub struct AcmeConfig {
    /// In lower case.
    pub domain: String,
    /// The URL of the CA's directory (RFC 8555 §7.1.1).
    pub directory: String,
    /// The contact of a new account.
    pub email: Option<String>,
    /// The address that receives the domain's port 80.
    pub listen: SocketAddr,
    /// The target for browsers that arrive at that port, without a slash at its end.
    pub redirect_url: String,
    pub store: Store,
}
