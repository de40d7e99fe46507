//! Renders a trace for people.

use std::net::SocketAddr;
use std::time::SystemTime;

use bytes::Bytes;
use tandem_sip_proto::{HeaderName, Limits, Message, Method};
use tandem_wire::admin::{Media, MediaFact};

use super::message::{MediaEvent, Trace, TracedMessage};
use super::timeline;
use crate::output::table::plain;

/// Columns between two lifelines.
const SPAN: usize = 40;
/// Maximum length of the label on an arrow.
const MAX_LABEL_LEN: usize = SPAN - 6;
/// Columns before the first lifeline, for the time.
const MARGIN: usize = 11;
/// Maximum length of a note.
const MAX_NOTE_LEN: usize = 160;
/// The most lines of a document under the ladder: enough for a menu, but not for a whole error page.
const MAX_DOCUMENT_LINES: usize = 20;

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
    let mut events = trace.media_events.iter().peekable();
    for (number, entry) in trace.messages.iter().enumerate() {
        while let Some(event) = events.next_if(|event| event.messages_before <= number) {
            ladder.note(Some(event.at), &media(&event.fact));
        }
        ladder.arrow(entry, &peers);
        for note in notes(entry) {
            ladder.note(None, &note);
        }
    }
    for event in events {
        ladder.note(Some(event.at), &media(&event.fact));
    }
    ladder.out.push_str(&application(trace, MAX_DOCUMENT_LINES));
    ladder.out.push_str(&tail(trace));
    ladder.out
}

/// Prints every message in full, with the media events in between.
pub(super) fn full_text(trace: &Trace) -> String {
    let mut out = head(trace);
    let began = trace.began();
    let mut events = trace.media_events.iter().peekable();
    let event_line = |out: &mut String, event: &MediaEvent| {
        out.push_str(&format!(
            "── {} {}\n",
            offset(began, event.at),
            media(&event.fact)
        ));
    };
    for (number, entry) in trace.messages.iter().enumerate() {
        while let Some(event) = events.next_if(|event| event.messages_before <= number) {
            event_line(&mut out, event);
        }
        let (source, destination) = entry.endpoints();
        let again = if entry.is_retransmission {
            ", again"
        } else {
            ""
        };
        let at = offset(began, entry.at);
        let transport = entry.transport.as_str();
        out.push_str(&format!(
            "── {at} {transport} {source} → {destination}{again}\n"
        ));
        let text = String::from_utf8_lossy(&entry.octets).replace("\r\n", "\n");
        out.push_str(&text);
        out.push('\n');
    }
    for event in events {
        event_line(&mut out, event);
    }
    out.push_str(&application(trace, usize::MAX));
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
            let transport = trace
                .messages
                .iter()
                .find(|entry| entry.peer == *peer)
                .map_or("", |entry| entry.transport.as_str());
            let title = format!("{peer} {transport}");
            titles.push_str(&format!("{title:<width$}", width = SPAN + 1));
        }
        self.out.push_str(titles.trim_end());
        self.out.push('\n');
    }

    fn arrow(&mut self, entry: &TracedMessage, peers: &[SocketAddr]) {
        let column = peers
            .iter()
            .position(|peer| *peer == entry.peer)
            .unwrap_or_default();
        let label = cut(&label(entry), MAX_LABEL_LEN);
        // The arrow also crosses the lifelines of earlier peers, which take one column each.
        let width = SPAN * (column + 1) + column;
        // The arrowhead takes one column, and the spaces around the label two.
        let left = (width - 1 - label.chars().count() - 2) / 2;
        let right = width - 1 - label.chars().count() - 2 - left;
        let shaft = format!("{} {label} {}", "─".repeat(left), "─".repeat(right));
        let drawn = if entry.is_sent {
            format!("{shaft}►")
        } else {
            format!("◄{shaft}")
        };
        let behind = format!("{:SPAN$}│", "").repeat(self.lifelines - column - 1);
        let at = offset(self.began, entry.at);
        self.out.push_str(&format!("{at:>10} │{drawn}│{behind}\n"));
    }

    fn note(&mut self, at: Option<SystemTime>, note: &str) {
        let at = at.map(|at| offset(self.began, at)).unwrap_or_default();
        let note = cut(note, MAX_NOTE_LEN);
        self.out.push_str(&format!("{at:>10} │ · {note}\n"));
    }
}

