use std::fmt::Write as _;
use std::net::SocketAddr;
use std::time::SystemTime;

use bytes::Bytes;
use serde_json::Value;
use tandem_sip_proto::{HeaderName, Limits, Message, Method};

use super::message::{Trace, TracedMessage, text};

/// Columns between two lifelines.
const SPAN: usize = 40;
/// Maximum length of the label on an arrow.
const MAX_LABEL: usize = SPAN - 6;
/// Columns before the first lifeline, for the time.
const MARGIN: usize = 11;
/// Maximum length of a note.
const MAX_NOTE: usize = 160;

/// Draws the ladder diagram: Tandem on the left, a lifeline for each peer, oldest message first.
pub(super) fn draw(trace: &Trace) -> String {
    let mut peers: Vec<SocketAddr> = Vec::new();
    for entry in &trace.messages {
        if !peers.contains(&entry.peer) {
            peers.push(entry.peer);
        }
    }
    let mut ladder = Ladder {
        began: trace.began(),
        lifelines: peers.len(),
        out: head(trace),
    };
    ladder.titles(trace, &peers);
    let mut facts = trace.facts.iter().peekable();
    for (number, entry) in trace.messages.iter().enumerate() {
        while let Some((_, at, fact)) = facts.next_if(|(behind, ..)| *behind <= number) {
            ladder.note(Some(*at), &media(fact));
        }
        ladder.arrow(entry, &peers);
        for note in notes(entry) {
            ladder.note(None, &note);
        }
    }
    for (_, at, fact) in facts {
        ladder.note(Some(*at), &media(fact));
    }
    ladder.out.push_str(&tail(trace));
    ladder.out
}

/// Prints every message in full, with the media events in between.
pub(super) fn full_text(trace: &Trace) -> String {
    let mut out = head(trace);
    let began = trace.began();
    let mut facts = trace.facts.iter().peekable();
    let fact_line = |out: &mut String, at: SystemTime, fact: &Value| {
        line(
            out,
            format_args!("── {} {}\n", offset(began, at), media(fact)),
        );
    };
    for (number, entry) in trace.messages.iter().enumerate() {
        while let Some((_, at, fact)) = facts.next_if(|(behind, ..)| *behind <= number) {
            fact_line(&mut out, *at, fact);
        }
        let (source, destination) = entry.endpoints();
        let again = if entry.is_retransmission {
            ", again"
        } else {
            ""
        };
        let (at, transport) = (offset(began, entry.at), entry.transport.as_str());
        line(
            &mut out,
            format_args!("── {at} {transport} {source} → {destination}{again}\n"),
        );
        let text = String::from_utf8_lossy(&entry.octets).replace("\r\n", "\n");
        let is_drawn = |letter: char| letter.is_control() && !matches!(letter, '\n' | '\t');
        out.push_str(&text.replace(is_drawn, "·"));
        out.push('\n');
    }
    for (_, at, fact) in facts {
        fact_line(&mut out, *at, fact);
    }
    out.push_str(&tail(trace));
    out
}

struct Ladder {
    began: SystemTime,
    lifelines: usize,
    out: String,
}

impl Ladder {
    fn titles(&mut self, trace: &Trace, peers: &[SocketAddr]) {
        let mut titles = format!("{:MARGIN$}{:<width$}", "", "Tandem", width = SPAN + 1);
        for peer in peers {
            let transport = trace.messages.iter().find(|entry| entry.peer == *peer);
            let transport = transport.map_or("", |entry| entry.transport.as_str());
            let title = format!("{peer} {transport}");
            line(
                &mut titles,
                format_args!("{title:<width$}", width = SPAN + 1),
            );
        }
        self.out.push_str(titles.trim_end());
        self.out.push('\n');
    }

