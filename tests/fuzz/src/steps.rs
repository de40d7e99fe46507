/// Splits an input into steps: an octet that selects the action, a length, and that many octets.
pub(crate) fn steps(mut octets: &[u8]) -> impl Iterator<Item = (u8, &[u8])> {
    std::iter::from_fn(move || {
        let (&[action, length], rest) = octets.split_first_chunk()?;
        let (data, rest) = rest.split_at(rest.len().min(length.into()));
        octets = rest;
        Some((action, data))
    })
}
