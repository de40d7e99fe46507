//! Commands for named clusters.

use std::io::Write;

use clap::{Args, Subcommand};
use serde::Serialize;
use serde_json::json;

use crate::CliError;
use crate::args::Common;
use crate::client::base_url;
use crate::client::connection::overriding_variable;
use crate::client::contexts::{ContextError, Contexts};
use crate::output::table::{Cell, Column};
use crate::output::{Output, show};
use crate::style::Style;

const COLUMNS: &[Column<ListedContext>] = &[
    ("NAME", |context| Cell::text(&context.name)),
    ("CURRENT", |context| Cell::text(&context.current)),
    ("URL", |context| Cell::text(&context.url)),
    ("API KEY", |context| Cell::text(&context.api_key)),
    ("SIGNED IN", |context| Cell::text(&context.person)),
];

/// Commands for named clusters.
#[derive(Debug, Subcommand)]
pub enum ContextCommand {
    /// Save a URL and an API key under a name, from options or the environment; the first becomes current
    #[command(visible_alias = "set", alias = "create")]
    Add {
        /// Name of the context
        name: String,
        #[command(flatten)]
        common: Common,
    },
    /// List the contexts, without their secrets
    List(Output),
    /// Send commands to this cluster from now on
    Use(NameArgs),
    /// Print the name of the current context
    Current(Output),
    /// Forget a context
    #[command(alias = "remove")]
    Delete(NameArgs),
}

/// Names one context.
#[derive(Debug, Args)]
pub struct NameArgs {
    /// Name of the context
    name: String,
    #[command(flatten)]
    output: Output,
}

impl From<ContextError> for CliError {
    fn from(error: ContextError) -> Self {
        Self::Client(error.into())
    }
}

pub(crate) fn run(command: &ContextCommand, out: &mut dyn Write) -> Result<(), CliError> {
    let is_read = matches!(
        command,
        ContextCommand::List(_) | ContextCommand::Current(_)
    );
    let _lock = (!is_read).then(Contexts::lock).transpose()?;
    let mut contexts = Contexts::load()?;
    let (name, output, done) = match command {
        ContextCommand::List(output) => return list(&contexts, output, out),
        ContextCommand::Current(output) => {
            let none = || {
                CliError::new(
                    "no context is current",
                    "run `tandem context add NAME` or `tandem context use NAME`",
                )
            };
            let name = contexts.current.ok_or_else(none)?;
            warn_if_overridden();
            return show(output, &json!({ "name": name }), out, |_| {
                format!("{name}\n")
            });
        }
        ContextCommand::Add { name, common } => {
            // An existing context keeps the values that no option replaces.
            let context = common
                .connection
                .complete_from(contexts.by_name.remove(name))?;
            // Only a check: the URL is saved as the user wrote it.
            base_url(&context.url)?;
            if contexts.by_name.is_empty() {
                contexts.current = Some(name.clone());
            }
            contexts.by_name.insert(name.clone(), context);
            (name, &common.output, "saved")
        }
        ContextCommand::Use(NameArgs { name, output }) => {
            contexts.get(name)?;
            contexts.current = Some(name.clone());
            warn_if_overridden();
            (name, output, "switched to")
        }
        ContextCommand::Delete(NameArgs { name, output }) => {
            contexts.get(name)?;
            contexts.by_name.remove(name);
            contexts.current.take_if(|current| current == name);
            (name, output, "deleted")
        }
    };
    contexts.save()?;
    show(output, &json!({ "name": name }), out, |_| {
        format!("{done} context {name}\n")
    })
}

/// A context without its secret.
#[derive(Serialize)]
struct ListedContext {
    name: String,
    current: bool,
    url: String,
    api_key: String,
    /// The name of the person who has signed in.
    #[serde(skip_serializing_if = "Option::is_none")]
    person: Option<String>,
}

fn list(contexts: &Contexts, output: &Output, out: &mut dyn Write) -> Result<(), CliError> {
    let items: Vec<_> = contexts
        .by_name
        .iter()
        .map(|(name, context)| ListedContext {
            name: name.clone(),
            current: contexts.current.as_ref() == Some(name),
            url: context.url.clone(),
            api_key: context.api_key.clone(),
            person: context.session.as_ref().map(|session| session.name.clone()),
        })
        .collect();
    show(output, &json!({ "items": items }), out, |_| {
        output.table(COLUMNS, &[], &items)
    })
}

fn warn_if_overridden() {
    if let Some(name) = overriding_variable() {
        Style::Warn.report(
            "warning",
            format!("{name} overrides the current context: unset it, or use --context"),
        );
    }
}
