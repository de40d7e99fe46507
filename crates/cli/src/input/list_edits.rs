//! The options `--add-…` and `--remove-…`, which change some entries of a list and keep the others.

use clap::Args;
use serde_json::{Value, json};
use tandem_model::AllowedDestinations;
use tandem_model::list_entry::NONE;

use crate::CliError;

/// The entries that a command adds to one list, and removes from it.
pub(crate) struct ListEdit {
    /// The name of the list in the API.
    pub(crate) field: &'static str,
    pub(crate) add: Vec<String>,
    pub(crate) remove: Vec<String>,
}

/// The options that edit the lists of one kind of object.
pub(crate) trait ListEdits: Args {
    /// One edit for each list whose options are used.
    fn edits(&self) -> Vec<ListEdit>;
}

/// Declares a struct of [`ListEdits`]. Each row has the field, the two options, the type and the placeholder of an entry, and
/// the name of the list in the help.
macro_rules! list_edits {
    ($vis:vis $name:ident { $($field:literal: $add:ident, $remove:ident, $entry:ty, $value:literal, $noun:literal;)+ }) => {
        /// Options that add entries to lists, and remove them.
        #[derive(Debug, clap::Args)]
        $vis struct $name {
            $(
                #[arg(long, value_name = $value, help = concat!("Add these to the ", $noun, ", and keep the others"))]
                $add: Vec<$crate::input::List<$entry>>,
                #[arg(long, value_name = $value, help = concat!("Remove these from the ", $noun, "; removing the last one leaves none"))]
                $remove: Vec<$crate::input::List<$entry>>,
            )+
        }

        impl $crate::input::ListEdits for $name {
            fn edits(&self) -> Vec<$crate::input::ListEdit> {
                let mut edits = vec![$($crate::input::ListEdit {
                    field: $field,
                    add: $crate::input::entries(&self.$add).into_iter().map(Into::into).collect(),
                    remove: $crate::input::entries(&self.$remove).into_iter().map(Into::into).collect(),
                }),+];
                edits.retain(|edit| !edit.add.is_empty() || !edit.remove.is_empty());
                edits
            }
        }
    };
}

pub(crate) use list_edits;

impl ListEdit {
    /// Writes the edit into the fields of an update, as a `ListUpdate`.
    pub(crate) fn write_to(&self, update: &mut Value) -> Result<(), CliError> {
        self.check_is_alone(update.get(self.field).is_some())?;
        update[self.field] = json!({ "add": self.add, "remove": self.remove });
        Ok(())
    }

    /// `is_set` says whether the command also gives the whole list.
    pub(crate) fn check_is_alone(&self, is_set: bool) -> Result<(), CliError> {
        if is_set {
            return Err(CliError::new(
                format!("{} is both set and edited", self.field),
                "give either the whole list, or the entries to add and remove",
            ));
        }
        Ok(())
    }

    /// The edited list, for one that the API only replaces. As in the node, it has `none` once it has lost its last entry.
    pub(crate) fn applied_to(&self, stored: &[String]) -> Vec<String> {
        // Any spelling of a destination removes it.
        let spelling = |text: &String| match AllowedDestinations::try_new(&[text]) {
            Ok(list) if self.field.ends_with("destinations") => list.to_texts().concat(),
            Ok(_) | Err(_) => text.clone(),
        };
        let removed: Vec<_> = self.remove.iter().map(spelling).collect();
        let mut list = stored.to_vec();
        list.retain(|entry| entry != NONE && !removed.contains(entry));
        for entry in self.add.iter().map(spelling) {
            if !list.contains(&entry) {
                list.push(entry);
            }
        }
        if list.is_empty() && !stored.is_empty() {
            list.push(NONE.to_owned());
        }
        list
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn edited_destinations_never_widen() {
        let texts = |text: &str| Vec::from_iter(text.split_whitespace().map(str::to_owned));
        for (stored, add, remove, expected) in [
            ("DE +431", "fr", "00431", "DE FR"),
            ("DE", "", "de", "none"),
            ("none", "DE", "", "DE"),
            ("", "", "DE", ""),
        ] {
            let edit = ListEdit {
                field: "allowed_destinations",
                add: texts(add),
                remove: texts(remove),
            };
            assert_eq!(edit.applied_to(&texts(stored)), texts(expected));
        }
    }
}
