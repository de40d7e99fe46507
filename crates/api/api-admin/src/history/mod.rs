//! The operator's methods for past revisions: history, objects at a revision, differences, rollbacks and compaction.

pub(crate) mod compaction;
mod cut;
pub(crate) mod effects;
pub(crate) mod from_wire;
pub(crate) mod retention;
mod rollback;
pub(crate) mod to_wire;
mod undo;

use std::fmt::Display;

use prost::Message;
use tandem_api_base::auth::Grant;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::projects::read_scope;
use tandem_api_base::warnings::Warnings;
use tandem_api_base::{Answer, ApiError, Handles, Outcome};
use tandem_control_plane::history::{History, Order};
use tandem_control_plane::{ControlPlane, JournalError, Vault};
use tandem_model::Revision;
use tandem_wire::admin as wire;

use crate::objects::change::project_change;
use crate::objects::to_wire::{object, project};
use from_wire::{check_listed, filter, invalid_token, limit, point, start};
use to_wire::SettingsForm;

/// How many changes of an *entry*, the history of one revision, are listed by default. One revision may change a
/// hundred thousand objects.
const LISTED_CHANGES: usize = 100;
/// A page ends with the item that reaches this size, well below the 4 MiB that gRPC clients accept.
const PAGE_BYTES: usize = 256 << 10;

/// The methods that read past revisions, and undo changes.
#[derive(Clone)]
pub(crate) struct HistoryService {
    plane: ControlPlane,
    commands: Commands,
    warnings: Warnings,
}

impl HistoryService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            warnings: handles.warnings.clone(),
        }
    }

    pub(crate) async fn list_history(
        &self,
        context: &Context,
        request: wire::ListHistoryRequest,
    ) -> Outcome<wire::ListHistoryResponse> {
        let projects = read_scope(&context.caller, request.all_projects)?;
        if request.all_projects && !request.id.is_empty() {
            let text = "id and all_projects are both set: leave out all_projects, and choose the object's project";
            return Err(ApiError::invalid(text).with("field", "id"));
        }
        self.query(context, move |history, vault| {
            entries(&history.listing(projects), vault, &request)
        })
        .await
    }

    pub(crate) async fn get_objects(
        &self,
        context: &Context,
        request: wire::GetObjectsRequest,
    ) -> Outcome<wire::GetObjectsResponse> {
        self.query(context, move |history, vault| {
            objects(history, vault, &request)
        })
        .await
    }

    pub(crate) async fn diff(
        &self,
        context: &Context,
        request: wire::DiffRequest,
    ) -> Outcome<wire::DiffResponse> {
        self.query(context, move |history, vault| {
            changes(history, vault, &request)
        })
        .await
    }

    /// Checks the grant, and runs a query on a thread that may wait for the disk.
    async fn query<T: Send + 'static>(
        &self,
        context: &Context,
        query: impl FnOnce(&History, &Vault) -> Result<T, ApiError> + Send + 'static,
    ) -> Outcome<T> {
        context.caller.check(Grant::SipRead)?;
        let plane = self.plane.clone();
        let read = move |history: &History| {
            query(history, plane.vault()).map(|message| Answer::at(history.revision(), message))
        };
        self.plane.read_history(read).await
    }
}

