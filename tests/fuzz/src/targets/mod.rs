//! One module for each target. Its corpus is the folder of the same name in `corpus`.

mod answer;
mod attributes;
mod body;
mod bot;
mod conversation;
mod delta;
mod digest;
mod endpoint;
mod masked;
mod message;
mod number;
mod outgoing;
mod postgres_url;
mod proxy;
mod registrar;
mod registration;
mod relay;
mod relay_tracks;
mod rtp;
mod sdp;
mod sound;
mod srtp;
mod stream;
mod transcript;
mod turn;
mod twiml;
mod uri;
mod user_file;
mod via;
mod websocket;

/// Gives any input to a parser, and panics if that breaks a promise.
pub type Target = fn(&[u8]);

/// All targets, with their names.
pub const TARGETS: &[(&str, Target)] = &[
    ("answer", answer::run),
    ("attributes", attributes::run),
    ("body", body::run),
    ("bot", bot::run),
    ("conversation", conversation::run),
    ("delta", delta::run),
    ("digest", digest::run),
    ("endpoint", endpoint::run),
    ("masked", masked::run),
    ("message", message::run),
    ("number", number::run),
    ("outgoing", outgoing::run),
    ("postgres_url", postgres_url::run),
    ("proxy", proxy::run),
    ("registrar", registrar::run),
    ("registration", registration::run),
    ("relay", relay::run),
    ("relay_tracks", relay_tracks::run),
    ("rtp", rtp::run),
    ("sdp", sdp::run),
    ("sound", sound::run),
    ("srtp", srtp::run),
    ("stream", stream::run),
    ("transcript", transcript::run),
    ("turn", turn::run),
    ("twiml", twiml::run),
    ("uri", uri::run),
    ("user_file", user_file::run),
    ("via", via::run),
    ("websocket", websocket::run),
];
