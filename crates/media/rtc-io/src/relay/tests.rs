//! The engine of a room's node. The tests play the nodes of its clients.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};
use std::num::NonZero;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::time::Duration;

use bytes::Bytes;
use tandem_model::ParticipantSid;
use tandem_rtp_io::{
    Codec, DatagramSession, DatagramSink, Media, MediaConfig, MediaEvent, MediaEvents, MediaOwner,
    Relay, RelayConfig, RelayKeys, RelayOwner, RelaySession, RelaySide, TrackPacket, TrackSink,
};

use super::datagram::Datagram;
use super::datagram::tests::packet;
use super::*;
use crate::encoding::{Encoding, PhoneCodecs};
use crate::{Channel, MediaKind, PeerCommand, PeerEvents, Rtc, RtcConfig, RtcOwner, TrackHeader};

const ANY_PORT: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(Ipv4Addr::LOCALHOST), 0);
const TIMEOUT: Duration = Duration::from_secs(60);

/// Passes everything on to the test.
struct Queue<T>(SyncSender<T>);

fn queue<T>() -> (Queue<T>, Receiver<T>) {
    let (sender, receiver) = sync_channel(1_024);
    (Queue(sender), receiver)
}

impl Uplink<PeerCommand> for Queue<PeerCommand> {
    fn post(&self, command: PeerCommand) {
        let _ = self.0.send(command);
    }

    fn is_congested(&self) -> bool {
        true
    }
}

impl PeerEvents for Queue<PeerEvent> {
    fn peer_event(&self, event: PeerEvent) {
        let _ = self.0.send(event);
    }
}

impl DatagramSink for Queue<RelayedPacket> {
    fn datagram(&self, contents: &[u8]) -> bool {
        match Datagram::decode(Bytes::copy_from_slice(contents)) {
            Some(Datagram::Packet(_, packet)) => self.0.send(packet).is_ok(),
            Some(Datagram::KeepAlive(_) | Datagram::Request(_)) | None => true,
        }
    }
}

impl MediaEvents for Queue<()> {
    fn media_event(&self, _: u64, _: MediaEvent) {}
}

/// The room's node has the first relay port.
struct Nodes {
    rtc: Rtc,
    relays: Vec<Relay>,
    owners: Option<(RtcOwner, Vec<RelayOwner>, MediaOwner)>,
}

struct Client {
    id: PeerId,
    session: DatagramSession,
    commands: Receiver<PeerCommand>,
    events: Receiver<PeerEvent>,
    packets: Receiver<RelayedPacket>,
}

impl Nodes {
    fn start() -> Self {
        let (media, media_owner) =
            tandem_rtp_io::start(MediaConfig::default(), Arc::new(queue::<()>().0))
                .expect("a thread");
        let config = RelayConfig {
            listen: ANY_PORT,
            announced: None,
        };
        let relays =
            (0..3).map(|_| Relay::start(config.clone(), Media::clone(&media)).expect("a port"));
        let (relays, relay_owners) = relays.unzip();
        let config = RtcConfig {
            udp: UdpSocket::bind(ANY_PORT).expect("a port"),
            tcp: TcpListener::bind(ANY_PORT).expect("a port"),
            advertised_ip: None,
            local_networks: Vec::new(),
            threads: NonZero::new(2).expect("positive"),
        };
        let (rtc, owner) = crate::start(config).expect("a thread");
        Self {
            rtc,
            relays,
            owners: Some((owner, relay_owners, media_owner)),
        }
    }

    fn client_at(&self, node: usize) -> Client {
        let room = &self.relays[0];
        let own = &self.relays[node];
        let session = RelaySession {
            id: rand::random(),
            keys: RelayKeys::random(),
            peer: own.address(),
        };
        let ((outbox, commands), (sink, events), (input, packets)) = (queue(), queue(), queue());
        let id = self
            .rtc
            .open_remote(room, &session, Box::new(outbox), Arc::new(sink));
        let session = RelaySession {
            peer: room.address(),
            ..session
        };
        let session = own.open_datagrams(&session, RelaySide::Gateway, Arc::new(input));
        Client {
            id: id.expect("a session"),
            session: session.expect("a session"),
            commands,
            events,
            packets,
        }
    }

    fn publisher_at(&self, node: usize) -> Client {
        let client = self.client_at(node);
        let track = video();
        self.rtc.command(
            client.id,
            PeerCommand::Publish {
                track,
                client_id: "camera".to_owned(),
            },
        );
        client.command();
        client
    }

    fn subscriber_at(&self, node: usize) -> Client {
        let client = self.client_at(node);
        self.rtc.subscribe(client.id, video().publisher, video().id);
        assert_eq!(client.command(), PeerCommand::Subscribe(video()));
        client
    }
}

impl Drop for Nodes {
    fn drop(&mut self) {
        let (rtc, relays, media) = self.owners.take().expect("not yet dropped");
        rtc.shutdown();
        relays.into_iter().for_each(RelayOwner::shutdown);
        media.shutdown();
    }
}

impl Client {
    fn send(&mut self, sequence: u16) {
        self.session
            .send(&Datagram::Packet(sequence.into(), packet(sequence)).encode());
    }

    fn packet(&self) -> RelayedPacket {
        self.packets.recv_timeout(TIMEOUT).expect("a packet")
    }

