//! Session timers (RFC 4028), which end a call whose peer has vanished.

use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_call::Input;
use tandem_model::ReasonCode;
use tandem_sip_proto::session_timer::{
    RefreshMethod, Refresher, SessionAnswer, SessionDue, SessionExpires, SessionTimer,
};
use tandem_sip_proto::{DialogRequest, Failure, HeaderName, Message, Method};

use super::{CallContext, LiveCall};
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

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.timer.as_ref().map(SessionTimer::poll_timeout)
    }

    /// Takes the final response to our refresh. A refusal leaves the session as it is, and the timer decides on the next
    /// refresh. Returns whether the session is over.
    pub(super) fn handle_response(
        &mut self,
        response: &Message,
        is_caller: bool,
        now: Instant,
    ) -> bool {
        let Some(timer) = &mut self.timer else {
            return false;
        };
        if (200..300).contains(&response.status()) {
            self.timer = timer.refreshed(response, now);
            return false;
        }
        timer.refused(response, is_caller, rand::random(), now)
    }

    /// Our refresh got no response: the peer is gone (RFC 4028 §10), or only the connection to it has failed. Returns
    /// whether the session is over.
    pub(super) fn handle_failure(&mut self, failure: Failure, now: Instant) -> bool {
        match failure {
            Failure::Timeout => self.timer.as_ref().is_some_and(SessionTimer::is_refreshing),
            Failure::Unreachable | Failure::Untrusted | Failure::Handshake => {
                self.postpone(now);
                false
            }
        }
    }

    fn postpone(&mut self, now: Instant) {
        if let Some(timer) = &mut self.timer {
            timer.postpone(now);
        }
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

/// Refreshes the session or ends the call, if either is due.
pub(super) fn handle_timeout(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    let Some(timer) = &mut call.session.timer else {
        return;
    };
    let asked = timer.asked();
    match timer.handle_timeout(cx.now) {
        None => {}
        Some(SessionDue::Refresh(method)) => {
            let is_sent = refresh(call, method, asked, cx);
            tracing::debug!(call = %call.id, ?method, is_sent, "a session is due for its refresh");
            if !is_sent {
                call.session.postpone(cx.now);
            }
        }
        Some(SessionDue::Expired) => expire(call, cx.now),
    }
}

/// Ends a call whose session is over.
pub(super) fn expire(call: &mut LiveCall, now: Instant) {
    call.session.timer = None;
    call.handle_input(Input::HangupRequested(ReasonCode::SessionExpired), now);
}

/// Refreshes by UPDATE, or by a re-INVITE with the current offer. Returns whether the request was sent.
fn refresh(
    call: &mut LiveCall,
    method: RefreshMethod,
    asked: SessionExpires,
    cx: &mut CallContext<'_>,
) -> bool {
    let (method, offer) = match method {
        RefreshMethod::Update => (Method::Update, None),
        RefreshMethod::Invite => match call.media.offer() {
            Some(offer) => (Method::Invite, Some(offer)),
            None => return false,
        },
    };
    let request = DialogRequest {
        method,
        headers: vec![
            ("Session-Expires".to_owned(), asked.value()),
            ("Supported".to_owned(), "timer".to_owned()),
        ],
        body: offer.map(|offer| ("application/sdp", Bytes::from(offer))),
    };
    call.ask(request, cx.endpoint, cx.now)
}
