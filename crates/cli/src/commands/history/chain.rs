//! A hash chain of JSON records, one in each line.
//!
//! ```text
//! {"hash":"HASH","record":RECORD}
//! HASH = SHA-256 in hexadecimal of the previous line's HASH, if any, followed by the bytes of RECORD
//! ```
//!
//! The first record names the format, the last one marks the end, and those between are the revisions from 1 on.
//!
//! The export of a compacted history begins with `{"after":"REVISION","format":…}`. That line has the hash that the
//! revision had in earlier exports, so all later lines stay the same.

use std::io::{self, BufRead, Read as _, Write};

use serde_json::{Value, json};
use tandem_wire::hash_chain;

const BEFORE_HASH: &[u8] = br#"{"hash":""#;
const HASH_DIGITS: usize = 64;
const BEFORE_RECORD: &[u8] = br#"","record":"#;
const AFTER_RECORD: &[u8] = b"}\n";

/// No line is longer than the largest response that the client accepts.
const MAX_LINE_BYTES: u64 = 1 << 30;

/// A chain up to one revision.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub(super) struct Chain {
    pub(super) revision: u64,
    /// The hash of that revision's line, which covers all lines before it.
    pub(super) head: String,
    /// The revision after which the chain begins; 0 unless the history was compacted.
    pub(super) after: u64,
    /// The number of revisions in the chain.
    length: u64,
}

/// Why a file is not an intact chain.
#[derive(Debug, thiserror::Error)]
pub(super) enum ChainError {
    #[error("line 1 is not the beginning of an exported history")]
    Beginning,
    #[error(
        "line {line} does not continue the hash chain; the file is intact up to revision {intact}"
    )]
    Altered { line: u64, intact: u64 },
    #[error("the file is cut off after revision {intact}")]
    Truncated { intact: u64 },
    #[error("the file continues after the end of the chain")]
    Appended,
    #[error(transparent)]
    Read(#[from] io::Error),
}

impl Chain {
    /// Begins after a revision. `head` is the hash up to there, or `None` if the project had no revision.
    pub(super) fn begin(after: u64, head: Option<&str>, out: &mut dyn Write) -> io::Result<Self> {
        let head = head.map_or_else(hash_chain::first_hash, str::to_owned);
        let mut record: Value = serde_json::from_str(hash_chain::FIRST_RECORD)?;
        if after > 0 {
            record["after"] = after.to_string().into();
        }
        out.write_all(&line_of(&head, &hash_chain::record(&record)))?;
        Ok(Self {
            revision: after,
            head,
            after,
            length: 0,
        })
    }

    /// Takes the JSON that the node sent, so that the hash also covers fields that this release does not know.
    pub(super) fn append(&mut self, entry: &Value, out: &mut dyn Write) -> io::Result<()> {
        let (head, line) = self.link(&hash_chain::record(entry));
        self.advance(revision_of(&entry["revision"]), head);
        out.write_all(&line)
    }

    pub(super) fn end(&self, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(&self.last_line())?;
        out.flush()
    }

    /// Checks every byte, and passes the chain to `visit` at each revision.
    pub(super) fn verify(
        mut file: impl BufRead,
        mut visit: impl FnMut(&Self),
    ) -> Result<Self, ChainError> {
        let mut next_line = || {
            let mut line = Vec::new();
            let read = (&mut file)
                .take(MAX_LINE_BYTES)
                .read_until(b'\n', &mut line);
            read.map(|_| line)
        };
        let mut chain = Self::from_first_line(&next_line()?).ok_or(ChainError::Beginning)?;
        loop {
            visit(&chain);
            let line = next_line()?;
            let intact = chain.revision;
            if line.is_empty() {
                return Err(ChainError::Truncated { intact });
            }
            let record = record_of(&line).unwrap_or_default();
            // The whole line is rebuilt and compared, so that a change outside the record is found too.
            let (head, expected) = chain.link(record);
            if line == chain.last_line() {
                return next_line()?
                    .is_empty()
                    .then_some(chain)
                    .ok_or(ChainError::Appended);
            }
            let entry: Value = serde_json::from_slice(record).unwrap_or_default();
            let revision = revision_of(&entry["revision"]);
            if line != expected || revision <= intact {
                return Err(ChainError::Altered {
                    line: chain.length + 2,
                    intact,
                });
            }
            chain.advance(revision, head);
        }
    }

