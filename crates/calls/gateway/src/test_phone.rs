//! A phone for a first call without equipment: it answers, greets, and returns the caller's voice.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Instant;

use tandem_audio::Prompt;
use tandem_model::MediaConfig;
use tandem_rtp_io::{LegConfig, LegId, Media};
use tandem_rtp_proto::{Signalling, Trust};
use tandem_sip_io::{Config, Listener, SipIo, StartError, TransactionUser};
use tandem_sip_proto::{Endpoint, Event, Flow, Message, Method, Reply, Transport};

use crate::sip::offer;
use crate::slot::Slot;

/// The most calls. A further one takes the media of the oldest.
const MAX_CALLS: usize = 4;
/// The most SIP transactions.
const MAX_TRANSACTIONS: usize = 64;

/// A SIP user agent on the loopback, which the page of `tandem dev` calls like any other phone.
pub struct TestPhone {
    media: Media,
    address: SocketAddr,
    /// By Call-ID, the oldest first.
    calls: VecDeque<(Box<[u8]>, LegId)>,
}

impl TestPhone {
    /// Starts the phone's thread on a free UDP port.
    ///
    /// # Errors
    /// [`StartError`].
    pub fn start(media: Media) -> Result<SipIo<Infallible>, StartError> {
        let listener = Listener {
            transport: Transport::Udp,
            address: (Ipv4Addr::LOCALHOST, 0).into(),
        };
        let mut config = Config::new(vec![listener]);
        config.endpoint.max_transactions = MAX_TRANSACTIONS;
        tandem_sip_io::start(config, |_, listeners| Self {
            media,
            address: listeners[0].address,
            calls: VecDeque::new(),
        })
    }

    /// Opens the media of a call, and returns the answer to its offer.
    fn answer(&mut self, invite: &Message, flow: &Flow) -> Option<String> {
        let mut session = offer::session(&MediaConfig::default(), Transport::Udp);
        let stream = session.take_offer(invite.body()).ok()?;
        let reservation = self
            .media
            .reserve(self.address.ip(), self.address.ip())
            .ok()?;
        let call_id = invite.call_id().ok()?;
        let answer = session.answer(reservation.address())?;
        let config = LegConfig {
            stream: Some(stream),
            signalling: Signalling {
                host: flow.peer.ip(),
                trust: Trust::Confirmed,
            },
            media_timeout: None,
            detects_dtmf: Some(false),
            drops_audio_during_dtmf: false,
            // No call of the gateway has this slot, so it ignores the leg's events.
            cookie: Slot::default().number(),
        };
        let leg = self.media.open(reservation, config);
        self.media.start(leg);
        self.media.play(leg, Prompt::TestCall);
        self.media.echo(leg);
        self.calls.push_back((call_id.into(), leg));
        if self.calls.len() > MAX_CALLS {
            self.close(0);
        }
        Some(answer)
    }

    fn close(&mut self, index: usize) {
        if let Some((_, leg)) = self.calls.remove(index) {
            self.media.close(leg);
        }
    }
}

impl TransactionUser for TestPhone {
    type Command = Infallible;

    fn handle_event(&mut self, event: Event, endpoint: &mut Endpoint, now: Instant) {
        let Event::Request { tx, message, flow } = event else {
            return;
        };
        let call = self
            .calls
            .iter()
            .position(|(id, _)| message.call_id() == Ok(id));
        let contact = format!("<sip:test@{}>", self.address);
        let is_new = message.method() == Method::Invite && call.is_none();
        let answer = is_new.then(|| self.answer(&message, &flow)).flatten();
        let reply = match (&answer, message.method(), call) {
            (Some(answer), ..) => Reply::new(200)
                .header("Contact", &contact)
                .body("application/sdp", answer.as_bytes()),
            (None, Method::Invite, _) => Reply::new(488),
            (None, Method::Bye, Some(index)) => {
                self.close(index);
                Reply::new(200)
            }
            (None, _, Some(_)) => Reply::new(200),
            (None, _, None) => Reply::new(481),
        };
        endpoint.respond(tx, &reply.to_tag("test"), now);
    }

    fn handle_command(&mut self, command: Infallible, _: &mut Endpoint, _: Instant) {
        match command {}
    }

    fn handle_timeout(&mut self, _: &mut Endpoint, _: Instant) {}

    fn poll_timeout(&self) -> Option<Instant> {
        None
    }
}
