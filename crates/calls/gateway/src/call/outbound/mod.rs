//! Outbound calls: `placing.rs` begins one and sends its INVITE, and `responses.rs` applies the callee's responses.
//! `attempts.rs` and `reroute.rs` take the call of a route set from one trunk to the next, and `silence.rs` takes a call
//! without any response to another gateway.
//!
//! A *route set* is a group of outbound trunks that a call may try one after another. The *requester* has asked for the
//! call, and is told when it begins, is answered or fails. The *referrer* is the call whose peer has asked for this one
//! by REFER.

mod attempts;
pub(super) mod early_media;
pub(super) mod forwarding;
mod offers;
pub(crate) mod placing;
mod redirect;
mod request;
pub(crate) mod reroute;
pub(super) mod responses;
mod silence;

use std::net::IpAddr;
use std::time::Instant;

use bytes::Bytes;
use tandem_dispatch::Entry;
use tandem_model::{CallId, ReasonCode, attribute};
use tandem_outbound::{CallFailed, OutboundRequest};
use tandem_rooms::Join;
use tandem_rtp_proto::sdp::Session as Description;
use tandem_sip_io::Resolver;
use tandem_sip_proto::{Dialog, Endpoint, Flow, ForkingUac, Message, PendingInvite};
use tracing::Span;

use self::attempts::TrunkAttempt;
use self::offers::OfferedSessions;
use self::redirect::Redirects;
use self::request::CachedRequest;
use self::reroute::Search;
use self::silence::SilentTrunk;
use crate::command::Referrer;
use crate::command::orders::Requester;
use crate::sip::invitation;

/// State of an outbound call.
pub(crate) struct Outbound {
    request: CachedRequest,
    requester: Requester,
    resolver: Resolver,
    redirects: Redirects,
    /// Set for a call over a route set, until it ends.
    attempt: Option<TrunkAttempt>,
    /// Set while the call's next trunk or gateway is being sought.
    search: Option<Search>,
    /// Set from the INVITE to the first response of its trunk.
    silent: Option<Box<SilentTrunk>>,
    /// Whether another gateway may repeat the INVITE. A call that is bound to another call of this thread must stay.
    can_change_gateway: bool,
    /// Whether this gateway repeats the INVITE of another one.
    is_repeated: bool,
    /// The CSeq number of the last INVITE to an earlier trunk.
    sequence: u32,
    /// See [`Self::is_arriving`].
    is_arriving: bool,
    offered: OfferedSessions,
    /// Whether the current trunk has sent 180.
    has_rung: bool,
    /// The call whose peer has requested this one by REFER, until the answer.
    referrer: Option<Referrer>,
    /// For the target of a transfer, or a callee that rings in the room: its request to enter the room, until the room has answered.
    pub(super) pending_join: Option<Box<Join>>,
    /// Addresses of the trunk. Empty once another peer has replaced the callee.
    addresses: Vec<IpAddr>,
    sip_call_id: Box<[u8]>,
    stage: Stage,
    /// The tag of a callee that changed the session before the answer, and the session before that change. Another
    /// callee may answer, and continues with the earlier session.
    updated: Option<(Box<[u8]>, Box<Description>)>,
    /// Why the INVITE failed.
    failure: Option<CallFailed>,
    /// The user or number to which a phone has forwarded the call.
    forward_to: Option<Box<str>>,
}

/// The progress of the INVITE.
enum Stage {
    /// The callee's participant enters the room first.
    Waiting(Box<ForkingUac>, Vec<Flow>),
    /// The INVITE was sent.
    Calling(Box<ForkingUac>),
    /// The INVITE was answered.
    Talking(Box<Dialog>),
    Over,
}

impl Outbound {
    pub(super) fn request(&self) -> &OutboundRequest {
        &self.request
    }

    pub(super) fn encoded_request(&self) -> Bytes {
        self.request.encoded()
    }

    /// The addresses of the trunk, from which the callee's requests may come.
    pub(super) fn addresses(&self) -> &[IpAddr] {
        &self.addresses
    }

    /// Tells a requester that waits for the answer that the call is active.
    pub(super) fn report_active(&mut self) {
        self.requester.report_answered();
    }

    /// The call whose peer has requested this one by REFER, and the status for it if this call ends without an answer.
    pub(super) fn take_referrer(&mut self) -> Option<(Referrer, u16)> {
        let status = self.failure.as_ref().and_then(|why| why.sip_status);
        Some((self.referrer.take()?, status.unwrap_or(503)))
    }

    /// Whether this is the target of a transfer that a peer has requested.
    pub(super) fn is_referred(&self) -> bool {
        let attributes = &self.request.participant.attributes;
        attributes.contains_key(attribute::REFERRER_CALL_ID)
    }

    /// The state of an answered call that another process has placed.
    pub(super) fn restore(request: OutboundRequest, dialog: Dialog, resolver: Resolver) -> Self {
        Self {
            request: CachedRequest::new(request),
            requester: Requester::none(Span::none()),
            resolver,
            redirects: Redirects::new(Default::default()),
            attempt: None,
            search: None,
            silent: None,
            can_change_gateway: false,
            is_repeated: false,
            sequence: 0,
            offered: OfferedSessions::default(),
            is_arriving: false,
            has_rung: false,
            referrer: None,
            pending_join: None,
            addresses: Vec::new(),
            sip_call_id: dialog.call_id().into(),
            stage: Stage::Talking(Box::new(dialog)),
            updated: None,
            failure: None,
            forward_to: None,
        }
    }

