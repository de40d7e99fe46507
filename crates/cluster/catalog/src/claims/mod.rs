//! Claims: the calls that an object matches. Two objects must not have the same claim.

mod index;
mod scope;

pub(crate) use index::ClaimIndex;
pub(crate) use scope::{Claim, Scope};