/// Renders the parties of the call, the verdict, the Call-ID and the start time.
fn head(trace: &Trace) -> String {
    let mut out = String::new();
    if let Some(call) = &trace.call {
        out += &format!(
            "{} {} {} → {}\n",
            call.call_id,
            call.direction,
            plain(&call.from),
            plain(&call.to)
        );
        let routing = [
            ("verdict", &call.verdict),
            ("trunk", &call.trunk_id),
            ("rule", &call.rule_id),
            ("room", &call.room_name),
            ("as", &call.participant_identity),
        ];
        let routing: Vec<_> = routing
            .iter()
            .filter(|(_, value)| !value.is_empty())
            .map(|(word, value)| format!("{word} {value}"))
            .collect();
        out += &format!("{}\n", plain(&routing));
    }
    out += &format!(
        "Call-ID {}, at node {}\n",
        plain(&trace.sip_call_id),
        trace.node
    );
    if let Some(call) = &trace.call {
        out += &format!("began {}\n", call.started_at);
    }
    out.push('\n');
    out
}

/// Renders the timeline of the call's application, with up to `max_lines` of each document.
fn application(trace: &Trace, max_lines: usize) -> String {
    if trace.steps.is_empty() {
        return String::new();
    }
    let began = trace.began();
    let steps: String = trace
        .steps
        .iter()
        .map(|traced| timeline::render(&offset(began, traced.at), &traced.step, max_lines))
        .collect();
    format!("\nApplication\n{steps}")
}

/// Renders the number of dropped entries, and why the call ended.
fn tail(trace: &Trace) -> String {
    let mut out = String::new();
    if trace.left_out > 0 {
        let text = "entries were not recorded. To keep more SIP messages, raise capture.call_messages or capture.call_bytes";
        out += &format!("\n{} {text}\n", trace.left_out);
    }
    if let Some(call) = trace.call.as_ref().filter(|call| !call.reason.is_empty()) {
        let status = match call.final_status {
            0 => String::new(),
            status => format!(" ({status})"),
        };
        // The cause may quote the peer, whose line ends would forge lines of the trace.
        let cause = plain(&call.cause);
        out += &format!("\nended: {}{status}: {cause}\n", call.reason);
        if !call.remedy.is_empty() {
            out += &format!("       {}\n", call.remedy);
        }
    }
    out
}

/// Parses a traced message. Of a malformed one, it returns the readable part.
fn parsed(entry: &TracedMessage) -> Option<Message> {
    // The node may have higher limits than the default ones.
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
    let mut label = if message.is_request() {
        method
    } else {
        let reason = String::from_utf8_lossy(message.reason());
        format!("{} {reason} ({method})", message.status())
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
    // After a REFER, this line is the status line of the transfer (RFC 3515 §2.4.5).
    if message.is_request() && message.method() == Method::Notify {
        let first_line = message.body().split(|octet| *octet == b'\n').next();
        let first_line = String::from_utf8_lossy(first_line.unwrap_or_default());
        notes.push(first_line.trim().to_owned());
    }
    notes.into_iter().map(|note| plain(&note)).collect()
}

/// Describes a media event.
fn media(fact: &MediaFact) -> String {
    let MediaFact { remote, reason, .. } = fact;
    let numbers = fact.numbers.unwrap_or_default();
    match fact.kind.as_str() {
        "agreed" => {
            let protocol = if fact.is_encrypted { "SRTP" } else { "RTP" };
            format!(
                "{protocol} {} {} ↔ {remote}, {}",
                fact.codec, fact.local, fact.direction
            )
        }
        "latched" => format!("RTP arrives from {remote}"),
        "withheld" => format!("RTP is not sent to {remote}: {reason}"),
        "foreign" => format!("RTP from unknown source {remote}: {reason}"),
        "key" => "a key was dialled".to_owned(),
        "closed" => closed(&numbers),
        "after-end" => {
            let packets = numbers.packets_after_end;
            format!("{packets} RTP packets arrived from {remote} after the end: {reason}")
        }
        other => other.to_owned(),
    }
}

fn closed(numbers: &Media) -> String {
    let mut out = format!(
        "RTP ended: {} packets received, {} lost, {} sent",
        numbers.packets_received, numbers.packets_lost, numbers.packets_sent
    );
    if numbers.mos > 0.0 {
        out += &format!(
            "; jitter {:.1} ms, MOS {:.1}",
            numbers.jitter_ms, numbers.mos
        );
    }
    out
}

fn offset(began: SystemTime, at: SystemTime) -> String {
    let since = at.duration_since(began).unwrap_or_default();
    format!("{:.3}", since.as_secs_f64())
}

fn cut(text: &str, max_len: usize) -> String {
    if text.chars().count() <= max_len {
        return text.to_owned();
    }
    let start: String = text.chars().take(max_len - 1).collect();
    format!("{start}…")
}
