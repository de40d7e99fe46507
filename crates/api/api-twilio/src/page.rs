//! The pages of lists.
//!
//! Twilio's libraries follow `next_page_uri`. Its `PageToken` has the position of the last item, so a client that deletes
//! items while it reads skips none. Without a token, `Page` counts from the beginning.

use serde::Serialize;
use serde_json::{Value, json};
use tandem_api_base::ApiError;
use tandem_api_base::paging::{read_token, write_token};

use crate::form::{Form, wrong};
use crate::path::PATH_PREFIX;

/// The query parameters that every list accepts.
pub(crate) const PAGE_PARAMETERS: [&str; 3] = ["PageSize", "Page", "PageToken"];
/// The warning for a search that has reached the bound on its work. Some libraries take an empty page for the last one.
pub(crate) const SHORT_PAGE: &str =
    "partial answer: the search has stopped before this page was full: follow next_page_uri";
const DEFAULT_PAGE_SIZE: usize = 50;
/// A greater `PageSize` counts as this one.
const MAX_PAGE_SIZE: usize = 1_000;

/// The page that a request asks for.
pub(crate) struct Paging {
    /// The path and the filters of the request, and its page size. All links begin with it.
    base: String,
    number: usize,
    size: usize,
    token: Option<String>,
}

impl Paging {
    /// Takes [`PAGE_PARAMETERS`] from a form whose filters have not been read yet.
    pub(crate) fn read(path: &str, form: &mut Form) -> Result<Self, ApiError> {
        let number = form.take_with(
            "Page",
            |text| text.parse::<u32>().ok(),
            "write a number from 0",
        )?;
        let size = form.take_with(
            "PageSize",
            |text| text.parse().ok(),
            "write a number from 1 to 1000",
        )?;
        let size = size.unwrap_or(DEFAULT_PAGE_SIZE).clamp(1, MAX_PAGE_SIZE);
        let token = form.take("PageToken");
        form.check_filters()?;
        let query = form_urlencoded::Serializer::new(String::new())
            .extend_pairs(form.unread())
            .append_pair("PageSize", &size.to_string())
            .finish();
        Ok(Self {
            base: format!("{PATH_PREFIX}{path}?{query}"),
            number: number.unwrap_or(0) as usize,
            size,
            token,
        })
    }

    /// The position after which the list continues.
    pub(crate) fn position<T>(
        &self,
        parse: impl Fn(&str) -> Option<T>,
    ) -> Result<Option<T>, ApiError> {
        let remedy = "follow next_page_uri of the previous page";
        let read = |token| parse(token).ok_or_else(|| wrong("PageToken", token, remedy));
        self.token.as_deref().map(read).transpose()
    }

    /// The number of items between [`Self::position`] and this page.
    pub(crate) fn skipped(&self) -> usize {
        if self.token.is_some() {
            0
        } else {
            self.number * self.size
        }
    }

    /// The number of items from [`Self::position`] to the end of this page.
    pub(crate) fn wanted(&self) -> usize {
        self.skipped() + self.size
    }

    /// Cuts this page from the items that follow [`Self::position`]. `token` gives the position of an item.
    pub(crate) fn cut<T, Shown: Serialize>(
        &self,
        name: &str,
        items: impl Iterator<Item = T>,
        token: impl Fn(&T) -> String,
        show: impl Fn(&T) -> Shown,
    ) -> Value {
        let mut rest = items.skip(self.skipped());
        let page = Vec::from_iter(rest.by_ref().take(self.size));
        let next_token = rest.next().and(page.last()).map(token);
        self.to_json(
            name,
            &Vec::from_iter(page.iter().map(show)),
            next_token.as_deref(),
        )
    }

    /// The key after which a list for [`Self::cut_sorted`] continues.
    pub(crate) fn last_key(&self) -> Result<Option<String>, ApiError> {
        self.position(|token| read_token("PageToken", token).ok()?)
    }

    /// Cuts this page from items with unique keys in ascending order. Those before [`Self::last_key`] may be missing.
    pub(crate) fn cut_sorted<T, Shown: Serialize>(
        &self,
        name: &str,
        items: impl Iterator<Item = T>,
        key: impl Fn(&T) -> String,
        show: impl Fn(&T) -> Shown,
    ) -> Result<Value, ApiError> {
        let after = self.last_key()?;
        let ahead =
            items.skip_while(|item| after.as_ref().is_some_and(|after| key(item) <= *after));
        Ok(self.cut(name, ahead, |item| write_token(&key(item)), show))
    }

    /// The page with all of Twilio's fields. twilio-java follows `next_page_uri` only if the page also has `uri`.
    pub(crate) fn to_json(
        &self,
        name: &str,
        items: &[impl Serialize],
        next_token: Option<&str>,
    ) -> Value {
        let start = self.number * self.size;
        json!({
            name: items,
            "page": self.number,
            "page_size": self.size,
            "start": start,
            "end": start + items.len().saturating_sub(1),
            "uri": self.link(self.number, self.token.as_deref()),
            "first_page_uri": self.link(0, None),
            "previous_page_uri": self.number.checked_sub(1).map(|number| self.link(number, None)),
            "next_page_uri": next_token.map(|token| self.link(self.number + 1, Some(token))),
        })
    }

    /// Valid tokens need no escapes.
    fn link(&self, number: usize, token: Option<&str>) -> String {
        match token {
            Some(token) => format!("{}&Page={number}&PageToken={token}", self.base),
            None => format!("{}&Page={number}", self.base),
        }
    }
}
