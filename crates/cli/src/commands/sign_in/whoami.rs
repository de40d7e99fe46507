//! `tandem whoami`.

use std::io::Write;

use serde_json::Value;

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, ClientError};
use crate::output::show;
use crate::output::table::plain;

pub(crate) fn run(common: &Common, out: &mut dyn Write) -> Result<(), CliError> {
    let client = Client::new(&common.connection)?;
    let mut body = Vec::new();
    client.download("/v1/whoami", &mut body)?;
    let answer: Value = serde_json::from_slice(&body).map_err(ClientError::Unreadable)?;
    show(&common.output, &answer, out, |answer| {
        let text = |field: &str| plain(answer[field].as_str().unwrap_or_default());
        let kind = if answer["is_person"] == true {
            "Signed in as"
        } else {
            "Using the API key"
        };
        format!("{kind} {} with the role {}.\n", text("name"), text("role"))
    })
}
