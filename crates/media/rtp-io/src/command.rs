//! The commands of the media threads. A *leg* is the audio of one call, and a *shard* is one thread with its legs. Most
//! variants carry a method of `Media` with the same or a similar name, and are documented there.

use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_audio::Signal;
use tandem_model::{MachineDetection, VoiceRole};
use tandem_rtp_proto::sdp::{AudioStream, WebRtcParameters};
use tandem_rtp_proto::{DialString, Signalling};

use crate::leg::Leg;
use crate::listener::ListenRequest;
use crate::player::{Clip, Music, Playback};
use crate::relay::{RelayEnd, RelayedFrame, RelayedLeg};
use crate::shared_port::{Datagram, SharedPort};
use crate::sockets::PortChange;
use crate::stream::{StreamEnds, Tap, TapSide};
use crate::{
    ForkTarget, LegConfig, LegId, MixId, Reservation, SampleSink, Toward, TrackSink, VoiceSink,
};

/// A message to a media thread.
pub(crate) enum Command {
    Open(LegId, Box<(Reservation, LegConfig)>),
    OpenRelayed(LegId, Box<RelayedLeg>),
    OpenStream(LegId, Box<StreamEnds>),
    /// Relay the leg's audio to and from another node.
    Attach(LegId, Box<RelayEnd>),
    /// A frame from the other node.
    Relayed(LegId, Box<RelayedFrame>),
    /// A packet from a shared port.
    Datagram(LegId, Box<Datagram>),
    /// Read this shared port from now on.
    Read(Arc<SharedPort>),
    Early(LegId),
    /// Like `Early`, but nobody hears the peer until `Start`.
    EarlySending(LegId),
    Start(LegId),
    Update(LegId, Box<AudioStream>),
    UpdateWebRtc(LegId, Box<(Option<AudioStream>, WebRtcParameters)>),
    Trust(LegId, Signalling),
    PauseSending(LegId, bool),
    ChangePort(LegId, Box<PortChange>),
    Join(LegId, MixId),
    Leave(LegId),
    Echo(LegId),
    Play(LegId, Clip),
    Music(LegId, Option<Music>),
    Playback(LegId, Option<Playback>),
    Fork(LegId, Box<[Option<ForkTarget>; 2]>),
    Tap(LegId, TapSide, Box<Tap>),
    Dial(LegId, Box<DialString>),
    Signal(LegId, Toward, Option<Signal>),
    SuppressNoise(LegId),
    AwaitSpeech(LegId),
    AwaitSound(LegId),
    AwaitBeep(LegId, Duration),
    DetectMachine(LegId, Box<MachineDetection>),
    /// Report the utterances of the peer, or stop that.
    Listen(LegId, Option<Box<ListenRequest>>),
    SetRole(LegId, VoiceRole),
    SetSensitive(LegId, bool),
    /// Stop or resume the peer's audio.
    Mute(LegId, bool),
    /// Stop or resume the mix for the peer.
    Deafen(LegId, bool),
    /// Leave these legs out of the mix for the peer, and no others.
    SetUnheard(LegId, Box<[LegId]>),
    /// Also send the peer's audio as a track, or stop that.
    SetTrack(LegId, Option<Arc<dyn TrackSink>>),
    Record(LegId, Weak<dyn VoiceSink>),
    RecordLeg(LegId, Weak<dyn SampleSink>),
    Close(LegId),
    /// The leg is on its way from another shard: keep its commands.
    Await(LegId),
    /// Hand the leg over to the shard with this index.
    Move(LegId, usize),
    /// An awaited leg has arrived. `None` if it no longer exists.
    Adopt(LegId, Option<Box<Leg>>),
    /// Close all legs, including those that are moving, and end the thread.
    Stop,
}

impl Command {
    /// The leg that a command addresses; `None` if the command contains the leg or addresses the shard.
    pub(crate) fn leg(&self) -> Option<LegId> {
        match self {
            Self::Open(leg, ..)
            | Self::OpenRelayed(leg, _)
            | Self::OpenStream(leg, _)
            | Self::Attach(leg, _)
            | Self::Relayed(leg, _)
            | Self::Datagram(leg, _)
            | Self::Early(leg)
            | Self::EarlySending(leg)
            | Self::Start(leg)
            | Self::Update(leg, _)
            | Self::UpdateWebRtc(leg, _)
            | Self::Trust(leg, _)
            | Self::PauseSending(leg, _)
            | Self::ChangePort(leg, _)
            | Self::Join(leg, _)
            | Self::Leave(leg)
            | Self::Echo(leg)
            | Self::Play(leg, _)
            | Self::Music(leg, _)
            | Self::Playback(leg, _)
            | Self::Fork(leg, _)
            | Self::Tap(leg, ..)
            | Self::Dial(leg, _)
            | Self::Signal(leg, ..)
            | Self::SuppressNoise(leg)
            | Self::AwaitSpeech(leg)
            | Self::AwaitSound(leg)
            | Self::AwaitBeep(leg, _)
            | Self::DetectMachine(leg, _)
            | Self::Listen(leg, _)
            | Self::SetRole(leg, _)
            | Self::SetSensitive(leg, _)
            | Self::SetTrack(leg, _)
            | Self::Mute(leg, _)
            | Self::Deafen(leg, _)
            | Self::SetUnheard(leg, _)
            | Self::Record(leg, _)
            | Self::RecordLeg(leg, _)
            | Self::Close(leg)
            | Self::Await(leg)
            | Self::Move(leg, _) => Some(*leg),
            Self::Adopt(..) | Self::Read(_) | Self::Stop => None,
        }
    }
}
