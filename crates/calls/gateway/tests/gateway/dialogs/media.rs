//! Destinations of a call's media: addresses that the peer has verified, and those that only its SDP names.

use std::cell::Cell;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};

use tandem_catalog::Command;
use tandem_model::{AllowedAddress, InboundTrunkSpec, ReasonCode};
use tandem_test_kit::until;

use crate::dialogs::bench::{Bench, SDP, ScriptedDialog};

const CALLER: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 9));
const ELSEWHERE: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 55));
/// Packets of 20 ms: many more than may go to an unverified address.
const MANY: usize = 40;

/// A socket that counts received packets.
struct RtpSocket {
    socket: UdpSocket,
    received: Cell<usize>,
}

impl RtpSocket {
    fn at(host: IpAddr) -> Self {
        let socket = UdpSocket::bind((host, 0)).expect("a socket");
        socket.set_nonblocking(true).expect("a socket");
        Self {
            socket,
            received: Cell::new(0),
        }
    }

    fn port(&self) -> u16 {
        self.socket.local_addr().expect("bound").port()
    }

    /// SDP with this port, and this host in the `c=` line.
    fn sdp(&self, host: &str) -> String {
        let port = format!("audio {} ", self.port());
        SDP.replace("audio 9 ", &port)
            .replace("c=IN IP4 127.0.0.1", &format!("c=IN {host}"))
    }

    /// The number of packets received so far.
    fn received(&self) -> usize {
        while self.socket.recv(&mut [0; 1500]).is_ok() {
            self.received.set(self.received.get() + 1);
        }
        self.received.get()
    }

    /// Waits for this many more packets.
    fn wait_for(&self, packets: usize) {
        self.wait_for_total(self.received() + packets);
    }

    /// Waits until the total number of received packets reaches this.
    fn wait_for_total(&self, packets: usize) {
        until("packets come", || {
            (self.received() >= packets).then_some(())
        });
    }

    /// Sends PCMU.
    fn send_pcmu(&self, to: SocketAddr, packets: u16) {
        self.send_as(0, to, packets);
    }

    /// Sends audio with this payload type.
    fn send_as(&self, payload_type: u8, to: SocketAddr, packets: u16) {
        for sequence in 0..packets {
            let [high, low] = sequence.to_be_bytes();
            let head = [0x80, payload_type, high, low, 0, 0, high, low, 0, 0, 0, 7];
            let packet = [&head[..], &[0xff; 160]].concat();
            self.socket.send_to(&packet, to).expect("loopback takes it");
        }
    }
}

/// A verified call that receives media all the time. Counting its packets measures the time of the media thread.
struct MediaClock {
    rtp: RtpSocket,
    phone: ScriptedDialog,
}

impl MediaClock {
    fn call(bench: &Bench) -> Self {
        let rtp = RtpSocket::at(Ipv4Addr::LOCALHOST.into());
        let mut phone = ScriptedDialog::new(bench);
        phone.user = "other".to_owned();
        let sdp = rtp.sdp("IP4 127.0.0.1");
        confirm(&mut phone, &sdp);
        Self { rtp, phone }
    }

    /// Waits until the media thread has had time to send so many packets to each call.
    fn wait_for(&self, packets: usize) {
        self.rtp.wait_for(packets);
    }
}

/// Calls without sending an ACK, and returns the gateway's media address.
fn invite(phone: &mut ScriptedDialog, sdp: &str) -> SocketAddr {
    let answer = phone.ask("INVITE", 1, "", sdp);
    assert_eq!(answer.status(), 200);
    let tag = answer.to().expect("To").tag().expect("a tag").to_vec();
    phone.to_tag = String::from_utf8(tag).expect("a text");
    let body = String::from_utf8_lossy(answer.body()).into_owned();
    let port = body.lines().find_map(|line| line.strip_prefix("m=audio "));
    let port = port.and_then(|port| port.split(' ').next()?.parse().ok());
    SocketAddr::new(Ipv4Addr::LOCALHOST.into(), port.expect("a port"))
}

pub(crate) fn confirm(phone: &mut ScriptedDialog, sdp: &str) -> SocketAddr {
    let media = invite(phone, sdp);
    phone.send(&phone.request("ACK", 1, "", ""));
    media
}

