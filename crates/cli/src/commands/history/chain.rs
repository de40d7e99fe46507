//! A hash chain of JSON records, one in each line.
//!
//! ```text
//! {"hash":"HASH","record":RECORD}
//! HASH = SHA-256 in hexadecimal of the previous line's HASH, if any, followed by the bytes of RECORD
//! ```
//!
//! The first record names the format, the last one marks the end, and those between are the revisions from 1 on.

use std::io::{self, BufRead, Read as _, Write};

use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use crate::terminal::escape_controls;

const FIRST: &[u8] = br#"{"format":"tandem-history/1"}"#;
const LAST: &[u8] = br#"{"end":true}"#;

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
}

/// Why a file is not an intact chain.
#[derive(Debug, thiserror::Error)]
pub(super) enum ChainError {
    #[error("line 1 is not the beginning of an exported history")]
    Beginning,
    #[error("line {} does not continue the hash chain; the file is intact up to revision {intact}", .intact + 2)]
    Altered { intact: u64 },
    #[error("the file is cut off after revision {intact}")]
    Truncated { intact: u64 },
    #[error("the file continues after the end of the chain")]
    Appended,
    #[error(transparent)]
    Read(#[from] io::Error),
}

impl Chain {
    pub(super) fn begin(out: &mut dyn Write) -> io::Result<Self> {
        let (head, line) = Self::default().link(FIRST);
        out.write_all(&line)?;
        Ok(Self { revision: 0, head })
    }

    /// Takes the JSON that the node sent, so that the hash also covers fields that this release does not know.
    pub(super) fn append(&mut self, entry: &Value, out: &mut dyn Write) -> io::Result<()> {
        // Standard output escapes control characters, and the hash must be that of the written line.
        let (head, line) = self.link(escape_controls(&entry.to_string()).as_bytes());
        self.revision = revision_of(entry);
        self.head = head;
        out.write_all(&line)
    }

    pub(super) fn end(&self, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(&self.link(LAST).1)?;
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
        let mut beginning = Vec::new();
        let mut chain = Self::begin(&mut beginning)?;
        if next_line()? != beginning {
            return Err(ChainError::Beginning);
        }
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
            if line == expected && record == LAST {
                return next_line()?
                    .is_empty()
                    .then_some(chain)
                    .ok_or(ChainError::Appended);
            }
            let revision = revision_of(&serde_json::from_slice(record).unwrap_or_default());
            if line != expected || revision != intact + 1 {
                return Err(ChainError::Altered { intact });
            }
            chain = Self { revision, head };
        }
    }

    pub(super) fn to_json(&self) -> Value {
        json!({"revision": self.revision, "head": self.head})
    }

    /// The hash and the line of the next record.
    fn link(&self, record: &[u8]) -> (String, Vec<u8>) {
        let hash = Sha256::new_with_prefix(&self.head).chain_update(record);
        let hash = format!("{:x}", hash.finalize());
        let line = [
            BEFORE_HASH,
            hash.as_bytes(),
            BEFORE_RECORD,
            record,
            AFTER_RECORD,
        ]
        .concat();
        (hash, line)
    }
}

/// The revision of a record, or 0, which no record has. JSON has 64-bit numbers as strings.
fn revision_of(record: &Value) -> u64 {
    let text = record["revision"].as_str().unwrap_or_default();
    text.parse().unwrap_or_default()
}

fn record_of(line: &[u8]) -> Option<&[u8]> {
    let start = BEFORE_HASH.len() + HASH_DIGITS + BEFORE_RECORD.len();
    line.get(start..)?.strip_suffix(AFTER_RECORD)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn export(revisions: &[&str]) -> (Chain, Vec<u8>) {
        let mut file = Vec::new();
        let mut chain = Chain::begin(&mut file).unwrap();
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
        let (chain, file) = export(&["1", "2"]);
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
        assert_eq!(verify(&export(&["1", "3"]).1), None);
    }
}
