//! Lists as in LiveKit's API: ordered by ascending ID, beginning after `after_id`. The page's `limit`
//! is ignored, as in LiveKit's server.

use tandem_model::{NumberBlock, PhoneNumber, normalize};
use tandem_wire::livekit::Pagination;

/// Whether an object comes after the page's `after_id`.
pub(crate) fn is_after_cursor(page: Option<&Pagination>, id: &str) -> bool {
    page.is_none_or(|page| id > page.after_id.as_str())
}

/// Whether a list of IDs contains this one; an empty list stands for all.
pub(crate) fn matches_ids(ids: &[String], id: &str) -> bool {
    ids.is_empty() || ids.iter().any(|other| other == id)
}

/// Whether two lists have a number in common; an empty list stands for all numbers.
pub(crate) fn numbers_overlap<'a>(
    filter: &[String],
    stored: impl Iterator<Item = &'a str>,
) -> bool {
    let mut stored = stored.peekable();
    if filter.is_empty() || stored.peek().is_none() {
        return true;
    }
    let mut stored = stored.map(normalize);
    stored.any(|number| filter.iter().any(|filter| normalize(filter) == number))
}

/// Whether a prefix or a range of an inbound trunk has one of the filter's numbers.
pub(crate) fn is_in_block(filter: &[String], stored: &[PhoneNumber]) -> bool {
    let mut blocks = stored.iter().filter_map(NumberBlock::of);
    blocks.any(|block| {
        filter
            .iter()
            .any(|number| block.contains(&normalize(number)))
    })
}
