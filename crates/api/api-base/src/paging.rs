//! The pages of Admin's lists: `limit` and `page_token` in a request, and `next_page_token` in its response.
//!
//! A token has the key of the last item that the client has. So no node keeps any state for it, and an item that is added or
//! deleted between two pages moves no other item to another page.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use prost::Message;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::ApiError;
use crate::context::Context;

/// The most bytes that the tag and the length of an item add to its list.
const ITEM_OVERHEAD: usize = 6;

/// The number of items in the pages of one list.
#[derive(Clone, Copy, Debug)]
pub struct PageSize {
    /// For a request without `limit`.
    pub default: usize,
    /// A greater `limit` counts as this one.
    pub max: usize,
}

impl PageSize {
    /// For lists that are short as a rule. A client that sends no limit gets all, and need not look for a further page.
    pub const WHOLE: Self = Self {
        default: usize::MAX,
        max: 10_000,
    };

    /// The size for the `limit` of a request.
    #[must_use]
    pub fn of(self, limit: u32) -> usize {
        match limit {
            0 => self.default,
            limit => self.max.min(limit as usize),
        }
    }
}

/// An item of a list.
pub trait PageItem {
    /// Its length in protobuf, in bytes.
    fn wire_len(&self) -> usize;
}

impl<M: Message> PageItem for M {
    fn wire_len(&self) -> usize {
        self.encoded_len()
    }
}

/// One page of a list.
#[derive(Debug)]
pub struct Page<T> {
    pub items: Vec<T>,
    /// Empty on the last page.
    pub next_token: String,
}

/// The page that a request asks for, in a list whose items have unique keys of type `K`.
#[derive(Clone, Debug)]
pub struct Paging<K> {
    after: Option<K>,
    size: usize,
    max_len: usize,
}

impl<K: Serialize + DeserializeOwned> Paging<K> {
    /// At most `size` items, which follow the key `after`.
    pub fn new(context: &Context, size: usize, after: Option<K>) -> Self {
        Self {
            after,
            // The asking node cuts the page from the parts of all nodes. One more item shows it that a further page exists.
            size: size.saturating_add(context.is_forwarded.into()),
            max_len: context.max_page_len.unwrap_or(usize::MAX),
        }
    }

    /// Reads the `page_token` of a request.
    ///
    /// # Errors
    /// `invalid_argument` if it has no key of this list.
    pub fn read(context: &Context, size: usize, page_token: &str) -> Result<Self, ApiError> {
        let after = read_token("page_token", page_token)?;
        Ok(Self::new(context, size, after))
    }

    /// The key of the last item of the previous page; `None` for the first page.
    pub fn after(&self) -> Option<&K> {
        self.after.as_ref()
    }

    /// Shortens the page, for a list whose items take long to make.
    #[must_use]
    pub fn at_most(mut self, size: usize) -> Self {
        self.size = self.size.min(size);
        self
    }

    /// The most items of the page.
    pub fn size(&self) -> usize {
        self.size
    }

    /// Takes the page from items that are in order and begin after the key [`Self::after`]. Reads one more item than it
    /// returns.
    pub fn take<T: PageItem>(&self, items: impl Iterator<Item = (K, T)>) -> Page<T> {
        let mut page = Page {
            items: Vec::new(),
            next_token: String::new(),
        };
        let mut len = 0;
        let mut last_key = None;
        for (key, item) in items {
            len += item.wire_len() + ITEM_OVERHEAD;
            let is_full = page.items.len() >= self.size || len > self.max_len;
            // A page has at least one item, however long, so that the client always advances.
            if is_full && let Some(last_key) = &last_key {
                page.next_token = write_token(last_key);
                break;
            }
            page.items.push(item);
            last_key = Some(key);
        }
        page
    }
}

impl<K: Serialize + DeserializeOwned + Ord> Paging<K> {
    /// Whether the item with this key follows the earlier pages.
    pub fn is_ahead(&self, key: &K) -> bool {
        self.after.as_ref().is_none_or(|after| key > after)
    }

    /// Takes the page from items in any order, which may include those of earlier pages.
    pub fn select<T: PageItem>(
        &self,
        items: impl IntoIterator<Item = T>,
        key: impl Fn(&T) -> K,
    ) -> Page<T> {
        let keyed = items.into_iter().map(|item| (key(&item), item));
        let mut ahead: Vec<_> = keyed.filter(|(key, _)| self.is_ahead(key)).collect();
        ahead.sort_by(|(one, _), (other, _)| one.cmp(other));
        self.take(ahead.into_iter())
    }
}

/// An opaque text that needs no escapes in a URL or a header.
///
/// # Panics
/// If the position has no JSON form.
pub fn write_token(position: &impl Serialize) -> String {
    URL_SAFE_NO_PAD.encode(serde_json::to_vec(position).expect("a position has a JSON form"))
}

/// Reads the output of [`write_token`] from this field of a request; `None` for an empty text.
///
/// # Errors
/// `invalid_argument` for any other text.
pub fn read_token<T: DeserializeOwned>(
    field: &'static str,
    token: &str,
) -> Result<Option<T>, ApiError> {
    if token.is_empty() {
        return Ok(None);
    }
    let json = URL_SAFE_NO_PAD.decode(token).unwrap_or_default();
    serde_json::from_slice(&json).map(Some).map_err(|_| {
        let text =
            format!("{field} is {token:?}: send the token of this method's previous response");
        ApiError::invalid(text).with("field", field)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(context: &Context, size: usize, token: &str, items: &[&str]) -> Page<String> {
        let paging = Paging::read(context, size, token).expect("a valid token");
        paging.select(items.iter().map(ToString::to_string), String::clone)
    }

    #[test]
    fn deleted_items_shift_no_page() {
        let context = Context::default();
        let first = page(&context, 2, "", &["d", "b", "a", "c"]);
        assert_eq!(first.items, ["a", "b"]);
        let second = page(&context, 2, &first.next_token, &["d", "c"]);
        assert_eq!(second.items, ["c", "d"]);
        assert_eq!(second.next_token, "");
    }

    #[test]
    fn oversized_item_gets_a_page_of_its_own() {
        let context = Context {
            max_page_len: Some(20),
            ..Context::default()
        };
        let long = "b".repeat(50);
        let items = ["a", &long, "c"];
        let first = page(&context, 10, "", &items);
        assert_eq!(first.items, ["a"]);
        let second = page(&context, 10, &first.next_token, &items);
        assert_eq!(second.items, [long.as_str()]);
        assert_eq!(page(&context, 10, &second.next_token, &items).items, ["c"]);
    }

    #[test]
    fn part_of_another_node_shows_a_further_page() {
        let forwarded = Context {
            is_forwarded: true,
            ..Context::default()
        };
        let part = page(&forwarded, 1, "", &["a", "b", "c"]);
        let part: Vec<_> = part.items.iter().map(String::as_str).collect();
        let merged = page(&Context::default(), 1, "", &part);
        assert_eq!(merged.items, ["a"]);
        assert_ne!(merged.next_token, "");
    }
}
