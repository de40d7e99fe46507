//! WebSockets without TLS, and the messages that bot and relay exchange.

use std::net::{SocketAddr, TcpStream};

use anyhow::anyhow;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::Deserialize;
use tokio_tungstenite::WebSocketStream;
use tungstenite::Message;
use tungstenite::protocol::{Role, WebSocketConfig};

/// In octets. The library clears its whole buffer for each read, so its default of 128 KiB would slow the baseline down.
const READ_BUFFER_LEN: usize = 4096;

pub(super) type Socket = WebSocketStream<tokio::net::TcpStream>;

#[derive(Deserialize)]
struct MediaMessage<'a> {
    #[serde(borrow)]
    media: Media<'a>,
}

#[derive(Deserialize)]
struct Media<'a> {
    payload: &'a str,
}

/// Blocks during the handshake.
pub(super) fn accept(tcp: TcpStream) -> anyhow::Result<TcpStream> {
    tcp.set_nonblocking(false)?;
    tungstenite::accept(&tcp).map_err(|error| anyhow!("a handshake has failed: {error}"))?;
    Ok(tcp)
}

/// Blocks during the handshake.
pub(super) fn connect(bot: SocketAddr) -> anyhow::Result<TcpStream> {
    let tcp = TcpStream::connect(bot)?;
    tungstenite::client(format!("ws://{bot}/"), &tcp)
        .map_err(|error| anyhow!("the bot at {bot} refuses a connection: {error}"))?;
    Ok(tcp)
}

/// Continues a connection whose handshake is complete.
pub(super) async fn open(tcp: TcpStream, role: Role) -> anyhow::Result<Socket> {
    tcp.set_nodelay(true)?;
    tcp.set_nonblocking(true)?;
    let tcp = tokio::net::TcpStream::from_std(tcp)?;
    let config = WebSocketConfig::default().read_buffer_size(READ_BUFFER_LEN);
    Ok(Socket::from_raw_socket(tcp, role, Some(config)).await)
}

/// A `media` message with the fields that both directions need.
pub(super) fn media(audio: &[u8]) -> Message {
    let payload = STANDARD.encode(audio);
    Message::text(format!(
        r#"{{"event":"media","media":{{"payload":"{payload}"}}}}"#
    ))
}

/// The audio of a `media` message; `None` for others.
pub(super) fn audio_of(message: &Message) -> Option<Vec<u8>> {
    let parsed: MediaMessage<'_> = serde_json::from_str(message.to_text().ok()?).ok()?;
    STANDARD.decode(parsed.media.payload).ok()
}
