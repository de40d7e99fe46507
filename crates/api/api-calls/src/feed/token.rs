//! The text that clients keep as their cursor.

use std::collections::BTreeSet;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tandem_api_base::ApiError;
use tandem_api_base::paging::{read_token, write_token};
use tandem_call_store::FeedCursor;
use tandem_model::{ProjectScope, Timestamp};

use crate::losses::Losses;

/// Searches for losses overlap by this time, because a loss takes a while to become known, and clocks differ.
const LOSS_OVERLAP: Duration = Duration::from_secs(600);
/// Enough for a thousand nodes, in bytes. The positions in a client's text are sent to every node.
const MAX_TOKEN_LEN: usize = 256 << 10;

/// A reader's position, and the losses that it knows of. Clients keep it across upgrades, so new fields need a default.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct FeedToken {
    cursor: FeedCursor,
    /// The reader knows all losses before this time, in Unix nanoseconds.
    losses_since: u64,
    /// The checksums of the later losses that it knows.
    reported: BTreeSet<u32>,
}

impl FeedToken {
    /// Reads the output of [`Self::write`]. An empty text stands for the beginning of the feed.
    pub(super) fn read(text: &str, projects: ProjectScope) -> Result<Self, ApiError> {
        if text.is_empty() {
            return Ok(Self {
                cursor: FeedCursor::new(projects),
                losses_since: 0,
                reported: BTreeSet::new(),
            });
        }
        let token = Self::parse(text).ok_or_else(|| {
            invalid("is damaged, or is no cursor of the feed: send that of the last response, or none to read all calls again")
        })?;
        if !token.cursor.is_for(projects) {
            return Err(invalid(
                "was made for another project, or another value of all_projects: keep a cursor for each",
            ));
        }
        Ok(token)
    }

    /// The text ends with a checksum, because one changed digit of a position would silently skip calls.
    pub(super) fn write(&self) -> String {
        let content = write_token(self);
        format!("{content}.{}", checksum(&content))
    }

    fn parse(text: &str) -> Option<Self> {
        let (content, written) = text.split_once('.')?;
        if text.len() > MAX_TOKEN_LEN || written.parse() != Ok(checksum(content)) {
            return None;
        }
        read_token("cursor", content).ok()?
    }

    pub(super) fn cursor(&self) -> &FeedCursor {
        &self.cursor
    }

    pub(super) fn losses_since(&self) -> Timestamp {
        Timestamp {
            unix_nanos: self.losses_since,
        }
    }

    /// Moves past a page and the losses since [`Self::losses_since`]. Returns those that are new to the reader.
    pub(super) fn advance(&mut self, cursor: FeedCursor, found: &Losses) -> Vec<String> {
        let unreported = found
            .causes
            .iter()
            .filter(|cause| !self.reported.contains(&checksum(cause)))
            .cloned()
            .collect();
        if found.is_complete()
            && let Some(complete_at) = cursor.complete_at()
        {
            self.losses_since = complete_at.saturating_sub(LOSS_OVERLAP).unix_nanos;
            self.reported.clear();
        }
        self.reported
            .extend(found.causes.iter().map(|cause| checksum(cause)));
        self.cursor = cursor;
        unreported
    }
}

fn checksum(text: &str) -> u32 {
    crc32fast::hash(text.as_bytes())
}

fn invalid(problem: &str) -> ApiError {
    ApiError::invalid(format!("cursor {problem}")).with("field", "cursor")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<FeedToken, ApiError> {
        FeedToken::read(text, ProjectScope::All)
    }

    #[test]
    fn changed_or_truncated_cursor_is_rejected() {
        let text = read("").unwrap().write();
        assert!(read(&text).is_ok());
        for index in 1..text.len() {
            let mut changed = text.clone().into_bytes();
            changed[index] ^= 1;
            assert!(read(&String::from_utf8(changed).unwrap()).is_err());
            assert!(read(&text[..index]).is_err());
        }
    }

    #[test]
    fn loss_is_reported_once() {
        let mut text = String::new();
        let mut advance = |causes: &[&str]| {
            let found = Losses {
                causes: causes.iter().map(ToString::to_string).collect(),
                missing_nodes: [3].into(),
                problems: Vec::new(),
            };
            let mut token = read(&text).unwrap();
            let unreported = token.advance(token.cursor().clone(), &found);
            text = token.write();
            unreported
        };
        assert_eq!(advance(&["damaged"]), ["damaged"]);
        // The only node that knows of the loss does not answer.
        assert!(advance(&[]).is_empty());
        assert_eq!(advance(&["damaged", "restored"]), ["restored"]);
    }
}
