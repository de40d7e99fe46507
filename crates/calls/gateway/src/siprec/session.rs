//! The dialog with a recorder.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_model::CallId;
use tandem_rtp_io::{ForkTarget, LegId, Reservation};
use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::{AudioStream, Encryption, Policy, RecordingSdp, RecordingStreams};
use tandem_rtp_proto::srtp::Seed;
use tandem_sip_proto::{
    ClientTx, Dialog, DialogError, Endpoint, Failure, Flow, Invitation, Message, Method, Reply,
    ServerTx, Uac, UacEvent, UacPolicy,
};

use super::{Outcome, RecordedCall, RecordingSessions, local_tag, metadata};
use crate::services::Services;

/// How long a recorder may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// The pause between two heartbeats: an OPTIONS in the dialog (RFC 3261 §11). The streams only go one way, and recorders
/// need not send RTCP, so nothing else shows that a recorder is gone.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(10);
/// Over UDP, a heartbeat is sent four times within this time.
const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(5);
/// Marks our Contact as that of a recording client (RFC 7866 §6.1.1).
const FEATURES: &str = ";+sip.src";
pub(crate) const ALLOW: &str = "INVITE, ACK, BYE, CANCEL, OPTIONS, UPDATE";

/// The dialog with a recorder, for one call. It outlives the call until its BYE is answered.
pub(crate) struct RecordingSession {
    pub(super) call: CallId,
    /// The entry in the gateway's timers.
    pub(super) deadline: Option<Instant>,
    /// Identifies this session. The SIP stack returns it with each response or failure of a request.
    token: u64,
    leg: LegId,
    ports: [Arc<Reservation>; 2],
    sdp: RecordingSdp,
    stage: Stage,
    heartbeat: Heartbeat,
    /// Whether a heartbeat without a response ends the session.
    expects_heartbeats: bool,
    /// Whether the recorder has declined one of the streams.
    is_partial: bool,
    /// Whether the recorder must get no more audio, whatever it asks for.
    is_withheld: bool,
    services: Services,
}

/// Only counts in [`Stage::Recording`].
#[derive(Clone, Copy)]
enum Heartbeat {
    None,
    DueAt(Instant),
    Sent { tx: ClientTx, until: Instant },
}

enum Stage {
    Inviting(Box<Uac>),
    Recording(Box<Dialog>),
    /// BYE was sent.
    Closing(ClientTx),
    Over(Outcome),
}

impl RecordingSession {
    /// Reserves two ports, and prepares the INVITE for a recorder at `flow`. `None` without free ports.
    pub(super) fn new(
        sessions: &RecordingSessions,
        call: &RecordedCall<'_>,
        token: u64,
        flow: Flow,
        expects_heartbeats: bool,
    ) -> Option<Self> {
        let config = sessions.config.siprec.as_ref()?;
        let (bind, advertised) = sessions.config.media_ips(flow);
        let reserve = || {
            sessions
                .services
                .media
                .reserve(bind, advertised)
                .ok()
                .map(Arc::new)
        };
        let ports = [reserve()?, reserve()?];
        let policy = Policy {
            codecs: vec![Codec::Pcmu, Codec::Pcma],
            encryption: if config.has_srtp {
                Encryption::Require
            } else {
                Encryption::Disable
            },
            ..Policy::default()
        };
        let sdp = RecordingSdp::new(
            &policy,
            ports
                .each_ref()
                .map(|port| (Seed(rand::random()), port.address())),
        );
        let body = metadata::body(
            &sdp.description(),
            &metadata::snapshot(call, tandem_telemetry::now()),
        );
        let host = sessions.config.host_name(None, flow);
        let headers = [
            ("Require", "siprec"),
            ("X-Tandem-Call-Id", call.id.as_str()),
        ];
        let invitation = Invitation {
            uri: config.uri.clone().into(),
            from: format!("<sip:tandem@{}>", host.or_ip(flow.advertised.ip())),
            to: format!("<{}>", config.uri).into(),
            call_id: format!("{:032x}", rand::random::<u128>()),
            local_tag: sessions.command_sender.draw_tag(|| local_tag(token)),
            headers: headers
                .map(|(name, value)| (name.into(), value.into()))
                .into(),
            body: Some((metadata::CONTENT_TYPE, body.into())),
            host,
        };
        let policy = UacPolicy {
            ringing: ANSWER_TIMEOUT,
            ..UacPolicy::default()
        };
        let uac = Uac::new(invitation, policy, token, rand::random()).ok()?;
        Some(Self {
            call: call.id.clone(),
            deadline: None,
            token,
            leg: call.leg?,
            ports,
            sdp,
            stage: Stage::Inviting(Box::new(uac.with_features(FEATURES))),
            heartbeat: Heartbeat::None,
            expects_heartbeats,
            is_partial: false,
            is_withheld: false,
            services: sessions.services.clone(),
        })
    }

