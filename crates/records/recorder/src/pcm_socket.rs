//! The WebSocket of LiveKit's track egress: binary frames of PCM, and text frames for muting.

use std::time::Duration;

use futures::{SinkExt as _, StreamExt as _};
use tandem_streams::ConnectError;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::time::timeout;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::{self, Message};

use crate::SampleRate;
use crate::timeline::Frame;
use crate::voices::Mixdown;

/// The `Content-Type` of the opening handshake.
pub(crate) const CONTENT_TYPE: &str = "audio/x-raw";
/// How long the server may take to accept the audio that is due. Shorter than the timeout of a request to stop.
const SEND_TIMEOUT: Duration = Duration::from_secs(10);
/// How long the server may take to confirm the end.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

/// Why a track is not sent, or no longer. The texts contain nothing of the URL or of a response.
#[derive(Debug, thiserror::Error)]
pub(crate) enum SocketError {
    #[error("websocket_url cannot be used, because {0}")]
    Unreachable(#[from] ConnectError),
    #[error(
        "the server of websocket_url has not accepted the connection within {0:?}: check that it runs"
    )]
    Unanswered(Duration),
    #[error(
        "the server of websocket_url has not read for {SEND_TIMEOUT:?}: let it read all the time"
    )]
    Stalled,
    #[error("the connection to websocket_url is lost: look into the log of its server")]
    Lost,
    #[error(
        "the room never leaves {0}, and the region of websocket_url is unknown: request a file"
    )]
    OutsideResidency(String),
}

impl From<tungstenite::Error> for SocketError {
    fn from(_: tungstenite::Error) -> Self {
        Self::Lost
    }
}

/// Sends one track as LiveKit does: 16-bit little-endian samples at 48 kHz, in two equal channels.
pub(crate) struct PcmSocket<S> {
    socket: WebSocketStream<S>,
    mixdown: Mixdown,
    /// The state that the server knows.
    is_muted: bool,
}

impl<S: AsyncRead + AsyncWrite + Unpin> PcmSocket<S> {
    pub(crate) fn new(socket: WebSocketStream<S>) -> Self {
        Self {
            socket,
            mixdown: Mixdown::new(SampleRate::FULLBAND),
            is_muted: false,
        }
    }

    /// Sends a message for each frame, after one for the muting if that has changed.
    pub(crate) async fn send(
        &mut self,
        frames: &[Frame],
        is_muted: bool,
    ) -> Result<(), SocketError> {
        // One timeout for all frames, so that a server that reads too slowly cannot fall behind without end.
        let sent = timeout(SEND_TIMEOUT, self.write(frames, is_muted)).await;
        sent.map_err(|_| SocketError::Stalled)?
    }

    /// Waits until the server closes the socket. Its pings are answered meanwhile, and its other messages ignored.
    pub(crate) async fn closed(&mut self) -> Result<(), SocketError> {
        while let Some(message) = self.socket.next().await {
            if message?.is_close() {
                break;
            }
        }
        Ok(())
    }

    pub(crate) async fn close(mut self) {
        let closing = async {
            self.socket.close(None).await?;
            // Unread data would turn the end into a TCP reset, which discards the last audio at the server.
            self.closed().await
        };
        // All audio has been sent, so a fault here loses nothing.
        let _ = timeout(CLOSE_TIMEOUT, closing).await;
    }

    async fn write(&mut self, frames: &[Frame], is_muted: bool) -> Result<(), SocketError> {
        if std::mem::replace(&mut self.is_muted, is_muted) != is_muted {
            let text = format!(r#"{{"muted":{is_muted}}}"#);
            self.socket.feed(Message::text(text)).await?;
        }
        for [voices, _] in frames {
            let samples = self.mixdown.mix(voices).iter();
            let stereo = samples.flat_map(|sample| [sample.to_le_bytes(); 2]);
            let octets: Vec<u8> = stereo.flatten().collect();
            self.socket.feed(Message::binary(octets)).await?;
        }
        Ok(self.socket.flush().await?)
    }
}

#[cfg(test)]
mod tests {
    use tokio_tungstenite::tungstenite::protocol::Role;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn server_that_never_reads_is_given_up() {
        let (client, _server) = tokio::io::duplex(8 << 10);
        let client = WebSocketStream::from_raw_socket(client, Role::Client, None).await;
        let mut socket = PcmSocket::new(client);
        let frames = [Frame::default(), Frame::default()];
        assert!(socket.send(&frames, false).await.is_ok());
        let sent = socket.send(&frames, false).await;
        assert!(matches!(sent, Err(SocketError::Stalled)));
    }
}
