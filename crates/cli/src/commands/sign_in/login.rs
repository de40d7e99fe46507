//! `tandem login`.

use std::io::Write;

use clap::Args;
use http::Uri;
use serde_json::json;

use super::{browser, device};
use crate::CliError;
use crate::client::connection::{DEFAULT_URL, overriding_variable};
use crate::client::contexts::{Context, Contexts, variable};
use crate::client::{Client, base_url};
use crate::output::table::plain;
use crate::output::{Output, show};
use crate::style::Style;

/// Options of `tandem login`.
#[derive(Debug, Args)]
pub struct LoginArgs {
    /// URL of a node [env: LIVEKIT_URL] [default: that of the context]
    #[arg(long)]
    url: Option<String>,
    /// Context that keeps the session and becomes current [env: TANDEM_CONTEXT] [default: one with this URL, or a new one]
    #[arg(long, value_name = "NAME")]
    context: Option<String>,
    /// Show a code to confirm on another device, for a machine without a browser
    #[arg(long, conflicts_with_all = ["no_browser", "port"])]
    device: bool,
    /// Only print the address of the provider's page
    #[arg(long)]
    no_browser: bool,
    /// Port of the redirect URI http://127.0.0.1:PORT/callback; 0 for any, if the provider allows that
    #[arg(long, default_value_t = 7888)]
    port: u16,
    #[command(flatten)]
    output: Output,
}

/// The context that a sign-in is saved to.
struct Target {
    name: String,
    url: String,
}

pub(crate) fn run(args: &LoginArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let target = args.target(&Contexts::load()?)?;
    let node = Client::anonymous(&target.url)?;
    let issued = if args.device {
        device::sign_in(&node)?
    } else {
        browser::sign_in(&node, args.port, !args.no_browser)?
    };

    // Loaded again, because other commands may have changed the file meanwhile.
    let _lock = Contexts::lock()?;
    let mut contexts = Contexts::load()?;
    let context = contexts.by_name.entry(target.name.clone()).or_default();
    context.url.clone_from(&target.url);
    context.session = Some(issued.to_session());
    contexts.current = Some(target.name.clone());
    contexts.save()?;

    if let Some(name) = overriding_variable().filter(|_| !target.is_used()) {
        let text = format!("{name} overrides this sign-in: unset it, or use --context");
        Style::Warn.report("warning", text);
    }
    let Target { name, url } = target;
    let answer = json!({"name": issued.name, "role": issued.role, "context": name, "url": url});
    show(&args.output, &answer, out, |_| {
        let person = plain(&issued.name);
        let role = plain(&issued.role);
        format!("Signed in as {person} with the role {role}. The current context is {name}.\n")
    })
}

impl LoginArgs {
    fn target(&self, contexts: &Contexts) -> Result<Target, CliError> {
        let name = self.context.clone().or_else(|| variable("TANDEM_CONTEXT"));
        let url = self.url.clone().or_else(|| variable("LIVEKIT_URL"));
        let name = match (name, &url) {
            (Some(name), _) => name,
            (None, Some(url)) => name_for(url, contexts)?,
            (None, None) => match &contexts.current {
                Some(current) => current.clone(),
                None => name_for(DEFAULT_URL, contexts)?,
            },
        };
        let Some(context) = contexts.by_name.get(&name) else {
            let url = url.unwrap_or_else(|| DEFAULT_URL.to_owned());
            return Ok(Target { name, url });
        };
        // The API key of a context must not go to another cluster after a sign-out.
        let is_moved = self.url.as_ref().is_some_and(|url| !context.is_at(url));
        if is_moved && !context.api_key.is_empty() {
            let text = format!("the context {name} has an API key for {}", context.url);
            return Err(CliError::new(text, "choose another name with --context"));
        }
        let url = self.url.clone().unwrap_or_else(|| context.url.clone());
        Ok(Target { name, url })
    }
}

impl Target {
    /// Whether commands use the session despite the variables that are set.
    fn is_used(&self) -> bool {
        if let Some(name) = variable("TANDEM_CONTEXT") {
            return name == self.name;
        }
        let context = Context {
            url: self.url.clone(),
            ..Context::default()
        };
        context.fits_variables()
    }
}

/// The name of a context with this URL, preferably the current one. Otherwise the URL's host and port.
fn name_for(url: &str, contexts: &Contexts) -> Result<String, CliError> {
    let mut names = contexts.current.iter().chain(contexts.by_name.keys());
    let is_at_url = |name: &&String| contexts.get(name).is_ok_and(|context| context.is_at(url));
    if let Some(name) = names.find(is_at_url) {
        return Ok(name.clone());
    }
    let base = base_url(url)?;
    let uri = base.parse::<Uri>().ok();
    let authority = uri.and_then(|uri| Some(uri.authority()?.to_string()));
    // A context with another URL may have that name already.
    let free = authority.filter(|name| !contexts.by_name.contains_key(name));
    Ok(free.unwrap_or(base))
}