fn entries(
    history: &History,
    vault: &Vault,
    request: &wire::ListHistoryRequest,
) -> Result<wire::ListHistoryResponse, ApiError> {
    let filter = filter(history, &request.kind, &request.id)?;
    let until = point(history, "until", &request.until)?;
    let after = match &*request.after {
        "" => Revision::ZERO,
        after => point(history, "after", after)?,
    };
    let start: Option<u64> = match &*request.page_token {
        "" => None,
        token => Some(token.parse().map_err(|_| invalid_token(token))?),
    };
    let oldest = history.cut().revision;
    if until < oldest {
        check_listed(history, until)?;
    }
    if let Some(start) = start {
        check_listed(history, Revision(start))?;
    }
    // A later page in ascending order no longer needs the first revisions.
    let is_past_beginning = request.oldest_first && start.is_some();
    if !request.after.is_empty() && !is_past_beginning {
        check_listed(history, after.next())?;
    }
    let (order, (after, until)) = if request.oldest_first {
        // The token is the first revision of this page, and `after` is exclusive.
        let listed = Revision(start.unwrap_or(0).saturating_sub(1));
        (Order::OldestFirst, (after.max(listed), until))
    } else {
        let start = start.map_or(until, Revision);
        (Order::LatestFirst, (after, until.min(start)))
    };
    let max_changes = if request.all_changes {
        usize::MAX
    } else {
        LISTED_CHANGES
    };
    // No export has a filter, so these requests need not ask.
    let form = if request.former_values || !filter.selects_all() {
        SettingsForm::Compared
    } else {
        SettingsForm::Recorded
    };
    // One more than the limit, because the next revision becomes the page token.
    let revisions = history.revisions(&filter, after, until, order, limit(request.limit) + 1)?;
    let found = revisions
        .into_iter()
        .map(|revision| Ok((revision, revision)));
    let (entries, next_page_token) = page(found, request.limit, |revision| {
        let entry = history.entry(revision, &filter, max_changes)?;
        let project = entry.envelope.actor.project;
        let mut entry = to_wire::entry(vault, revision, &entry, form);
        // Absent otherwise, because an audit export must give the same hashes as an earlier one.
        entry.project = request.all_projects.then(|| project.to_string());
        entry.other_projects = entry.other_projects.filter(|_| !request.all_projects);
        if !request.all_changes {
            leave_out_long_changes(&mut entry);
        }
        Ok(Some(entry))
    })?;
    Ok(wire::ListHistoryResponse {
        entries,
        next_page_token,
        revision: until.0,
        oldest_revision: (oldest > Revision::ZERO).then_some(oldest.0),
        export_head: history.export_head().map(str::to_owned),
    })
}

fn objects(
    history: &History,
    vault: &Vault,
    request: &wire::GetObjectsRequest,
) -> Result<wire::GetObjectsResponse, ApiError> {
    let filter = filter(history, &request.kind, &request.id)?;
    let at = point(history, "at", &request.at)?;
    let start = start(&request.page_token)?;
    let objects = history
        .objects(&filter, at, start)?
        .map(|found| found.map(|(key, one)| (key, object(vault, &one))));
    let projects = (request.include_projects || !filter.selects_all())
        .then(|| history.projects(&filter, at, start))
        .transpose()?
        .into_iter()
        .flatten()
        .map(|found| found.map(|(key, one)| (key, project(&one))));
    let (objects, next_page_token) =
        page(objects.chain(projects), request.limit, |one| Ok(Some(one)))?;
    Ok(wire::GetObjectsResponse {
        objects,
        next_page_token,
        revision: at.0,
    })
}

fn changes(
    history: &History,
    vault: &Vault,
    request: &wire::DiffRequest,
) -> Result<wire::DiffResponse, ApiError> {
    let filter = filter(history, &request.kind, &request.id)?;
    let from = point(history, "from", &request.from)?;
    let to = point(history, "to", &request.to)?;
    let start = start(&request.page_token)?;
    let objects = history
        .changes(&filter, from, to, start)?
        .map(|found| found.map(|(key, one)| (key, to_wire::change(vault, &one))));
    let projects = history
        .project_changes(&filter, from, to, start)?
        .map(|found| {
            found.map(|(key, one)| {
                (
                    key,
                    project_change(one.before.as_deref(), one.after.as_deref()),
                )
            })
        });
    let (changes, next_page_token) = page(objects.chain(projects), request.limit, Ok)?;
    Ok(wire::DiffResponse {
        changes,
        next_page_token,
        from_revision: from.0,
        to_revision: to.0,
    })
}

/// Converts items until the page is full. Also returns the position of the next item, which is empty after the last.
fn page<T, M: Message>(
    items: impl Iterator<Item = Result<(impl Display, T), JournalError>>,
    wanted: u32,
    convert: impl Fn(T) -> Result<Option<M>, JournalError>,
) -> Result<(Vec<M>, String), JournalError> {
    let mut messages = Vec::new();
    let mut bytes = 0;
    for item in items {
        let (position, item) = item?;
        if messages.len() == limit(wanted) || bytes >= PAGE_BYTES {
            return Ok((messages, position.to_string()));
        }
        if let Some(message) = convert(item)? {
            bytes += message.encoded_len();
            messages.push(message);
        }
    }
    Ok((messages, String::new()))
}

/// A few changes of large objects could exceed the message that a gRPC client accepts.
fn leave_out_long_changes(entry: &mut wire::HistoryEntry) {
    let mut bytes = 0;
    let fitting = entry.changes.iter().take_while(|change| {
        let fits = bytes < PAGE_BYTES;
        bytes += change.encoded_len();
        fits
    });
    let fitting = fitting.count();
    let left_out = entry.changes.split_off(fitting).len();
    entry.changes_left_out = entry
        .changes_left_out
        .saturating_add(left_out.try_into().unwrap_or(u32::MAX));
}
