//! Calls the room `echo` as a carrier would, and checks the addresses in Contact and SDP, and the audio.

use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::thread::sleep;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_sip_proto::Message;

use super::phone::Phone;
use super::ports::addresses_of;
use super::report::Check;
use crate::style::Style;
use crate::{Client, ClientError};

const NAME: &str = "tandem-doctor";
const PACKET_INTERVAL: Duration = Duration::from_millis(20);
/// Four seconds of audio.
const MAX_PACKETS: u16 = 200;
const RTP_HEADER_LEN: usize = 12;
const SAMPLES_PER_PACKET: u16 = 160;
/// One period of 1 kHz in PCMU: the digital milliwatt of G.711.
const TONE: [u8; 8] = [0x1e, 0x0b, 0x0b, 0x1e, 0x9e, 0x8b, 0x8b, 0x9e];

pub(super) fn check(client: &Client, phone: &Phone) -> Vec<Check> {
    client.ignore_interrupt();
    let route = match Route::create(client, phone.seen_as()) {
        Ok(route) => route,
        Err(error) => {
            return vec![Check::skipped(
                "test call",
                format!("its trunk and rule cannot be created: {error}"),
            )];
        }
    };
    call(phone, &route.number).unwrap_or_else(|error| {
        vec![Check::new(
            "test call",
            Err(format!(
                "{error}: `tandem call list` and `tandem explain --call ID` show why"
            )),
        )]
    })
}

fn call(phone: &Phone, number: &str) -> io::Result<Vec<Check>> {
    let media = UdpSocket::bind((phone.local_ip(), 0))?;
    let mut dialog = phone.dialog_to(number);
    let answer = dialog.request("INVITE", &offer(media.local_addr()?))?;
    if answer.status() != 200 {
        return Err(io::Error::other(format!(
            "the node refuses it with {}",
            answer.status()
        )));
    }
    let checks = vec![
        Check::new("audio", check_audio(&media, &answer)),
        Check::new("Contact", check_contact(&answer)),
    ];
    dialog.request("BYE", "")?;
    Ok(checks)
}

fn offer(media: SocketAddr) -> String {
    let address = format!(
        "IN IP{} {}",
        if media.is_ipv4() { 4 } else { 6 },
        media.ip()
    );
    format!(
        "v=0\r\no=- 1 1 {address}\r\ns=-\r\nc={address}\r\nt=0 0\r\nm=audio {} RTP/AVP 0\r\n",
        media.port()
    )
}

fn check_contact(answer: &Message) -> Result<String, String> {
    let uri = answer
        .contact()
        .and_then(|contact| Some(contact.ok()?.uri()))
        .ok_or("the answer has no Contact")?;
    let host = String::from_utf8_lossy(uri.host());
    let port = uri.port().unwrap_or(5060);
    if addresses_of(host.trim_matches(['[', ']']))
        .into_iter()
        .any(|ip| Phone::connect((ip, port).into()).is_ok())
    {
        return Ok(format!("{host}:{port} answers"));
    }
    Err(format!(
        "Contact names {host}:{port}, which does not answer from here, so calls end after 32 s: set sip.advertised_ip or \
         --public-ip to the public address, and advertised_port behind a port mapping"
    ))
}

fn check_audio(media: &UdpSocket, answer: &Message) -> Result<String, String> {
    let address = media_address(answer.body()).ok_or("the SDP of the answer has no address")?;
    if hears_echo(media, address).unwrap_or(false) {
        return Ok(format!("the test call hears its tone from {address}"));
    }
    Err(format!(
        "the test call hears nothing from {address}, the address in the SDP: if that is the public address, open the UDP \
         ports of rtp.ports in the firewall; otherwise set sip.advertised_ip, or correct rtp.advertised_ip"
    ))
}

fn media_address(sdp: &[u8]) -> Option<SocketAddr> {
    let sdp = str::from_utf8(sdp).ok()?;
    let word = |prefix, index| {
        sdp.lines()
            .find(|line| line.starts_with(prefix))?
            .split(' ')
            .nth(index)
    };
    Some(SocketAddr::new(
        word("c=", 2)?.parse().ok()?,
        word("m=audio", 1)?.parse().ok()?,
    ))
}

fn hears_echo(media: &UdpSocket, node: SocketAddr) -> io::Result<bool> {
    // PCMU inverts the magnitude, so loud samples have low values.
    let is_loud = |sample: &u8| sample & 0x7f < 0x30;
    let mut packet = [0; 1500];
    media.set_nonblocking(true)?;
    for sequence in 0..MAX_PACKETS {
        media.send_to(&tone_packet(sequence), node)?;
        sleep(PACKET_INTERVAL);
        while let Ok(len) = media.recv(&mut packet) {
            if packet[..len].get(RTP_HEADER_LEN..).is_some_and(|samples| {
                samples.len() == usize::from(SAMPLES_PER_PACKET) && samples.iter().all(is_loud)
            }) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Version 2 and payload type 0, sequence number, timestamp, SSRC and samples (RFC 3550 §5.1).
fn tone_packet(sequence: u16) -> Vec<u8> {
    let timestamp = u32::from(sequence) * u32::from(SAMPLES_PER_PACKET);
    let samples = TONE.repeat(usize::from(SAMPLES_PER_PACKET) / TONE.len());
    [
        &[0x80, 0][..],
        &sequence.to_be_bytes(),
        &timestamp.to_be_bytes(),
        b"echo",
        &samples,
    ]
    .concat()
}

/// A trunk and a rule that lead this machine to the room `echo`. Both are deleted when it is dropped.
struct Route<'a> {
    client: &'a Client,
    number: String,
    /// The methods and requests that delete them.
    deletions: Vec<(&'static str, Value)>,
}

impl<'a> Route<'a> {
    fn create(client: &'a Client, source: IpAddr) -> Result<Self, ClientError> {
        // No country has the code 999.
        let number = format!("+999{:010}", rand::random::<u32>());
        let mut route = Self {
            client,
            number,
            deletions: Vec::new(),
        };
        let trunk = json!({"name": NAME, "numbers": [route.number], "allowed_addresses": [source], "max_call_duration": "30s"});
        let trunk = client.call_untyped(
            "livekit.SIP/CreateSIPInboundTrunk",
            &json!({"trunk": trunk}),
        )?;
        route.deletions.push((
            "livekit.SIP/DeleteSIPTrunk",
            json!({"sip_trunk_id": trunk["sip_trunk_id"]}),
        ));
        let rule = json!({"name": NAME, "trunk_ids": [trunk["sip_trunk_id"]], "rule": {"dispatch_rule_direct": {"room_name": "echo"}}});
        let rule = client.call_untyped(
            "livekit.SIP/CreateSIPDispatchRule",
            &json!({"dispatch_rule": rule}),
        )?;
        route.deletions.push((
            "livekit.SIP/DeleteSIPDispatchRule",
            json!({"sip_dispatch_rule_id": rule["sip_dispatch_rule_id"]}),
        ));
        Ok(route)
    }
}

impl Drop for Route<'_> {
    fn drop(&mut self) {
        for (method, request) in self.deletions.iter().rev() {
            if let Err(error) = self.client.call_untyped(method, request) {
                Style::Warn.report(
                    "warning",
                    format!("{error}: delete the rule and the trunk {NAME:?} yourself"),
                );
            }
        }
    }
}
