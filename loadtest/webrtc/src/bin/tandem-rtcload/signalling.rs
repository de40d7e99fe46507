//! The client side of LiveKit's `/rtc/v1`.

use std::time::UNIX_EPOCH;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::engine::general_purpose::{URL_SAFE, URL_SAFE_NO_PAD};
use futures::{SinkExt as _, StreamExt as _};
use prost::Message as _;
use ring::hmac;
use serde_json::{Value, json};
use tandem_wire::livekit::{ClientInfo, TrackSource};
use tandem_wire::livekit_rtc::{
    AddTrackRequest, JoinRequest, LeaveRequest, MediaSectionsRequirement, SessionDescription,
    SignalRequest, TrickleRequest, WrappedJoinRequest, signal_request,
};
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream, connect_async_with_config};

use crate::microphone::TRACK_ID;

/// The library clears its whole buffer whenever it is polled, which is once for each packet. Its default is 128 KiB.
const READ_BUFFER_LEN: usize = 1024;

#[derive(clap::Args)]
pub struct Server {
    /// URL of a server on this machine, without TLS
    #[arg(long, env = "LIVEKIT_URL")]
    url: String,
    /// API key that issues the tokens
    #[arg(long, env = "LIVEKIT_API_KEY", default_value = "devkey")]
    api_key: String,
    /// Secret of the API key
    #[arg(
        long,
        env = "LIVEKIT_API_SECRET",
        default_value = "secret",
        hide_env_values = true
    )]
    api_secret: String,
}

/// The needed parts of a `SignalResponse`. Tandem's own type lacks `trickle`, which only LiveKit sends.
#[derive(prost::Message)]
pub struct Response {
    #[prost(message, optional, tag = "2")]
    pub answer: Option<SessionDescription>,
    #[prost(message, optional, tag = "4")]
    pub trickle: Option<TrickleRequest>,
    #[prost(message, optional, tag = "8")]
    pub leave: Option<LeaveRequest>,
    #[prost(message, optional, tag = "25")]
    pub sections: Option<MediaSectionsRequirement>,
}

pub struct Signalling(WebSocketStream<MaybeTlsStream<TcpStream>>);

impl Signalling {
    /// Joins with a random identity, and subscribes to all tracks. A participant without a microphone is hidden.
    pub async fn join(
        server: &Server,
        room: &str,
        offer: SessionDescription,
        has_microphone: bool,
        is_agent: bool,
    ) -> Result<Self> {
        let microphone = has_microphone.then(|| AddTrackRequest {
            cid: TRACK_ID.to_owned(),
            source: TrackSource::Microphone.into(),
            disable_red: true,
            ..Default::default()
        });
        let mut request = JoinRequest {
            client_info: Some(ClientInfo {
                protocol: 17,
                ..Default::default()
            }),
            add_track_requests: microphone.into_iter().collect(),
            publisher_offer: Some(offer),
            ..Default::default()
        };
        let settings = request.connection_settings.get_or_insert_default();
        settings.auto_subscribe = true;
        let wrapped = WrappedJoinRequest {
            join_request: request.encode_to_vec(),
            ..Default::default()
        };
        let url = format!(
            "{}/rtc/v1?access_token={}&join_request={}",
            server.url.replace("http://", "ws://"),
            server.token(room, !has_microphone, is_agent)?,
            URL_SAFE.encode(wrapped.encode_to_vec())
        );
        let config = WebSocketConfig::default().read_buffer_size(READ_BUFFER_LEN);
        let connected = connect_async_with_config(url, Some(config), true).await;
        let (socket, _) = connected.with_context(|| format!("cannot join at {}", server.url))?;
        Ok(Self(socket))
    }

    pub async fn send(&mut self, message: signal_request::Message) -> Result<()> {
        let request = SignalRequest {
            message: Some(message),
        };
        Ok(self
            .0
            .send(Message::binary(request.encode_to_vec()))
            .await?)
    }

    /// Cancel safe.
    pub async fn receive(&mut self) -> Result<Response> {
        loop {
            let frame = self
                .0
                .next()
                .await
                .context("the server closed the WebSocket")?;
            if let Message::Binary(octets) = frame? {
                return Ok(Response::decode(octets)?);
            }
        }
    }
}

impl Server {
    fn token(&self, room: &str, is_hidden: bool, is_agent: bool) -> Result<String> {
        let encode = |part: Value| URL_SAFE_NO_PAD.encode(part.to_string());
        let header = encode(json!({"alg": "HS256", "typ": "JWT"}));
        let claims = encode(json!({
            "iss": self.api_key,
            "sub": format!("load-{:x}", rand::random::<u64>()),
            "exp": UNIX_EPOCH.elapsed()?.as_secs() + 600,
            "kind": if is_agent { "agent" } else { "standard" },
            "video": {"roomJoin": true, "room": room, "hidden": is_hidden},
        }));
        let signed = format!("{header}.{claims}");
        let key = hmac::Key::new(hmac::HMAC_SHA256, self.api_secret.as_bytes());
        let signature = URL_SAFE_NO_PAD.encode(hmac::sign(&key, signed.as_bytes()));
        Ok(format!("{signed}.{signature}"))
    }
}
