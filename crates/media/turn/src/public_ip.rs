//! Asks a STUN server for the address that it sees this host at (RFC 8489 §3).

use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use rtc_stun::attributes::ATTR_XORMAPPED_ADDRESS;
use rtc_stun::message::{CLASS_REQUEST, CLASS_SUCCESS_RESPONSE, METHOD_BINDING, TransactionId};
use tokio::net::UdpSocket;
use tokio::time::timeout;

use crate::stun::{Incoming, Outgoing};

/// The wait after the first request. It doubles with each further one (RFC 8489 §6.2.1).
const INITIAL_TIMEOUT: Duration = Duration::from_millis(500);
const MAX_REQUESTS: u32 = 4;
const MAX_RESPONSE_LEN: usize = 1500;

/// The address from which the requests of this host reach `server` over UDP. Behind NAT, it is that of the NAT.
///
/// # Errors
/// [`ErrorKind::TimedOut`] after 7.5 s without a response, [`ErrorKind::InvalidData`] for a response without an
/// address, and the errors of the socket.
pub async fn public_ip(server: SocketAddr) -> io::Result<IpAddr> {
    let unspecified = match server {
        SocketAddr::V4(_) => IpAddr::from(Ipv4Addr::UNSPECIFIED),
        SocketAddr::V6(_) => IpAddr::from(Ipv6Addr::UNSPECIFIED),
    };
    let socket = UdpSocket::bind(SocketAddr::new(unspecified, 0)).await?;
    socket.connect(server).await?;

    let transaction = TransactionId::new();
    let request = Outgoing::new(METHOD_BINDING, CLASS_REQUEST, transaction).encode();
    for attempt in 0..MAX_REQUESTS {
        socket.send(&request).await?;
        let wait = INITIAL_TIMEOUT * 2_u32.pow(attempt);
        if let Ok(response) = timeout(wait, receive(&socket, transaction)).await {
            return mapped_ip(&response?);
        }
    }
    Err(io::Error::new(ErrorKind::TimedOut, "no response"))
}

/// Skips other datagrams. Only the random transaction id tells a response from a forged one.
async fn receive(socket: &UdpSocket, transaction: TransactionId) -> io::Result<Incoming> {
    let mut datagram = [0; MAX_RESPONSE_LEN];
    loop {
        let len = socket.recv(&mut datagram).await?;
        if let Some(message) = Incoming::decode(&datagram[..len])
            && message.transaction() == transaction
        {
            return Ok(message);
        }
    }
}

fn mapped_ip(response: &Incoming) -> io::Result<IpAddr> {
    match response.address(ATTR_XORMAPPED_ADDRESS) {
        Ok(address) if response.class() == CLASS_SUCCESS_RESPONSE => Ok(address.ip()),
        _ => Err(io::Error::new(
            ErrorKind::InvalidData,
            "the response has no XOR-MAPPED-ADDRESS",
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stun::Failure;

    const PUBLIC: IpAddr = IpAddr::V4(Ipv4Addr::new(203, 0, 113, 7));
    const FORGED: IpAddr = IpAddr::V4(Ipv4Addr::new(198, 51, 100, 1));

    /// Asks a server that loses the first request, and answers the second with the messages of `respond`.
    async fn ask(respond: impl FnOnce(&Incoming) -> Vec<Outgoing>) -> io::Result<IpAddr> {
        let socket = UdpSocket::bind("127.0.0.1:0").await?;
        let address = socket.local_addr()?;
        let server = async {
            let mut datagram = [0; MAX_RESPONSE_LEN];
            socket.recv_from(&mut datagram).await?;
            let (len, client) = socket.recv_from(&mut datagram).await?;
            let request = Incoming::decode(&datagram[..len]).expect("a request");
            for message in respond(&request) {
                socket.send_to(&message.encode(), client).await?;
            }
            Ok(())
        };
        let (ip, ()) = tokio::try_join!(public_ip(address), server)?;
        Ok(ip)
    }

    fn mapping(response: Outgoing, ip: IpAddr) -> Outgoing {
        response.with_address(ATTR_XORMAPPED_ADDRESS, SocketAddr::new(ip, 40_000))
    }

    #[tokio::test]
    async fn response_of_another_transaction_is_skipped() {
        let other = Outgoing::new(METHOD_BINDING, CLASS_SUCCESS_RESPONSE, TransactionId::new());

        let ip = ask(|request| vec![mapping(other, FORGED), mapping(request.success(), PUBLIC)]);

        assert_eq!(ip.await.expect("an address"), PUBLIC);
    }

    #[tokio::test]
    async fn error_response() {
        let ip = ask(|request| vec![mapping(request.error(Failure::BadRequest), PUBLIC)]);

        let error = ip.await.expect_err("no address");
        assert_eq!(error.kind(), ErrorKind::InvalidData);
    }

    #[tokio::test(start_paused = true)]
    async fn silent_server() {
        let server = UdpSocket::bind("127.0.0.1:0").await.expect("a port");

        let ip = public_ip(server.local_addr().expect("an address")).await;

        assert_eq!(ip.expect_err("no address").kind(), ErrorKind::TimedOut);
    }
}