    fn command(&self) -> PeerCommand {
        self.commands.recv_timeout(TIMEOUT).expect("a command")
    }
}

fn video() -> TrackHeader {
    TrackHeader {
        id: packet(0).track,
        publisher: ParticipantSid::from_random(1),
        kind: MediaKind::Video,
        is_encrypted: false,
    }
}

#[test]
fn each_other_node_gets_one_copy() {
    let nodes = Nodes::start();
    let mut publisher = nodes.publisher_at(1);
    let [neighbour, first, second] = [1, 2, 2].map(|node| nodes.subscriber_at(node));
    publisher.send(0);
    assert_eq!(first.packet(), packet(0));
    nodes.rtc.close(first.id);
    publisher.send(1);
    assert_eq!(second.packet(), packet(1));
    nodes.rtc.close(publisher.id);
    assert_eq!(neighbour.command(), PeerCommand::Unsubscribe(video().id));
    assert!(neighbour.packets.try_recv().is_err());
}

/// Sends 20 ms of a PCMU caller as a media thread does, and returns the encoding of the next packet that a client gets.
fn speak_to(client: &Client, sink: &dyn TrackSink) -> Option<Encoding> {
    let copy = sink.needs_opus(Codec::Pcmu).then_some(Codec::Opus);
    for codec in [Codec::Pcmu].into_iter().chain(copy) {
        sink.track_packet(TrackPacket {
            codec,
            original: Codec::Pcmu,
            sequence: 0,
            timestamp: 0,
            level_below: 30,
            payload: vec![0; 160],
        });
    }
    sink.flush();
    let packet = client.packets.recv_timeout(Duration::from_millis(20));
    Some(packet.ok()?.media.encoding)
}

#[test]
fn caller_is_opus_until_the_other_node_names_its_codec() {
    let nodes = Nodes::start();
    let mut client = nodes.client_at(1);
    let sink = nodes.rtc.track_sink(video().id);
    nodes
        .rtc
        .subscribe(client.id, video().publisher, video().id);
    // A keep-alive that names no codecs.
    client.session.send(&[0]);
    let attempts = || 0..3_000;
    let mut encodings = attempts().filter_map(|_| speak_to(&client, &*sink));
    for _ in 0..10 {
        assert_eq!(encodings.next(), Some(Encoding::OpusCopy(Codec::Pcmu)));
    }

    client
        .session
        .send(&Datagram::KeepAlive(PhoneCodecs::ALL).encode());
    assert!(attempts().any(|_| {
        let encoding = speak_to(&client, &*sink);
        encoding == Some(Encoding::Phone(Codec::Pcmu)) && !sink.needs_opus(Codec::Pcmu)
    }));
}

#[test]
fn only_the_publisher_feeds_a_track() {
    let nodes = Nodes::start();
    let mut publisher = nodes.publisher_at(1);
    let mut other = nodes.client_at(1);
    let subscriber = nodes.subscriber_at(2);
    other.send(7);
    publisher.send(0);
    assert_eq!(subscriber.packet(), packet(0));
}

#[test]
fn mute_does_not_wait_for_the_node_of_the_publisher() {
    let nodes = Nodes::start();
    let mut publisher = nodes.publisher_at(1);
    let subscriber = nodes.subscriber_at(2);
    nodes.rtc.set_muted(video().id, true);
    assert_eq!(publisher.command(), PeerCommand::SetMuted(video().id, true));
    publisher.send(0);
    let packet = subscriber.packet();
    assert!(packet.is_muted && packet.media.payload.is_empty());
}

#[test]
fn feedback_reaches_the_publisher() {
    let nodes = Nodes::start();
    let publisher = nodes.publisher_at(1);
    let subscribers = [1, 2].map(|node| nodes.subscriber_at(node));
    nodes
        .rtc
        .report(subscribers[0].id, ReceiverReport::PictureLost(video().id));
    assert_eq!(publisher.command(), PeerCommand::RequestPicture(video().id));
    for (subscriber, bitrate) in subscribers.iter().zip([400_000, 900_000]) {
        nodes
            .rtc
            .report(subscriber.id, ReceiverReport::VideoBitrate(Some(bitrate)));
    }
    assert_eq!(
        publisher.command(),
        PeerCommand::LimitBitrate(video().id, Some(400_000))
    );
}

#[test]
fn congestion_is_not_reported_for_each_message() {
    let nodes = Nodes::start();
    let sender = nodes.client_at(1);
    let receiver = nodes.client_at(2);
    for _ in 0..500 {
        let channel = Channel::Reliable;
        let octets = Bytes::new();
        let from = Some(sender.id);
        nodes.rtc.command(
            receiver.id,
            PeerCommand::Send {
                channel,
                octets,
                from,
            },
        );
    }
    nodes.rtc.close(sender.id);
    let commands: Vec<_> = sender.commands.iter().collect();
    assert_eq!(commands[0], PeerCommand::SlowDown);
    assert!(commands.len() < 50, "{}", commands.len());
}

#[test]
fn silent_node_fails_its_client() {
    let nodes = Nodes::start();
    assert_eq!(
        nodes.client_at(1).events.recv_timeout(TIMEOUT),
        Ok(PeerEvent::Failed)
    );
}
