use std::io::ErrorKind;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpSocket, TcpStream};

use super::*;

async fn listener() -> FairListener {
    let limits = PortLimits {
        unverified: 4,
        unverified_per_source: 2,
        verified: 4,
    };
    FairListener::bind(([127, 0, 0, 1], 0).into(), "test", limits)
        .await
        .expect("a port")
}

async fn connect(listener: &mut FairListener, host: u8) -> (FairStream, TcpStream) {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket
        .bind(([127, 0, 0, host], 0).into())
        .expect("loopback");
    let client = socket.connect(listener.address()).await.expect("connected");
    (listener.accept().await, client)
}

#[tokio::test]
async fn largest_source_gives_way() {
    let mut listener = listener().await;
    let mut streams = vec![connect(&mut listener, 2).await];
    streams[0].0.connection().verify();
    for host in [3, 2, 2, 2, 4, 5] {
        streams.push(connect(&mut listener, host).await);
    }
    let mut are_open = Vec::new();
    for (stream, _) in &mut streams {
        are_open.push(stream.write_u8(0).await.is_ok());
    }
    assert_eq!(are_open, [true, true, false, false, true, true, true]);
}

#[tokio::test(start_paused = true)]
async fn silent_stranger_times_out() {
    let (mut stream, _client) = connect(&mut listener().await, 2).await;
    assert_eq!(
        stream.read_u8().await.map_err(|error| error.kind()),
        Err(ErrorKind::TimedOut)
    );
}
