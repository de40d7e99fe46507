//! Finds the prefixes and ranges that contain a number, by hashing.
//!
//! A *stem* stands for all numbers that begin with the same digits. A prefix such as `+1510555*` is one stem, and a
//! range is made of several. The *form* of a stem is its count of leading digits, and the length of its numbers if that
//! is fixed. Cutting a number to a form gives the only stem of that form that can contain it.

use std::collections::BTreeMap;

use tandem_model::{NumberBlock, NumberDiff, PhoneNumber, StemForm};

/// The forms of the stems in one kind of list, each with a count of its stems. A number is looked up once for each
/// form, however many lists there are.
#[derive(Clone, Default)]
pub(crate) struct StemForms(BTreeMap<StemForm, u32>);

impl StemForms {
    /// Replaces the stems of one list.
    pub(crate) fn replace(&mut self, old: &[PhoneNumber], new: &[PhoneNumber]) {
        let diff = NumberDiff::new(old, new);
        self.update_count(diff.removed, false);
        self.update_count(diff.added, true);
    }

    fn update_count(&mut self, entries: Vec<&PhoneNumber>, is_added: bool) {
        for block in entries.into_iter().filter_map(NumberBlock::of) {
            for stem in block.stems() {
                let count = self.0.entry(stem.form()).or_default();
                *count = if is_added {
                    *count + 1
                } else {
                    count.saturating_sub(1)
                };
            }
            self.0.retain(|_, count| *count > 0);
        }
    }

    /// The index keys of the stems that would contain this normalised number, the narrowest first.
    pub(crate) fn keys_of(&self, number: &str) -> impl Iterator<Item = String> {
        self.0
            .keys()
            .rev()
            .filter_map(move |form| form.key_of(number))
    }
}
