//! The filters and pages of the lists of SIP accounts and of their presence.

use std::collections::HashSet;
use std::sync::Arc;

use tandem_api_base::ApiError;
use tandem_api_base::context::Context;
use tandem_api_base::messages::to_wire::number;
use tandem_api_base::paging::{Page, PageItem, PageSize, Paging};
use tandem_catalog::Accounts;
use tandem_model::{Account, AccountId};
use tandem_wire::livekit::Pagination;

const PAGE_SIZE: PageSize = PageSize {
    default: 1_000,
    max: 10_000,
};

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

    /// The selected accounts whose id sorts after this one, by ascending id.
    pub(crate) fn after_id<'a>(
        &'a self,
        accounts: &'a Accounts,
        id: &'a str,
    ) -> impl Iterator<Item = &'a Arc<Account>> {
        self.after(accounts, accounts.after_id(id), id, |account| {
            account.id.as_str()
        })
    }

    /// The selected accounts whose user sorts after this one, by ascending user.
    pub(crate) fn after_user<'a>(
        &'a self,
        accounts: &'a Accounts,
        user: &'a str,
    ) -> impl Iterator<Item = &'a Arc<Account>> {
        self.after(accounts, accounts.after_user(user), user, |account| {
            &account.spec.user
        })
    }

    /// `ahead` has all accounts whose `key` follows `last`. It is only read if the request names no accounts.
    fn after<'a>(
        &'a self,
        accounts: &'a Accounts,
        ahead: impl Iterator<Item = &'a Arc<Account>>,
        last: &str,
        key: fn(&Account) -> &str,
    ) -> impl Iterator<Item = &'a Arc<Account>> {
        let mut named: Vec<_> = self
            .ids
            .iter()
            .flatten()
            .filter_map(|id| accounts.by_id(id.as_str()))
            .filter(|account| key(account) > last)
            .collect();
        named.sort_by(|one, other| key(one).cmp(key(other)));
        let all = self.ids.is_none().then_some(ahead).into_iter().flatten();
        all.chain(named).filter(|account| self.contains(account))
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

/// The page that a request asks for, by `limit` and `page_token` or by LiveKit's `page`.
pub(crate) struct AccountPaging {
    paging: Paging<String>,
    /// For `next_page`, which repeats the request's limit.
    limit: i32,
}

impl AccountPaging {
    /// Refuses a request with both forms, because one of them would be ignored.
    pub(crate) fn read(
        context: &Context,
        page: Option<Pagination>,
        limit: u32,
        page_token: &str,
    ) -> Result<Self, ApiError> {
        let Some(page) = page else {
            return Ok(Self {
                paging: Paging::read(context, PAGE_SIZE.of(limit), page_token)?,
                limit: limit.try_into().unwrap_or(i32::MAX),
            });
        };
        if limit != 0 || !page_token.is_empty() {
            let text = "page is set together with limit or page_token: leave out page";
            return Err(ApiError::invalid(text).with("field", "page"));
        }
        let size = PAGE_SIZE.of(page.limit.try_into().unwrap_or(0));
        Ok(Self {
            paging: Paging::new(context, size, Some(page.after_id)),
            limit: page.limit,
        })
    }

    /// The key of the last item of the previous page; empty for the first page.
    pub(crate) fn after(&self) -> &str {
        self.paging.after().map_or("", String::as_str)
    }

    /// Takes the page from items that are ordered by `key`. Also returns the next page in LiveKit's form, if there is one.
    pub(crate) fn take<T: PageItem>(
        &self,
        items: impl Iterator<Item = T>,
        key: fn(&T) -> &str,
    ) -> (Page<T>, Option<Pagination>) {
        let page = self
            .paging
            .take(items.map(|item| (key(&item).to_owned(), item)));
        let last = page.items.last().filter(|_| !page.next_token.is_empty());
        let next_page = last.map(|last| Pagination {
            after_id: key(last).to_owned(),
            limit: self.limit,
        });
        (page, next_page)
    }
}
