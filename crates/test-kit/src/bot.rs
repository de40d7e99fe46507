//! The WebSocket server of a voice bot, which a test drives by hand.

use std::io::ErrorKind;
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use socket2::{SockFilter, SockRef};
use tungstenite::handshake::server::{Request, Response};
use tungstenite::protocol::CloseFrame;
use tungstenite::{Error, Message, WebSocket};

use crate::{TIMEOUT, until, wait_until};

/// The connections that a test may leave untaken.
const MAX_WAITING_STREAMS: usize = 1_024;
/// The pause of a connection's thread while nothing arrives.
const READ_PAUSE: Duration = Duration::from_millis(2);

/// Accepts media streams on the loopback. Its thread ends with the test's process.
///
/// The node needs `127.0.0.0/8` in `webhooks.allowed_networks`.
pub struct Bot {
    url: String,
    streams: Receiver<BotStream>,
}

/// One connection of a [`Bot`]. A thread collects its messages and answers pings. Dropping it ends the connection without a
/// close frame, as a crash does.
pub struct BotStream {
    handshake: Request,
    state: Arc<Mutex<State>>,
}

struct State {
    socket: WebSocket<TcpStream>,
    is_reading: bool,
    texts: Vec<Value>,
    binaries: Vec<Vec<u8>>,
    /// The code of the node's close frame.
    close_code: Option<u16>,
}

impl Bot {
    /// Listens on a free port.
    pub fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let url = format!("ws://{}/ws", listener.local_addr().expect("an address"));
        let (sender, streams) = sync_channel(MAX_WAITING_STREAMS);
        std::thread::spawn(move || accept_all(&listener, &sender));
        Self { url, streams }
    }

    /// Returns its URL. Any other path is served too.
    pub fn url(&self) -> &str {
        &self.url
    }

    /// Waits for the next connection.
    #[track_caller]
    pub fn stream(&self) -> BotStream {
        self.streams
            .recv_timeout(TIMEOUT)
            .expect("a stream connects")
    }
}

impl BotStream {
    /// Returns the request of the handshake.
    pub fn handshake(&self) -> &Request {
        &self.handshake
    }

    /// Returns all text messages so far.
    pub fn texts(&self) -> Vec<Value> {
        self.state().texts.clone()
    }

    /// Returns all binary messages so far.
    pub fn binaries(&self) -> Vec<Vec<u8>> {
        self.state().binaries.clone()
    }

    /// Returns the messages so far whose `event`, or whose `type` in jambonz's form, is `name`.
    pub fn events(&self, name: &str) -> Vec<Value> {
        let state = self.state();
        let named = state
            .texts
            .iter()
            .filter(|text| text["event"] == name || text["type"] == name);
        named.cloned().collect()
    }

    /// Waits until [`Self::events`] has a message, and returns the first.
    #[track_caller]
    pub fn expect(&self, name: &str) -> Value {
        until(name, || self.events(name).into_iter().next())
    }

    /// Returns the µ-law of all `media` messages so far of the track `inbound` or `outbound`.
    pub fn audio(&self, track: &str) -> Vec<u8> {
        let mut audio = Vec::new();
        for message in self.events("media") {
            if message["media"]["track"] == track {
                let payload = message["media"]["payload"].as_str().expect("a payload");
                STANDARD.decode_vec(payload, &mut audio).expect("Base64");
            }
        }
        audio
    }

    /// Waits for the node's close frame, and returns its code.
    #[track_caller]
    pub fn expect_close(&self) -> u16 {
        until("the node closes the stream", || self.state().close_code)
    }

    /// Sends any text. Like all sending, it ignores a connection that has ended.
    pub fn send_text(&self, text: &str) {
        self.send(Message::text(text));
    }

    /// Sends a JSON message.
    pub fn send_json(&self, message: &Value) {
        self.send_text(&message.to_string());
    }

    /// Sends a binary message.
    pub fn send_binary(&self, octets: &[u8]) {
        self.send(Message::binary(octets.to_vec()));
    }

    /// Sends µ-law in one `media` message.
    pub fn play(&self, audio: &[u8]) {
        let payload = STANDARD.encode(audio);
        self.send_json(&json!({"event": "media", "media": {"payload": payload}}));
    }

    /// Sends a mark in Twilio's form.
    pub fn mark(&self, name: &str) {
        self.send_json(&json!({"event": "mark", "mark": {"name": name}}));
    }

    /// Sends a close frame. The code 1000 is a clean end.
    pub fn close(&self, code: u16) {
        self.send(Message::Close(Some(CloseFrame {
            code: code.into(),
            reason: "".into(),
        })));
    }

    /// Reads nothing from now on, and so answers no ping.
    pub fn stop_reading(&self) {
        self.state().is_reading = false;
    }

    /// Drops all packets of the node from now on, like a host that has lost its power.
    pub fn vanish(&self) {
        // BPF's `ret #0`, which accepts no octet of a packet.
        let drop_all = [SockFilter::new(0x06, 0, 0, 0)];
        let state = self.state();
        let socket = SockRef::from(state.socket.get_ref());
        socket.attach_filter(&drop_all).expect("a filter");
    }

    fn send(&self, message: Message) {
        // The library keeps a message that the socket does not take at once.
        let _ = self.state().socket.write(message);
        wait_until("the node reads", || {
            !self
                .state()
                .socket
                .flush()
                .is_err_and(|error| would_block(&error))
        });
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for BotStream {
    fn drop(&mut self) {
        // The connection may have ended before.
        let _ = self.state().socket.get_ref().shutdown(Shutdown::Both);
    }
}

impl State {
    /// Returns whether the connection is still open.
    fn read_all(&mut self) -> bool {
        while self.is_reading {
            match self.socket.read() {
                Ok(Message::Text(text)) => {
                    self.texts.push(serde_json::from_str(&text).expect("JSON"))
                }
                Ok(Message::Binary(octets)) => self.binaries.push(octets.into()),
                Ok(Message::Close(frame)) => self.close_code = frame.map(|frame| frame.code.into()),
                Ok(Message::Ping(_) | Message::Pong(_) | Message::Frame(_)) => {}
                Err(error) => return would_block(&error),
            }
        }
        false
    }
}

fn accept_all(listener: &TcpListener, streams: &SyncSender<BotStream>) {
    for stream in listener.incoming().flatten().filter_map(accept) {
        let state = Arc::downgrade(&stream.state);
        std::thread::spawn(move || keep_reading(&state));
        if streams.send(stream).is_err() {
            return;
        }
    }
}

#[expect(
    clippy::result_large_err,
    reason = "the library chooses the type of the callback"
)]
fn accept(stream: TcpStream) -> Option<BotStream> {
    let mut handshake = Request::default();
    let keep_request = |request: &Request, response: Response| {
        handshake = request.clone();
        Ok(response)
    };
    let socket = tungstenite::accept_hdr(stream, keep_request).ok()?;
    socket.get_ref().set_nonblocking(true).ok()?;
    socket.get_ref().set_nodelay(true).ok()?;
    let state = State {
        socket,
        is_reading: true,
        texts: Vec::new(),
        binaries: Vec::new(),
        close_code: None,
    };
    Some(BotStream {
        handshake,
        state: Arc::new(Mutex::new(state)),
    })
}

fn keep_reading(state: &Weak<Mutex<State>>) {
    while let Some(state) = state.upgrade()
        && state.lock().is_ok_and(|mut state| state.read_all())
    {
        std::thread::sleep(READ_PAUSE);
    }
}

fn would_block(error: &Error) -> bool {
    matches!(error, Error::Io(error) if error.kind() == ErrorKind::WouldBlock)
}
