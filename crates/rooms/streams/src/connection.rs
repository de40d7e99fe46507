//! Moves messages between a WebSocket and its protocol, and notices a bot that fails.
//!
//! The *bot* is the server at the other end of the WebSocket. The *protocol* has the queues for both directions, which other
//! threads use too.

use std::future::poll_fn;
use std::ops::ControlFlow::{self, Break, Continue};
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use futures::{SinkExt as _, StreamExt as _};
use tandem_model::ReasonCode;
use tandem_stream_proto::{ProtocolError, Watchdog};
use tokio::time::{Instant, Interval, MissedTickBehavior, interval_at, timeout};
use tokio_tungstenite::tungstenite::protocol::CloseFrame;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;
use tokio_tungstenite::tungstenite::{self, Message};

use crate::Socket;

/// How long a bot may take to read the last messages, and to confirm the end.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

/// The most invalid messages in a row. As at Twilio, each is dropped. But a bot that sends nothing else has the wrong format, and its
/// caller would hear silence without end.
const MAX_BAD_MESSAGES: u8 = 10;

/// The meaning of the messages on a [`Connection`].
pub(crate) trait Protocol {
    /// The close code for a bot whose messages are invalid.
    const BAD_MESSAGE_CODE: CloseCode = CloseCode::Policy;

    /// Asks for a wake-up when [`Self::poll_message`] or [`Self::may_read`] has a new result.
    fn register(&self, waker: &Waker);

    /// Whether there is room for another message of the bot.
    fn may_read(&self) -> bool {
        true
    }

    fn handle_text(&self, text: &str) -> Result<Received, ProtocolError>;

    fn handle_binary(&self, octets: &[u8]) -> Result<Received, ProtocolError>;

    /// The next message for the bot.
    fn poll_message(&self) -> Option<tandem_stream_proto::Message>;

    /// Whether too many messages wait for the bot.
    fn has_overflowed(&self) -> bool;
}

/// The effect of a message on its connection.
#[derive(Clone, Copy)]
pub(crate) enum Received {
    /// It shows that the bot uses the right protocol.
    Content,
    Other,
    /// The bot has finished, and may leave in any way. It still gets messages until then.
    Last,
    /// The bot has finished, and asks for the socket to be closed.
    Disconnect,
}

/// The WebSocket of one bot.
pub(crate) struct Connection<P> {
    socket: Socket,
    protocol: P,
    /// Whether [`Received::Last`] has come.
    has_finished: bool,
    watchdog: Watchdog,
    ticks: Interval,
    is_ping_due: bool,
    writing: Writing,
    /// The invalid messages since the last [`Received::Content`].
    bad_messages: u8,
    /// Is called for the first invalid message.
    on_bad_message: Option<Box<dyn FnOnce(ProtocolError) + Send + Sync>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Writing {
    Idle,
    Unflushed,
    /// Reading goes on: a bot that closes at once after its last message resets the connection, but has finished.
    Failed,
}

/// Why a bot's side of a stream has ended.
#[derive(Debug, thiserror::Error)]
pub(crate) enum BotEnd {
    #[error("the bot has finished")]
    Finished,
    #[error(transparent)]
    ProtocolError(ProtocolError),
    #[error("a message is longer than 2 MiB, or is no valid UTF-8")]
    BadFrame,
    #[error("the bot has closed the socket with the code {}", .0.code)]
    Closed(CloseFrame),
    #[error("the connection has ended without a close frame")]
    Lost,
}

impl<P: Protocol> Connection<P> {
    pub(crate) fn new(
        socket: Socket,
        protocol: P,
        stall_timeout: Duration,
        on_bad_message: impl FnOnce(ProtocolError) + Send + Sync + 'static,
    ) -> Self {
        let mut ticks = interval_at(Instant::now() + Watchdog::TICK, Watchdog::TICK);
        // After a pause of this process, a burst of ticks would blame the bot.
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        Self {
            socket,
            protocol,
            has_finished: false,
            watchdog: Watchdog::new(stall_timeout),
            ticks,
            is_ping_due: false,
            writing: Writing::Idle,
            bad_messages: 0,
            on_bad_message: Some(Box::new(on_bad_message)),
        }
    }

    /// Reads and writes until the bot ends the stream, or fails. May be cancelled and called again.
    pub(crate) async fn exchange(&mut self) -> BotEnd {
        poll_fn(|cx| match self.advance(cx) {
            Break(_) if self.has_finished => Poll::Ready(BotEnd::Finished),
            Break(end) => Poll::Ready(end),
            Continue(()) => Poll::Pending,
        })
        .await
    }

    /// Writes the last messages, and closes the socket. The close frame names the reason of a failure.
    pub(crate) async fn close(mut self, failure: Option<ReasonCode>) {
        let frame = CloseFrame {
            code: match failure {
                None => CloseCode::Normal,
                Some(ReasonCode::StreamBadMessage) => P::BAD_MESSAGE_CODE,
                Some(_) => CloseCode::Policy,
            },
            reason: failure.map_or("", ReasonCode::code).into(),
        };
        let closing = async {
            // These fail if the bot has closed first. Reading then sends the confirmation.
            let _ = poll_fn(|cx| self.poll_write(cx)).await;
            let _ = self.socket.close(Some(frame)).await;
            // Unread data would turn the end into a TCP reset, which may discard `stop` at the bot.
            while let Some(Ok(_)) = self.socket.next().await {}
        };
        // The stream has ended either way.
        let _ = timeout(CLOSE_TIMEOUT, closing).await;
    }

