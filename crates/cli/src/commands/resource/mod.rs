//! The commands that trunks and dispatch rules share.
//!
//! They handle an object as a document: its fields come from files and options, and go to the terminal as they are.

mod options;
mod request;

use std::io::Write;

use clap::{Args, Subcommand};
use serde_json::{Value, json};

pub(crate) use self::options::FieldOptions;
use self::request::GROUPS;
use super::history::get::object_at;
use crate::CliError;
use crate::args::WriteArgs;
use crate::client::Client;
use crate::guard::RoutingArgs;
use crate::input::{List, ListEdits, entries, into_fields};
use crate::names::{NameOrId, Named, has_reference, identify_fields};
use crate::output::created::created;
use crate::output::table::record;
use crate::output::{show, show_item};
use crate::view::View;

/// A kind of object in LiveKit's SIP service.
pub(crate) struct Resource {
    /// The name in messages.
    pub(crate) noun: &'static str,
    /// The name in the admin service.
    pub(crate) kind: &'static str,
    /// The words after `tandem`.
    pub(crate) command: &'static str,
    /// The stem of the names of methods and messages, such as `SIPDispatchRule`.
    pub(crate) stem: &'static str,
    pub(crate) delete_method: &'static str,
    /// The key of the object in a create request.
    pub(crate) wrapper: &'static str,
    pub(crate) id_key: &'static str,
    /// The key of the ids in a list request.
    pub(crate) ids_key: &'static str,
    pub(crate) id_prefix: &'static str,
    pub(crate) named: Named,
}

/// Commands for one kind of object, with its options for fields, for filters, and for the entries of lists.
#[derive(Debug, Subcommand)]
pub enum ResourceCommand<Options: Args, Filter: Args, Edits: Args> {
    /// Create one from options, a file, or both
    Create {
        /// YAML or JSON in the format of `lk`; - reads standard input
        file: Option<String>,
        #[command(flatten)]
        options: Box<Options>,
        #[command(flatten)]
        write: RoutingArgs,
    },
    /// List all, or a selection
    #[command(alias = "ls")]
    List {
        /// Only those with these names or ids
        #[arg(long, value_name = "NAME|ID")]
        id: Vec<List<NameOrId>>,
        #[command(flatten)]
        filter: Filter,
        #[command(flatten)]
        view: View,
    },
    /// Show one
    #[command(alias = "show")]
    Get {
        /// The name or id
        #[arg(value_name = "NAME|ID")]
        id: NameOrId,
        /// The state at this revision, time or age
        #[arg(long, value_name = "REVISION|TIME", conflicts_with = "watch")]
        at: Option<String>,
        #[command(flatten)]
        view: View,
    },
    /// Change fields by options, or replace the whole object by a file, as `lk` does
    Update {
        #[command(flatten)]
        target: UpdateTarget,
        #[command(flatten)]
        options: Box<Options>,
        #[command(flatten)]
        edits: Box<Edits>,
        #[command(flatten)]
        write: RoutingArgs,
    },
    /// Delete one or several
    Delete {
        /// The names or ids
        #[arg(value_name = "NAME|ID", required = true)]
        ids: Vec<NameOrId>,
        #[command(flatten)]
        write: RoutingArgs,
    },
}

/// The object and the file of an update.
#[derive(Debug, Args)]
pub struct UpdateTarget {
    /// The name or id, and YAML or JSON with the whole object; - reads standard input
    #[arg(value_names = ["NAME|ID", "FILE"], num_args = 0..=2)]
    arguments: Vec<String>,
    /// The name or id, unless it is the first argument or in the file
    #[arg(long, value_name = "NAME|ID")]
    id: Option<String>,
    /// Change only the fields in the file, and keep the others
    #[arg(long)]
    patch: bool,
    /// Replace the whole object by the file, which is the default
    #[arg(long, hide = true, conflicts_with = "patch")]
    replace: bool,
}

