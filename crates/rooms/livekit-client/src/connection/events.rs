//! Merges the callbacks, tracks and data channels of a connection into one sequence of events, without a task for each.

use std::sync::Arc;

use bytes::Bytes;
use futures::StreamExt as _;
use futures::stream::{self, BoxStream, SelectAll};
use tandem_rtp_io::{Codec, TrackPacket};
use tokio::sync::mpsc;
use webrtc::data_channel::{DataChannel, DataChannelEvent};
use webrtc::media_stream::track_remote::{TrackRemote, TrackRemoteEvent};
use webrtc::peer_connection::{PeerConnectionEventHandler, RTCPeerConnectionState};

/// Room for a new track in each of the 128 receivers at once, and for changes of state.
const MAX_CALLBACKS: usize = 256;

#[derive(Debug)]
pub(crate) enum Event {
    /// Media can flow.
    Connected,
    /// The connection is lost.
    Failed,
    /// A packet of the track with this id in `a=msid`. A new `ssrc` begins a new numbering.
    Audio {
        track: Arc<str>,
        ssrc: u32,
        packet: TrackPacket,
    },
    /// A message on a data channel.
    Data(Bytes),
}

enum Callback {
    State(Event),
    Track(Arc<str>, Arc<dyn TrackRemote>),
    Channel(Arc<dyn DataChannel>),
}

pub(super) fn channel() -> (Handler, Events) {
    let (sender, callbacks) = mpsc::channel(MAX_CALLBACKS);
    let sources = SelectAll::new();
    (Handler(sender), Events { callbacks, sources })
}

/// Receives the library's callbacks, in the library's task.
pub(super) struct Handler(mpsc::Sender<Callback>);

impl Handler {
    /// Never waits: the session may itself be waiting for the library's task.
    fn pass(&self, callback: Callback) {
        if let Err(mpsc::error::TrySendError::Full(_)) = self.0.try_send(callback) {
            tracing::warn!("a LiveKit server has opened too many tracks at once");
        }
    }
}

#[async_trait::async_trait]
impl PeerConnectionEventHandler for Handler {
    async fn on_connection_state_change(&self, state: RTCPeerConnectionState) {
        use RTCPeerConnectionState::{Closed, Connected, Disconnected, Failed};
        if state == Connected {
            self.pass(Callback::State(Event::Connected));
        } else if matches!(state, Disconnected | Failed | Closed) {
            self.pass(Callback::State(Event::Failed));
        }
    }

    async fn on_track(&self, track: Arc<dyn TrackRemote>) {
        self.pass(Callback::Track(track.track_id().await.into(), track));
    }

    async fn on_data_channel(&self, channel: Arc<dyn DataChannel>) {
        self.pass(Callback::Channel(channel));
    }
}

pub(super) struct Events {
    callbacks: mpsc::Receiver<Callback>,
    /// A stream for each track and channel. It keeps its unfinished read, so a cancelled wait loses nothing.
    sources: SelectAll<BoxStream<'static, Event>>,
}

impl Events {
    pub(super) async fn next(&mut self) -> Event {
        loop {
            tokio::select! {
                Some(event) = self.sources.next() => return event,
                callback = self.callbacks.recv() => match callback {
                    Some(Callback::State(event)) => return event,
                    Some(Callback::Track(id, track)) => self.read_track(id, track),
                    Some(Callback::Channel(channel)) => self.read_channel(channel),
                    None => unreachable!("the connection owns its handler"),
                },
            }
        }
    }

    pub(super) fn read_channel(&mut self, channel: Arc<dyn DataChannel>) {
        let messages = stream::unfold(channel, |channel| async move {
            loop {
                if let DataChannelEvent::OnMessage(message) = channel.poll().await? {
                    return Some((Event::Data(message.data.freeze()), channel));
                }
            }
        });
        self.sources.push(messages.boxed());
    }

    fn read_track(&mut self, id: Arc<str>, track: Arc<dyn TrackRemote>) {
        let packets = stream::unfold(track, |track| async move {
            loop {
                if let TrackRemoteEvent::OnRtpPacket(packet) = track.poll().await? {
                    return Some((packet, track));
                }
            }
        });
        let events = packets.map(move |received| Event::Audio {
            track: Arc::clone(&id),
            ssrc: received.header.ssrc,
            packet: TrackPacket {
                codec: Codec::Opus,
                original: Codec::Opus,
                sequence: received.header.sequence_number,
                timestamp: received.header.timestamp,
                // A mix measures levels itself.
                level_below: 0,
                payload: received.payload.into(),
            },
        });
        self.sources.push(events.boxed());
    }
}
