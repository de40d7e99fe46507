//! A minimal audio SFU on `str0m`: the baseline for the cost of a forwarded packet.
//!
//! Listens on the loopback and prints its URL. The signalling only suffices for `tandem-rtcload`: tokens are not
//! verified, and the first offer must have a section for each other participant.

mod media;

use std::net::{SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::sync::mpsc::{SyncSender, sync_channel};
use std::thread;
use std::time::Instant;

use anyhow::{Context as _, Result, anyhow};
use base64::Engine as _;
use base64::engine::general_purpose::{URL_SAFE, URL_SAFE_NO_PAD};
use prost::Message as _;
use str0m::change::SdpOffer;
use str0m::{Candidate, Rtc};
use tandem_wire::livekit_rtc::{
    JoinRequest, SessionDescription, SignalResponse, WrappedJoinRequest, signal_response,
};
use tokio_tungstenite::tungstenite::handshake::server::Request;
use tokio_tungstenite::tungstenite::{Message, accept_hdr};

use crate::media::{Peer, Sfu};

const MAX_PENDING_JOINS: usize = 64;

fn main() -> Result<()> {
    let socket = UdpSocket::bind("127.0.0.1:0")?;
    let media = socket.local_addr()?;
    let sfu = Sfu::new(socket)?;
    let (joins, joined) = sync_channel(MAX_PENDING_JOINS);
    thread::spawn(move || sfu.run(&joined));
    let listener = TcpListener::bind("127.0.0.1:0")?;
    println!("export LIVEKIT_URL=http://{}", listener.local_addr()?);
    loop {
        let stream = listener.accept()?.0;
        let joins = joins.clone();
        thread::spawn(move || {
            if let Err(error) = serve(stream, media, &joins) {
                eprintln!("a join failed: {error:#}");
            }
        });
    }
}

fn serve(stream: TcpStream, media: SocketAddr, joins: &SyncSender<Peer>) -> Result<()> {
    stream.set_nodelay(true)?;
    let mut query = String::new();
    #[expect(clippy::result_large_err, reason = "tungstenite defines the type")]
    let keep_query = |request: &Request, response| {
        query.push_str(request.uri().query().unwrap_or_default());
        Ok(response)
    };
    let mut socket = accept_hdr(stream, keep_query).map_err(|error| anyhow!("{error}"))?;
    let (room, offer) = room_and_offer(&query)?;
    let mut rtc = Rtc::builder()
        .set_ice_lite(true)
        .set_rtp_mode(true)
        .clear_codecs()
        .enable_opus(true, false)
        .build(Instant::now());
    rtc.add_local_candidate(Candidate::host(media, "udp")?);
    let answer = rtc
        .sdp_api()
        .accept_offer(SdpOffer::from_sdp_string(&offer.sdp)?)?;
    joins
        .send(Peer::new(rtc, room))
        .ok()
        .context("the media thread has ended")?;
    let answer = SessionDescription {
        r#type: "answer".to_owned(),
        sdp: answer.to_sdp_string(),
        ..offer
    };
    let response = SignalResponse {
        message: Some(signal_response::Message::Answer(answer)),
    };
    socket.send(Message::binary(response.encode_to_vec()))?;
    while socket.read().is_ok() {}
    Ok(())
}

fn room_and_offer(query: &str) -> Result<(String, SessionDescription)> {
    let parameter = |prefix: &str| {
        query
            .split('&')
            .find_map(|pair| pair.strip_prefix(prefix))
            .with_context(|| format!("the query lacks {prefix}"))
    };
    let claims = parameter("access_token=")?.split('.').nth(1);
    let claims = URL_SAFE_NO_PAD.decode(claims.context("the token has no claims")?)?;
    let claims: serde_json::Value = serde_json::from_slice(&claims)?;
    let wrapped = WrappedJoinRequest::decode(&*URL_SAFE.decode(parameter("join_request=")?)?)?;
    let offer = JoinRequest::decode(&*wrapped.join_request)?.publisher_offer;
    let offer = offer.context("the join request has no offer")?;
    Ok((claims["video"]["room"].to_string(), offer))
}