impl Resource {
    /// Runs a command. `list` gets the ids and the filter, because each kind has its own messages and table.
    pub(crate) fn run<Options: FieldOptions, Filter: Args, Edits: ListEdits>(
        &self,
        command: ResourceCommand<Options, Filter, Edits>,
        list: impl FnOnce(Vec<String>, Filter, &View, &mut dyn Write) -> Result<(), CliError>,
        out: &mut dyn Write,
    ) -> Result<(), CliError> {
        let (verb, mut request, write) = match command {
            ResourceCommand::Create {
                file,
                options,
                write,
            } => (
                "Create",
                self.create_request(file.as_deref(), &*options)?,
                write,
            ),
            ResourceCommand::Update {
                target,
                options,
                edits,
                write,
            } => {
                let stored = |name: &str| {
                    let id = self
                        .named
                        .id(&write.common.connection, &name.to_owned().into())?;
                    self.get(&write.client()?, &id)
                };
                let mut request =
                    self.update_request(&target, &*options, &edits.edits(), stored)?;
                if let Some(Value::String(id)) = request.get_mut(self.id_key) {
                    *id = self
                        .named
                        .id(&write.common.connection, &id.clone().into())?;
                }
                ("Update", self.with_stored_groups(request, &write)?, write)
            }
            ResourceCommand::List { id, filter, view } => {
                let ids = self.named.ids(&view.common.connection, &entries(&id))?;
                return list(ids, filter, &view, out);
            }
            ResourceCommand::Get { id, at, view } => {
                let id = self.named.id(&view.common.connection, &id)?;
                let fetch = || match &at {
                    Some(at) => object_at(&view.common.connection, self.kind, &id, at),
                    None => self.get(&view.client()?, &id),
                };
                return view.show_with(fetch, out, |_, object| {
                    // The appendix describes the present.
                    let appendix = at
                        .is_none()
                        .then(|| Options::appendix(&view.common.connection, object));
                    record(object) + &appendix.flatten().unwrap_or_default()
                });
            }
            ResourceCommand::Delete { ids, write } => return self.delete(&ids, &write, out),
        };
        self.identify_trunks(&mut request, &write)?;
        write.change(out, |client, out| {
            let object = client.call_untyped(&self.method(verb), &request)?;
            show(&write.common.output, &object, out, |object| {
                let fields = match verb {
                    "Create" => created(object, self.id_key),
                    _ => record(object),
                };
                fields + &Options::appendix(&write.common.connection, object).unwrap_or_default()
            })
        })
    }

    /// The API replaces each of the [`GROUPS`] as a whole, but an option for one limit must not lift the others.
    fn with_stored_groups(&self, mut request: Value, write: &WriteArgs) -> Result<Value, CliError> {
        let id = request[self.id_key].as_str().unwrap_or_default().to_owned();
        for group in GROUPS {
            if let Some(Value::Object(fields)) = request.pointer_mut(&format!("/update/{group}")) {
                let stored = self.get(&write.client()?, &id)?;
                for (name, value) in stored[group].as_object().into_iter().flatten() {
                    fields.entry(name).or_insert_with(|| value.clone());
                }
            }
        }
        Ok(request)
    }

    /// Replaces the names of the trunks that the object refers to by their ids.
    fn identify_trunks(&self, request: &mut Value, write: &WriteArgs) -> Result<(), CliError> {
        let client = write.client()?;
        let id = request[self.id_key].as_str().map(str::to_owned);
        let is_stored = |text: &str| {
            id.as_ref()
                .and_then(|id| self.get(&client, id).ok())
                .is_some_and(|stored| has_reference(into_fields(stored), text))
        };
        for part in [self.wrapper, "replace", "update"] {
            if let Some(Value::Object(fields)) = request.get_mut(part) {
                // A trunk's own id has the key by which a call refers to a trunk.
                let own_id = fields.remove_entry(self.id_key);
                identify_fields(&write.common.connection, fields, is_stored)?;
                fields.extend(own_id);
            }
        }
        Ok(())
    }

    pub(crate) fn method(&self, verb: &str) -> String {
        format!("livekit.SIP/{verb}{}", self.stem)
    }

    /// The API has no method for a single rule, so this lists by id.
    pub(crate) fn get(&self, client: &Client, id: &str) -> Result<Value, CliError> {
        let list = client.call_untyped(&self.method("List"), &json!({ self.ids_key: [id] }))?;
        let found = list["items"]
            .as_array()
            .into_iter()
            .flatten()
            .find(|object| object[self.id_key] == id);
        found.cloned().ok_or_else(|| {
            CliError::not_found(
                format!("no {} has the id or name {id}", self.noun),
                &format!("tandem {} list", self.command),
            )
        })
    }

    fn delete(
        &self,
        ids: &[NameOrId],
        write: &RoutingArgs,
        out: &mut dyn Write,
    ) -> Result<(), CliError> {
        // All names are looked up first, so that an ambiguous one deletes nothing.
        let ids = self.named.ids(&write.common.connection, ids)?;
        write.change(out, |client, out| {
            ids.iter().try_for_each(|id| {
                let object =
                    client.call_untyped(self.delete_method, &json!({ self.id_key: id }))?;
                show_item(&write.common.output, &object, out, |_| {
                    format!("deleted {id}\n")
                })
            })
        })
    }
}
