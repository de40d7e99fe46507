//! Random choices by weight.

/// `None` if no item has a weight.
pub(crate) fn choose_by_weight<T>(items: &[T], weight: fn(&T) -> u32, random: u64) -> Option<&T> {
    let weight = |item| u64::from(weight(item));
    let mut rest = random.checked_rem(items.iter().map(weight).sum())?;
    for item in items {
        match rest.checked_sub(weight(item)) {
            Some(smaller) => rest = smaller,
            None => return Some(item),
        }
    }
    None
}
