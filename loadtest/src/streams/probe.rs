//! One more call, which measures the audio that a caller hears after its bot's `clear`.

use std::net::{IpAddr, UdpSocket};
use std::time::{Duration, Instant};

use anyhow::Context as _;
use tandem_rtp_proto::{Codec, RtpPacket};

use super::bot::MAX_UTTERANCES;
use super::relay::{FIRST_HEADER, next_packet};
use crate::marker::silence;
use crate::uac::{CallPlan, Uac};

/// The caller's number by which the bot recognises the probe.
pub(super) const PROBE_NUMBER: &str = "+14440000000";
const FRAME: Duration = Duration::from_millis(20);

/// The packets of utterances that the probe has received.
pub struct Probe {
    /// Each with the number of its utterance.
    arrivals: Vec<(usize, Instant)>,
}

impl Probe {
    /// Places a call like those of `plan`, and listens until `is_done`.
    ///
    /// # Errors
    /// If the call is not answered.
    pub fn run(plan: &CallPlan, local: IpAddr, is_done: impl Fn() -> bool) -> anyhow::Result<Self> {
        let socket = UdpSocket::bind((local, 0))?;
        socket.set_read_timeout(Some(2 * FRAME))?;
        let plan = CallPlan {
            calls: 1,
            from: PROBE_NUMBER.to_owned(),
            ..plan.clone()
        };
        let mut uac = Uac::new(plan, &[socket.local_addr()?])?;
        uac.place_all();
        let stream = uac.streams().next().flatten();
        let remote = stream.context("the probe's call was not answered")?.remote;
        let mut probe = Self {
            arrivals: Vec::new(),
        };
        let mut header = FIRST_HEADER;
        while !is_done() {
            // The server's packets set the pace. Without any RTP, it would end the call.
            let packet = next_packet(&mut header, &[silence(Codec::Pcmu); Codec::FRAME_OCTETS]);
            socket.send_to(&packet, remote)?;
            probe.receive(&socket);
            uac.poll();
        }
        uac.end_all();
        Ok(probe)
    }

    fn receive(&mut self, socket: &UdpSocket) {
        let mut buffer = [0; 1500];
        if let Ok(count) = socket.recv(&mut buffer)
            && let Ok(packet) = RtpPacket::parse(&buffer[..count])
            && let Some(number @ ..MAX_UTTERANCES) = packet.payload.first().copied()
        {
            self.arrivals.push((number.into(), Instant::now()));
        }
    }

    /// For each utterance that was heard: the time from its `clear` until its last packet has been played, by a phone
    /// without a jitter buffer.
    #[must_use]
    pub fn heard_after(&self, clears: &[Instant]) -> Vec<Duration> {
        let utterances = self.arrivals.chunk_by(|one, next| one.0 == next.0);
        let last_packets = utterances.filter_map(|packets| packets.last());
        last_packets
            .filter_map(|(number, at)| {
                let cleared_at = clears.get(*number)?;
                Some((*at + FRAME).saturating_duration_since(*cleared_at))
            })
            .collect()
    }
}
