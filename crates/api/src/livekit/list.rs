//! Lists as in LiveKit's API: ordered by ascending ID, beginning after `after_id`. The page's `limit`
//! is ignored, as in LiveKit's server.

use tandem_model::normalize;
use tandem_wire::livekit::Pagination;

/// Whether an object comes after the page's `after_id`.
pub(crate) fn is_behind(page: Option<&Pagination>, id: &str) -> bool {
    page.is_none_or(|page| id > page.after_id.as_str())
}

/// Whether a list of IDs contains this one; an empty list stands for all.
pub(crate) fn names(ids: &[String], id: &str) -> bool {
    ids.is_empty() || ids.iter().any(|other| other == id)
}

/// Whether two lists have a number in common; an empty list stands for all numbers.
pub(crate) fn numbers_meet<'a>(wanted: &[String], own: impl Iterator<Item = &'a str>) -> bool {
    let mut own = own.peekable();
    if wanted.is_empty() || own.peek().is_none() {
        return true;
    }
    let mut own = own.map(normalize);
    own.any(|number| wanted.iter().any(|wanted| normalize(wanted) == number))
}
