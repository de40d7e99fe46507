//! A SIP peer that answers in the background, as a closure decides.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tandem_sip_proto::Message;

use crate::SipSocket;

/// How soon the thread ends after its carrier is dropped.
const POLL_TIME: Duration = Duration::from_millis(50);

/// A socket with a thread, and the state `S` that the thread shares with the test.
pub struct Carrier<S> {
    pub address: SocketAddr,
    state: Arc<Mutex<S>>,
}

impl<S: Send + 'static> Carrier<S> {
    /// `answer` gets each message with its sender, also a retransmission, and returns what to send back.
    pub fn start(state: S, answer: fn(&mut S, &Message, SocketAddr) -> Vec<String>) -> Self {
        let socket = SipSocket::localhost();
        let address = socket.address();
        let state = Arc::new(Mutex::new(state));
        let shared = Arc::downgrade(&state);
        std::thread::spawn(move || {
            loop {
                let received = socket.receive_within(POLL_TIME);
                let Some(state) = shared.upgrade() else {
                    return;
                };
                if let Some((message, from)) = received {
                    let replies = answer(&mut state.lock().expect("no panic"), &message, from);
                    replies.iter().for_each(|reply| socket.send(reply, from));
                }
            }
        });
        Self { address, state }
    }

    pub fn state(&self) -> MutexGuard<'_, S> {
        self.state.lock().expect("no panic")
    }
}
