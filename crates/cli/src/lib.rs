//! The commands of `tandem` that are clients of a node's API.
//!
//! [`TelephonyCommand`], [`RecordingCommand`] and [`AdminCommand`] define the arguments and run the commands. The crate
//! `node` joins them with the commands that need a node's configuration or disk. Results go to the given writer and
//! warnings to standard error. A failure is a [`CliError`], which has a remedy and an exit code.
//!
//! A command in `commands` builds its request from options and `files`, sends it with the `client`, and prints the
//! response through `output`. `commands/region.rs` is a short example. Commands contain no logic of the platform.

mod age;
mod args;
mod client;
mod commands;
mod error;
mod files;
mod gaps;
mod guard;
mod input;
mod names;
mod output;
mod pages;
mod private_file;
mod private_files;
mod progress;
mod style;
mod suggest;
mod terminal;
mod view;

pub use args::Common;
pub use client::{Client, ClientError, Connection};
pub use commands::{
    AdminCommand, CheckObjects, RecordingCommand, TelephonyCommand, VaultCommand, VersionArgs,
    save_recording,
};
pub use error::{CliError, Exit, FileError};
pub use input::no_break_space::{NO_BREAK_SPACE, find_no_break_space};
pub use input::references::expand_references;
pub use output::table::record;
pub use output::{Output, show};
pub use progress::Progress;
pub use terminal::Terminal;

#[cfg(test)]
mod tests;
