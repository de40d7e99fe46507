//! Session timers (RFC 4028), which end a call whose peer has vanished.

use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_call::Input;
use tandem_model::ReasonCode;
use tandem_sip_proto::session_timer::{
    MIN_SE_S, RefreshMethod, Refresher, SessionAnswer, SessionDue, SessionExpires, SessionTimer,
};
use tandem_sip_proto::{DialogRequest, Endpoint, Failure, HeaderName, Message, Method};

use crate::gateway::Gateway;
use crate::live::{LiveCall, Slot};

/// The session timer of a call.
#[derive(Default)]
pub(crate) struct Session {
    timer: Option<SessionTimer>,
    /// The interval agreed on for an INVITE that is not answered yet.
    agreed: Option<SessionExpires>,
    /// How the first refresh is sent.
    method: RefreshMethod,
}

impl Session {
    /// The timer of an inbound call. A caller that supports timers and requests none is asked to use one.
    ///
    /// # Errors
    /// The `Min-SE` value of a 422 response.
    pub(crate) fn of_invite(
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
    pub(crate) fn of_answer(answer: &Message, now: Instant) -> Self {
        let method = RefreshMethod::of(answer);
        let timer = SessionTimer::of_response(answer, now);
        Self {
            timer: timer.map(|timer| timer.by(method)),
            agreed: None,
            method,
        }
    }

    /// Starts the timer, and returns the header fields of our 2xx.
    pub(crate) fn begin(&mut self, now: Instant) -> Vec<(&'static str, String)> {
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
    pub(crate) fn handle_refresh(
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
    pub(crate) fn expires_value(&self) -> Option<String> {
        self.timer.map(|timer| timer.asked().value())
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.timer.as_ref().map(SessionTimer::poll_timeout)
    }
}

/// Header fields that request a session timer in our INVITE.
pub(crate) fn timer_request_fields(interval: Duration) -> [(String, String); 2] {
    let expires = SessionExpires {
        refresher: None,
        ..refreshed_by_caller(interval)
    };
    [
        ("Session-Expires".to_owned(), expires.value()),
        ("Min-SE".to_owned(), MIN_SE_S.to_string()),
    ]
}

/// A timer that the caller refreshes.
fn refreshed_by_caller(interval: Duration) -> SessionExpires {
    let interval_s = u32::try_from(interval.as_secs()).unwrap_or(u32::MAX);
    SessionExpires {
        interval_s: interval_s.max(MIN_SE_S),
        refresher: Some(Refresher::Uac),
    }
}

fn fields(agreed: SessionExpires) -> Vec<(&'static str, String)> {
    let mut fields = vec![("Session-Expires", agreed.value())];
    if agreed.refresher == Some(Refresher::Uac) {
        fields.push(("Require", "timer".to_owned()));
    }
    fields
}

fn takes_timers(message: &Message) -> bool {
    let mut tags = message.list(HeaderName::Supported);
    tags.any(|tag| tag.eq_ignore_ascii_case(b"timer"))
}

impl LiveCall {
    /// Refreshes by UPDATE, or by a re-INVITE with the current offer. Returns whether the request was sent.
    fn refresh(
        &mut self,
        (method, asked): (RefreshMethod, SessionExpires),
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let (method, offer) = match method {
            RefreshMethod::Update => (Method::Update, None),
            RefreshMethod::Invite => match self.media.session.offer(self.media.local) {
                Ok(offer) => (Method::Invite, Some(offer)),
                // Another offer is pending.
                Err(_) => return false,
            },
        };
        let headers = vec![
            ("Session-Expires".to_owned(), asked.value()),
            ("Supported".to_owned(), "timer".to_owned()),
        ];
        let ask = DialogRequest {
            method,
            headers,
            body: offer.map(|offer| ("application/sdp", Bytes::from(offer))),
        };
        self.ask(ask, endpoint, now)
    }

    fn postpone_refresh(&mut self, now: Instant) {
        if let Some(timer) = &mut self.session.timer {
            timer.postpone(now);
        }
    }

    fn session_is_over(&mut self, now: Instant) {
        self.session.timer = None;
        let expired = Input::HangupRequested(ReasonCode::SessionExpired);
        self.state_machine.handle_input(expired, now);
    }
}

impl Gateway {
    /// Handles an expired session timer.
    pub(crate) fn session_due(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let Some(timer) = call.session.timer.as_mut() else {
            return;
        };
        let asked = timer.asked();
        match timer.handle_timeout(now) {
            None => {}
            Some(SessionDue::Refresh(method)) => {
                let is_sent = call.refresh((method, asked), endpoint, now);
                if !is_sent {
                    call.postpone_refresh(now);
                }
            }
            Some(SessionDue::Expired) => call.session_is_over(now),
        }
    }

    /// Handles the response to our refresh. A refusal leaves the session as it is, and the timer decides on the next
    /// one.
    pub(crate) fn refreshed(
        &mut self,
        slot: Slot,
        method: Method<'static>,
        answer: &Message,
        now: Instant,
    ) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let is_taken = (200..300).contains(&answer.status());
        if method == Method::Invite {
            let taken = match is_taken {
                true => {
                    let description = answer.session_description().unwrap_or_default();
                    call.media.session.take_answer(&description).ok()
                }
                false => None,
            };
            match taken {
                Some(stream) => self.services.apply_stream(call, stream),
                None => call.media.session.withdraw(),
            }
            if self.services.resume_answered(call, answer, now) {
                return;
            }
        }
        let is_caller = call.dialog().is_some_and(|dialog| dialog.is_caller());
        let Some(timer) = &mut call.session.timer else {
            return;
        };
        if is_taken {
            call.session.timer = timer.refreshed(answer, now);
        } else if timer.refused(answer, (is_caller, rand::random()), now) {
            call.session_is_over(now);
        }
    }

    /// Our refresh got no response: the peer is gone (RFC 4028 §10), or only the connection to it has failed.
    pub(crate) fn refresh_failed(
        &mut self,
        slot: Slot,
        method: Method<'static>,
        failure: Failure,
        now: Instant,
    ) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        if method == Method::Invite {
            call.media.session.withdraw();
            call.failover.reinvite_failed(now);
        }
        match failure {
            Failure::Timeout => {
                let timer = call.session.timer.as_ref();
                if timer.is_some_and(SessionTimer::is_refreshing) {
                    call.session_is_over(now);
                }
            }
            Failure::Unreachable | Failure::Untrusted | Failure::Handshake => {
                call.postpone_refresh(now);
            }
        }
    }
}
