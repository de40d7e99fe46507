//! The queues between a conversation's socket and its call.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};
use std::task::Waker;

use futures::task::AtomicWaker;
use tandem_stream_proto::{Message, ProtocolError};
use tandem_tasks::lock;
use tandem_twiml::{ConversationCommand, ConversationEvent, ConversationReport, InvalidCommand};
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;

use crate::connection::{Protocol, Received};

/// The most events that wait for the call. Further messages wait in the socket.
const MAX_EVENTS: usize = 32;
/// The most messages that wait for an application. It then counts as stalled.
const MAX_REPORTS: usize = 256;

pub(super) struct Mailbox {
    events: Mutex<Vec<ConversationEvent>>,
    reports: Mutex<VecDeque<ConversationReport>>,
    task: AtomicWaker,
    wake_call: Box<dyn Fn() + Send + Sync>,
}

impl Mailbox {
    pub(super) fn new(wake_call: Box<dyn Fn() + Send + Sync>) -> Self {
        Self {
            events: Mutex::default(),
            reports: Mutex::default(),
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
        let command = ConversationCommand::parse(text).map_err(|rule| self.reject(rule))?;
        let is_end = matches!(command, ConversationCommand::End(_));
        self.post(ConversationEvent::Command(command));
        Ok(if is_end {
            Received::Last
        } else {
            Received::Content
        })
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
