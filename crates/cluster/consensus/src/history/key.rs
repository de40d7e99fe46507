//! The sort key of objects in the index.

use std::fmt;
use std::ops::RangeInclusive;

use bytes::{Buf as _, BufMut as _};
use sha2::{Digest as _, Sha256};
use tandem_model::ProjectId;

use super::ObjectKind;
use crate::codec::{EventOutline, Setting};

/// Projects and policy tests are not objects of a project's catalog. Their keys have these numbers in place of an
/// [`ObjectKind`], and so follow those of all objects.
const PROJECT: u8 = 0x80;
const POLICY_TESTS: u8 = 0x81;

/// The position of an object in lists: by project, kind and id. The default is before all objects.
///
/// Keys have a fixed size. An id of more than 27 bytes is shortened to its beginning and 128 bits of its hash.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ObjectKey(u128, u128);

impl ObjectKey {
    pub(super) const BYTES: usize = 32;

    /// The bytes before the id: the project and the kind.
    const HEAD: usize = ProjectId::TAG_LEN + 1;

    pub(super) fn new(project: ProjectId, kind: ObjectKind, id: &[u8]) -> Self {
        Self::from_parts(project, kind as u8, id)
    }

    /// The key of a project's own settings, which belong to the cluster.
    pub(super) fn from_project(id: &[u8]) -> Self {
        Self::from_parts(ProjectId::DEFAULT, PROJECT, id)
    }

    pub(super) fn from_policy_tests(project: ProjectId) -> Self {
        Self::from_parts(project, POLICY_TESTS, b"")
    }

    /// The key of an event that was decided in the project `actor`; `None` if the index keeps no versions of it.
    pub(super) fn from_event(actor: ProjectId, event: &EventOutline<'_>) -> Option<Self> {
        let project = event.in_project.unwrap_or(actor);
        if let Some((kind, id)) = event.object {
            return Some(Self::new(project, kind, id));
        }
        Some(match event.setting.as_ref()? {
            Setting::Project(id) => Self::from_project(id),
            Setting::PolicyTests => Self::from_policy_tests(project),
        })
    }

    fn from_parts(project: ProjectId, kind: u8, id: &[u8]) -> Self {
        let mut key = [0; Self::BYTES];
        key[..ProjectId::TAG_LEN].copy_from_slice(&project.to_bytes());
        key[ProjectId::TAG_LEN] = kind;
        let kept = id.len().min(Self::BYTES - Self::HEAD);
        key[Self::HEAD..][..kept].copy_from_slice(&id[..kept]);
        // A final zero could not be distinguished from the padding.
        if kept < id.len() || id.ends_with(&[0]) {
            // UTF-8 does not have this byte, so that no short id gives the same key.
            key[15] = 0xff;
            key[16..].copy_from_slice(&Sha256::digest(id)[..16]);
        }
        Self::read(&mut &key[..])
    }

    pub(super) fn all_of(project: ProjectId, kind: ObjectKind) -> RangeInclusive<Self> {
        Self::with_any_id(Self::new(project, kind, b""))
    }

    pub(super) fn all_projects() -> RangeInclusive<Self> {
        Self::with_any_id(Self::from_project(b""))
    }

    fn with_any_id(first: Self) -> RangeInclusive<Self> {
        first..=Self(first.0 | (u128::MAX >> (8 * Self::HEAD)), u128::MAX)
    }

    /// Reads the output of `Display`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (high, low) = text.split_once('-')?;
        let number = |digits| u128::from_str_radix(digits, 16).ok();
        Some(Self(number(high)?, number(low)?))
    }

    pub(super) fn read(bytes: &mut &[u8]) -> Self {
        Self(bytes.get_u128(), bytes.get_u128())
    }

    pub(super) fn write(self, bytes: &mut Vec<u8>) {
        bytes.put_u128(self.0);
        bytes.put_u128(self.1);
    }
}

impl fmt::Display for ObjectKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:x}-{:x}", self.0, self.1)
    }
}