    pub(super) fn to_json(&self) -> Value {
        json!({"revision": self.revision, "head": self.head})
    }

    fn from_first_line(line: &[u8]) -> Option<Self> {
        let parsed: Value = serde_json::from_slice(line).ok()?;
        let after = revision_of(&parsed["record"]["after"]);
        let head = parsed["hash"].as_str().filter(|_| after > 0);
        let mut expected = Vec::new();
        let chain = Self::begin(after, head, &mut expected).ok()?;
        (line == expected).then_some(chain)
    }

    fn advance(&mut self, revision: u64, head: String) {
        self.revision = revision;
        self.head = head;
        self.length += 1;
    }

    /// The end states how many revisions are absent, because they were dropped or belong to other projects.
    fn last_line(&self) -> Vec<u8> {
        let record = match self.revision.saturating_sub(self.length) {
            0 => json!({"end": true}),
            absent => json!({"absent": absent, "after": self.after.to_string(), "end": true}),
        };
        self.link(&hash_chain::record(&record)).1
    }

    /// The hash and the line of the next record.
    fn link(&self, record: &[u8]) -> (String, Vec<u8>) {
        let hash = hash_chain::next_hash(&self.head, record);
        let line = line_of(&hash, record);
        (hash, line)
    }
}

fn line_of(hash: &str, record: &[u8]) -> Vec<u8> {
    [
        BEFORE_HASH,
        hash.as_bytes(),
        BEFORE_RECORD,
        record,
        AFTER_RECORD,
    ]
    .concat()
}

/// The revision in a field, or 0, which no record has. JSON has 64-bit numbers as strings.
fn revision_of(field: &Value) -> u64 {
    field
        .as_str()
        .unwrap_or_default()
        .parse()
        .unwrap_or_default()
}

fn record_of(line: &[u8]) -> Option<&[u8]> {
    let start = BEFORE_HASH.len() + HASH_DIGITS + BEFORE_RECORD.len();
    line.get(start..)?.strip_suffix(AFTER_RECORD)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn export(after: u64, revisions: &[&str]) -> (Chain, Vec<u8>) {
        let mut file = Vec::new();
        let mut chain = Chain::begin(after, None, &mut file).unwrap();
        for revision in revisions {
            chain
                .append(
                    &json!({"revision": revision, "comment": "für\nAnn"}),
                    &mut file,
                )
                .unwrap();
        }
        chain.end(&mut file).unwrap();
        (chain, file)
    }

    fn verify(file: &[u8]) -> Option<Chain> {
        Chain::verify(file, |_| {}).ok()
    }

    #[test]
    fn every_flipped_bit_and_every_cut_is_found() {
        check_damage(0, &["1", "2"]);
        check_damage(4, &["7", "9"]);
    }

    fn check_damage(after: u64, revisions: &[&str]) {
        let (chain, file) = export(after, revisions);
        assert_eq!(verify(&file), Some(chain));
        for index in 0..file.len() {
            assert_eq!(verify(&file[..index]), None, "cut at {index}");
            for bit in 0..8 {
                let mut flipped = file.clone();
                flipped[index] ^= 1 << bit;
                assert_eq!(verify(&flipped), None, "bit {bit} of byte {index}");
            }
        }
        assert_eq!(verify(&[&file[..], b"\n"].concat()), None);
    }

    #[test]
    fn missing_revision_with_new_hashes() {
        let (chain, mut file) = export(0, &["1", "3"]);
        file.truncate(file.len() - chain.last_line().len());
        file.extend(chain.link(br#"{"end":true}"#).1);
        assert_eq!(verify(&file), None);
    }
}