#[test]
fn unverified_address_gets_ten_packets() {
    let bench = Bench::new();
    let clock = MediaClock::call(&bench);
    let victim = RtpSocket::at(ELSEWHERE);
    let mut phone = ScriptedDialog::at(&bench, CALLER);
    // An RTCP report counts among the ten, so it must come to the same socket.
    let rtcp = format!("a=rtcp:{}\r\n", victim.port());
    let media = invite(&mut phone, &(victim.sdp("IP4 127.0.0.55") + &rtcp));
    clock.wait_for(MANY);
    assert_eq!(victim.received(), 0, "without an ACK");
    phone.send(&phone.request("ACK", 1, "", ""));
    victim.wait_for_total(10);
    clock.wait_for(MANY);
    assert_eq!(victim.received(), 10, "the peer has never sent a packet");
    // A third host's packets are dropped, and no media goes there.
    let stranger = RtpSocket::at(Ipv4Addr::new(127, 0, 0, 66).into());
    stranger.send_pcmu(media, 5);
    clock.wait_for(MANY);
    assert_eq!((stranger.received(), victim.received()), (0, 10));
    victim.send_pcmu(media, 1);
    victim.wait_for(MANY);
    assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
    assert_eq!(bench.ended().notices, [ReasonCode::ForeignMedia]);
    assert_eq!(clock.phone.ask("BYE", 2, "", "").status(), 200);
}

#[test]
fn rtp_verifies_caller_before_ack() {
    let bench = Bench::new();
    let rtp = RtpSocket::at(CALLER);
    let mut phone = ScriptedDialog::at(&bench, CALLER);
    let media = invite(&mut phone, &rtp.sdp("IP4 127.0.0.9"));
    rtp.send_pcmu(media, 1);
    rtp.wait_for(MANY);
}

#[test]
fn listed_caller_that_is_heard_can_move_without_its_ack() {
    let bench = Bench::new();
    bench.list_network("127.0.0.9");
    let rtp = RtpSocket::at(CALLER);
    let mut phone = ScriptedDialog::at(&bench, CALLER);
    let media = invite(&mut phone, &rtp.sdp("IP4 127.0.0.9"));
    rtp.send_pcmu(media, 1);

    // Waits until the call is saved as one that another gateway can continue.
    bench.during_hand_over(|| {});

    phone.send(&phone.request("ACK", 1, "", ""));
    assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
}

#[test]
fn admitted_caller_may_name_any_media_host() {
    let bench = Bench::new();
    let address = AllowedAddress::try_new("127.0.0.9").expect("an address");
    bench.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
        name: "carrier".into(),
        allowed_addresses: vec![address],
        ..InboundTrunkSpec::default()
    })));
    let rtp = RtpSocket::at(ELSEWHERE);
    let mut phone = ScriptedDialog::at(&bench, CALLER);
    confirm(&mut phone, &rtp.sdp("IP4 127.0.0.55"));
    rtp.wait_for(MANY);
}

#[test]
fn unreachable_media_address() {
    let bench = Bench::new();
    for (number, (host, notices)) in [
        ("IP6 fd00:77::2", &[][..]),
        ("IP4 no-such-host.invalid", &[ReasonCode::MediaHostUnknown]),
        ("IP4", &[ReasonCode::UnusualSdp]),
    ]
    .into_iter()
    .enumerate()
    {
        let rtp = RtpSocket::at(CALLER);
        let mut phone = ScriptedDialog::at(&bench, CALLER);
        phone.user = format!("caller{number}");
        confirm(&mut phone, &rtp.sdp(host));
        rtp.wait_for(MANY);
        until("the notices are there", || {
            let calls = bench.plane.calls();
            let record = calls.list(tandem_call_log::CallFilter::Live, 1).pop();
            (record?.notices == notices).then_some(())
        });
        assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
    }
}

/// A callee may send any codec of its answer (RFC 3264 §7), and change it during the call.
#[test]
fn codec_change_within_answer() {
    let bench = Bench::new();
    let rtp = RtpSocket::at(CALLER);
    let mut phone = ScriptedDialog::at(&bench, CALLER);
    let media = invite(&mut phone, "");
    let answer = rtp.sdp("IP4 127.0.0.9").replace("RTP/AVP 0", "RTP/AVP 0 8");
    phone.send(&phone.request("ACK", 1, "", &answer));
    for (payload_type, codec) in [(8, "PCMA"), (0, "PCMU"), (8, "PCMA")] {
        until("the codec is changed", || {
            rtp.send_as(payload_type, media, 1);
            let calls = bench.plane.calls();
            let record = calls.list(tandem_call_log::CallFilter::Live, 1).pop();
            (record?.codec == Some(codec)).then_some(())
        });
        rtp.wait_for(MANY);
    }
    assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
}

#[test]
fn host_names_are_looked_up() {
    let bench = Bench::new();
    let rtp = RtpSocket::at(Ipv4Addr::LOCALHOST.into());
    let mut phone = ScriptedDialog::at(&bench, CALLER);
    confirm(&mut phone, &rtp.sdp("IP4 localhost"));
    rtp.wait_for_total(1);
}
