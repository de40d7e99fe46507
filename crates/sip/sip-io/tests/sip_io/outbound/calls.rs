use std::net::{SocketAddr, UdpSocket};
use std::os::fd::{AsRawFd as _, OwnedFd};
use std::process::{Child, Command, Stdio};

use nix::sys::socket::{AddressFamily, SockFlag, SockType, SockaddrStorage, bind, socket};
use tandem_sip_proto::{Failure, Transport, UacPolicy};
use tandem_test_kit::{TIMEOUT, free_port, require, until};

use crate::outbound::peer::{over_tcp, over_udp};
use crate::outbound::uac::{Report, UacCommand, UacHandle, invitation};

#[test]
fn call_over_udp() {
    let caller = UacHandle::new();
    let (peer, requests) = over_udp(200);
    caller.call(vec![caller.flow(Transport::Udp, peer)]);
    assert_eq!(caller.outcome(), Report::Answered(Transport::Udp));
    caller.send(UacCommand::HangUp);
    assert_eq!(caller.outcome(), Report::Ended(200));
    let requests = requests.join().expect("it ends");
    assert!(requests.contains(&"ACK".to_owned()), "{requests:?}");
    caller.end();
}

#[test]
fn call_over_tcp() {
    let caller = UacHandle::new();
    let (peer, requests) = over_tcp(200);
    caller.call(vec![caller.flow(Transport::Tcp, peer)]);
    assert_eq!(caller.outcome(), Report::Answered(Transport::Tcp));
    caller.send(UacCommand::HangUp);
    assert_eq!(caller.outcome(), Report::Ended(200));
    assert_eq!(requests.join().expect("it ends"), ["INVITE", "ACK", "BYE"]);
    caller.end();
}

#[test]
fn large_invite() {
    let caller = UacHandle::new();
    let (peer, requests) = over_tcp(486);
    let target = caller.flow(Transport::Udp, peer);
    caller.call_with(invitation(1300), UacPolicy::default(), vec![target]);
    assert_eq!(caller.outcome(), Report::Refused(486));
    assert_eq!(requests.join().expect("it ends"), ["INVITE", "ACK"]);
    let (peer, requests) = over_udp(486);
    let target = caller.flow(Transport::Udp, peer);
    caller.call_with(invitation(1300), UacPolicy::default(), vec![target]);
    assert_eq!(caller.outcome(), Report::Refused(486));
    requests.join().expect("it ends");
    caller.end();
}

/// Reserves a port where nothing answers over UDP or TCP: the UDP socket only accepts datagrams from one other peer,
/// and the TCP socket does not listen.
fn refusing() -> (UdpSocket, OwnedFd) {
    loop {
        let udp = UdpSocket::bind("127.0.0.1:0").expect("bound");
        udp.connect("127.0.0.1:9").expect("loopback");
        let address = udp.local_addr().expect("an address");
        let family = AddressFamily::Inet;
        let flags = SockFlag::SOCK_CLOEXEC;
        let tcp = socket(family, SockType::Stream, flags, None).expect("a socket");
        if bind(tcp.as_raw_fd(), &SockaddrStorage::from(address)).is_ok() {
            return (udp, tcp);
        }
    }
}

#[test]
fn failover_to_next_target() {
    let caller = UacHandle::new();
    let (refuses, _) = refusing();
    let refusing = refuses.local_addr().expect("an address");
    let silent = UdpSocket::bind("127.0.0.1:0").expect("bound");
    let silence = silent.local_addr().expect("an address");
    let (busy, overloaded) = over_udp(503);
    let (peer, requests) = over_udp(200);
    let targets = vec![
        caller.flow(Transport::Tcp, refusing),
        caller.flow(Transport::Udp, silence),
        caller.flow(Transport::Udp, busy),
        caller.flow(Transport::Udp, peer),
    ];
    caller.call(targets);
    assert_eq!(caller.outcome(), Report::Answered(Transport::Udp));
    overloaded.join().expect("it was asked");
    caller.send(UacCommand::HangUp);
    assert_eq!(caller.outcome(), Report::Ended(200));
    requests.join().expect("it ends");
    caller.end();
}

#[test]
fn port_without_listener_fails_at_once() {
    let caller = UacHandle::new();
    // A silent peer would fail with 408 after 32 s; this one must fail at once.
    for transport in [Transport::Udp, Transport::Tcp] {
        let (gone, _holds_the_port) = refusing();
        let address = gone.local_addr().expect("an address");
        let target = caller.flow(transport, address);
        caller.call(vec![target]);
        assert_eq!(caller.outcome(), Report::Failed(Failure::Unreachable));
        let (busy, requests) = over_udp(486);
        // An ICMP error for one target must not affect another.
        caller.call(vec![target, caller.flow(Transport::Udp, busy)]);
        assert_eq!(caller.outcome(), Report::Refused(486));
        assert_eq!(requests.join().expect("it ends"), ["INVITE", "ACK"]);
    }
    caller.end();
}

/// SIPp as the callee.
struct Sipp(Child, SocketAddr);

impl Sipp {
    fn start(arguments: &[&str]) -> Self {
        require("sipp");
        let address = SocketAddr::from(([127, 0, 0, 1], free_port()));
        let mut command = Command::new("sipp");
        command
            .args(["-i", "127.0.0.1", "-p", &address.port().to_string()])
            .args(arguments)
            .args(["-nostdin", "-m", "1"])
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        Self(command.spawn().expect("SIPp starts"), address)
    }

    /// Waits for the exit status; 0 means that the call followed the scenario.
    fn status(mut self) -> Option<i32> {
        let deadline = std::time::Instant::now() + TIMEOUT;
        loop {
            if let Some(status) = self.0.try_wait().expect("a child") {
                return status.code();
            }
            if std::time::Instant::now() > deadline {
                let _ = self.0.kill();
                return None;
            }
            std::thread::sleep(std::time::Duration::from_millis(5));
        }
    }
}

#[test]
#[ignore = "needs SIPp"]
fn call_to_sipp() {
    let caller = UacHandle::new();
    for (mode, transport) in [("u1", Transport::Udp), ("t1", Transport::Tcp)] {
        let sipp = Sipp::start(&["-sn", "uas", "-t", mode]);
        let target = caller.flow(transport, sipp.1);
        // The connection is refused until SIPp listens.
        let rings = until("SIPp listens", || {
            caller.call(vec![target]);
            let report = caller.progress();
            (report != Report::Failed(Failure::Unreachable)).then_some(report)
        });
        assert_eq!(rings, Report::Progress(180));
        assert_eq!(caller.outcome(), Report::Answered(transport));
        caller.send(UacCommand::HangUp);
        assert_eq!(caller.outcome(), Report::Ended(200));
        assert_eq!(sipp.status(), Some(0), "{mode}");
    }
    caller.end();
}

#[test]
fn cancel_while_ringing() {
    let caller = UacHandle::new();
    let (peer, requests) = over_udp(180);
    caller.call(vec![caller.flow(Transport::Udp, peer)]);
    assert_eq!(caller.progress(), Report::Progress(180));
    caller.send(UacCommand::Cancel);
    assert_eq!(caller.outcome(), Report::Refused(487));
    requests.join().expect("the callee ends");
    caller.end();
}
