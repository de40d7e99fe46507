//! Continues a call on the RTP port that it had before the restart of its node, or before its floating address moved.
//!
//! The peer still sends there, so the call needs no signalling. Like every call that is taken over from a failed
//! process, it sends a re-INVITE all the same, which finds out whether the peer has hung up meanwhile, and tells the
//! peer of a new Contact. The call enters its room at the first sign of the peer: its audio, or a response.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use tandem_model::CallId;
use tandem_rtp_io::Reservation;
use tandem_rtp_proto::sdp::{AudioStream, Session};
use tandem_sip_proto::{DialogClient, Flow};

use crate::call::SipSession;
use crate::call::media::CallMedia;
use crate::call::node::LocalNode;
use crate::saved_call::SavedCall;
use crate::services::Services;

/// How long a call waits for a 481 if its peer is not expected to send audio, as on hold.
const QUIET_PEER_DELAY: Duration = Duration::from_secs(2);

/// The state of a call on its former port, until the re-INVITE has its outcome.
pub(super) struct InPlace {
    /// The SDP session and the stream from before the restart, until the call goes on with them.
    former: Option<(Session, AudioStream)>,
    /// When the call goes on without a sign of its peer.
    deadline: Option<Instant>,
}

impl InPlace {
    /// Reserves the call's former port. `None` if that was on another host, is taken, or had WebRTC media.
    pub(super) fn reserve(
        saved: &SavedCall,
        flow: Flow,
        node: LocalNode<'_>,
        now: Instant,
    ) -> Option<(Self, Reservation)> {
        let (bind, advertised) = node.config.media_ips(flow);
        let local = saved.session.local();
        let local = local.filter(|local| local.ip() == advertised)?;
        let (session, stream) = saved.session.resume_in_place()?;
        let media = &node.services.media;
        let Ok(reservation) = media.reserve_former(bind, local, &stream, flow.peer.ip()) else {
            tracing::debug!(call = %saved.record.id, "the former RTP port of a call is not free");
            return None;
        };
        let in_place = Self {
            former: Some((session, stream)),
            deadline: (!stream.direction.receives()).then(|| now + QUIET_PEER_DELAY),
        };
        Some((in_place, reservation))
    }

    /// Lets the open leg of the restored call receive the peer's audio.
    pub(super) fn expect_audio(&self, media: &CallMedia, flow: Flow, services: &Services) {
        if let Some((_, stream)) = &self.former {
            media.expect(*stream, flow, services);
        }
    }

    /// Whether this source is at the media address in the peer's SDP.
    pub(super) fn expects(&self, source: SocketAddr) -> bool {
        self.former
            .as_ref()
            .is_some_and(|(_, stream)| stream.remote.ip() == source.ip())
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.deadline
    }

    /// Whether the call must go on without a sign of its peer.
    pub(super) fn is_due(&self, now: Instant) -> bool {
        self.deadline.is_some_and(|deadline| now >= deadline)
    }

    /// Gives the media its former session back, and returns the stream of that. `None` if there is a newer one.
    fn restore_session(
        &mut self,
        call: &CallId,
        requests: &DialogClient,
        media: &mut CallMedia,
    ) -> Option<AudioStream> {
        self.deadline = None;
        let (mut session, stream) = self.former.take().filter(|_| media.stream().is_none())?;
        tracing::debug!(%call, "a call goes on at its former RTP port");
        // The session has the same offer as the re-INVITE, whose answer it must take if that is still pending.
        if !requests.is_inviting() {
            session.withdraw();
        }
        *media.session_mut() = session;
        Some(stream)
    }
}

/// Makes the former stream the agreed one, unless there is a newer one. That completes the take-over.
pub(super) fn keep_former_stream(call: &mut SipSession<'_>, services: &Services, now: Instant) {
    if let Some(in_place) = &mut call.failover.in_place
        && let Some(stream) = in_place.restore_session(call.id, call.requests, call.media)
    {
        call.apply_stream(stream, services);
        // A peer that rejects the re-INVITE still expects its session to be refreshed.
        if let Some(take_over) = &call.failover.take_over {
            *call.session = take_over.former_timer(now);
        }
    }
}
