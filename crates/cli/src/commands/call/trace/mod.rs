//! The trace of a call: as a ladder diagram, as complete messages, or as a pcap file.

mod ladder;
mod message;
mod timeline;

use std::io::Write;
use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::Value;
use tandem_sip_trace::pcap::{self, Packet};
use tandem_wire::admin::TraceCallRequest;

use self::message::{Trace, TracedMessage};
use crate::CliError;
use crate::args::Common;
use crate::client::{Client, methods};
use crate::output::show;

/// Arguments of `call trace`.
#[derive(Debug, Args)]
pub struct TraceArgs {
    /// Id of the call, its SIP Call-ID, or the identity of its participant
    #[arg(value_name = "CALL")]
    pub call: String,
    /// Room of the participant, if others have the same identity elsewhere
    #[arg(long, default_value = "")]
    pub room: String,
    /// Print the complete SIP messages, and all lines of the application's documents
    #[arg(long)]
    pub messages: bool,
    /// Write the messages to a pcap file for Wireshark
    #[arg(long, value_name = "FILE")]
    pub pcap: Option<PathBuf>,
    /// Connection and output options.
    #[command(flatten)]
    pub common: Common,
}

pub(super) fn run(args: &TraceArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let client = Client::new(&args.common.connection)?;
    let request = TraceCallRequest {
        call: args.call.clone(),
        room_name: args.room.clone(),
    };
    let response = client.call(&methods::TRACE_CALL, &request)?;
    let trace = Trace::from_wire(&response)?;
    if let Some(file) = &args.pcap {
        write_pcap(&trace, file)?;
    }
    let mut answer = response.into_json();
    add_texts(&mut answer, &trace);
    let render = if args.messages {
        ladder::full_text
    } else {
        ladder::draw
    };
    show(&args.common.output, &answer, out, |_| render(&trace))
}

fn write_pcap(trace: &Trace, file: &Path) -> Result<(), CliError> {
    let packets = trace.messages.iter().map(|entry| {
        let (source, destination) = entry.endpoints();
        Packet {
            at: entry.at,
            transport: entry.transport,
            source,
            destination,
            octets: &entry.octets,
        }
    });
    std::fs::write(file, pcap::file(packets)).map_err(|error| {
        let text = format!("cannot write {}: {error}", file.display());
        CliError::Input(text)
    })
}

/// Adds each message as text, for people who read the JSON output.
fn add_texts(answer: &mut Value, trace: &Trace) {
    let entries = answer.get_mut("entries").and_then(Value::as_array_mut);
    let messages = entries
        .into_iter()
        .flatten()
        .filter_map(|entry| entry.get_mut("message"));
    for (message, TracedMessage { octets, .. }) in messages.zip(&trace.messages) {
        message["text"] = String::from_utf8_lossy(octets).into();
    }
}
