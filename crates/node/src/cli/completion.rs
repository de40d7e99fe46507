//! Completion scripts for shells.

use std::io::Write;

use clap::CommandFactory;
use clap_complete::Shell;

use super::{Cli, Fault};

pub(super) fn run(shell: Shell, out: &mut dyn Write) -> Result<(), Fault> {
    // The generator panics if it cannot write, as to a closed pipe.
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut Cli::command(), "tandem", &mut script);
    Ok(out.write_all(&script)?)
}
