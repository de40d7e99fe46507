//! Reads the methods that answer in pages.

use serde::Serialize;
use serde::de::DeserializeOwned;
use tandem_wire::admin::{
    DiffRequest, DiffResponse, GetObjectsRequest, GetObjectsResponse, HistoryEntry,
    ListHistoryRequest, ListHistoryResponse, ListNumbersRequest, ListNumbersResponse,
    NumberRouting, Object, ObjectChange,
};

use crate::CliError;
use crate::client::{Client, Connection, Method, Received, field, methods, set_field};

/// The first page is small, so that its rows appear at once.
const FIRST_PAGE: usize = 100;
const LATER_PAGES: usize = 1_000;

/// A request whose response comes in pages.
pub(crate) trait Paged: Serialize + Sized {
    type Page: DeserializeOwned + Default;
    type Item;
    const METHOD: Method<Self, Self::Page>;

    fn set_limit(&mut self, limit: u32);

    /// Asks for the page after this one; false if there is none.
    ///
    /// A request for the history then names the revisions of the first page, so that writes between two pages have no effect.
    fn continue_after(&mut self, page: &Self::Page) -> bool;

    fn items(page: &Received<Self::Page>) -> Received<Vec<Self::Item>>;

    fn set_items(page: &mut Received<Self::Page>, items: Received<Vec<Self::Item>>);
}

/// Passes the items of each page to `visit` until it has had `limit`, or all for 0. Returns the last page.
pub(crate) fn each<R: Paged>(
    connection: &Connection,
    mut request: R,
    limit: usize,
    mut visit: impl FnMut(Received<Vec<R::Item>>) -> Result<(), CliError>,
) -> Result<Received<R::Page>, CliError> {
    let mut left = if limit == 0 { usize::MAX } else { limit };
    let mut page_size = FIRST_PAGE;
    loop {
        request.set_limit(left.min(page_size) as u32);
        // A new client has a new token: a pager may hold the output for longer than one is valid.
        let page = Client::new(connection)?.call(&R::METHOD, &request)?;
        let items = R::items(&page);
        left = left.saturating_sub(items.len());
        visit(items)?;
        if left == 0 || !request.continue_after(&page) {
            return Ok(page);
        }
        page_size = LATER_PAGES;
    }
}

/// Joins the pages to one response.
pub(crate) fn all<R: Paged>(
    connection: &Connection,
    request: R,
    limit: usize,
) -> Result<Received<R::Page>, CliError> {
    let mut all = Vec::new();
    let mut last = each(connection, request, limit, |items| {
        all.extend(items.into_items());
        Ok(())
    })?;
    R::set_items(&mut last, all.into_iter().collect());
    Ok(last)
}

impl Paged for ListHistoryRequest {
    type Page = ListHistoryResponse;
    type Item = HistoryEntry;
    const METHOD: Method<Self, Self::Page> = methods::LIST_HISTORY;

    fn set_limit(&mut self, limit: u32) {
        self.limit = limit;
    }

    fn continue_after(&mut self, page: &Self::Page) -> bool {
        self.until = page.revision.to_string();
        self.page_token.clone_from(&page.next_page_token);
        !self.page_token.is_empty()
    }

    fn items(page: &Received<Self::Page>) -> Received<Vec<Self::Item>> {
        field!(page.entries)
    }

    fn set_items(page: &mut Received<Self::Page>, items: Received<Vec<Self::Item>>) {
        set_field!(page.entries, items);
    }
}

impl Paged for GetObjectsRequest {
    type Page = GetObjectsResponse;
    type Item = Object;
    const METHOD: Method<Self, Self::Page> = methods::GET_OBJECTS;

    fn set_limit(&mut self, limit: u32) {
        self.limit = limit;
    }

    fn continue_after(&mut self, page: &Self::Page) -> bool {
        self.at = page.revision.to_string();
        self.page_token.clone_from(&page.next_page_token);
        !self.page_token.is_empty()
    }

    fn items(page: &Received<Self::Page>) -> Received<Vec<Self::Item>> {
        field!(page.objects)
    }

    fn set_items(page: &mut Received<Self::Page>, items: Received<Vec<Self::Item>>) {
        set_field!(page.objects, items);
    }
}

impl Paged for DiffRequest {
    type Page = DiffResponse;
    type Item = ObjectChange;
    const METHOD: Method<Self, Self::Page> = methods::DIFF;

    fn set_limit(&mut self, limit: u32) {
        self.limit = limit;
    }

    fn continue_after(&mut self, page: &Self::Page) -> bool {
        self.from = page.from_revision.to_string();
        self.to = page.to_revision.to_string();
        self.page_token.clone_from(&page.next_page_token);
        !self.page_token.is_empty()
    }

    fn items(page: &Received<Self::Page>) -> Received<Vec<Self::Item>> {
        field!(page.changes)
    }

    fn set_items(page: &mut Received<Self::Page>, items: Received<Vec<Self::Item>>) {
        set_field!(page.changes, items);
    }
}

impl Paged for ListNumbersRequest {
    type Page = ListNumbersResponse;
    type Item = NumberRouting;
    const METHOD: Method<Self, Self::Page> = methods::LIST_NUMBERS;

    fn set_limit(&mut self, limit: u32) {
        self.limit = limit;
    }

    fn continue_after(&mut self, page: &Self::Page) -> bool {
        self.page_token.clone_from(&page.next_page_token);
        !self.page_token.is_empty()
    }

    fn items(page: &Received<Self::Page>) -> Received<Vec<Self::Item>> {
        field!(page.items)
    }

    fn set_items(page: &mut Received<Self::Page>, items: Received<Vec<Self::Item>>) {
        set_field!(page.items, items);
    }
}
