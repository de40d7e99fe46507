//! The media engine: threads that own the RTP sockets of all calls and mix the audio of rooms.
//!
//! A leg is the audio of one call. Legs in the same mix hear each other. A shard is one thread with its legs. A thread
//! wakes every 5 ms, reads the received packets and processes 20 ms of a quarter of the mixes. `tandem-rooms` decides
//! which call is in which room; `tandem-rtp-proto` and `tandem-audio` contain the parts without I/O. Read [`Media`]
//! first.

mod activity;
mod allowance;
mod audience;
mod batch;
mod command;
mod config;
mod counters;
mod detectors;
mod direct;
mod dropped;
mod dscp;
mod engine;
mod event;
mod fork;
mod id;
mod ntp;
mod priority;
mod relay_port;

mod handover;
mod input;
mod leg;
mod leg_cost;
mod listener;
mod media;
mod mixer;
mod placement;
mod player;
mod port_table;
mod ports;
pub mod queue;
mod reception;
mod relay;
mod relay_link;
mod router;
mod rtp_socket;
mod security;
mod sender;
mod sent_audio;
mod shared_port;
mod side_decoder;
mod sockets;
mod speech;
mod srtp_context;
mod stats;
mod stream;
mod tick_clock;
mod track;
mod transcoder;
mod voice_clock;
mod voice_sink;
mod webrtc;

pub use batch::{BATCH, BatchSender, ReceiveBatch};
pub use config::{LegConfig, MediaConfig};
pub use counters::Counters;
pub use dropped::{DropReason, Dropped};
pub use event::{LegReport, MediaEvent, MediaEvents, PeerReport};
pub use fork::ForkTarget;
pub use id::{LegId, MixId};
pub use listener::UtteranceSink;
pub use media::{COMMAND_BOUND, Media, MediaOwner, StreamLeg, TrackInput, start};
pub use placement::Placement;
pub use player::{Music, Playback, Toward};
pub use ports::{NoPort, PortRange, Reservation};
pub use relay::{
    DatagramSession, DatagramSink, NoSession, RELAY_TIMEOUT, RelayConfig, RelayCounters, RelayKeys,
    RelaySession, RelaySide, SESSION_BOUND,
};
pub use relay_port::{Relay, RelayOwner};
pub use sockets::PortChange;
pub use stream::{FrameSink, FrameSource, StreamAudio, TapSide};
pub use tandem_rtp_proto::Codec;
pub use track::{MAX_PLAYOUT_DELAY, TrackPacket, TrackSink};
pub use voice_sink::{SampleSink, VoiceSink};
pub use webrtc::{Dtls, IceCheck, MediaRoute, dtls_fingerprint};
