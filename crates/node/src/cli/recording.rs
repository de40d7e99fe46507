//! Adds `decrypt`, which needs a node's key, to the commands for recordings.

use std::fs::File;
use std::io::{BufReader, Write};
use std::path::{Path, PathBuf};

use tandem_cli::{CliError, save_recording};
use tandem_recorder::RecordingKeys;

use crate::{managed, secrets};

/// Commands for recordings.
#[derive(Debug, clap::Subcommand)]
pub enum RecordingCommand {
    /// The commands that ask a running node.
    #[command(flatten)]
    Client(tandem_cli::RecordingCommand),
    /// Decrypt a stored file; the node need not run
    Decrypt {
        /// Encrypted file, ending in .enc
        encrypted: PathBuf,
        /// New file for the audio
        file: PathBuf,
        /// Configuration of a node, which names the key
        #[arg(long, value_name = "FILE")]
        config: PathBuf,
    },
}

pub(super) fn run(command: &RecordingCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        RecordingCommand::Client(command) => command.run(out),
        RecordingCommand::Decrypt {
            encrypted,
            file,
            config,
        } => decrypt(encrypted, file, config),
    }
}

fn decrypt(encrypted: &Path, file: &Path, config: &Path) -> Result<(), CliError> {
    let vault = secrets::existing_vault(&managed::load_for_joining(config)?)
        .map_err(|error| CliError::Input(format!("{error:#}")))?;
    let keys = RecordingKeys::new(move || vault.recording_keys());
    save_recording(file, |to| {
        File::open(encrypted)
            .and_then(|from| tandem_recorder::decrypt(&keys, &mut BufReader::new(from), to))
            .map_err(|error| CliError::Input(format!("{}: {error}", encrypted.display())))
    })
}
