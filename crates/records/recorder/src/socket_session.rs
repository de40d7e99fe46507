use std::io;
use std::time::{Duration, Instant};

use http::{HeaderMap, HeaderValue, header};
use tandem_model::SocketUrl;
use tandem_streams::Socket;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::time::{MissedTickBehavior, timeout};

use crate::Recording;
use crate::pcm_socket::{CONTENT_TYPE, PcmSocket, SocketError};
use crate::recording::now;
use crate::session::Session;
use crate::timeline::{Frame, MEDIA_DELAY};

/// How long the server may take for DNS, TCP, TLS and the opening handshake together.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// The length of a frame.
const SEND_INTERVAL: Duration = Duration::from_millis(20);

/// Sends the audio of a session to a WebSocket, in place of a file.
pub(crate) struct SocketSession<'a> {
    session: &'a Session,
    recording: &'a mut Recording,
}

impl<'a> SocketSession<'a> {
    pub(crate) fn new(session: &'a Session, recording: &'a mut Recording) -> Self {
        Self { session, recording }
    }

    /// Sends until the end, and leaves its time and any fault in the recording.
    pub(crate) async fn run(mut self, url: &SocketUrl) {
        if let Err(fault) = self.connect_and_send(url).await {
            tracing::debug!(recording = %self.recording.id, %fault, "a track is not sent to its WebSocket");
            self.recording.error = Some(fault.to_string());
            self.recording
                .report_fault("write", &io::Error::other(fault));
        }
        self.recording.ended_at = Some(now());
    }

    async fn connect_and_send(&mut self, url: &SocketUrl) -> Result<(), SocketError> {
        self.check_residency()?;
        self.read_first_muting();
        let mut socket = PcmSocket::new(self.connect(url).await?);
        self.send_to_end(&mut socket).await?;
        socket.close().await;
        Ok(())
    }

    async fn connect(&self, url: &SocketUrl) -> Result<Socket, SocketError> {
        let http = self.session.archive.connections.http_client();
        let content_type = HeaderValue::from_static(CONTENT_TYPE);
        let headers = HeaderMap::from_iter([(header::CONTENT_TYPE, content_type)]);
        let connecting = tandem_streams::connect(http, url, headers);
        let connected = timeout(CONNECT_TIMEOUT, connecting).await;
        Ok(connected.map_err(|_| SocketError::Unanswered(CONNECT_TIMEOUT))??)
    }

    async fn send_to_end(
        &mut self,
        socket: &mut PcmSocket<impl AsyncRead + AsyncWrite + Unpin>,
    ) -> Result<(), SocketError> {
        let mut ticks = tokio::time::interval(SEND_INTERVAL);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        loop {
            self.session.publish_changes(self.recording).await;
            let due = self.take_due();
            // After the audio was taken, because a call that is bound to regions may enter the room at any time.
            self.check_residency()?;
            socket.send(&due.frames, due.is_muted).await?;
            if due.is_last {
                return Ok(());
            }
            tokio::select! {
                _ = ticks.tick() => {}
                closed = socket.closed() => {
                    closed?;
                    self.recording.labels.notices.push("the server has closed the WebSocket".to_owned());
                    return Ok(());
                }
            }
        }
    }

    fn take_due(&self) -> DueAudio {
        let mut state = self.session.participant.state();
        let ended_at = state.ended_at;
        let until = ended_at.unwrap_or_else(|| Instant::now() - MEDIA_DELAY);
        DueAudio {
            frames: std::iter::from_fn(|| state.timeline.pop_single_voice(until)).collect(),
            is_muted: state.is_track_muted.unwrap_or_default(),
            is_last: ended_at.is_some(),
        }
    }

    /// Reads whether the track is muted at the start, because the room reports only changes.
    fn read_first_muting(&self) {
        let Some(room) = self.session.rooms.snapshot(&self.session.room) else {
            return;
        };
        let participant = &self.session.participant;
        let is_muted = room
            .participants
            .iter()
            .find_map(|other| participant.layout.is_muted_by(other));
        let mut state = participant.state();
        state.is_track_muted = state.is_track_muted.or(is_muted);
    }

    /// Narrows the recording's regions to those of the room. Fails if the room is bound to any, because the region of
    /// the WebSocket's server is unknown.
    fn check_residency(&mut self) -> Result<(), SocketError> {
        let Some(residency) = self.session.residency() else {
            return Ok(());
        };
        self.recording.bind_to(&residency);
        if residency.allows(None) {
            return Ok(());
        }
        Err(SocketError::OutsideResidency(residency.to_string()))
    }
}

/// The next messages for the server.
struct DueAudio {
    frames: Vec<Frame>,
    is_muted: bool,
    is_last: bool,
}