    pub(super) fn sip_call_id(&self) -> &[u8] {
        &self.sip_call_id
    }

    pub(super) fn dialog(&mut self) -> Option<&mut Dialog> {
        match &mut self.stage {
            Stage::Talking(dialog) => Some(dialog),
            Stage::Waiting(..) | Stage::Calling(_) | Stage::Over => None,
        }
    }

    /// Whether the call is answered, and its requests go to the callee without a proxy.
    pub(super) fn is_direct(&self) -> bool {
        matches!(&self.stage, Stage::Talking(dialog) if dialog.is_direct())
    }

    pub(super) fn invite(&mut self) -> Option<&mut ForkingUac> {
        match &mut self.stage {
            Stage::Calling(uac) => Some(uac),
            Stage::Waiting(..) | Stage::Talking(_) | Stage::Over => None,
        }
    }

    /// The INVITEs that wait for their final responses.
    pub(super) fn pending_invites(&self, endpoint: &Endpoint) -> Vec<PendingInvite> {
        match &self.stage {
            Stage::Calling(uac) => uac.sent_invites(endpoint),
            Stage::Waiting(..) | Stage::Talking(_) | Stage::Over => Vec::new(),
        }
    }

    /// The dialog of a request from a callee. Before the answer, this is an early dialog.
    pub(super) fn dialog_of(&mut self, request: &Message) -> Option<&mut Dialog> {
        match &mut self.stage {
            Stage::Calling(uac) => {
                let from = request.from().ok();
                uac.early(from.and_then(|from| from.tag()).unwrap_or_default())
            }
            Stage::Talking(dialog) => Some(dialog),
            Stage::Waiting(..) | Stage::Over => None,
        }
    }

    /// The early dialog with this remote tag.
    pub(super) fn early(&mut self, remote_tag: &[u8]) -> Option<&mut Dialog> {
        self.invite()?.early(remote_tag)
    }

    /// Remembers the session before a ringing callee changes it for the first time.
    pub(super) fn note_early_update(&mut self, remote_tag: &[u8], before: &Description) {
        self.updated
            .get_or_insert_with(|| (remote_tag.into(), Box::new(before.clone())));
    }

    /// Whether a callee has this tag in the dialog or an early dialog.
    pub(super) fn has_remote_tag(&self, remote_tag: &[u8]) -> bool {
        match &self.stage {
            Stage::Calling(uac) => uac.has_early(remote_tag),
            Stage::Talking(dialog) => dialog.remote_tag() == remote_tag,
            Stage::Waiting(..) | Stage::Over => false,
        }
    }

    /// Continues the call in this dialog, and cancels a pending INVITE.
    pub(super) fn continue_in(&mut self, dialog: Dialog, endpoint: &mut Endpoint, now: Instant) {
        if let Some(uac) = self.invite() {
            uac.cancel(endpoint, now);
        }
        self.sip_call_id = dialog.call_id().into();
        self.addresses.clear();
        self.silent = None;
        self.stage = Stage::Talking(Box::new(dialog));
    }

    /// The room and the participant of the call.
    pub(super) fn entry(&self, call: &CallId) -> Entry {
        let mut entry = invitation::entry(&self.request, call);
        // Calls in a bridge end together, so a callee that fails there would end its caller before the caller has
        // learnt the reason.
        if self.request.rings_in_room() {
            entry.attributes.remove(attribute::BRIDGE_ID);
        }
        entry
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        match &self.stage {
            Stage::Calling(uac) => [uac.poll_timeout(), self.silent_at(), self.suspicious_at()]
                .into_iter()
                .flatten()
                .min(),
            Stage::Waiting(..) | Stage::Talking(_) | Stage::Over => None,
        }
    }

    pub(super) fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if let Some(uac) = self.invite() {
            uac.handle_timeout(endpoint, now);
        }
        if self.silent_at().is_some_and(|at| at <= now)
            && let (Some(attempt), Stage::Calling(uac)) = (&mut self.attempt, &mut self.stage)
            && let Some(silence) = uac.silence()
            && attempt.handle_silence(&self.request, silence)
        {
            uac.abandon(endpoint, now);
        }
    }

    /// When the trunk of a route set has been silent for too long.
    fn silent_at(&self) -> Option<Instant> {
        let Stage::Calling(uac) = &self.stage else {
            return None;
        };
        self.attempt.as_ref()?.deadline(uac.silence()?)
    }

    /// Whether another gateway has passed the call on, and this one has not sent its INVITE. Until then the call is still
    /// that gateway's, which also reports its end.
    pub(super) fn is_arriving(&self) -> bool {
        self.is_arriving
    }

    /// Ends the call, and reports the reason to a requester that still waits.
    pub(super) fn end(&mut self, reason: ReasonCode) {
        self.stage = Stage::Over;
        self.attempt = None;
        self.search = None;
        self.silent = None;
        let why = self
            .failure
            .take()
            .unwrap_or_else(|| CallFailed::without_status(reason));
        self.requester.report_failed(why);
    }

    /// Reports the answer or the refusal of a branch to its requester.
    pub(super) fn report_outcome(&mut self) {
        match self.failure.take() {
            Some(why) => self.requester.report_failed(why),
            None => self.requester.report_answered(),
        }
    }
}