    fn arrow(&mut self, entry: &TracedMessage, peers: &[SocketAddr]) {
        let column = peers.iter().position(|peer| *peer == entry.peer);
        let column = column.unwrap_or_default();
        let label = cut(&label(entry), MAX_LABEL);
        let width = SPAN * (column + 1) + column;
        let left = (width - 1 - label.chars().count() - 2) / 2;
        let right = width - 1 - label.chars().count() - 2 - left;
        let (left, right) = ("─".repeat(left), "─".repeat(right));
        let drawn = match entry.is_sent {
            true => format!("{left} {label} {right}►"),
            false => format!("◄{left} {label} {right}"),
        };
        let behind = format!("{:SPAN$}│", "").repeat(self.lifelines - column - 1);
        let at = offset(self.began, entry.at);
        line(&mut self.out, format_args!("{at:>10} │{drawn}│{behind}\n"));
    }

    fn note(&mut self, at: Option<SystemTime>, note: &str) {
        let at = at.map(|at| offset(self.began, at)).unwrap_or_default();
        let note = cut(note, MAX_NOTE);
        line(&mut self.out, format_args!("{at:>10} │ · {note}\n"));
    }
}

/// Renders the parties of the call, the verdict, the Call-ID and the start time.
fn head(trace: &Trace) -> String {
    let call = &trace.call;
    let mut out = String::new();
    if call.is_object() {
        let line_of = [
            text(call, "call_id"),
            text(call, "direction"),
            text(call, "from"),
            "→",
            text(call, "to"),
        ];
        line(&mut out, format_args!("{}\n", line_of.join(" ")));
        let found = [
            ("verdict", "verdict"),
            ("trunk", "trunk_id"),
            ("rule", "rule_id"),
            ("room", "room_name"),
            ("as", "participant_identity"),
        ];
        let found = found.map(|(word, key)| (word, text(call, key)));
        let found = found.iter().filter(|(_, value)| !value.is_empty());
        let found: Vec<_> = found
            .map(|(word, value)| format!("{word} {value}"))
            .collect();
        line(&mut out, format_args!("{}\n", plain(&found.join(", "))));
    }
    let (id, node) = (plain(&trace.sip_call_id), &trace.node);
    line(&mut out, format_args!("Call-ID {id}, at node {node}\n"));
    if call.is_object() {
        line(
            &mut out,
            format_args!("began {}\n", text(call, "started_at")),
        );
    }
    out.push('\n');
    out
}

/// Renders the number of dropped entries, and why the call ended.
fn tail(trace: &Trace) -> String {
    let mut out = String::new();
    if trace.left_out > 0 {
        let text = "later entries were not recorded: raise capture.call_messages or capture.call_bytes to see them";
        line(&mut out, format_args!("\n{} {text}\n", trace.left_out));
    }
    let reason = text(&trace.call, "reason");
    if !reason.is_empty() {
        let status = trace.call.get("final_status").and_then(Value::as_u64);
        let status = status.filter(|status| *status > 0);
        let status = status.map_or_else(String::new, |status| format!(" ({status})"));
        let (cause, remedy) = (text(&trace.call, "cause"), text(&trace.call, "remedy"));
        line(
            &mut out,
            format_args!("\nended: {reason}{status}: {cause}\n"),
        );
        if !remedy.is_empty() {
            line(&mut out, format_args!("       {remedy}\n"));
        }
    }
    out
}

fn parsed(entry: &TracedMessage) -> Option<Message> {
    let limits = Limits {
        header_octets: entry.octets.len().max(1),
        body_octets: entry.octets.len().max(1),
        ..Limits::default()
    };
    match Message::parse(Bytes::copy_from_slice(&entry.octets), &limits) {
        Ok(message) => Some(message),
        Err(malformed) => malformed.message.map(|message| *message),
    }
}

