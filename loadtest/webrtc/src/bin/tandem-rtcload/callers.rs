//! Phone callers that talk in PCMU.

use std::net::{Ipv4Addr, SocketAddr};

use anyhow::{Context as _, Result};
use rtc::rtp::{Header, Packet};
use rtc::shared::marshal::{Marshal as _, Unmarshal as _};
use tandem_loadtest::uac::{CallPlan, Uac};
use tandem_rtp_proto::Codec;
use tokio::net::UdpSocket;
use tokio::task::{JoinSet, spawn_blocking};

use crate::reception::Reception;
use crate::speech::{FRAMES, frame_timer};

/// Calls per second, low enough for LiveKit on two cores.
const RATE: u32 = 5;

/// Answered calls.
pub struct Callers {
    uac: Uac,
    media: JoinSet<Result<()>>,
}

impl Callers {
    /// Calls the numbers that consist of `prefix` and an index below `calls`. Fails unless all are answered.
    pub async fn call(
        target: SocketAddr,
        prefix: &str,
        calls: usize,
        reception: &Reception,
    ) -> Result<Self> {
        let mut sockets = Vec::new();
        let mut addresses = Vec::new();
        for _ in 0..calls {
            let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).await?;
            addresses.push(socket.local_addr()?);
            sockets.push(socket);
        }
        let plan = CallPlan {
            target,
            calls,
            rate: RATE,
            max_concurrent: calls,
            to: format!("{prefix}{{room}}"),
            from: "+1555{call:07}".to_owned(),
            per_room: 1,
            codec: Codec::Pcmu,
            suite: None,
        };
        let mut uac = Uac::new(plan, &addresses)?;
        let placing = spawn_blocking(move || {
            uac.place_all();
            uac
        });
        let uac = placing.await?;
        let mut media = JoinSet::new();
        for ((socket, stream), state) in sockets.into_iter().zip(uac.streams()).zip(uac.states()) {
            let stream =
                stream.with_context(|| format!("a call has no audio stream: {state:?}"))?;
            media.spawn(talk(socket, stream.remote, reception.clone()));
        }
        Ok(Self { uac, media })
    }

    /// The longest time from INVITE to 200.
    pub fn answer_ms(&self) -> f64 {
        self.uac.setup().longest_ms()
    }

    pub async fn hang_up(mut self) -> Result<()> {
        self.media.abort_all();
        Ok(spawn_blocking(move || self.uac.end_all()).await?)
    }
}

async fn talk(socket: UdpSocket, remote: SocketAddr, reception: Reception) -> Result<()> {
    let mut count = reception.add_stream(Codec::Pcmu);
    let mut header = Header {
        version: 2,
        ssrc: rand::random(),
        ..Header::default()
    };
    let mut timer = frame_timer();
    let mut buffer = [0; 1500];
    loop {
        tokio::select! {
            _ = timer.tick() => {
                let frame = &FRAMES[usize::from(header.sequence_number) % FRAMES.len()];
                let packet = Packet { header: header.clone(), payload: frame.pcmu.clone() };
                socket.send_to(&packet.marshal()?, remote).await?;
                header.sequence_number = header.sequence_number.wrapping_add(1);
                header.timestamp = header.timestamp.wrapping_add(160);
            }
            length = socket.recv(&mut buffer) => {
                // RTCP may arrive at the same port.
                if let Ok(packet) = Packet::unmarshal(&mut &buffer[..length?])
                    && packet.header.payload_type == header.payload_type
                {
                    count(&packet);
                }
            }
        }
    }
}
