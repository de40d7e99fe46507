//! The table of a project's limits. Their updates, their conversions, and their options in the command line and the console
//! follow from it.

use crate::{Quota, SpeechLimits};

/// A row has a limit's name, its default unless that is 0, its label in the console, and its text in the command line.
macro_rules! table {
    (
        quota { $($quota:ident, $quota_label:literal, $quota_text:literal;)+ }
        own { $($own:ident = $default:literal, $label:literal, $text:literal;)+ }
        speech { $($speech:ident, $speech_label:literal, $speech_text:literal;)+ }
    ) => {
        /// The limits of a project. 0 means no limit, and a megabyte has 2^20 bytes.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub struct ProjectLimits {
            /// Its calls of both directions, in the whole cluster.
            pub quota: Quota,
            $(#[doc = $text] pub $own: u32,)+
            /// Its use of the speech recogniser and of speech servers.
            pub speech: SpeechLimits,
        }

        impl Default for ProjectLimits {
            fn default() -> Self {
                Self { quota: Quota::default(), $($own: $default,)+ speech: SpeechLimits::default() }
            }
        }

        /// Calls a macro with `name (path in ProjectLimits) (default, label, text)` for each limit.
        #[macro_export]
        macro_rules! with_project_limits {
            ($callback:ident) => {
                $callback! {
                    $($quota (quota.$quota) (0, $quota_label, $quota_text))+
                    $($own ($own) ($default, $label, $text))+
                    $($speech (speech.$speech) (0, $speech_label, $speech_text))+
                }
            };
        }
    };
}

table! {
    quota {
        concurrent_calls, "Calls at once", "Most calls that ring or talk, of both directions";
        calls_per_second, "Calls in a second", "Most calls that begin in a second";
        calls_per_day, "Calls in a day", "Most calls in a day (UTC)";
        minutes_per_day, "Minutes in a day", "Most minutes in a day (UTC)";
    }
    own {
        requests_per_second = 1_000, "Requests in a second", "Most requests in a second to each node";
        rooms = 1_000, "Rooms", "Most rooms that clients open";
        workers = 100, "Agent workers", "Most agent workers";
        objects = 10_000, "Trunks, rules and accounts", "Most trunks, rules, accounts and other objects";
        object_megabytes = 16, "Size of all objects (MB)", "Most megabytes of all its objects";
        log_megabytes_per_day = 50, "Changes in a day (MB)", "Most megabytes of changes in a day (UTC)";
        rule_work = 30_000, "Combinations of trunks and numbers in rules", "Most combinations of trunk, caller and called number in its rules and trunks";
        webhook_megabytes = 32, "Waiting webhooks at each node (MB)", "Most megabytes of undelivered webhooks at each node";
        metadata_megabytes = 32, "Room metadata at each node (MB)", "Most megabytes of metadata in its rooms at each node";
        concurrent_recordings = 100, "Recordings at once at each node", "Most recordings that run at once at each node";
        recording_megabytes = 50_000, "Stored recordings at each node (MB)", "Most megabytes of recordings on each node's disk";
    }
    speech {
        transcription_minutes_per_day, "Transcribed audio in a day (minutes)", "Most minutes of audio for the speech recogniser in a day (UTC)";
        speech_characters_per_day, "Spoken text in a day (characters)", "Most characters for the speech server in a day (UTC)";
    }
}

impl ProjectLimits {
    /// Converts a limit in megabytes to bytes. No limit becomes `u64::MAX`.
    #[must_use]
    pub fn bytes(megabytes: u32) -> u64 {
        match megabytes {
            0 => u64::MAX,
            megabytes => u64::from(megabytes) << 20,
        }
    }
}

macro_rules! update {
    ($($name:ident ($($path:ident).+) ($default:literal, $label:literal, $text:literal))+) => {
        /// A partial change of [`ProjectLimits`]; `None` keeps a limit, and 0 removes it.
        #[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
        pub struct LimitsUpdate {
            $(#[doc = $text] pub $name: Option<u32>,)+
        }

        impl LimitsUpdate {
            /// Sets the limits that this names.
            pub fn apply_to(self, limits: &mut ProjectLimits) {
                $(limits.$($path).+ = self.$name.unwrap_or(limits.$($path).+);)+
            }
        }

        #[cfg(test)]
        const LABELS: &[(&str, &str)] = &[$((stringify!($name), $label)),+];
    };
}

with_project_limits!(update);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reference_is_current() {
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../../web/src/console/projects/generated/limits.json"
        );
        let rows = LABELS
            .iter()
            .map(|(name, label)| format!("  {name:?}: {label:?}"));
        let text = format!("{{\n{}\n}}\n", Vec::from_iter(rows).join(",\n"));
        if std::fs::read_to_string(path).expect("readable") != text {
            std::fs::write(path, text).expect("writable");
            panic!("{path} has been generated again: commit it");
        }
    }
}
