//! Claims: the calls that an object matches. Two rules must not have the same claim, and two trunks only
//! if the source of a call tells them apart.

mod index;
mod scope;
mod sources;

pub(crate) use index::ClaimIndex;
pub(crate) use scope::{Claim, Scope};
pub(crate) use sources::have_common_source;
