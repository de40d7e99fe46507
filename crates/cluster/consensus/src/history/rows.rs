//! The rows of the journal's index. Each journal file (a *segment*) has one table of `RevisionRow` and one of
//! `Version`. A change of their form needs a new `MAGIC` in `table.rs`.

use bytes::{Buf as _, BufMut as _};
use tandem_model::ProjectId;

use super::ObjectKey;
use super::table::Row;
use crate::codec::EventOutline;

/// The position and time of one revision's envelope.
#[derive(Clone, Copy, Debug)]
pub(super) struct RevisionRow {
    pub(super) revision: u64,
    /// The latest time in the segment so far, in Unix nanoseconds. Unlike the clocks of leaders, it never decreases.
    pub(super) time: u64,
    /// The kinds of the changed objects of the actor's project, a bit for each.
    pub(super) kinds: u8,
    /// Likewise, of all other projects.
    pub(super) other_kinds: u8,
    /// The [`project_bit`] of each of those projects.
    pub(super) other_projects: u32,
    /// The project of its actor, as [`ProjectId::to_bytes`] gives it.
    pub(super) project: [u8; ProjectId::TAG_LEN],
    pub(super) envelope: Extent,
}

/// A bit that a project shares with few others, so that its history reads few envelopes in vain.
pub(super) fn project_bit(project: ProjectId) -> u32 {
    1 << (crc32fast::hash(&project.to_bytes()) % u32::BITS)
}

/// The last event of one object in one envelope.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) struct Version {
    pub(super) key: ObjectKey,
    pub(super) revision: u64,
    pub(super) form: Form,
    pub(super) event: Extent,
}

/// The content of a version's event. The index stores these numbers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Form {
    Whole = 0,
    Deletion = 1,
    Delta = 2,
}

impl Form {
    pub(super) fn from_event(event: &EventOutline<'_>) -> Self {
        if event.is_deletion {
            Self::Deletion
        } else if event.is_delta {
            Self::Delta
        } else {
            Self::Whole
        }
    }
}

/// Bytes in a file of the journal. They have their own checksum, so that an event can be read without its envelope.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) struct Extent {
    pub(super) offset: u64,
    pub(super) length: u32,
    checksum: u32,
}

impl Extent {
    pub(super) fn new(offset: u64, bytes: &[u8]) -> Self {
        Self {
            offset,
            length: u32::try_from(bytes.len()).expect("the journal has no record of 4 GiB"),
            checksum: crc32fast::hash(bytes),
        }
    }

    pub(super) fn end(self) -> u64 {
        self.offset + u64::from(self.length)
    }
}

impl Row for Extent {
    const BYTES: usize = 8 + 4 + 4;

    fn read(bytes: &mut &[u8]) -> Self {
        Self {
            offset: bytes.get_u64(),
            length: bytes.get_u32(),
            checksum: bytes.get_u32(),
        }
    }

    fn write(&self, bytes: &mut Vec<u8>) {
        bytes.put_u64(self.offset);
        bytes.put_u32(self.length);
        bytes.put_u32(self.checksum);
    }
}

impl Row for RevisionRow {
    const BYTES: usize = 8 + 8 + 1 + 1 + 4 + ProjectId::TAG_LEN + Extent::BYTES;

    fn read(bytes: &mut &[u8]) -> Self {
        Self {
            revision: bytes.get_u64(),
            time: bytes.get_u64(),
            kinds: bytes.get_u8(),
            other_kinds: bytes.get_u8(),
            other_projects: bytes.get_u32(),
            project: bytes.get_u32().to_be_bytes(),
            envelope: Extent::read(bytes),
        }
    }

    fn write(&self, bytes: &mut Vec<u8>) {
        bytes.put_u64(self.revision);
        bytes.put_u64(self.time);
        bytes.put_u8(self.kinds);
        bytes.put_u8(self.other_kinds);
        bytes.put_u32(self.other_projects);
        bytes.put_slice(&self.project);
        self.envelope.write(bytes);
    }
}

impl Row for Version {
    const BYTES: usize = ObjectKey::BYTES + 8 + 1 + Extent::BYTES;

    fn read(bytes: &mut &[u8]) -> Self {
        Self {
            key: ObjectKey::read(bytes),
            revision: bytes.get_u64(),
            form: match bytes.get_u8() {
                0 => Form::Whole,
                1 => Form::Deletion,
                _ => Form::Delta,
            },
            event: Extent::read(bytes),
        }
    }

    fn write(&self, bytes: &mut Vec<u8>) {
        self.key.write(bytes);
        bytes.put_u64(self.revision);
        bytes.put_u8(self.form as u8);
        self.event.write(bytes);
    }
}
