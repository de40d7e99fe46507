//! The types of queries for past revisions; see [`ControlPlane::read_history`](crate::ControlPlane::read_history).

pub use tandem_consensus::history::{
    Entry, Filter, History, ObjectKey, ObjectKind, Order, ProjectChange,
};
