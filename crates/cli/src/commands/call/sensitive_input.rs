//! `call sensitive-input`.

use std::io::Write;

use clap::Subcommand;
use tandem_wire::livekit::{
    ListSipSensitiveInputsRequest, StartSipSensitiveInputRequest, StopSipSensitiveInputRequest,
};

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, methods};
use crate::output::show_item;

/// Subcommands of `call sensitive-input`.
#[derive(Debug, Subcommand)]
pub enum SensitiveInputCommand {
    /// Begin a sensitive input, and print its id
    Start {
        /// Id of the call
        id: String,
        #[command(flatten)]
        common: Common,
    },
    /// End a sensitive input
    Stop {
        /// Id of the call
        id: String,
        /// Id of the input
        input: String,
        #[command(flatten)]
        common: Common,
    },
    /// Print the ids of a call's sensitive inputs
    List {
        /// Id of the call
        id: String,
        #[command(flatten)]
        common: Common,
    },
}

pub(super) fn run(command: &SensitiveInputCommand, out: &mut dyn Write) -> Result<(), CliError> {
    let (SensitiveInputCommand::Start { id, common }
    | SensitiveInputCommand::Stop { id, common, .. }
    | SensitiveInputCommand::List { id, common }) = command;
    let client = Client::new(&common.connection)?;
    let sip_call_id = id.clone();
    let (text, answer) = match command {
        SensitiveInputCommand::Start { .. } => {
            let input = client.call(
                &methods::START_SIP_SENSITIVE_INPUT,
                &StartSipSensitiveInputRequest { sip_call_id },
            )?;
            (format!("{}\n", input.sensitive_input_id), input.into_json())
        }
        SensitiveInputCommand::Stop { input, .. } => {
            let request = StopSipSensitiveInputRequest {
                sip_call_id,
                sensitive_input_id: input.clone(),
            };
            let response = client.call(&methods::STOP_SIP_SENSITIVE_INPUT, &request)?;
            (format!("stopped {input}\n"), response.into_json())
        }
        SensitiveInputCommand::List { .. } => {
            let list = client.call(
                &methods::LIST_SIP_SENSITIVE_INPUTS,
                &ListSipSensitiveInputsRequest { sip_call_id },
            )?;
            let lines = list
                .sensitive_inputs
                .iter()
                .flat_map(|input| [&input.sensitive_input_id, "\n"]);
            (lines.collect(), list.into_json())
        }
    };
    show_item(&common.output, &answer, out, |_| text.clone())
}
