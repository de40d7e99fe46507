//! The baseline: a bare relay between UDP and WebSockets on one thread, without SIP, queues, pacing or concealment.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::SocketAddr;
use std::process::{Child, Command, Stdio};

use anyhow::{Context as _, ensure};
use futures::{SinkExt as _, StreamExt as _};
use tandem_rtp_proto::{RtpHeader, RtpPacket};
use tokio::net::UdpSocket;
use tokio::task::JoinSet;
use tungstenite::protocol::Role;

use super::socket::{self, Socket};
use crate::cpu::Meter;
use crate::pump::{Pattern, Pump, Stream};
use crate::report::MediaReport;
use crate::trial::sockets;

pub(super) const FIRST_HEADER: RtpHeader = RtpHeader {
    marker: false,
    payload_type: 0,
    sequence: 0,
    timestamp: 0,
    ssrc: 1,
};

/// Connects `calls` UDP ports to the bot, prints the address of each, and relays until the bot is gone.
///
/// # Errors
/// If the bot does not answer, or there are too few descriptors.
#[tokio::main(flavor = "current_thread")]
pub async fn run(bot: SocketAddr, calls: usize) -> anyhow::Result<()> {
    let mut tasks = JoinSet::new();
    for _ in 0..calls {
        let udp = UdpSocket::bind((bot.ip(), 0)).await?;
        let socket = socket::open(socket::connect(bot)?, Role::Client).await?;
        writeln!(std::io::stdout(), "{}", udp.local_addr()?)?;
        tasks.spawn(relay(udp, socket));
    }
    tasks.join_all().await.into_iter().collect()
}

async fn relay(udp: UdpSocket, mut socket: Socket) -> anyhow::Result<()> {
    let mut buffer = [0; 1500];
    let mut header = FIRST_HEADER;
    let mut phone = None;
    loop {
        tokio::select! {
            received = udp.recv_from(&mut buffer) => {
                let (count, source) = received?;
                phone = Some(source);
                if let Ok(packet) = RtpPacket::parse(&buffer[..count]) {
                    socket.send(socket::media(packet.payload)).await?;
                }
            }
            message = socket.next() => {
                let message = message.context("the bot has closed")??;
                if let Some((audio, phone)) = socket::audio_of(&message).zip(phone) {
                    udp.send_to(&next_packet(&mut header, &audio), phone).await?;
                }
            }
        }
    }
}

/// Builds a packet with 20 ms of PCMU, and advances the header.
pub(super) fn next_packet(header: &mut RtpHeader, audio: &[u8]) -> Vec<u8> {
    let mut head = [0; RtpHeader::OCTETS];
    header.write(&mut head);
    header.sequence = header.sequence.wrapping_add(1);
    header.timestamp = header.timestamp.wrapping_add(160);
    [&head, audio].concat()
}

/// Sends the audio of `calls` calls through a relay in a process of its own: this program with `--relay`.
///
/// # Errors
/// If the relay does not start, or there are too few descriptors.
pub fn measure(bot: SocketAddr, calls: usize, pattern: Pattern) -> anyhow::Result<MediaReport> {
    let mut process = Process(
        Command::new(std::env::current_exe()?)
            .args(["--relay", "--bot", &bot.to_string()])
            .args(["--calls", &calls.to_string()])
            .stdout(Stdio::piped())
            .spawn()?,
    );
    let addresses = BufReader::new(process.0.stdout.take().expect("piped")).lines();
    let mut streams = Vec::new();
    for (socket, address) in sockets(bot.ip(), calls)?.into_iter().zip(addresses) {
        streams.push(Stream {
            socket,
            remote: address?.parse()?,
            partner: streams.len(),
            keys: None,
        });
    }
    ensure!(streams.len() == calls, "the relay has ended");
    let meter = Meter::new(process.0.id());
    Ok(Pump::new(streams, pattern)?.run(Some(&meter), || ()))
}

/// The relay's process, which is killed on drop.
struct Process(Child);

impl Drop for Process {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