    /// The INVITE, until its final response.
    pub(super) fn invite(&mut self) -> Option<&mut Uac> {
        match &mut self.stage {
            Stage::Inviting(uac) => Some(uac),
            Stage::Recording(_) | Stage::Closing(_) | Stage::Over(_) => None,
        }
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        match (&self.stage, self.heartbeat) {
            (Stage::Inviting(uac), _) => uac.poll_timeout(),
            (Stage::Recording(_), Heartbeat::DueAt(at) | Heartbeat::Sent { until: at, .. }) => {
                Some(at)
            }
            (Stage::Recording(_), Heartbeat::None) | (Stage::Closing(_) | Stage::Over(_), _) => {
                None
            }
        }
    }

    pub(super) fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        match (&mut self.stage, self.heartbeat) {
            (Stage::Inviting(uac), _) => uac.handle_timeout(endpoint, now),
            (Stage::Recording(dialog), Heartbeat::DueAt(_)) => {
                let (options, flow) = dialog.request(Method::Options, &[]);
                self.heartbeat = Heartbeat::Sent {
                    tx: endpoint.request(&options.of(self.token), flow, now),
                    until: now + HEARTBEAT_TIMEOUT,
                };
            }
            (Stage::Recording(_), Heartbeat::Sent { .. }) => self.miss_heartbeat(endpoint, now),
            (Stage::Recording(_), Heartbeat::None) | (Stage::Closing(_) | Stage::Over(_), _) => {}
        }
    }

    /// Whether this is the transaction of a heartbeat that awaits its response.
    pub(super) fn is_heartbeat(&self, other: ClientTx) -> bool {
        matches!(self.stage, Stage::Recording(_))
            && matches!(self.heartbeat, Heartbeat::Sent { tx, .. } if tx == other)
    }

    /// Takes the final response to a heartbeat. Returns whether the recorder still has the session.
    pub(super) fn handle_heartbeat(
        &mut self,
        status: u16,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        // A recorder that has restarted sends 481, and a proxy the others (RFC 5057 §5.1). A 405 or 501 is a sign of life.
        let is_alive = !matches!(status, 408 | 481 | 502..=504);
        if is_alive {
            self.heartbeat = Heartbeat::DueAt(now + HEARTBEAT_INTERVAL);
            self.expects_heartbeats = true;
        } else {
            self.miss_heartbeat(endpoint, now);
        }
        is_alive
    }

    fn miss_heartbeat(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if self.expects_heartbeats {
            // The recorder may only be slow. The next session does not wait for the response to the BYE.
            self.close(endpoint, now);
            self.stage = Stage::Over(Outcome::Silent);
        } else {
            self.heartbeat = Heartbeat::DueAt(now + HEARTBEAT_INTERVAL);
        }
    }

    pub(super) fn handle_response(
        &mut self,
        tx: ClientTx,
        response: Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        match &mut self.stage {
            Stage::Inviting(uac) => uac.handle_response(tx, response, flow, endpoint, now),
            Stage::Closing(bye) if *bye == tx => {
                self.stage = Stage::Over(match response.status() {
                    ..200 => return,
                    200..300 if self.is_partial => Outcome::BadMedia,
                    200..300 => Outcome::Completed,
                    300.. => Outcome::Interrupted,
                });
            }
            Stage::Recording(_) | Stage::Closing(_) | Stage::Over(_) => {}
        }
    }

    pub(super) fn handle_failure(
        &mut self,
        tx: ClientTx,
        failure: Failure,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if self.is_heartbeat(tx) {
            return self.miss_heartbeat(endpoint, now);
        }
        match &mut self.stage {
            Stage::Inviting(uac) => uac.handle_failure(tx, failure, endpoint, now),
            Stage::Closing(bye) if *bye == tx => self.stage = Stage::Over(Outcome::Interrupted),
            Stage::Recording(_) | Stage::Closing(_) | Stage::Over(_) => {}
        }
    }

    /// Answers a request of the recorder.
    pub(super) fn handle_request(
        &mut self,
        tx: ServerTx,
        request: &Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let method = request.method();
        let contact = match self.accept(request, flow) {
            Ok(contact) => contact,
            Err(status) => {
                return endpoint.respond(tx, &Reply::new(status).header("Allow", ALLOW), now);
            }
        };
        let description = self.sdp.description();
        let mut reply = Reply::new(200);
        if matches!(method, Method::Invite | Method::Update) {
            reply = reply.header("Contact", &contact);
            // A re-INVITE without an offer is a refresh, and gets the unchanged description.
            if method == Method::Invite || request.session_description().is_some() {
                reply = reply.body("application/sdp", description.as_bytes());
            }
        }
        endpoint.respond(tx, &reply, now);
    }

    /// Carries out a request. Returns our Contact, or the status of the refusal.
    fn accept(&mut self, request: &Message, flow: Flow) -> Result<String, u16> {
        let Stage::Recording(dialog) = &mut self.stage else {
            return Err(481);
        };
        // Any other host could redirect the audio to itself.
        if !dialog.knows(flow.peer.ip()) {
            return Err(403);
        }
        dialog.accept(request).map_err(DialogError::status)?;
        dialog.follow_connection(flow);
        let contact = dialog.contact(flow) + FEATURES;
        match request.method() {
            Method::Bye => self.stage = Stage::Over(Outcome::Interrupted),
            Method::Invite | Method::Update => {
                dialog.refresh(request);
                if let Some(offer) = request.session_description() {
                    let streams = self.sdp.take_offer(&offer).ok_or(488_u16)?;
                    self.send(streams, flow);
                }
            }
            Method::Options => {}
            Method::Ack
            | Method::Cancel
            | Method::Prack
            | Method::Notify
            | Method::Info
            | Method::Refer
            | Method::Register
            | Method::Subscribe
            | Method::Unserved(_)
            | Method::Unknown(_) => return Err(405),
        }
        Ok(contact)
    }

    /// Ends the session with CANCEL or BYE.
    pub(super) fn close(&mut self, endpoint: &mut Endpoint, now: Instant) {
        match &mut self.stage {
            Stage::Inviting(uac) => uac.cancel(endpoint, now),
            Stage::Recording(dialog) => {
                let (bye, flow) = dialog.request(Method::Bye, &[]);
                self.stage = Stage::Closing(endpoint.request(&bye.of(self.token), flow, now));
            }
            Stage::Closing(_) | Stage::Over(_) => {}
        }
    }

    /// Stops the audio at once. After [`Self::close`] alone, it flows until the recorder has answered the BYE.
    pub(super) fn withhold(&mut self) {
        self.is_withheld = true;
        self.services.media.fork(self.leg, [None, None]);
    }

    /// Follows the events of the INVITE. Call it after each input; once it returns the outcome, drop the session.
    pub(super) fn poll_outcome(
        &mut self,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<Outcome> {
        while let Some(event) = self.invite().and_then(Uac::poll_event) {
            match event {
                UacEvent::Progress(_) | UacEvent::Redirected { .. } => {}
                UacEvent::Refused(refused) => {
                    let status = refused.message.map(|response| response.status());
                    return Some(status.map_or(Outcome::Unreachable, Outcome::Refused));
                }
                UacEvent::Answered(answered) => {
                    let streams = self
                        .sdp
                        .take_answer(&answered.message.session_description().unwrap_or_default());
                    self.stage = Stage::Recording(Box::new(answered.dialog));
                    // The 200 has created a dialog although no stream is usable, so it needs a BYE.
                    if streams == [None, None] {
                        self.close(endpoint, now);
                        return Some(Outcome::BadMedia);
                    }
                    self.heartbeat = Heartbeat::DueAt(now + HEARTBEAT_INTERVAL);
                    self.send(streams, answered.flow);
                }
            }
        }
        let Stage::Over(outcome) = self.stage else {
            return None;
        };
        self.services.media.fork(self.leg, [None, None]);
        Some(outcome)
    }

    /// Sends the streams that the recorder at `flow` wants now.
    fn send(&mut self, streams: RecordingStreams, flow: Flow) {
        if self.is_withheld {
            return;
        }
        let streams = streams.map(|stream| self.reachable(stream?, flow));
        self.is_partial |= streams.contains(&None);
        let targets = std::array::from_fn(|index| {
            let stream = streams[index].filter(|stream| stream.direction.sends())?;
            Some(ForkTarget {
                port: Arc::clone(&self.ports[index]),
                stream,
            })
        });
        self.services.media.fork(self.leg, targets);
    }

    /// Replaces a host name by the recorder's SIP address. `None` for an address that this node cannot or must not send to.
    fn reachable(&self, mut stream: AudioStream, flow: Flow) -> Option<AudioStream> {
        if !stream.has_address {
            stream.remote.set_ip(flow.peer.ip());
        }
        let ip = stream.remote.ip();
        let is_allowed = self.services.may_send(ip, flow);
        (is_allowed && ip.is_ipv4() == flow.local.is_ipv4()).then_some(stream)
    }
}
