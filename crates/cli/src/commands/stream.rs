//! Media streams: bots that are connected to a call or a room over a WebSocket.

use std::io::Write;

use clap::{Args, Subcommand};
use tandem_wire::admin::{AddStreamRequest, ListStreamsRequest, MediaStream, RemoveStreamRequest};

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, methods};
use crate::input::pair;
use crate::output::show;
use crate::output::table::{Cell, Column};
use crate::view::View;

const COLUMNS: &[Column<MediaStream>] = &[
    ("NAME", |stream| Cell::text(&stream.name)),
    ("CALL", |stream| Cell::text(&stream.call_id)),
    ("URL", |stream| Cell::text(&stream.url)),
    ("FORMAT", |stream| Cell::text(&stream.format)),
    ("LISTEN", |stream| Cell::text(&stream.listen)),
];
const WIDE: &[Column<MediaStream>] = &[("SAMPLE RATE", |stream| Cell::text(&stream.sample_rate))];

/// Commands for media streams.
#[derive(Debug, Subcommand)]
pub enum StreamCommand {
    /// Connect a bot to a call or a room
    Add(AddArgs),
    /// List the streams of a room and of its calls
    #[command(alias = "ls")]
    List {
        /// Name of the room
        room: String,
        #[command(flatten)]
        view: View,
    },
    /// Close a stream; its call goes on
    #[command(alias = "delete")]
    Remove {
        /// Name of the stream; "" for one without a name
        name: String,
        #[command(flatten)]
        target: Target,
    },
}

/// Arguments of `stream add`.
#[derive(Debug, Args)]
pub struct AddArgs {
    /// The bot's ws:// or wss:// URL
    // Its id differs from that of the option `--url`, which names the node.
    #[arg(value_name = "URL")]
    bot: String,
    /// Name of the stream [default: a random one]
    #[arg(long)]
    name: Option<String>,
    /// Form of the messages [default: twilio]
    #[arg(long = "format", value_name = "FORMAT", value_parser = ["twilio", "pcm"])]
    stream_format: Option<String>,
    /// Samples a second of the format pcm: 8000, 16000 or 24000 [default: 8000]
    #[arg(long, value_name = "HZ")]
    sample_rate: Option<u32>,
    /// Only listen, to these sides of the call
    #[arg(long, value_name = "SIDES", value_parser = ["inbound", "outbound", "both"])]
    listen: Option<String>,
    /// Parameter for the bot; repeat for several
    #[arg(long, value_name = "NAME=VALUE", value_parser = pair)]
    parameter: Vec<(String, String)>,
    /// URL that is told when the stream of a call starts, stops or fails
    #[arg(long, value_name = "URL")]
    status_url: Option<String>,
    #[command(flatten)]
    target: Target,
}

/// The room and the call of a stream.
#[derive(Debug, Args)]
pub struct Target {
    /// Name of the room
    #[arg(short, long)]
    room: String,
    /// Id of the call, if the room has several
    #[arg(long, value_name = "ID")]
    call: Option<String>,
    #[command(flatten)]
    common: Common,
}

pub(crate) fn run(command: StreamCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        StreamCommand::Add(args) => add(args, out),
        StreamCommand::List { room, view } => {
            let request = ListStreamsRequest {
                room,
                ..ListStreamsRequest::default()
            };
            let list = || {
                let client = Client::for_room(&view.common.connection, &request.room)?;
                Ok(client.call(&methods::LIST_STREAMS, &request)?)
            };
            view.show_with(list, out, |output, list| {
                output.table(COLUMNS, WIDE, &list.streams)
            })
        }
        StreamCommand::Remove { name, target } => remove(name, target, out),
    }
}

fn add(args: AddArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let Target { room, call, common } = args.target;
    let client = Client::for_room(&common.connection, &room)?;
    let request = AddStreamRequest {
        room,
        call_id: call.unwrap_or_default(),
        url: args.bot,
        name: args.name.unwrap_or_default(),
        format: args.stream_format.unwrap_or_default(),
        sample_rate: args.sample_rate.unwrap_or_default(),
        listen: args.listen.unwrap_or_default(),
        parameters: args.parameter.into_iter().collect(),
        status_url: args.status_url.unwrap_or_default(),
    };
    let stream = client.call(&methods::ADD_STREAM, &request)?;
    show(&common.output, stream.json(), out, |_| {
        common
            .output
            .table(COLUMNS, WIDE, std::slice::from_ref(&*stream))
    })
}

fn remove(name: String, target: Target, out: &mut dyn Write) -> Result<(), CliError> {
    let Target { room, call, common } = target;
    let client = Client::for_room(&common.connection, &room)?;
    let request = RemoveStreamRequest {
        room,
        call_id: call.unwrap_or_default(),
        name,
    };
    let stream = client.call(&methods::REMOVE_STREAM, &request)?;
    show(&common.output, stream.json(), out, |_| {
        format!("removed {}\n", stream.name)
    })
}
