//! Connections that arrive through a proxy or a TLS terminator.

use std::io::{self, Read};

use tandem_limits::ProxyHeader;

use super::Connection;
use crate::config::Config;

impl Connection {
    /// Applies the settings for proxies to a newly accepted connection.
    pub(crate) fn note_proxy(&mut self, config: &Config) {
        let proxies = &config.trusted_proxies;
        let is_proxy = proxies.contains(self.peer.ip());
        // Where the proxies are known, another peer has gone around the terminator.
        self.is_behind_tls =
            config.advertised.is_behind_tls(self.local) && (is_proxy || proxies.is_empty());
        if is_proxy {
            self.proxy_header = Some(Vec::new());
            self.waiting_since = Some(self.last_read_at);
        }
    }

    pub(crate) fn awaits_proxy_header(&self) -> bool {
        self.proxy_header.is_some()
    }

    /// Reads more of the PROXY header, and nothing after it. Returns whether it is complete, and `peer` is the client.
    ///
    /// The header is required. Behind a proxy that sends none, a client could send its own, with a carrier's address.
    pub(crate) fn read_proxy_header(&mut self) -> io::Result<bool> {
        let mut chunk = [0; ProxyHeader::MAX_LEN];
        let available = match self.stream.peek(&mut chunk) {
            Ok(0) => return Err(io::ErrorKind::UnexpectedEof.into()),
            Ok(available) => available,
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(false),
            Err(error) => return Err(error),
        };
        let header = self.proxy_header.get_or_insert_default();
        let known = header.len();
        header.extend_from_slice(&chunk[..available]);
        let taken = match ProxyHeader::parse(header) {
            ProxyHeader::Missing => return Err(io::ErrorKind::InvalidData.into()),
            ProxyHeader::Incomplete => available,
            ProxyHeader::Complete { len, client } => {
                self.peer = client.unwrap_or(self.peer);
                self.proxy_header = None;
                len.saturating_sub(known)
            }
        };
        self.stream.read_exact(&mut chunk[..taken])?;
        Ok(!self.awaits_proxy_header())
    }
}
