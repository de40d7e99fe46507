//! The `tandem` command: configuration and command line.
//!
//! Only this crate and `tandem_cli` read the environment, files and arguments. [`config::Config`] is the configuration of a node, and
//! [`cli::Cli`] defines the arguments; the binary assembles the running node. Commands are ordinary clients of the API,
//! and contain no logic of the platform.

pub mod certificates;
pub mod cli;
pub mod config;
mod dev_certificate;
pub mod managed;
pub mod member;
pub mod private_data;
pub mod secrets;
pub mod sounds;
pub mod start_error;
