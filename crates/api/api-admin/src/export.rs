//! The export of all objects, whole or in pages of one revision.

use serde::{Deserialize, Serialize};
use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::paging::{Page, PageSize, Paging};
use tandem_api_base::{Answer, Handles, Outcome};
use tandem_control_plane::history::{Filter, History, ObjectKey};
use tandem_control_plane::{ControlPlane, Vault};
use tandem_model::{ProjectState, Revision};
use tandem_wire::admin as wire;

use crate::history::from_wire;
use crate::objects::to_wire;

/// The method `Export`.
#[derive(Clone)]
pub(crate) struct ExportService {
    plane: ControlPlane,
}

/// An object at the revision of the first page.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Position {
    revision: u64,
    /// An [`ObjectKey`] as text.
    key: String,
}

impl ExportService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
        }
    }

    pub(crate) async fn export(
        &self,
        context: &Context,
        request: wire::ExportRequest,
    ) -> Outcome<wire::ExportResponse> {
        context.caller.check(Grant::SipRead)?;
        let size = PageSize::WHOLE.of(request.limit);
        let paging = Paging::read(context, size, &request.page_token)?;
        let include_projects = request.include_projects;
        if paging.after().is_none() {
            let first = paging.clone();
            if let Some(whole) =
                on_blocking_thread(self, move |this| this.whole(&first, include_projects)).await?
            {
                return Ok(whole);
            }
        }
        // Only the history can return later pages at the revision of the first.
        let plane = self.plane.clone();
        let read = move |history: &History| page(history, plane.vault(), &paging, include_projects);
        self.plane.read_history(read).await
    }

    /// `None` if the objects need several pages. The catalog is faster than the history, and also works on a node that is
    /// still fetching its journal.
    fn whole(
        &self,
        paging: &Paging<Position>,
        include_projects: bool,
    ) -> Option<Answer<wire::ExportResponse>> {
        // One catalog for objects and projects, so that both are of the same revision.
        let cluster = self.plane.cluster_catalog();
        let catalog = cluster.view_or_closed(self.plane.project());
        let projects = (include_projects && self.plane.project().is_default())
            .then(|| cluster.projects().iter())
            .into_iter()
            .flatten()
            .filter(|project| project.spec.state != ProjectState::Closed)
            .map(|project| to_wire::project(project));
        let objects = catalog
            .objects()
            .map(|object| to_wire::object(self.plane.vault(), &object))
            .chain(projects);
        let page = paging.take(objects.map(|object| (Position::default(), object)));
        let is_whole = page.next_token.is_empty();
        is_whole.then(|| answer(catalog.revision(), page))
    }
}

fn page(
    history: &History,
    vault: &Vault,
    paging: &Paging<Position>,
    include_projects: bool,
) -> Outcome<wire::ExportResponse> {
    let mut revision = history.revision();
    let mut last_key = None;
    if let Some(after) = paging.after() {
        revision = from_wire::revision(history, "page_token", after.revision)?;
        last_key = Some(from_wire::start(&after.key)?);
    }
    let all = Filter::default();
    let start = last_key.unwrap_or_default();
    let projects = include_projects
        .then(|| history.projects(&all, revision, start))
        .transpose()?
        .into_iter()
        .flatten()
        .map(|found| found.map(|(key, one)| (key, to_wire::project(&one))));
    let found = history
        .objects(&all, revision, start)?
        .map(|found| found.map(|(key, one)| (key, to_wire::object(vault, &one))))
        .chain(projects);
    let mut failure = None;
    let found = found.map_while(|read| read.map_err(|error| failure = Some(error)).ok());
    let ahead = found.filter(|(key, _)| Some(*key) != last_key);
    let position = |key: ObjectKey| Position {
        revision: revision.0,
        key: key.to_string(),
    };
    let page = paging.take(ahead.map(|(key, one)| (position(key), one)));
    match failure {
        Some(error) => Err(error.into()),
        None => Ok(answer(revision, page)),
    }
}

fn answer(revision: Revision, page: Page<wire::Object>) -> Answer<wire::ExportResponse> {
    let message = wire::ExportResponse {
        objects: page.items,
        revision: revision.0,
        next_page_token: page.next_token,
    };
    Answer::at(revision, message)
}
