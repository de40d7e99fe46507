//! The share of a core that a *leg*, the audio of one participant, is expected to take. All costs are in thousandths,
//! and about twice the measured ones.

use tandem_rtp_proto::Codec;

use crate::command::Command;

/// The cost of an agent's track or a bot's stream, whose audio is decoded.
pub(crate) const AGENT_COST: u32 = 2;
const NOISE_SUPPRESSION_COST: u32 = 5;

/// The expected cost of a leg, as far as its commands have shown it.
#[derive(Clone, Copy, Default)]
pub(crate) struct LegCost {
    audio: u32,
    suppresses_noise: bool,
}

impl LegCost {
    /// The cost after a further command for the leg.
    pub(crate) fn after(mut self, command: &Command) -> Self {
        if let Some(audio) = audio_cost(command) {
            self.audio = audio;
        }
        self.suppresses_noise |= matches!(command, Command::SuppressNoise(_));
        self
    }

    pub(crate) fn total(self) -> u32 {
        self.audio + NOISE_SUPPRESSION_COST * u32::from(self.suppresses_noise)
    }
}

/// `None` unless the command opens a leg, or sets its codec.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "few of the many commands name a codec"
)]
fn audio_cost(command: &Command) -> Option<u32> {
    let codec = match command {
        Command::OpenRelayed(_, relayed) if relayed.end.is_some() => relayed.codec,
        Command::OpenRelayed(..) | Command::OpenStream(..) => return Some(AGENT_COST),
        Command::Open(_, open) => open.1.stream.map_or(Codec::Pcmu, |stream| stream.codec),
        Command::Update(_, stream) => stream.codec,
        Command::UpdateWebRtc(_, update) => update.0?.codec,
        _ => return None,
    };
    Some(match codec {
        Codec::Pcmu | Codec::Pcma => 1,
        Codec::G722 => 2,
        // It is never forwarded, but always decoded and encoded.
        Codec::Opus => 10,
    })
}
