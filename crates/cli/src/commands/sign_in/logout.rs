//! `tandem logout`.

use std::io::Write;

use clap::Args;
use serde_json::{Value, json};

use crate::CliError;
use crate::client::contexts::{Context, Contexts, variable};
use crate::client::{Client, ClientError};
use crate::output::table::plain;
use crate::output::{Output, show};
use crate::style::Style;

/// Options of `tandem logout`.
#[derive(Debug, Args)]
pub struct LogoutArgs {
    /// Context to sign out of [env: TANDEM_CONTEXT] [default: the current one]
    #[arg(long, value_name = "NAME")]
    context: Option<String>,
    #[command(flatten)]
    output: Output,
}

pub(crate) fn run(args: &LogoutArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let name = args.context.clone().or_else(|| variable("TANDEM_CONTEXT"));
    // First, so that the tokens leave this machine even if the node is away.
    let context = forget_session(name)?;
    let Some(session) = &context.session else {
        let text = "Nobody is signed in.\n".to_owned();
        return show(&args.output, &json!({ "name": null }), out, |_| text);
    };
    if let Some(token) = &session.refresh_token
        && let Err(error) = revoke(&context.url, token)
    {
        let text = format!("the refresh token is deleted here, but not revoked: {error}");
        Style::Warn.report("warning", text);
    }
    let mut text = format!("Signed {} out.\n", plain(&session.name));
    if !context.api_key.is_empty() {
        text += &format!("Commands use the API key {} again.\n", context.api_key);
    }
    show(&args.output, &json!({ "name": session.name }), out, |_| {
        text
    })
}

/// Returns the named or current context as it was; an empty one if there is neither.
fn forget_session(name: Option<String>) -> Result<Context, CliError> {
    let _lock = Contexts::lock()?;
    let mut contexts = Contexts::load()?;
    let Some(name) = name.or_else(|| contexts.current.clone()) else {
        return Ok(Context::default());
    };
    let context = contexts.get(&name)?.clone();
    contexts.set_session(&name, None);
    contexts.save()?;
    Ok(context)
}

fn revoke(url: &str, refresh_token: &str) -> Result<Value, ClientError> {
    Client::anonymous(url)?.sign_in_step("revoke", &json!({ "refresh_token": refresh_token }))
}
