//! Clients of several threads, on real sockets.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::num::NonZero;
use std::sync::Arc;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::time::{Duration, Instant};

use rtc::peer_connection::sdp::RTCSessionDescription;
use rtc::sansio::Protocol as _;
use rtc::shared::{TaggedBytesMut, TransportContext};

use super::pair::{CLIENT, IP, Pair};
use crate::{Description, Offerer, PeerCommand, PeerEvent, PeerEvents, RoomKey, Rtc, RtcConfig};

const TIMEOUT: Duration = Duration::from_secs(60);
/// How long the client waits for a datagram before it runs its timers.
const POLL: Duration = Duration::from_millis(20);
const THREADS: usize = 3;

/// Passes events on, with the name of their thread.
struct Events(SyncSender<(String, PeerEvent)>);

impl PeerEvents for Events {
    fn peer_event(&self, event: PeerEvent) {
        let thread = std::thread::current().name().map(str::to_owned);
        let _ = self.0.try_send((thread.unwrap_or_default(), event));
    }
}

enum Socket {
    Udp(UdpSocket),
    Tcp(TcpStream),
}

impl Socket {
    fn udp(node: SocketAddr) -> Self {
        let socket = UdpSocket::bind((IP, 0)).expect("a port");
        socket.connect(node).expect("a route");
        socket.set_read_timeout(Some(POLL)).expect("a socket");
        Self::Udp(socket)
    }

    fn tcp(node: SocketAddr) -> Self {
        let stream = TcpStream::connect(node).expect("a listener");
        stream.set_read_timeout(Some(POLL)).expect("a socket");
        Self::Tcp(stream)
    }

    fn send(&mut self, datagram: &[u8]) {
        match self {
            Self::Udp(socket) => drop(socket.send(datagram)),
            Self::Tcp(stream) => {
                let length = u16::try_from(datagram.len()).expect("short");
                let frame = [&length.to_be_bytes(), datagram].concat();
                stream.write_all(&frame).expect("open");
            }
        }
    }

    fn receive<'a>(&mut self, buffer: &'a mut [u8]) -> Option<&'a [u8]> {
        let length = match self {
            Self::Udp(socket) => socket.recv(buffer).ok()?,
            Self::Tcp(stream) => {
                let mut length = [0; 2];
                stream.read_exact(&mut length).ok()?;
                let length = u16::from_be_bytes(length).into();
                stream.read_exact(&mut buffer[..length]).expect("a frame");
                length
            }
        };
        Some(&buffer[..length])
    }
}

/// Completes ICE and DTLS, and returns the name of the connection's thread.
fn connect(rtc: &Rtc, mut socket: Socket) -> String {
    let (sender, events) = sync_channel(64);
    let peer = rtc.open(IP, Offerer::Client, Arc::new(Events(sender)));
    let mut client = Pair::new().client;
    let offer = client.create_offer(None).expect("an offer");
    let sdp = Description::parse(&offer.sdp).expect("valid");
    client
        .set_local_description(Instant::now(), offer)
        .expect("valid");
    rtc.command(peer, PeerCommand::Offer { id: 1, sdp });
    let Ok((_, PeerEvent::Answered(answer))) = events.recv_timeout(TIMEOUT) else {
        panic!("no answer");
    };
    let answer = RTCSessionDescription::answer(answer.sdp).expect("valid");
    client
        .set_remote_description(Instant::now(), answer)
        .expect("valid");
    loop {
        // A connection that gets nowhere fails by itself.
        if let Ok((thread, event)) = events.try_recv() {
            assert_eq!(event, PeerEvent::Connected);
            return thread;
        }
        let _ = client.handle_timeout(Instant::now());
        while client.poll_event().is_some() {}
        while let Some(datagram) = client.poll_write() {
            socket.send(&datagram.message);
        }
        if let Some(datagram) = socket.receive(&mut [0; 2_048]) {
            let transport = TransportContext {
                local_addr: CLIENT,
                peer_addr: rtc.address(),
                ..TransportContext::default()
            };
            let _ = client.handle_read(TaggedBytesMut {
                now: Instant::now(),
                transport,
                message: datagram.into(),
            });
        }
    }
}

#[test]
fn clients_reach_the_thread_of_their_room() {
    let tcp = TcpListener::bind((IP, 0)).expect("a port");
    let tcp_address = tcp.local_addr().expect("bound");
    let config = RtcConfig {
        udp: UdpSocket::bind((IP, 0)).expect("a port"),
        tcp,
        advertised_ip: None,
        local_networks: Vec::new(),
        threads: NonZero::new(THREADS).expect("positive"),
    };
    let (rtc, owner) = crate::start(config).expect("threads");
    // Enough connections that the reader and each thread rest between their rounds.
    for room in 0..2 * THREADS {
        let mut loads = [1.0; THREADS];
        loads[room % THREADS] = 0.0;
        // The former loads count until they are out of date.
        (0..10).for_each(|_| rtc.record_loads(&loads, 1.0));
        let rtc = rtc.for_key(RoomKey(room as u64));
        for socket in [Socket::udp(rtc.address()), Socket::tcp(tcp_address)] {
            assert_eq!(connect(&rtc, socket), format!("rtc-{}", room % THREADS));
        }
    }
    assert!(owner.is_running());
    owner.shutdown();
}
