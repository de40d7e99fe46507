//! Connections that carry a WebSocket.

use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rustls::ServerConfig;

use super::{Connection, Connections};
use crate::Config;
use crate::tls::TlsLayer;
use crate::websocket::{AllowedPages, WebSocketLayer};

/// The silence after which a WebSocket gets a ping. Pages cannot send pings, and proxies commonly close a connection
/// after 60 s of silence (RFC 7118 §6).
const PING_AFTER: Duration = Duration::from_secs(25);

impl Connection {
    /// Makes a newly accepted connection wait for the opening handshake of a WebSocket.
    pub(crate) fn serve_websocket(
        &mut self,
        tls: Option<&Arc<ServerConfig>>,
        config: &Config,
    ) -> io::Result<()> {
        let pages = AllowedPages {
            origins: Arc::clone(&config.websocket_origins),
            local_sites: config.local_sites.clone(),
        };
        self.websocket = Some(Box::new(WebSocketLayer::new(config.endpoint.limits, pages)));
        self.tls = tls.map(TlsLayer::accepted).transpose()?;
        self.waiting_since = Some(self.last_read_at);
        Ok(())
    }
}

impl Connections {
    /// Sends one ping on each WebSocket that has become silent.
    pub(crate) fn ping_websockets(&mut self, now: Instant) {
        for connection in self.by_id.values_mut() {
            if let Some(websocket) = &mut connection.websocket
                && now - connection.last_read_at >= PING_AFTER
                && let Some(ping) = websocket.ping()
            {
                // A broken connection is closed by its next read.
                let _ = connection.send_octets(&ping);
            }
        }
    }
}
