//! A phone caller with PCMU.

use std::net::SocketAddr;

use anyhow::{Result, bail};
use bytes::Bytes;
use rtc::rtp::{Header, Packet};
use rtc::shared::marshal::{Marshal as _, Unmarshal as _};
use tandem_loadtest::uac::{CallPlan, State, Uac};
use tandem_rtp_proto::Codec;
use tokio::task::{JoinHandle, spawn_blocking};

use crate::observer::{Observer, codec_of};
use crate::socket::Socket;
use crate::speech::{FRAME_TIME, FRAMES, random_timer};

const SILENCE: &[u8] = &[0xff; Codec::FRAME_OCTETS];

/// The audio that a caller sends.
#[derive(Clone, Copy)]
pub enum Voice {
    Speech,
    Silence,
}

/// An answered call.
pub struct Caller {
    uac: Uac,
    media: JoinHandle<()>,
}

impl Caller {
    /// Calls a number. Returns `None` if the server refuses with 503, and fails for any other refusal.
    pub async fn call(
        target: SocketAddr,
        number: &str,
        voice: Voice,
        observer: impl Observer,
    ) -> Result<Option<Self>> {
        let socket = Socket::bind().await?;
        let plan = CallPlan {
            target,
            calls: 1,
            rate: 1000,
            max_concurrent: 1,
            to: number.to_owned(),
            from: format!("+1555{:07}", socket.address.port()),
            per_room: 1,
            codec: Codec::Pcmu,
            suite: None,
        };
        let mut uac = Uac::new(plan, &[socket.address])?;
        let placing = spawn_blocking(move || {
            uac.place_all();
            uac
        });
        let uac = placing.await?;
        let state = uac.states().next();
        let stream = uac.streams().next().flatten();
        let remote = match stream {
            Some(stream) => stream.remote,
            None if state == Some(State::Failed(503)) => return Ok(None),
            None => bail!("a call has no audio stream: {state:?}"),
        };
        let media = tokio::spawn(async move {
            if let Err(error) = talk(socket, remote, voice, observer).await {
                eprintln!("a caller failed: {error:#}");
            }
        });
        Ok(Some(Self { uac, media }))
    }

    /// The time from INVITE to 200.
    pub fn answer_ms(&self) -> f64 {
        self.uac.setup().longest_ms()
    }

    pub async fn hang_up(mut self) -> Result<()> {
        self.media.abort();
        Ok(spawn_blocking(move || self.uac.end_all()).await?)
    }
}

async fn talk(
    socket: Socket,
    remote: SocketAddr,
    voice: Voice,
    mut observer: impl Observer,
) -> Result<()> {
    let mut header = Header {
        version: 2,
        ssrc: rand::random(),
        ..Header::default()
    };
    let mut timer = random_timer(FRAME_TIME);
    loop {
        tokio::select! {
            _ = timer.tick() => {
                let frame = usize::from(header.sequence_number) % FRAMES.len();
                let payload = match voice {
                    Voice::Speech => FRAMES[frame].pcmu.clone(),
                    Voice::Silence => Bytes::from_static(SILENCE),
                };
                let octets = Packet { header: header.clone(), payload }.marshal()?;
                observer.sending(frame);
                socket.send(&octets, remote).await?;
                header.sequence_number = header.sequence_number.wrapping_add(1);
                header.timestamp = header.timestamp.wrapping_add(160);
            }
            datagram = socket.receive() => {
                let mut datagram = datagram?;
                if let Ok(packet) = Packet::unmarshal(&mut datagram.octets)
                    && let Some(codec) = codec_of(&packet)
                {
                    observer.received(codec, &packet, datagram.arrived_at);
                }
            }
        }
    }
}
