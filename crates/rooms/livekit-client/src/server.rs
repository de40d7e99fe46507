//! HTTP requests to the LiveKit server: Twirp calls, and the upgrade to a WebSocket.

use std::io;
use std::time::{Duration, Instant};

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE};
use bytes::Bytes;
use http::{Request, Response, StatusCode, header};
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;
use jsonwebtoken::{EncodingKey, Header, get_current_timestamp};
use prost::Message;
use serde_json::{Value, json};
use tandem_http_client::{HttpClient, Networks, Upgrade};
use tandem_model::RoomName;
use tandem_wire::{livekit as wire, livekit_rtc as rtc};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::protocol::{Role, WebSocketConfig};

use crate::error::{ServerError, none_if_not_found};
use crate::{LiveKitConfig, to_wire};

/// How long the server may take for a response.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a token is valid, in seconds. Every request has a new one; the long validity only allows for wrong clocks.
const TOKEN_VALIDITY_S: u64 = 60 * 60;
/// The longest response or signalling message, in bytes.
const LONGEST_MESSAGE: usize = 8 << 20;
/// The characters of the server's error text that are kept.
const LONGEST_ERROR: usize = 200;
/// Bytes of a WebSocket's read buffer. The default of 128 KiB is cleared for every read.
const READ_BUFFER: usize = 4 << 10;

pub(crate) type WebSocket = WebSocketStream<TokioIo<Upgraded>>;

/// The HTTP client of the server, which signs each request.
pub(crate) struct Server {
    base: String,
    key: String,
    secret: EncodingKey,
    client: HttpClient,
}

impl Server {
    pub(crate) fn new(config: &LiveKitConfig) -> io::Result<Self> {
        let base = config.url.to_http();
        // The allowed networks only restrict URLs of API clients, and this is the operator's.
        let networks = Networks::public_and(Vec::new());
        Ok(Self {
            base,
            key: config.api_key.clone(),
            secret: EncodingKey::from_secret(config.api_secret.as_bytes())
                .map_err(io::Error::other)?,
            client: HttpClient::trusting(networks, &config.cas),
        })
    }

    /// Opens the signalling of a participant (RFC 6455 §4.1).
    pub(crate) async fn connect(
        &self,
        claims: Value,
        request: &rtc::WrappedJoinRequest,
    ) -> Result<WebSocket, ServerError> {
        let request = URL_SAFE.encode(request.encode_to_vec());
        let head = Request::get(format!("{}/rtc/v1?join_request={request}", self.base))
            .header(header::CONNECTION, "Upgrade")
            .header(header::UPGRADE, "websocket")
            .header(header::SEC_WEBSOCKET_VERSION, "13")
            .header(
                header::SEC_WEBSOCKET_KEY,
                STANDARD.encode(rand::random::<[u8; 16]>()),
            );
        let request = self.signed(head, claims, Vec::new())?;
        let stream = match with_timeout(self.client.upgrade(request, LONGEST_MESSAGE)).await? {
            Upgrade::Accepted(stream) => stream,
            Upgrade::Declined(response) => return Err(rejection(&response)),
        };
        let limits = WebSocketConfig::default()
            .read_buffer_size(READ_BUFFER)
            .max_message_size(Some(LONGEST_MESSAGE));
        Ok(WebSocketStream::from_raw_socket(stream, Role::Client, Some(limits)).await)
    }

    /// Calls a Twirp method, such as `RoomService/ListRooms`, as the administrator of a room.
    pub(crate) async fn call<T: Message + Default>(
        &self,
        method: &str,
        room: &RoomName,
        request: &impl Message,
    ) -> Result<T, ServerError> {
        let head = Request::post(format!("{}/twirp/livekit.{method}", self.base))
            .header(header::CONTENT_TYPE, "application/protobuf");
        let claims = json!({"video": {"roomList": true, "roomAdmin": true, "room": room.as_str()}});
        let request = self.signed(head, claims, request.encode_to_vec())?;
        self.client.close_idle(Instant::now());
        let response =
            with_timeout(self.client.fetch_with_errors(request, LONGEST_MESSAGE)).await?;
        if response.status() != StatusCode::OK {
            return Err(rejection(&response));
        }
        T::decode(response.into_body()).map_err(ServerError::unreachable)
    }

    pub(crate) async fn room(&self, room: &RoomName) -> Result<Option<wire::Room>, ServerError> {
        let request = wire::ListRoomsRequest {
            names: vec![room.to_string()],
        };
        let listed: wire::ListRoomsResponse =
            self.call("RoomService/ListRooms", room, &request).await?;
        Ok(listed.rooms.into_iter().next())
    }

    /// Counts the participants itself, because the number in a listed room lags by seconds.
    pub(crate) async fn is_full(&self, room: &RoomName) -> Result<bool, ServerError> {
        let most = self
            .room(room)
            .await?
            .map_or(0, |room| room.max_participants as usize);
        let count = self.participants(room).await?.len();
        // A maximum of 0 means no limit.
        Ok((1..=count).contains(&most))
    }

    pub(crate) async fn participants(
        &self,
        room: &RoomName,
    ) -> Result<Vec<wire::ParticipantInfo>, ServerError> {
        let request = wire::ListParticipantsRequest {
            room: room.to_string(),
        };
        let listed: wire::ListParticipantsResponse = self
            .call("RoomService/ListParticipants", room, &request)
            .await?;
        Ok(listed.participants)
    }

    /// Removing a missing participant succeeds.
    pub(crate) async fn remove_participant(
        &self,
        room: &RoomName,
        identity: &str,
    ) -> Result<(), ServerError> {
        none_if_not_found(
            self.call::<()>(
                "RoomService/RemoveParticipant",
                room,
                &to_wire::identity(room, identity),
            )
            .await,
        )
        .map(drop)
    }

    fn signed(
        &self,
        head: http::request::Builder,
        mut claims: Value,
        octets: Vec<u8>,
    ) -> Result<Request<Bytes>, ServerError> {
        claims["iss"] = json!(self.key);
        claims["exp"] = json!(get_current_timestamp() + TOKEN_VALIDITY_S);
        let token = jsonwebtoken::encode(&Header::default(), &claims, &self.secret)
            .expect("HS256 takes any secret");
        head.header(header::AUTHORIZATION, format!("Bearer {token}"))
            .body(octets.into())
            .map_err(ServerError::unreachable)
    }
}

fn rejection(response: &Response<Bytes>) -> ServerError {
    // The text is dropped, because it may repeat the token.
    if response.status() == StatusCode::UNAUTHORIZED {
        return ServerError::Unauthorized;
    }
    let text = String::from_utf8_lossy(response.body())
        .chars()
        .filter(|char| !char.is_control())
        .take(LONGEST_ERROR)
        .collect();
    ServerError::Status(response.status(), text)
}

/// Limits an exchange with the server to [`REQUEST_TIMEOUT`].
pub(crate) async fn with_timeout<T, E: std::error::Error + Send + Sync + 'static>(
    exchange: impl Future<Output = Result<T, E>>,
) -> Result<T, ServerError> {
    let result = tokio::time::timeout(REQUEST_TIMEOUT, exchange).await;
    result
        .map_err(ServerError::unreachable)?
        .map_err(ServerError::unreachable)
}
