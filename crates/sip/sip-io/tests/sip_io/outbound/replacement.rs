//! Connections that are reset or fall silent, and peers that are only slow.

use std::io::Write as _;
use std::net::{TcpListener, TcpStream};

use nix::libc::linger;
use nix::sys::socket::{setsockopt, sockopt};
use tandem_sip_proto::{Failure, Transport};
use tandem_test_kit::{TIMEOUT, until, wait_until};

use super::peer::{answer, read};
use super::uac::{Report, UacCommand, UacHandle};

/// The callee's end of a connection.
struct Accepted {
    stream: TcpStream,
    octets: Vec<u8>,
}

impl Accepted {
    fn expect(&mut self, method: &str) -> String {
        let request = read(&mut self.stream, &mut self.octets);
        assert!(request.starts_with(method), "{request}");
        request
    }

    fn respond(&mut self, request: &str, status: u16) {
        let local = self.stream.local_addr().expect("an address");
        let response = answer(request, status, local).expect("no ACK");
        self.stream.write_all(response.as_bytes()).expect("sent");
    }

    fn reset(self) {
        let at_once = linger {
            l_onoff: 1,
            l_linger: 0,
        };
        setsockopt(&self.stream, sockopt::Linger, &at_once).expect("set");
    }
}

struct Trunk {
    uac: UacHandle,
    listener: TcpListener,
}

impl Trunk {
    /// A trunk whose connection has carried the INVITE of a call, its final response with this status, and the ACK.
    fn after_call(status: u16) -> (Self, Accepted) {
        let listener = TcpListener::bind("127.0.0.1:0").expect("bound");
        listener.set_nonblocking(true).expect("set");
        let trunk = Self {
            uac: UacHandle::new(),
            listener,
        };
        trunk.call();
        let mut connection = trunk.accept();
        let invite = connection.expect("INVITE");
        connection.respond(&invite, status);
        connection.expect("ACK");
        trunk.uac.outcome();
        (trunk, connection)
    }

    fn call(&self) {
        let peer = self.listener.local_addr().expect("an address");
        self.uac.call(vec![self.uac.flow(Transport::Tcp, peer)]);
    }

    fn accept(&self) -> Accepted {
        let (stream, _) = until("a connection comes", || self.listener.accept().ok());
        stream.set_read_timeout(Some(TIMEOUT)).expect("set");
        Accepted {
            stream,
            octets: Vec::new(),
        }
    }
}

#[test]
fn closed_connection_is_replaced_once() {
    let (trunk, mut old) = Trunk::after_call(486);
    trunk.call();
    let invite = old.expect("INVITE");
    drop(old);
    assert_eq!(trunk.accept().expect("INVITE"), invite);
    assert_eq!(trunk.uac.outcome(), Report::Failed(Failure::Unreachable));
    assert!(trunk.listener.accept().is_err());
    trunk.uac.end();
}

#[test]
fn silent_connection_is_replaced() {
    let (trunk, mut old) = Trunk::after_call(200);
    trunk.uac.send(UacCommand::HangUp);
    let bye = old.expect("BYE");
    let mut new = trunk.accept();
    assert_eq!(new.expect("BYE"), bye);
    new.respond(&bye, 200);
    assert_eq!(trunk.uac.outcome(), Report::Ended(200));
    trunk.call();
    new.expect("INVITE");
    trunk.uac.end();
}

#[test]
fn slow_peer_keeps_its_connection() {
    let (trunk, mut old) = Trunk::after_call(200);
    trunk.uac.send(UacCommand::HangUp);
    let bye = old.expect("BYE");
    let mut spare = trunk.accept();
    spare.expect("BYE");
    old.respond(&bye, 200);
    assert_eq!(trunk.uac.outcome(), Report::Ended(200));
    spare.respond(&bye, 200);
    trunk.call();
    old.expect("INVITE");
    trunk.uac.end();
}

#[test]
fn ack_is_sent_again_after_a_reset() {
    // On a busy machine, the reset may come too late to be taken for the ACK's.
    let is_repeated = || {
        let (trunk, old) = Trunk::after_call(200);
        old.reset();
        trunk.uac.send(UacCommand::HangUp);
        let mut new = trunk.accept();
        let first = read(&mut new.stream, &mut new.octets);
        trunk.uac.end();
        first.starts_with("ACK")
    };
    wait_until("an ACK is repeated", is_repeated);
}
