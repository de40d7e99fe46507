//! Query parameters and pages.

use std::borrow::Cow;

use serde::Serialize;
use tandem_api_base::ApiError;
use utoipa::openapi::schema::{Array, Object, Schema};
use utoipa::openapi::{Ref, RefOr};
use utoipa::{IntoParams, PartialSchema, ToSchema};

use crate::body::wrong;

const DEFAULT_PER_PAGE: usize = 10;
const MAX_PER_PAGE: usize = 1_000;

/// The query parameters of a request; one without a value counts as absent.
pub(crate) struct Query(Vec<(String, String)>);

impl Query {
    pub(super) fn read(text: &str) -> Self {
        let pairs = form_urlencoded::parse(text.as_bytes());
        let pairs = pairs.filter(|(_, value)| !value.is_empty());
        Self(
            pairs
                .map(|(name, value)| (name.into(), value.into()))
                .collect(),
        )
    }

    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.all(name).next()
    }

    /// The values of a parameter, which may be repeated or separated by commas.
    pub(super) fn words(&self, name: &str) -> Vec<&str> {
        let words = self.all(name).flat_map(|value| value.split(','));
        words.filter(|word| !word.is_empty()).collect()
    }

    fn all<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> {
        let found = self.0.iter().filter(move |(other, _)| other == name);
        found.map(|(_, value)| value.as_str())
    }

    /// The search text in lower case.
    pub(super) fn search(&self) -> Option<String> {
        self.get("search").map(str::to_lowercase)
    }

    pub(super) fn page(&self) -> Result<Paging, ApiError> {
        let number = |name: &str, default: usize, max: usize| match self.get(name) {
            None => Ok(default),
            Some(text) => text
                .parse()
                .ok()
                .filter(|number| (1..=max).contains(number))
                .ok_or_else(|| wrong(name, format!("must be a whole number from 1 to {max}"))),
        };
        Ok(Paging {
            page: number("page", 1, u32::MAX as usize)?,
            per_page: number("perPage", DEFAULT_PER_PAGE, MAX_PER_PAGE)?,
        })
    }
}

/// The filter of lists that can only be searched.
#[derive(IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct Search {
    /// A text to look for, in any case.
    search: Option<String>,
}

impl Search {
    pub(super) fn read(query: &Query) -> Self {
        Self {
            search: query.search(),
        }
    }

    pub(super) fn matches(&self, text: &str) -> bool {
        let wanted = self.search.as_deref();
        wanted.is_none_or(|wanted| text.to_lowercase().contains(wanted))
    }
}

/// The requested page of a list.
#[derive(Clone, Copy, IntoParams)]
#[into_params(parameter_in = Query, rename_all = "camelCase")]
pub(crate) struct Paging {
    #[param(required = false, minimum = 1, maximum = 4294967295u32)]
    page: usize,
    #[param(required = false, minimum = 1, maximum = 1000)]
    per_page: usize,
}

impl Paging {
    /// The number of items up to the end of this page.
    pub(super) fn end(self) -> usize {
        self.page.saturating_mul(self.per_page)
    }

    /// Counts all items, and converts only those on this page.
    pub(super) fn select<T, Shown>(
        self,
        items: impl Iterator<Item = T>,
        show: impl Fn(T) -> Shown,
    ) -> Page<Shown> {
        self.select_of(None, items, show)
    }

    /// Like [`Self::select`]. If the number of items is `known`, those after this page are not read.
    pub(super) fn select_of<T, Shown>(
        self,
        known: Option<usize>,
        items: impl Iterator<Item = T>,
        show: impl Fn(T) -> Shown,
    ) -> Page<Shown> {
        let first = (self.page - 1).saturating_mul(self.per_page);
        let mut total = 0;
        let mut data = Vec::new();
        for item in items.take(known.map_or(usize::MAX, |_| self.end())) {
            if (first..self.end()).contains(&total) {
                data.push(show(item));
            }
            total += 1;
        }
        let total = known.unwrap_or(total);
        let info = PageInfo {
            current_page: self.page,
            per_page: self.per_page,
            last_page: total.div_ceil(self.per_page).max(1),
            total,
        };
        Page {
            page_info: info,
            data,
        }
    }
}

/// A page of a list.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Page<T> {
    page_info: PageInfo,
    data: Vec<T>,
}

#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct PageInfo {
    current_page: usize,
    per_page: usize,
    last_page: usize,
    total: usize,
}

// Not derived, because the pages of all types would then share one name.
impl<T: ToSchema> ToSchema for Page<T> {
    fn name() -> Cow<'static, str> {
        format!("{}Page", T::name()).into()
    }

    fn schemas(schemas: &mut Vec<(String, RefOr<Schema>)>) {
        schemas.push((PageInfo::name().into(), PageInfo::schema()));
        schemas.push((T::name().into(), T::schema()));
        T::schemas(schemas);
    }
}

impl<T: ToSchema> PartialSchema for Page<T> {
    fn schema() -> RefOr<Schema> {
        Object::builder()
            .property("pageInfo", Ref::from_schema_name(PageInfo::name()))
            .required("pageInfo")
            .property("data", Array::new(Ref::from_schema_name(T::name())))
            .required("data")
            .into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_of_a_list() {
        for (query, data, last) in [
            ("", (0..10).collect::<Vec<_>>(), 3),
            ("page=3", vec![20, 21, 22, 23, 24], 3),
            ("page=4&perPage=", vec![], 3),
            ("page=2&perPage=24", vec![24], 2),
        ] {
            let page = Query::read(query).page().expect("a page");
            let page = page.select(0..25, |number| number);
            assert_eq!(page.data, data, "{query}");
            let info = page.page_info;
            assert_eq!(info.last_page, last);
            assert_eq!(info.total, 25);
        }
        let first = Query::read("").page().expect("a page");
        let empty = first.select(0..0, |number| number);
        assert_eq!(empty.page_info.last_page, 1);
        for wrong in ["page=0", "page=x", "perPage=1001", "perPage=-1"] {
            assert!(Query::read(wrong).page().is_err(), "{wrong}");
        }
    }

    #[test]
    fn repeated_and_comma_separated_values() {
        let query = Query::read("ruleIds=a%2Cb&ruleIds=c&type=");
        assert_eq!(query.words("ruleIds"), ["a", "b", "c"]);
        assert_eq!(query.get("type"), None);
    }
}
