//! Opens the signed WebSocket of a stream or a conversation.

use http::{HeaderMap, HeaderValue};
use tandem_model::{CallId, ReasonCode, SocketUrl};
use tandem_signing::{Signer, Unsigned};
use tandem_telemetry::spans;
use tandem_twiml::SIGNATURE_HEADER;
use tokio::time::timeout;
use tracing::field::display;
use tracing::{Instrument as _, debug};

use crate::Socket;
use crate::config::Context;
use crate::connect::{OpenError, connect_with};
use crate::timeline::BotTimeline;

pub(crate) struct Handshake<'a> {
    pub(crate) url: &'a SocketUrl,
    pub(crate) signer: &'a Signer,
    pub(crate) traceparent: Option<&'a str>,
    /// The call and the sid are for the log.
    pub(crate) call: Option<&'a CallId>,
    pub(crate) sid: &'a str,
}

impl Handshake<'_> {
    /// Reports the outcome to the log, the trace and the timeline.
    pub(crate) async fn run(
        &self,
        context: &Context,
        timeline: &mut BotTimeline,
    ) -> Result<Socket, ReasonCode> {
        let call = self.call.map(display);
        debug!(call, stream = %self.sid, url = ?self.url, "a stream connects to its bot");
        let span = spans::bot_connect(self.traceparent);
        let opened = self.open(context).instrument(span.clone()).await;
        let socket = opened.map_err(|error| {
            debug!(call, stream = %self.sid, %error, "the bot of a stream cannot be used");
            spans::failed(&span, error.reason().code());
            timeline.note_open_error(&error);
            error.reason()
        })?;
        timeline.note_connection();
        Ok(socket)
    }

    async fn open(&self, context: &Context) -> Result<Socket, OpenError> {
        let limits = &context.limits;
        let connecting = connect_with(
            &context.http,
            self.url,
            self.signed_headers().await?,
            Some(limits.ack_timeout()),
        );
        // Boxed, because the state of TLS would otherwise stay in the task for the whole call.
        let connected = timeout(limits.connect_timeout, Box::pin(connecting)).await;
        Ok(connected.map_err(|_| OpenError::Late(limits.connect_timeout))??)
    }

    async fn signed_headers(&self) -> Result<HeaderMap, OpenError> {
        let url = Unsigned::Form(self.url.as_str().to_owned());
        let signature = self.signer.sign(&url).await?;
        let mut headers = HeaderMap::new();
        headers.insert(SIGNATURE_HEADER, HeaderValue::try_from(signature)?);
        spans::add_header(&mut headers);
        Ok(headers)
    }
}
