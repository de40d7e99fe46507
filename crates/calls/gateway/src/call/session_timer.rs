//! Session timers (RFC 4028), which end a call whose peer has vanished.

use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_call::Input;
use tandem_model::{CallId, ReasonCode};
use tandem_sip_proto::session_timer::{
    RefreshMethod, Refresher, SessionAnswer, SessionDue, SessionExpires, SessionTimer,
};
use tandem_sip_proto::{DialogRequest, Failure, HeaderName, Message, Method};

use super::PartContext;
use super::media::CallMedia;
use super::part::Part;
use crate::saved_call::SavedParts;
use crate::sip::invitation::refreshed_by_caller;

/// The session timer of a call.
#[derive(Default)]
pub(crate) struct SessionRefresh {
    timer: Option<SessionTimer>,
    /// The interval agreed on for an INVITE that is not answered yet.
    agreed: Option<SessionExpires>,
    /// How the first refresh is sent.
    method: RefreshMethod,
}

/// The work of a call whose session timer is due.
enum SessionStep {
    /// Send this request. If that fails, call [`SessionRefresh::handle_unsent`].
    Refresh(DialogRequest),
    /// Pass this input to the state machine, which ends the call.
    End(Input),
}

impl SessionRefresh {
    /// The timer of an inbound call. A caller that supports timers and requests none is asked to use one.
    ///
    /// # Errors
    /// The `Min-SE` value of a 422 response.
    pub(super) fn of_invite(
        invite: &Message,
        usual: Option<Duration>,
        now: Instant,
    ) -> Result<Self, u32> {
        let agreed = match SessionTimer::of_request(invite, now) {
            SessionAnswer::TooSmall(least) => return Err(least),
            SessionAnswer::Agreed(agreed, _) => Some(agreed),
            SessionAnswer::None => usual
                .filter(|_| takes_timers(invite))
                .map(refreshed_by_caller),
        };
        Ok(Self {
            timer: None,
            agreed,
            method: RefreshMethod::of(invite),
        })
    }

    /// The timer of an answered outbound call.
    pub(super) fn of_answer(answer: &Message, now: Instant) -> Self {
        let method = RefreshMethod::of(answer);
        let timer = SessionTimer::of_response(answer, now);
        Self {
            timer: timer.map(|timer| timer.by(method)),
            agreed: None,
            method,
        }
    }

    /// The timer of a call that goes on without a new agreement, from the [`Self::expires_value`] of its former process.
    /// It tries UPDATE first, because it only stays if the peer has not accepted a re-INVITE.
    pub(super) fn resumed(expires: Option<&str>, now: Instant) -> Self {
        let asked = expires.and_then(|value| SessionExpires::parse(value.as_bytes()).ok());
        Self {
            timer: asked.map(|asked| SessionTimer::resumed(asked, now).by(RefreshMethod::Update)),
            ..Self::default()
        }
    }

    /// Starts the timer, and returns the header fields of our 2xx.
    pub(super) fn begin(&mut self, now: Instant) -> Vec<(&'static str, String)> {
        let Some(agreed) = self.agreed.take() else {
            return Vec::new();
        };
        self.timer = Some(SessionTimer::of_answer(agreed, now).by(self.method));
        fields(agreed)
    }

    /// Handles a re-INVITE or UPDATE of the peer, and returns the header fields of the 2xx. Without `Session-Expires`,
    /// the request restarts a timer that we refresh, and ends one that the peer refreshes.
    ///
    /// # Errors
    /// The `Min-SE` value of a 422 response.
    pub(super) fn handle_refresh(
        &mut self,
        request: &Message,
        now: Instant,
    ) -> Result<Vec<(&'static str, String)>, u32> {
        match SessionTimer::of_request(request, now) {
            SessionAnswer::TooSmall(least) => Err(least),
            SessionAnswer::Agreed(agreed, timer) => {
                let known = self.timer.map_or(self.method, |timer| timer.method());
                self.timer = Some(timer.by(known));
                Ok(fields(agreed))
            }
            SessionAnswer::None => {
                self.timer = self.timer.and_then(|timer| timer.heard(now));
                Ok(Vec::new())
            }
        }
    }

