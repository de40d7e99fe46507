//! Chooses the header fields that a second leg inherits.

use tandem_model::{HeaderPolicy, InheritedFields};

use super::remote_headers::RemoteHeaders;

/// The fields for one second leg. They come from several sources, and an earlier source wins with all fields of a name.
#[derive(Default)]
pub(crate) struct Selection {
    fields: InheritedFields,
    has_dropped: bool,
}

impl Selection {
    /// Adds the fields of one source. A field that does not fit is left out whole: half a value would look like a whole one.
    pub(crate) fn add<'a>(&mut self, source: impl Iterator<Item = (&'a str, &'a str)>) {
        let earlier = self.fields.clone();
        for (name, value) in source.filter(|(name, _)| !earlier.has(name)) {
            self.has_dropped |= self.fields.push(name, value).is_err();
        }
    }

    /// Adds the peer's fields that the policy names, with the values that `shown` returns.
    pub(crate) fn pass(
        &mut self,
        policy: &HeaderPolicy,
        received: &RemoteHeaders,
        shown: impl Fn(&str, &str) -> Option<String>,
    ) {
        let mut passed = Vec::new();
        for (name, value) in received.fields() {
            let name = std::str::from_utf8(name).unwrap_or_default();
            let Some(rank) = policy.rank(name) else {
                continue;
            };
            match std::str::from_utf8(value) {
                Ok(value) => passed.extend(shown(name, value).map(|value| (rank, name, value))),
                Err(_) => self.has_dropped = true,
            }
        }
        // In the order of the policy, so that a flood of `X-` fields cannot crowd out a name that precedes them there.
        passed.sort_by_key(|(rank, ..)| *rank);
        self.add(passed.iter().map(|(_, name, value)| (*name, &**value)));
    }

    /// Whether no field was left out for its size, its kind or its syntax.
    pub(crate) fn is_complete(&self) -> bool {
        !self.has_dropped
    }

    pub(crate) fn into_fields(self) -> InheritedFields {
        self.fields
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::attribute;

    use super::*;

    fn pass(selection: &mut Selection, lines: String) {
        let attributes = [(attribute::HEADERS_PASS.into(), "User-to-User,X-*".into())];
        let policy = HeaderPolicy::of(&attributes.into()).expect("valid");
        let received = RemoteHeaders::from_octets(lines.into());
        selection.pass(&policy.expect("set"), &received, |_, value| {
            Some(value.to_owned())
        });
    }

    #[test]
    fn added_field_replaces_all_received_ones() {
        let mut selection = Selection::default();
        selection.add([("X-A", "own")].into_iter());
        pass(
            &mut selection,
            "x-a:1\nX-B:2\nX-A:3\nX-B:4\nSubject:5\n".into(),
        );
        assert!(selection.is_complete());
        let fields = selection.into_fields();
        let expected = [("X-A", "own"), ("X-B", "2"), ("X-B", "4")];
        assert_eq!(Vec::from_iter(fields.iter()), expected);
    }

    #[test]
    fn flood_keeps_the_first_name_of_the_policy() {
        let mut selection = Selection::default();
        pass(&mut selection, "X-A:1\n".repeat(100) + "User-to-User:00\n");
        assert!(!selection.is_complete());
        assert!(selection.into_fields().has("User-to-User"));
    }
}
