//! Tests of the control plane through its commands.

mod commands;
mod rotation;