    /// The `Session-Expires` of our next request; `None` without a timer.
    pub(super) fn expires_value(&self) -> Option<String> {
        self.timer.map(|timer| timer.asked().value())
    }

    /// The refresh or the end of the session, if either is due.
    fn next_step(
        &mut self,
        call: &CallId,
        media: &mut CallMedia,
        now: Instant,
    ) -> Option<SessionStep> {
        let timer = self.timer.as_mut()?;
        let asked = timer.asked();
        let method = match timer.handle_timeout(now)? {
            SessionDue::Refresh(method) => method,
            SessionDue::Expired => return Some(SessionStep::End(self.expire())),
        };
        tracing::debug!(%call, ?method, "a session is due for its refresh");
        let request = refresh(method, asked, media);
        if request.is_none() {
            tracing::debug!(%call, "a refresh waits for the answer to an earlier offer");
            self.postpone(now);
        }
        request.map(SessionStep::Refresh)
    }

    /// The request of [`SessionStep::Refresh`] could not be sent, and is made again later.
    fn handle_unsent(&mut self, call: &CallId, media: &mut CallMedia, now: Instant) {
        tracing::debug!(%call, "a refresh cannot be sent now");
        // No response will close the offer of this re-INVITE, and an open offer blocks all later ones of both sides. An
        // UPDATE has none: an offer that is open then belongs to another exchange.
        if self.timer.map(|timer| timer.method()) == Some(RefreshMethod::Invite) {
            media.session_mut().withdraw();
        }
        self.postpone(now);
    }

    /// Takes the final response to our refresh. A refusal leaves the session as it is, and the timer decides on the next
    /// refresh. Returns the input that ends the call, if the session is over.
    pub(super) fn handle_response(
        &mut self,
        response: &Message,
        is_caller: bool,
        now: Instant,
    ) -> Option<Input> {
        let timer = self.timer.as_mut()?;
        if (200..300).contains(&response.status()) {
            self.timer = timer.refreshed(response, now);
            return None;
        }
        let is_over = timer.refused(response, is_caller, rand::random(), now);
        is_over.then(|| self.expire())
    }

    /// Our refresh got no response: the peer is gone (RFC 4028 §10), or only the connection to it has failed. Returns
    /// the input that ends the call, if the session is over.
    pub(super) fn handle_failure(&mut self, failure: Failure, now: Instant) -> Option<Input> {
        match failure {
            Failure::Timeout => {
                // A peer that has refreshed the session itself meanwhile is still there.
                let is_over = self.timer.as_ref().is_some_and(SessionTimer::is_refreshing);
                is_over.then(|| self.expire())
            }
            Failure::Unreachable | Failure::Tls(_) => {
                self.postpone(now);
                None
            }
        }
    }

    fn expire(&mut self) -> Input {
        // The call may outlast this input, for example until an ACK, and an expired timer would stay due.
        self.timer = None;
        Input::HangupRequested(ReasonCode::SessionExpired)
    }

    fn postpone(&mut self, now: Instant) {
        if let Some(timer) = &mut self.timer {
            timer.postpone(now);
        }
    }
}

impl Part for SessionRefresh {
    fn poll_timeout(&self) -> Option<Instant> {
        self.timer.as_ref().map(SessionTimer::poll_timeout)
    }

    fn handle_timeout(&mut self, call: &mut PartContext<'_>) -> Option<Input> {
        match self.next_step(call.id, call.media, call.now)? {
            SessionStep::End(input) => Some(input),
            SessionStep::Refresh(request) => {
                let is_sent = call.ask(request);
                if !is_sent {
                    self.handle_unsent(call.id, call.media, call.now);
                }
                None
            }
        }
    }

