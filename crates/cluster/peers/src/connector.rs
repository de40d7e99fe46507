//! Opens the connections of a channel to another node.

use std::time::Duration;

use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioIo;
use socket2::SockRef;
use tandem_trust::Trust;
use tokio::net::TcpStream;
use tonic::transport::{Channel, Endpoint};
use tower::{BoxError, ServiceExt as _};

use crate::MAX_UNSENT_BYTES;

/// A channel to the member at `address` that connects on first use, and again when its connection is lost.
///
/// The scheme of `endpoint` must be `http`: with a `trust`, the connector itself adds TLS. `timeout` is that of TCP's
/// handshake.
pub(crate) fn connect_lazy(
    endpoint: &Endpoint,
    address: &str,
    timeout: Duration,
    trust: Option<&Trust>,
) -> Channel {
    let mut tcp = HttpConnector::new();
    tcp.set_nodelay(true);
    tcp.set_connect_timeout(Some(timeout));
    let tcp = tcp.map_response(limit_unsent);
    let Some(trust) = trust.cloned() else {
        return endpoint.connect_with_connector_lazy(tcp);
    };
    let address = address.to_owned();
    let secure = move |stream: TokioIo<TcpStream>| async move {
        let stream = trust.secure(&address, stream.into_inner()).await?;
        Ok::<_, BoxError>(TokioIo::new(stream))
    };
    endpoint.connect_with_connector_lazy(tcp.map_err(BoxError::from).and_then(secure))
}

fn limit_unsent(stream: TokioIo<TcpStream>) -> TokioIo<TcpStream> {
    // Without the limit, the connection still works on all but slow links.
    let _ = SockRef::from(stream.inner()).set_tcp_notsent_lowat(MAX_UNSENT_BYTES);
    stream
}
