//! Carries out a cut of the history on this node's disk.
//!
//! The log only records the cut. Each node then replaces the envelopes up to the cut by a *base*, the whole catalog at
//! that revision. It builds the base from its own journal, or fetches it if it lacks some of those envelopes. A node
//! drops envelopes only when it has their base, so the cluster always has one or the other.

mod build;
mod transfer;

pub(crate) use build::build_base;
pub(crate) use transfer::{BaseDownload, serve_base};