    /// Neither direction waits for the other: a bot may read nothing until its own long message is written.
    fn advance(&mut self, cx: &mut Context<'_>) -> ControlFlow<BotEnd> {
        self.protocol.register(cx.waker());
        while self.ticks.poll_tick(cx).is_ready() {
            self.tick()?;
        }
        while self.watchdog.may_read()
            && self.protocol.may_read()
            && let Poll::Ready(read) = self.socket.poll_next_unpin(cx)
        {
            match read {
                Some(Ok(message)) => self.receive(message)?,
                Some(Err(error)) => return Break(BotEnd::from(&error)),
                None => return Break(BotEnd::Lost),
            }
        }
        if self.writing != Writing::Failed && matches!(self.poll_write(cx), Poll::Ready(Err(_))) {
            self.writing = Writing::Failed;
        }
        Continue(())
    }

    fn tick(&mut self) -> ControlFlow<BotEnd> {
        if self.protocol.has_overflowed() {
            return Break(BotEnd::ProtocolError(ProtocolError::Stalled));
        }
        match self.watchdog.handle_tick() {
            Ok(is_due) => self.is_ping_due |= is_due,
            Err(fault) => return Break(BotEnd::ProtocolError(fault)),
        }
        Continue(())
    }

    fn receive(&mut self, message: Message) -> ControlFlow<BotEnd> {
        self.watchdog.count_message(message.len());
        match message {
            Message::Text(text) => self.follow(self.protocol.handle_text(&text)),
            Message::Binary(octets) => self.follow(self.protocol.handle_binary(&octets)),
            Message::Close(Some(frame)) if frame.code != CloseCode::Normal => {
                Break(BotEnd::Closed(frame))
            }
            Message::Close(_) => Break(BotEnd::Finished),
            Message::Pong(_) => {
                self.watchdog.handle_pong();
                Continue(())
            }
            // The library answers pings.
            Message::Ping(_) | Message::Frame(_) => Continue(()),
        }
    }

    fn follow(&mut self, received: Result<Received, ProtocolError>) -> ControlFlow<BotEnd> {
        match received {
            Ok(Received::Content) => self.bad_messages = 0,
            Ok(Received::Other) => {}
            Ok(Received::Last) => self.has_finished = true,
            Ok(Received::Disconnect) => return Break(BotEnd::Finished),
            Err(fault) if fault.reason() == ReasonCode::StreamBadMessage => {
                return self.drop_message(fault);
            }
            Err(fault) => return Break(BotEnd::ProtocolError(fault)),
        }
        Continue(())
    }

    fn drop_message(&mut self, fault: ProtocolError) -> ControlFlow<BotEnd> {
        self.bad_messages += 1;
        if self.bad_messages == MAX_BAD_MESSAGES {
            return Break(BotEnd::ProtocolError(fault));
        }
        if let Some(report) = self.on_bad_message.take() {
            report(fault);
        }
        Continue(())
    }

    /// Ready when all messages are in the kernel.
    fn poll_write(&mut self, cx: &mut Context<'_>) -> Poll<tungstenite::Result<()>> {
        loop {
            ready!(self.socket.poll_ready_unpin(cx))?;
            let Some(message) = self.next_message() else {
                break;
            };
            self.writing = Writing::Unflushed;
            self.socket.start_send_unpin(message)?;
        }
        if self.writing == Writing::Unflushed {
            ready!(self.socket.poll_flush_unpin(cx))?;
            self.writing = Writing::Idle;
        }
        Poll::Ready(Ok(()))
    }

    fn next_message(&mut self) -> Option<Message> {
        if std::mem::take(&mut self.is_ping_due) {
            return Some(Message::Ping(Vec::new().into()));
        }
        Some(match self.protocol.poll_message()? {
            tandem_stream_proto::Message::Text(text) => Message::text(text),
            tandem_stream_proto::Message::Binary(octets) => Message::binary(octets),
        })
    }
}

impl BotEnd {
    /// Whether the speech that has arrived is still played. A handler of FastAPI that returns after its goodbye sends no close frame.
    pub(crate) fn keeps_speech(&self) -> bool {
        matches!(self, Self::Finished | Self::Closed(_) | Self::Lost)
    }

    pub(crate) fn without_close_reason(mut self) -> Self {
        if let Self::Closed(frame) = &mut self {
            frame.reason = "".into();
        }
        self
    }

    /// `None` if the bot has finished.
    pub(crate) fn failure(&self) -> Option<ReasonCode> {
        match self {
            Self::Finished => None,
            Self::ProtocolError(fault) => Some(fault.reason()),
            Self::BadFrame => Some(ReasonCode::StreamBadMessage),
            Self::Closed(_) | Self::Lost => Some(ReasonCode::StreamLost),
        }
    }
}

impl From<&tungstenite::Error> for BotEnd {
    fn from(error: &tungstenite::Error) -> Self {
        if matches!(
            error,
            tungstenite::Error::Capacity(_) | tungstenite::Error::Utf8(_)
        ) {
            Self::BadFrame
        } else {
            Self::Lost
        }
    }
}
