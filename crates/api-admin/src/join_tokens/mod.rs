//! Tokens with which nodes join the cluster.

pub(crate) mod to_wire;