/// Returns the label of an arrow: method or status, and marks for SDP and retransmissions.
fn label(entry: &TracedMessage) -> String {
    let Some(message) = parsed(entry) else {
        return "not SIP".to_owned();
    };
    let method = String::from_utf8_lossy(message.method().as_bytes()).into_owned();
    let mut label = match message.is_request() {
        true => method,
        false => {
            let reason = String::from_utf8_lossy(message.reason());
            format!("{} {reason} ({method})", message.status())
        }
    };
    let kind = message.header(HeaderName::ContentType).unwrap_or_default();
    if !message.body().is_empty() && kind.eq_ignore_ascii_case(b"application/sdp") {
        label.push_str(" +SDP");
    }
    if entry.is_retransmission {
        label.push_str(", again");
    }
    plain(&label)
}

/// Returns the headers that explain a message or name a transfer target, and the first line of a NOTIFY's body.
fn notes(entry: &TracedMessage) -> Vec<String> {
    let Some(message) = parsed(entry).filter(|_| !entry.is_retransmission) else {
        return Vec::new();
    };
    let mut notes = Vec::new();
    for name in ["Reason", "Warning", "Refer-To", "Retry-After"] {
        if let Some(value) = message.header_by_text(name.as_bytes()) {
            notes.push(format!("{name}: {}", String::from_utf8_lossy(value)));
        }
    }
    if message.is_request() && message.method() == Method::Notify {
        let first_line = message.body().split(|octet| *octet == b'\n').next();
        let first_line = String::from_utf8_lossy(first_line.unwrap_or_default());
        notes.push(first_line.trim().to_owned());
    }
    notes.into_iter().map(|note| plain(&note)).collect()
}

/// Describes a media event.
fn media(fact: &Value) -> String {
    let word = |key| text(fact, key);
    match word("kind") {
        "agreed" => {
            let srtp = fact.get("is_encrypted").and_then(Value::as_bool);
            let kind = if srtp == Some(true) { "SRTP" } else { "RTP" };
            let (codec, local, remote) = (word("codec"), word("local"), word("remote"));
            format!("{kind} {codec} {local} ↔ {remote}, {}", word("direction"))
        }
        "latched" => format!("RTP arrives from {}", word("remote")),
        "withheld" => format!("RTP is not sent to {}: {}", word("remote"), word("reason")),
        "foreign" => format!(
            "RTP from unknown source {}: {}",
            word("remote"),
            word("reason")
        ),
        "key" => "a key was dialled".to_owned(),
        "closed" => closed(fact.get("numbers").unwrap_or(&Value::Null)),
        "after-end" => {
            let numbers = fact.get("numbers").unwrap_or(&Value::Null);
            let packets = text(numbers, "packets_after_end");
            let (source, reason) = (word("remote"), word("reason"));
            format!("{packets} RTP packets arrived from {source} after the end: {reason}")
        }
        other => other.to_owned(),
    }
}

fn closed(numbers: &Value) -> String {
    let number = |key: &str| {
        let number = text(numbers, key);
        if number.is_empty() { "0" } else { number }.to_owned()
    };
    let float = |key: &str| numbers.get(key).and_then(Value::as_f64).unwrap_or_default();
    let (received, sent) = (number("packets_received"), number("packets_sent"));
    let lost = number("packets_lost");
    let mut out = format!("RTP ended: {received} packets received, {lost} lost, {sent} sent");
    if float("mos") > 0.0 {
        let (jitter, mos) = (float("jitter_ms"), float("mos"));
        line(
            &mut out,
            format_args!("; jitter {jitter:.1} ms, MOS {mos:.1}"),
        );
    }
    out
}

fn offset(began: SystemTime, at: SystemTime) -> String {
    let since = at.duration_since(began).unwrap_or_default();
    format!("{:.3}", since.as_secs_f64())
}

/// Replaces control characters, so that a peer's text cannot manipulate the terminal.
fn plain(text: &str) -> String {
    text.replace(char::is_control, " ")
}

fn cut(text: &str, most: usize) -> String {
    if text.chars().count() <= most {
        return text.to_owned();
    }
    let start: String = text.chars().take(most - 1).collect();
    format!("{start}…")
}

fn line(out: &mut String, text: std::fmt::Arguments<'_>) {
    out.write_fmt(text).expect("a String takes every text");
}
