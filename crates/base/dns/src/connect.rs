//! TCP connections to a name with several addresses, of which some may be silent (RFC 8305, "Happy Eyeballs").

use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use futures::future::{BoxFuture, ok};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::race::first_success;
use crate::silence::{ResponseWait, last_silence};

/// The head start of an address over the next one (RFC 8305 §5).
const ATTEMPT_DELAY: Duration = Duration::from_millis(250);
/// How long one address may take to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The most addresses that one connection tries. Silent ones move to the end, so the next connection tries others.
const MAX_ADDRESSES: usize = 8;

/// A new TCP connection, without Nagle's algorithm.
#[derive(Debug)]
pub struct Connected {
    /// Nothing has been sent on it yet.
    pub stream: TcpStream,
    /// The address that has accepted it.
    pub server: SocketAddr,
    /// The duration of TCP's handshake.
    pub round_trip: Duration,
}

/// Connects to the first address that also completes `handshake`, such as that of TLS. The handshake may run with several
/// servers, so it must have no effect there. The requester limits its time.
///
/// # Errors
/// That of the attempt that has got furthest.
pub async fn connect<T, F: Future<Output = io::Result<T>>>(
    addresses: Vec<SocketAddr>,
    handshake: impl Fn(Connected) -> F,
) -> io::Result<T> {
    let mut attempts = Vec::new();
    for server in attempt_order(addresses) {
        attempts.push(attempt(server, &handshake));
    }
    let result = first_success(attempts, ATTEMPT_DELAY).await;
    result.map_err(most_telling)
}

/// Like [`connect`] without a handshake, for a `host:port` that the system's resolver looks up. That knows further sources of
/// names, such as mDNS and VPNs, but blocks a thread. So the name must not come from an API client.
///
/// # Errors
/// The name has no address, or no address accepts the connection.
pub fn connect_by_system_resolver(target: &str) -> BoxFuture<'_, io::Result<Connected>> {
    Box::pin(async move {
        #[expect(
            clippy::disallowed_methods,
            reason = "the operator chooses this name, and connects rarely"
        )]
        let addresses = tokio::net::lookup_host(target).await?.collect();
        connect(addresses, ok).await
    })
}

async fn attempt<T, F: Future<Output = io::Result<T>>>(
    server: SocketAddr,
    handshake: &impl Fn(Connected) -> F,
) -> io::Result<T> {
    let mut wait = ResponseWait::new(server);
    let began = Instant::now();
    let stream = timeout(CONNECT_TIMEOUT, TcpStream::connect(server)).await??;
    stream.set_nodelay(true)?;
    let connected = Connected {
        stream,
        server,
        round_trip: began.elapsed(),
    };
    handshake(connected).await.inspect(|_| wait.end())
}

/// The IP families take turns (RFC 8305 §4), and silent servers come last.
fn attempt_order(addresses: Vec<SocketAddr>) -> Vec<SocketAddr> {
    let mut counts = [0; 2];
    let mut ranked = Vec::with_capacity(addresses.len());
    for address in addresses {
        let count = &mut counts[usize::from(address.is_ipv6())];
        *count += 1;
        ranked.push(((last_silence(address), *count), address));
    }
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked
        .into_iter()
        .take(MAX_ADDRESSES)
        .map(|(_, address)| address)
        .collect()
}

/// A bad certificate says more than a refusal, and that says more than a missing route for IPv6.
fn most_telling(errors: Vec<io::Error>) -> io::Error {
    let no_route = [ErrorKind::NetworkUnreachable, ErrorKind::AddrNotAvailable];
    errors
        .into_iter()
        .map(|error| (error.kind(), error))
        .min_by_key(|(kind, _)| (*kind != ErrorKind::InvalidData, no_route.contains(kind)))
        .map_or_else(|| ErrorKind::NotFound.into(), |(_, error)| error)
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::{TcpListener, TcpSocket};

    use super::*;

    #[tokio::test]
    async fn silent_addresses_hide_no_healthy_one() {
        // Linux drops SYNs while the queue of a listener is full.
        let socket = TcpSocket::new_v4().unwrap();
        socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
        let lost = socket.listen(0).unwrap();
        let _queued = TcpStream::connect(lost.local_addr().unwrap()).await;
        let frozen = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let healthy = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let addresses = [&lost, &frozen, &healthy].map(|one| one.local_addr().unwrap());

        let greeted = connect(addresses.to_vec(), |mut connected: Connected| async move {
            connected.stream.read_u8().await.map(|_| connected.server)
        });
        let greet = async { healthy.accept().await?.0.write_u8(1).await };
        let both = timeout(CONNECT_TIMEOUT, async { tokio::try_join!(greeted, greet) });
        assert_eq!(both.await.unwrap().unwrap().0, addresses[2]);
        assert_eq!(attempt_order(addresses.to_vec())[0], addresses[2]);
    }

    #[test]
    fn families_take_turns() {
        let [a, b, c, d] = ["127.0.0.1:1", "127.0.0.2:1", "127.0.0.3:1", "[::1]:1"]
            .map(|text| text.parse().unwrap());
        assert_eq!(attempt_order(vec![a, b, c, d]), [a, d, b, c]);
    }

    #[test]
    fn error_of_the_furthest_attempt() {
        use ErrorKind::{ConnectionRefused, InvalidData, NetworkUnreachable};
        for kinds in [
            [ConnectionRefused, InvalidData],
            [NetworkUnreachable, ConnectionRefused],
        ] {
            let errors = kinds.map(io::Error::from).into();
            assert_eq!(most_telling(errors).kind(), kinds[1]);
        }
    }
}
