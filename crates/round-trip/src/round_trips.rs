//! Runs a test with many seeds, and checks that its samples have set every field of its messages.

use std::panic::{AssertUnwindSafe, catch_unwind};

use prost_reflect::MessageDescriptor;

use crate::{Sampler, descriptors};

/// A test of round trips, and the messages that it covers.
#[must_use]
pub struct RoundTrips {
    package: &'static str,
    messages: &'static str,
    exceptions: &'static str,
    seeds: u64,
}

impl RoundTrips {
    /// `package` is a folder in `proto/tandem`, and `messages` has names with spaces between them. A name includes the
    /// messages that are declared inside it. Write both as literals: the list of all messages reads them in the source.
    pub fn new(package: &'static str, messages: &'static str) -> Self {
        Self {
            package,
            messages,
            exceptions: "",
            seeds: 1_000,
        }
    }

    /// For a saved form that has no message in `proto/`.
    pub fn without_messages() -> Self {
        Self::new("", "")
    }

    /// Names the fields, as `Message.field`, that these conversions never set. Say why in a comment.
    pub fn except(self, exceptions: &'static str) -> Self {
        Self { exceptions, ..self }
    }

    /// Fewer seeds, for a test that writes files.
    pub fn seeds(self, seeds: u64) -> Self {
        Self { seeds, ..self }
    }

    /// Calls `test` once for each seed.
    ///
    /// # Panics
    /// If `test` does, or if the fields that were never set are not exactly the exceptions.
    #[track_caller]
    pub fn run(self, mut test: impl FnMut(&mut Sampler)) {
        let mut sampler = Sampler::new(self.package);
        for seed in 0..self.seeds {
            sampler.reseed(seed);
            let outcome = catch_unwind(AssertUnwindSafe(|| test(&mut sampler)));
            assert!(outcome.is_ok(), "the round trip fails with seed {seed}");
        }
        let prefix = format!("tandem.{}.v1.", self.package);
        let mut unset: Vec<_> = self
            .messages
            .split_whitespace()
            .flat_map(|name| field_names(&descriptors::message(self.package, name)))
            .filter(|field| !sampler.has_sent(field))
            .map(|field| field.replace(&prefix, ""))
            .collect();
        let mut exceptions: Vec<_> = self.exceptions.split_whitespace().collect();
        unset.sort();
        exceptions.sort_unstable();
        assert_eq!(
            unset, exceptions,
            "no sample has set the fields on the left"
        );
    }
}

fn field_names(message: &MessageDescriptor) -> Vec<String> {
    let inner = message
        .child_messages()
        .filter(|inner| !inner.is_map_entry())
        .flat_map(|inner| field_names(&inner));
    message
        .fields()
        .map(|field| field.full_name().to_owned())
        .chain(inner)
        .collect()
}
