//! Suggestions for mistyped words.

/// The Jaro-Winkler similarity below which a suggestion would mislead.
const MIN_SIMILARITY: f64 = 0.7;

/// The known word that is most like `word`, unless none is similar.
fn nearest<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let word = word.to_lowercase();
    let similarity = |known: &str| {
        let known = known.to_lowercase();
        // People omit prefixes, as in `password` for `auth_password`.
        let suffixes = known.match_indices('_').map(|(at, _)| &known[at + 1..]);
        suffixes
            // A suffix counts a little less, so that an equally good whole name wins.
            .map(|suffix| 0.9 * strsim::jaro_winkler(suffix, &word))
            .fold(strsim::jaro_winkler(&known, &word), f64::max)
    };
    let scored = known.into_iter().map(|known| (known, similarity(known)));
    let (best, score) = scored.max_by(|one, other| one.1.total_cmp(&other.1))?;
    (score >= MIN_SIMILARITY).then_some(best)
}

/// The remedy for an unknown word.
pub(crate) fn suggest(word: &str, known: &[&str]) -> String {
    match nearest(word, known.iter().copied()) {
        Some(nearest) => format!("did you mean {nearest:?}?"),
        None => format!("use one of {}", known.join(", ")),
    }
}
