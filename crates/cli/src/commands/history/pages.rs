use serde_json::{Value, json};

use crate::Fault;
use crate::client::{Client, Connection};
use crate::output::table::items;

/// The first page is small, so that its rows appear at once.
const FIRST_PAGE: usize = 100;
const LATER_PAGES: usize = 1_000;

/// A method that answers in pages.
pub(super) struct Paged {
    name: &'static str,
    /// The field of a response with its items.
    list: &'static str,
    /// Fields of the request, each with the field of the response that has its revision. Later pages name these
    /// revisions, so that writes between two pages have no effect.
    revisions: &'static [(&'static str, &'static str)],
}

pub(super) const HISTORY: Paged = Paged {
    name: "ListHistory",
    list: "entries",
    revisions: &[("until", "revision")],
};
pub(super) const OBJECTS: Paged = Paged {
    name: "GetObjects",
    list: "objects",
    revisions: &[("at", "revision")],
};
pub(super) const DIFF: Paged = Paged {
    name: "Diff",
    list: "changes",
    revisions: &[("from", "from_revision"), ("to", "to_revision")],
};

impl Paged {
    /// Passes each page to `visit` until they have had `limit` items, or all for 0. Returns the last page.
    pub(super) fn each(
        &self,
        connection: &Connection,
        mut request: Value,
        limit: usize,
        mut visit: impl FnMut(&Value) -> Result<(), Fault>,
    ) -> Result<Value, Fault> {
        let mut left = if limit == 0 { usize::MAX } else { limit };
        request["limit"] = json!(left.min(FIRST_PAGE));
        loop {
            // A new client has a new token: a pager may hold the output for longer than one is valid.
            let page = Client::new(connection)?.admin(self.name, &request)?;
            visit(&page)?;
            left = left.saturating_sub(items(&page[self.list]).len());
            if left == 0 || !has_more(&page) {
                return Ok(page);
            }
            request["limit"] = json!(left.min(LATER_PAGES));
            request["page_token"] = page["next_page_token"].clone();
            for (field, revision) in self.revisions {
                request[field] = page[revision].clone();
            }
        }
    }

    /// Joins the pages to one response.
    pub(super) fn all(
        &self,
        connection: &Connection,
        request: Value,
        limit: usize,
    ) -> Result<Value, Fault> {
        let mut all = Vec::new();
        let mut last = self.each(connection, request, limit, |page| {
            all.extend_from_slice(items(&page[self.list]));
            Ok(())
        })?;
        last[self.list] = all.into();
        Ok(last)
    }
}

pub(super) fn has_more(page: &Value) -> bool {
    page["next_page_token"]
        .as_str()
        .is_some_and(|token| !token.is_empty())
}
