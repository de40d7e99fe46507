//! The filters and pages of lists.

use std::collections::HashSet;

use tandem_api_base::messages::to_wire::account::number;
use tandem_model::{Account, AccountId};
use tandem_provisioning::Accounts;
use tandem_wire::livekit::Pagination;

const DEFAULT_PAGE_SIZE: usize = 1_000;
/// A page of usual accounts stays below the 4 MiB that gRPC clients accept.
const MAX_PAGE_SIZE: usize = 10_000;

/// The accounts that a request asks for.
pub struct Selection {
    /// `None` for all ids.
    ids: Option<HashSet<AccountId>>,
    /// In lower case.
    search: String,
}

impl Selection {
    /// `names` are ids, users or numbers. Unknown ones are ignored; an empty list selects all accounts.
    pub fn new(accounts: &Accounts, names: &[String], search: &str) -> Self {
        let named = names.iter().filter_map(|name| accounts.named(name));
        Self {
            // A list of unknown names selects no account, and not all of them.
            ids: (!names.is_empty()).then(|| named.map(|account| account.id.clone()).collect()),
            search: search.to_lowercase(),
        }
    }

    /// Whether the request asks for this account.
    pub fn contains(&self, account: &Account) -> bool {
        let spec = &account.spec;
        let texts = [
            &*spec.user,
            &spec.name,
            number(account),
            account.id.as_str(),
        ];
        let is_found = |text: &str| text.to_lowercase().contains(&self.search);
        self.ids
            .as_ref()
            .is_none_or(|ids| ids.contains(&account.id))
            && (self.search.is_empty() || texts.into_iter().any(is_found))
    }
}

/// Takes a page from items that are ordered by `key`, and returns the request for the next page if there is one.
pub(crate) fn take_page<T>(
    mut items: impl Iterator<Item = T>,
    limit: i32,
    key: fn(&T) -> &str,
) -> (Vec<T>, Option<Pagination>) {
    let size = match usize::try_from(limit) {
        Ok(0) | Err(_) => DEFAULT_PAGE_SIZE,
        Ok(size) => size.min(MAX_PAGE_SIZE),
    };
    let page: Vec<T> = items.by_ref().take(size).collect();
    let has_more = page.len() == size && items.next().is_some();
    let next = page.last().filter(|_| has_more).map(|last| Pagination {
        after_id: key(last).to_owned(),
        limit,
    });
    (page, next)
}
