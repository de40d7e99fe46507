//! Objects of any kind with all their settings: their messages, their differences, and drafts of them.

pub(crate) mod change;
mod deletions;
pub(crate) mod draft;
mod from_wire;
mod names;
mod number_lists;
pub(crate) mod parts;
pub(crate) mod problems;
pub(crate) mod projects;
mod secrets;
pub(crate) mod to_wire;
