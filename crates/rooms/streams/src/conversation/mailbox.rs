//! The queues between a conversation's socket and its call.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::task::Waker;
use std::time::Instant;

use futures::task::AtomicWaker;
use tandem_stream_proto::{Message, ProtocolError};
use tandem_tasks::lock;
use tandem_twiml::{
    ConversationBudget, ConversationCommand, ConversationEvent, ConversationReport, InvalidCommand,
};
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;

use crate::connection::{Protocol, Received};

/// The most events that wait for the call. Further messages wait in the socket.
const MAX_EVENTS: usize = 32;
/// The most messages that wait for an application. It then counts as stalled.
const MAX_REPORTS: usize = 256;

pub(super) struct Mailbox {
    events: Mutex<Vec<ConversationEvent>>,
    reports: Mutex<VecDeque<ConversationReport>>,
    budget: Arc<Mutex<ConversationBudget>>,
    /// Whether the application has sent `end`, or has exceeded its budget. The call then gets no further commands.
    is_closed: AtomicBool,
    task: AtomicWaker,
    wake_call: Box<dyn Fn() + Send + Sync>,
}

impl Mailbox {
    pub(super) fn new(
        budget: Arc<Mutex<ConversationBudget>>,
        wake_call: Box<dyn Fn() + Send + Sync>,
    ) -> Self {
        Self {
            events: Mutex::default(),
            reports: Mutex::default(),
            budget,
            is_closed: AtomicBool::new(false),
            task: AtomicWaker::new(),
            wake_call,
        }
    }

    /// Only the first waiting event wakes the call, so a flood of tokens takes one place in the queue of its SIP thread.
    pub(super) fn post(&self, event: ConversationEvent) {
        let mut events = lock(&self.events);
        let is_first = events.is_empty();
        events.push(event);
        drop(events);
        if is_first {
            (self.wake_call)();
        }
    }

    pub(super) fn take_events(&self) -> Vec<ConversationEvent> {
        let events = std::mem::take(&mut *lock(&self.events));
        if events.len() >= MAX_EVENTS {
            self.task.wake();
        }
        events
    }

    pub(super) fn send(&self, report: ConversationReport) {
        let mut reports = lock(&self.reports);
        if reports.len() < MAX_REPORTS {
            reports.push_back(report);
        }
        drop(reports);
        self.task.wake();
    }

    fn reject(&self, rule: InvalidCommand) -> ProtocolError {
        self.send(ConversationReport::invalid(rule));
        ProtocolError::Invalid(rule.0)
    }
}

impl Protocol for Arc<Mailbox> {
    const BAD_MESSAGE_CODE: CloseCode = CloseCode::Invalid;

    fn register(&self, waker: &Waker) {
        self.task.register(waker);
    }

    fn may_read(&self) -> bool {
        lock(&self.events).len() < MAX_EVENTS
    }

    fn handle_text(&self, text: &str) -> Result<Received, ProtocolError> {
        if self.is_closed.load(Ordering::Relaxed) {
            return Ok(Received::Other);
        }
        let command = ConversationCommand::parse(text).map_err(|rule| self.reject(rule))?;
        if !lock(&self.budget).take(&command, Instant::now()) {
            self.is_closed.store(true, Ordering::Relaxed);
            self.post(ConversationEvent::OverBudget);
            return Ok(Received::Other);
        }
        let is_end = matches!(command, ConversationCommand::End(_));
        self.post(ConversationEvent::Command(command));
        if is_end {
            self.is_closed.store(true, Ordering::Relaxed);
            return Ok(Received::Last);
        }
        Ok(Received::Content)
    }

    fn handle_binary(&self, _: &[u8]) -> Result<Received, ProtocolError> {
        Err(self.reject(InvalidCommand::NOT_JSON))
    }

    fn poll_message(&self) -> Option<Message> {
        let report = lock(&self.reports).pop_front()?;
        Some(Message::Text(report.to_json()))
    }

    fn has_overflowed(&self) -> bool {
        lock(&self.reports).len() == MAX_REPORTS
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The events that reach the call if its application sends this message 16 times.
    fn events(message: &str) -> Vec<ConversationEvent> {
        let mailbox = Arc::new(Mailbox::new(Arc::default(), Box::new(|| {})));
        for _ in 0..16 {
            assert!(mailbox.handle_text(message).is_ok());
        }
        mailbox.take_events()
    }

    #[test]
    fn text_beyond_the_budget_never_reaches_the_call() {
        let message = format!(r#"{{"type":"text","token":"{}"}}"#, "b. ".repeat(21_000));
        assert!(matches!(
            events(&message)[..],
            [ConversationEvent::Command(_), ConversationEvent::OverBudget]
        ));
    }

    #[test]
    fn nothing_follows_the_end() {
        assert_eq!(events(r#"{"type":"end"}"#).len(), 1);
    }
}
