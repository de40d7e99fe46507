use std::io::IoSliceMut;
use std::net::UdpSocket;
use std::os::fd::AsRawFd as _;

use nix::sys::socket::{ControlMessageOwned, MsgFlags, recvmsg, setsockopt, sockopt};
use tandem_test_kit::TIMEOUT;

use super::*;
use crate::support::write_node_config;

fn listener() -> UdpSocket {
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a port");
    socket.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    setsockopt(&socket, sockopt::IpRecvTos, &true).expect("Linux");
    socket
}

/// The DSCP of the next packet.
fn next_mark(socket: &UdpSocket) -> u8 {
    let mut octets = [0; 2_000];
    let mut buffers = [IoSliceMut::new(&mut octets)];
    let mut control = nix::cmsg_space!(i32);
    let packet = recvmsg::<()>(
        socket.as_raw_fd(),
        &mut buffers,
        Some(&mut control),
        MsgFlags::empty(),
    )
    .expect("a packet");
    let Some(ControlMessageOwned::Ipv4Tos(field)) = packet.cmsgs().expect("room").next() else {
        panic!("the kernel reports no mark");
    };
    field >> 2
}

/// The marks of an INVITE, and of the audio of a call.
fn marks(line: &Line) -> [u8; 2] {
    let rtp = listener();
    line.call(
        "a",
        &description(rtp.local_addr().expect("bound"), "RTP/AVP 0"),
    );
    let sip = listener();
    let mut request = dial_request(&json!(""));
    request["trunk"] = json!({"hostname": sip.local_addr().expect("bound").to_string()});
    request["sip_number"] = json!(OWN_NUMBER);
    line.node.sip_api("CreateSIPParticipant", &request);
    [next_mark(&sip), next_mark(&rtp)]
}

#[test]
fn packets_are_marked_by_default() {
    assert_eq!(marks(&Line::new(&[])), [24, 46]);
}

#[test]
fn marks_follow_the_configuration() {
    let data = tempfile::tempdir().expect("a folder");
    let file = write_node_config(data.path(), "dscp = 40\n", "");
    let text = std::fs::read_to_string(&file).expect("readable");
    std::fs::write(&file, text.replace("[rtp]\n", "[rtp]\ndscp = 34\n")).expect("written");
    let line = Line {
        node: Node::serve(&file),
        carrier: SipSocket::localhost(),
        _data: data,
    };
    line.node
        .sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    assert_eq!(marks(&line), [40, 34]);
}
