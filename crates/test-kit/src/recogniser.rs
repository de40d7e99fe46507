//! A stand-in for a server with OpenAI's transcription API, which a test answers by hand.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::Duration;

use serde_json::json;

use crate::{Phone, TIMEOUT, talk, until};

/// The requests that a test may leave untaken.
const MAX_WAITING_REQUESTS: usize = 1_024;
/// The frames of silence after which [`Recogniser::hear`] lets the caller speak again: 3 s.
const FRAMES_BEFORE_REPEAT: usize = 150;
/// The length of the header of a WAV file with linear PCM and no optional chunks.
const WAV_HEADER_LEN: usize = 44;

/// Accepts transcription requests on the loopback. Its thread ends with the test's process.
pub struct Recogniser {
    url: String,
    requests: Receiver<Transcription>,
}

/// One request to a [`Recogniser`]. The node waits while the test keeps it, and loses the connection if the test drops it.
pub struct Transcription {
    connection: TcpStream,
    headers: BTreeMap<String, String>,
    body: Vec<u8>,
}

impl Recogniser {
    /// Listens on a free port.
    pub fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = listener.local_addr().expect("an address");
        let (sender, requests) = sync_channel(MAX_WAITING_REQUESTS);
        std::thread::spawn(move || {
            listener
                .incoming()
                .flatten()
                .filter_map(Transcription::read)
                .try_for_each(|request| sender.send(request).ok())
        });
        Self {
            url: format!("http://{address}/v1/audio/transcriptions"),
            requests,
        }
    }

    /// Returns its URL. Any other path is served too.
    pub fn url(&self) -> &str {
        &self.url
    }

    /// Waits for the next request.
    #[track_caller]
    pub fn request(&self) -> Transcription {
        self.requests
            .recv_timeout(TIMEOUT)
            .expect("a transcription request")
    }

    /// Returns a request that has already arrived.
    pub fn try_request(&self) -> Option<Transcription> {
        self.requests.try_recv().ok()
    }

    /// Lets the caller say a word and stay silent, and returns the resulting request.
    ///
    /// The caller repeats the word after 3 s, because a test cannot see when the node begins to listen.
    #[track_caller]
    pub fn hear(&self, caller: &mut Phone) -> Transcription {
        until("a transcription request", || {
            caller.speak();
            (0..FRAMES_BEFORE_REPEAT).find_map(|_| {
                talk(&mut [&mut *caller], Duration::from_millis(20));
                self.try_request()
            })
        })
    }
}

impl Transcription {
    /// Returns `None` if the node abandons the request.
    fn read(connection: TcpStream) -> Option<Self> {
        let mut reader = BufReader::new(connection);
        let headers: BTreeMap<_, _> = (&mut reader)
            .lines()
            .skip(1)
            .map_while(|line| {
                let line = line.ok()?;
                let (name, value) = line.split_once(": ")?;
                Some((name.to_lowercase(), value.to_owned()))
            })
            .collect();
        let mut body = vec![0; headers.get("content-length")?.parse().ok()?];
        reader.read_exact(&mut body).ok()?;
        Some(Self {
            connection: reader.into_inner(),
            headers,
            body,
        })
    }

    /// Returns the header with this name in lower case.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name).map(String::as_str)
    }

    /// Returns a text field of the form, such as `language`.
    pub fn field(&self, name: &str) -> Option<&str> {
        std::str::from_utf8(self.part(name)?).ok()
    }

    /// Returns the audio file.
    #[track_caller]
    pub fn wav(&self) -> &[u8] {
        self.part("file").expect("a field named file")
    }

    /// Returns the length of the audio.
    #[track_caller]
    pub fn duration(&self) -> Duration {
        let (header, samples) = self.wav().split_at(WAV_HEADER_LEN);
        let octets_per_second = u32::from_le_bytes(header[28..32].try_into().expect("4 octets"));
        Duration::from_secs(samples.len() as u64) / octets_per_second
    }

    /// Answers that the caller has said `text`, with the leading blank that Whisper adds.
    pub fn answer(self, text: &str) {
        self.respond(200, &json!({"text": format!(" {text}")}).to_string());
    }

    /// Sends any response.
    pub fn respond(self, status: u16, body: &str) {
        self.send(status, "Content-Type: application/json", body);
    }

    /// Responds with 429, and asks for a pause.
    pub fn refuse_for(self, pause: Duration) {
        self.send(429, &format!("Retry-After: {}", pause.as_secs()), "");
    }

    fn send(mut self, status: u16, field: &str, body: &str) {
        let response = format!(
            "HTTP/1.1 {status} Test\r\n{field}\r\nContent-Length: {}\r\nConnection: close\r\n\r\n{body}",
            body.len()
        );
        // The node may have abandoned the request.
        let _ = self.connection.write_all(response.as_bytes());
    }

    /// Returns the content of one part of the form (RFC 7578).
    fn part(&self, name: &str) -> Option<&[u8]> {
        let (_, boundary) = self.header("content-type")?.split_once("boundary=")?;
        let (_, rest) = split_once(&self.body, &format!("; name=\"{name}\""))?;
        let (_, rest) = split_once(rest, "\r\n\r\n")?;
        let (content, _) = split_once(rest, &format!("\r\n--{boundary}"))?;
        Some(content)
    }
}

fn split_once<'a>(octets: &'a [u8], separator: &str) -> Option<(&'a [u8], &'a [u8])> {
    let start = octets
        .windows(separator.len())
        .position(|window| window == separator.as_bytes())?;
    Some((&octets[..start], &octets[start + separator.len()..]))
}
