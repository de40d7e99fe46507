//! The record of a call, as `call show` prints it for people.

use std::num::NonZeroU32;

use serde_json::Value;
use tandem_model::ProjectId;
use tandem_wire::admin::{
    Call, CallProtection, CallTransfer, Conversation, DialAttempt, Impairment, QualitySample,
};

use super::quality::Quality;
use crate::client::{Received, to_json};
use crate::commands::{call_path, explain};
use crate::output::table::{Cell, Column, record, rows};

/// The fields that have a table of their own or are part of the explanation, and the times that the facts have under another name.
const SHOWN_APART: [&str; 10] = [
    "application_failures",
    "conversation",
    "attempts",
    "transfers",
    "sent_quality",
    "quality",
    "start_time",
    "ring_time",
    "answer_time",
    "end_time",
];

const ATTEMPTS: &[Column<DialAttempt>] = &[
    ("TRIED SERVER", |attempt| Cell::text(&attempt.target)),
    ("STATUS", |attempt| {
        Cell::text(&NonZeroU32::new(attempt.status))
    }),
    ("STARTED", |attempt| Cell::text(&attempt.start_time)),
    ("TRUNK", |attempt| Cell::text(&attempt.trunk_id)),
];

const TRANSFERS: &[Column<CallTransfer>] = &[
    ("TRANSFER TO", |transfer| Cell::text(&transfer.target)),
    ("STATUS", |transfer| {
        Cell::text(&NonZeroU32::new(transfer.status))
    }),
    ("STARTED", |transfer| Cell::text(&transfer.start_time)),
];

const AUDIO: &[Column<Audio>] = &[
    ("AUDIO", |audio| Cell::text(audio.direction)),
    ("MOS", |audio| Cell::figure(audio.quality.mos, 2, "")),
    ("LOSS", |audio| Cell::percent(audio.quality.loss)),
    ("JITTER", |audio| {
        Cell::figure(audio.quality.jitter_ms, 1, "ms")
    }),
    ("ROUND TRIP", |audio| {
        Cell::figure(audio.quality.round_trip_ms, 0, "ms")
    }),
];

const SAMPLES: &[Column<QualitySample>] = &[
    ("UNTIL", |sample| {
        Cell::figure(Some(sample.offset_seconds.into()), 0, "s")
    }),
    ("LOSS FROM PEER", |sample| loss(sample.received)),
    ("JITTER FROM PEER", |sample| jitter(sample.received)),
    ("LOSS TO PEER", |sample| loss(sample.sent)),
    ("JITTER TO PEER", |sample| jitter(sample.sent)),
];

const CONVERSATION: &[Column<Conversation>] = &[
    ("REPLIES", |talk| Cell::text(&talk.reply_seconds.len())),
    ("MEAN REPLY", |talk| {
        let times = &talk.reply_seconds;
        let mean = (!times.is_empty()).then(|| times.iter().sum::<f64>() / times.len() as f64);
        Cell::figure(mean, 2, "s")
    }),
    ("LONGEST WAIT", |talk| {
        Cell::figure(Some(talk.longest_wait_seconds), 1, "s")
    }),
    ("PEER TALKED", |talk| {
        Cell::figure(Some(talk.peer_talk_seconds), 0, "s")
    }),
    ("AGENT TALKED", |talk| {
        Cell::figure(Some(talk.agent_talk_seconds), 0, "s")
    }),
    ("TALKED OVER", |talk| {
        Cell::text(&talk.ignored_interruptions)
    }),
];

struct Audio {
    direction: &'static str,
    quality: Quality,
}

/// Renders the facts, the tables that have rows, and the explanation.
pub(super) fn render(call: &Received<Call>) -> String {
    [
        record(&facts(call)),
        call_path::hop_table(&call.path),
        section(ATTEMPTS, &call.attempts),
        section(TRANSFERS, &call.transfers),
        section(CONVERSATION, call.conversation.as_slice()),
        section(AUDIO, &audio(call)),
        section(SAMPLES, &call.quality),
        explain::reasons(&call.cause, &call.remedy, &call.considered),
    ]
    .concat()
}

fn facts(call: &Received<Call>) -> Value {
    let apart = [&SHOWN_APART[..], &explain::SHOWN_APART[..]].concat();
    let mut facts = call.json_without(&apart);
    if let Value::Object(fields) = &mut facts {
        fields.insert("ringing_at".to_owned(), to_json(&call.ring_time));
        fields.insert("q850_cause".to_owned(), q850_cause(call.q850_cause).into());
        if let Some(protection) = &call.protection {
            fields.insert("protection".to_owned(), standbys(protection).into());
        }
        if call.project == ProjectId::DEFAULT.to_string() {
            fields.remove("project");
        }
        if call.ended_at.is_empty() {
            fields.remove("duration_seconds");
        }
    }
    facts
}

fn standbys(protection: &CallProtection) -> String {
    let nodes: Vec<String> = protection
        .standby_node_ids
        .iter()
        .map(u64::to_string)
        .collect();
    if nodes.is_empty() {
        return "no standby holds this call".to_owned();
    }
    let caveat = if protection.has_other_region {
        ""
    } else {
        " (none in another region)"
    };
    format!("held by standby {}{caveat}", nodes.join(" and "))
}

/// The cause with its name in ITU-T Q.850, table 1, if it is a common one. `None` while the call is live.
fn q850_cause(cause: u32) -> Option<String> {
    let name = match cause {
        0 => return None,
        1 => "unallocated number",
        3 => "no route to destination",
        16 => "normal call clearing",
        17 => "user busy",
        18 => "no user responding",
        19 => "no answer from user",
        20 => "subscriber absent",
        21 => "call rejected",
        22 => "number changed",
        25 => "exchange routing error",
        27 => "destination out of order",
        28 => "invalid number format",
        31 => "normal, unspecified",
        34 => "no circuit available",
        38 => "network out of order",
        41 => "temporary failure",
        42 => "switching equipment congestion",
        63 => "service or option not available",
        65 => "bearer capability not implemented",
        79 => "service or option not implemented",
        102 => "recovery on timer expiry",
        127 => "interworking, unspecified",
        _ => return Some(cause.to_string()),
    };
    Some(format!("{cause} ({name})"))
}

/// Both directions, or none for a call without any measurement.
fn audio(call: &Call) -> Vec<Audio> {
    let both = vec![
        Audio {
            direction: "from the peer",
            quality: Quality::received(call),
        },
        Audio {
            direction: "to the peer",
            quality: Quality::sent(call),
        },
    ];
    let is_measured = both.iter().any(|audio| audio.quality != Quality::default());
    if is_measured { both } else { Vec::new() }
}

fn section<Row>(columns: &[Column<Row>], items: &[Row]) -> String {
    if items.is_empty() {
        return String::new();
    }
    format!("\n{}", rows(columns, items))
}

fn loss(direction: Option<Impairment>) -> Cell {
    Cell::percent(direction.map(|direction| direction.loss.into()))
}

fn jitter(direction: Option<Impairment>) -> Cell {
    Cell::figure(
        direction.map(|direction| direction.jitter_ms.into()),
        1,
        "ms",
    )
}
