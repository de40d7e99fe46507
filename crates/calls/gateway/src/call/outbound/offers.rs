//! The offers of an outbound call.
//!
//! No single offer of optional SRTP suits all peers. Keys in RTP/AVP (RFC 8643) need one round trip where they are understood or
//! ignored, but strict peers such as FreeSWITCH refuse them. These get RTP/SAVP next, and then plain RTP.

use std::net::SocketAddr;

use bytes::Bytes;
use tandem_model::{MediaConfig, MediaEncryption};
use tandem_outbound::OutboundRequest;
use tandem_rtp_proto::sdp::{NotAgreed, Session};
use tandem_sip_proto::Transport;

use crate::sip::offer::{outbound_media, session_for_caller};

/// The encryption of the offers that follow one with [`MediaEncryption::Allow`].
const FURTHER: [MediaEncryption; 2] = [MediaEncryption::Require, MediaEncryption::Disable];

/// The first offer of a call, and the others that may follow it.
pub(super) struct Offers {
    pub(super) session: Session,
    pub(super) first: String,
    pub(super) further: Vec<Bytes>,
    pub(super) sessions: OfferedSessions,
}

/// The session behind each offer, until the call is answered. Empty for a call with a single offer.
#[derive(Default)]
pub(super) struct OfferedSessions {
    all: Vec<Session>,
    /// The index of the session that the call's media has.
    current: usize,
}

impl Offers {
    /// The offers for the media address `local`.
    pub(super) fn new(
        request: &OutboundRequest,
        transport: Transport,
        local: SocketAddr,
    ) -> Result<Self, NotAgreed> {
        let offer = |media: &MediaConfig| {
            let codec = request.participant.caller_codec.as_deref();
            let mut session = session_for_caller(media, transport, codec);
            session.offer(local).map(|text| (session, text))
        };
        let mut media = outbound_media(&request.dial.trunk);
        let (session, first) = offer(&media)?;
        let mut further = Vec::new();
        let mut sessions = OfferedSessions::default();
        if media.encryption == Some(MediaEncryption::Allow) && session.webrtc().is_none() {
            sessions.all.push(session.clone());
            for encryption in FURTHER {
                media.encryption = Some(encryption);
                let (session, text) = offer(&media)?;
                sessions.all.push(session);
                further.push(text.into());
            }
        }
        Ok(Self {
            session,
            first,
            further,
            sessions,
        })
    }
}

impl OfferedSessions {
    /// The session of the offer with this index, unless the call's media has it already.
    pub(super) fn switch_to(&mut self, offer: usize) -> Option<Session> {
        let former = std::mem::replace(&mut self.current, offer);
        self.all.get(offer).filter(|_| offer != former).cloned()
    }

    /// Whether the callee has refused both offers with keys.
    pub(super) fn has_declined_encryption(&self) -> bool {
        self.current == FURTHER.len()
    }
}