    /// A restored call has no timer until its peer has responded, so [`Self::resumed`] gets this value only then.
    fn save(&self, saved: &mut SavedParts, _began: Instant) {
        saved.session_expires = self.expires_value();
    }
}

fn fields(agreed: SessionExpires) -> Vec<(&'static str, String)> {
    let mut fields = vec![("Session-Expires", agreed.value())];
    // A 2xx that leaves the refreshes to the peer must require the extension (RFC 4028 §9).
    if agreed.refresher == Some(Refresher::Uac) {
        fields.push(("Require", "timer".to_owned()));
    }
    fields
}

fn takes_timers(message: &Message) -> bool {
    let mut tags = message.list(HeaderName::Supported);
    tags.any(|tag| tag.eq_ignore_ascii_case(b"timer"))
}

/// An UPDATE, or a re-INVITE with the current offer. `None` while an earlier offer has no answer (RFC 3264 §4).
fn refresh(
    method: RefreshMethod,
    asked: SessionExpires,
    media: &mut CallMedia,
) -> Option<DialogRequest> {
    let (method, offer) = match method {
        RefreshMethod::Update => (Method::Update, None),
        RefreshMethod::Invite => (Method::Invite, Some(media.offer()?)),
    };
    Some(DialogRequest {
        method,
        headers: vec![
            ("Session-Expires".to_owned(), asked.value()),
            ("Supported".to_owned(), "timer".to_owned()),
        ],
        body: offer.map(|offer| ("application/sdp".into(), Bytes::from(offer))),
    })
}

#[cfg(test)]
mod tests {
    use tandem_model::{MediaConfig, ProjectId};
    use tandem_rtp_proto::Trust;
    use tandem_sip_proto::{Limits, Transport};

    use super::*;
    use crate::sip::offer::session;

    #[test]
    fn unsent_reinvite_is_repeated_with_an_offer() {
        let mut call = Refreshed::with_peer_that_allows("INVITE");
        let first = call.next_unsent_refresh();
        assert_eq!(first.method, Method::Invite);
        assert!(!call.media.session().is_offering());
        assert_eq!(call.next_unsent_refresh(), first);
    }

    #[test]
    fn unsent_update_keeps_the_offer_of_another_exchange() {
        let mut call = Refreshed::with_peer_that_allows("INVITE, UPDATE");
        call.media.offer().expect("an offer");
        assert_eq!(call.next_unsent_refresh().method, Method::Update);
        assert!(call.media.session().is_offering());
    }

    /// The parts of a call whose session we refresh.
    struct Refreshed {
        session: SessionRefresh,
        media: CallMedia,
    }

    impl Refreshed {
        fn with_peer_that_allows(methods: &str) -> Self {
            let text = format!(
                "SIP/2.0 200 OK\r\nVia: SIP/2.0/UDP a;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n\
                 To: <sip:b@b>;tag=2\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\nAllow: {methods}\r\n\
                 Session-Expires: 90;refresher=uac\r\nContent-Length: 0\r\n\r\n"
            );
            let answer = Message::parse(text.into(), &Limits::default()).expect("a response");
            let description = session(&MediaConfig::default(), Transport::Udp);
            let local = "192.0.2.1:4000".parse().expect("an address");
            Self {
                session: SessionRefresh::of_answer(&answer, Instant::now()),
                media: CallMedia::new(
                    ProjectId::DEFAULT,
                    description,
                    None,
                    local,
                    Trust::Admitted,
                ),
            }
        }

        /// The next refresh, which then cannot be sent.
        fn next_unsent_refresh(&mut self) -> DialogRequest {
            let id = CallId::from_random(1);
            let due = self.session.poll_timeout().expect("a timer");
            let step = self.session.next_step(&id, &mut self.media, due);
            let Some(SessionStep::Refresh(request)) = step else {
                panic!("no refresh was due");
            };
            self.session.handle_unsent(&id, &mut self.media, due);
            request
        }
    }
}
