//! An HTTP endpoint that receives webhooks.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU16, Ordering};
use std::sync::mpsc::{Receiver as EventReceiver, SyncSender, sync_channel};
use std::thread::{JoinHandle, spawn};

use serde_json::Value;
use tandem_test_kit::TIMEOUT;

/// More events than any test causes.
const MAX_EVENTS: usize = 1_000;

/// Records every request, and by default accepts it.
pub(crate) struct Receiver {
    address: SocketAddr,
    /// Each with the status of its answer.
    events: EventReceiver<(Value, u16)>,
    status: Arc<AtomicU16>,
    is_over: Arc<AtomicBool>,
    listening: Option<JoinHandle<()>>,
}

impl Receiver {
    pub(crate) fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = listener.local_addr().expect("bound");
        let (sender, events) = sync_channel(MAX_EVENTS);
        let is_over = Arc::new(AtomicBool::new(false));
        let over = Arc::clone(&is_over);
        let status = Arc::new(AtomicU16::new(204));
        let shared_status = Arc::clone(&status);
        let listening = spawn(move || {
            let mut connections = Vec::new();
            for stream in listener.incoming() {
                if over.load(Ordering::Relaxed) {
                    break;
                }
                let (stream, sender) = (stream.expect("a connection"), sender.clone());
                let status = Arc::clone(&shared_status);
                connections.push(spawn(move || take(&stream, &sender, &status)));
            }
        });
        Self {
            address,
            events,
            status,
            is_over,
            listening: Some(listening),
        }
    }

    pub(crate) fn url(&self) -> String {
        format!("http://{}/hook", self.address)
    }

    pub(crate) fn answer_with(&self, status: u16) {
        self.status.store(status, Ordering::Relaxed);
    }

    /// Waits for the next event.
    pub(crate) fn next(&self) -> Value {
        self.events
            .recv_timeout(TIMEOUT)
            .expect("an event in time")
            .0
    }

    /// Waits for the next event that got a 2xx.
    pub(crate) fn next_accepted(&self) -> Value {
        loop {
            let (event, status) = self.events.recv_timeout(TIMEOUT).expect("an event in time");
            if status < 300 {
                return event;
            }
        }
    }
}

impl Drop for Receiver {
    fn drop(&mut self) {
        self.is_over.store(true, Ordering::Relaxed);
        // The thread checks the flag only after a connection.
        let _ = TcpStream::connect(self.address);
        if let Some(listening) = self.listening.take() {
            let _ = listening.join();
        }
    }
}

/// Reads the requests of one connection until it closes.
fn take(stream: &TcpStream, sender: &SyncSender<(Value, u16)>, status: &AtomicU16) {
    let mut reader = BufReader::new(stream);
    loop {
        let mut length = 0;
        loop {
            let mut line = String::new();
            if reader.read_line(&mut line).unwrap_or_default() == 0 {
                return;
            }
            let line = line.trim_end().to_lowercase();
            if line.is_empty() {
                break;
            }
            if let Some(value) = line.strip_prefix("content-length: ") {
                length = value.parse().expect("a length");
            }
        }
        let mut body = vec![0; length];
        if reader.read_exact(&mut body).is_err() {
            return;
        }
        let event = serde_json::from_slice(&body).expect("JSON");
        let status = status.load(Ordering::Relaxed);
        let answer = format!("HTTP/1.1 {status} Test\r\nContent-Length: 0\r\n\r\n");
        // The test may have ended.
        let _ = sender.try_send((event, status));
        if reader.get_mut().write_all(answer.as_bytes()).is_err() {
            return;
        }
    }
}
