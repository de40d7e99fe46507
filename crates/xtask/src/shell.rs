//! Runs other programs in the root of the repository.

use std::io::{self, BufRead as _, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;
use std::{env, fs};

use crate::load;

/// The folders into which `tests/setup` installs the programs that the checks use.
const TOOL_FOLDERS: [&str; 3] = [
    "target/tools/actionlint/bin",
    "target/tools/deny/bin",
    "target/tools/nextest/bin",
];

/// While this file exists, the development builds of all tasks are incremental.
const INCREMENTAL_MARK: &str = "target/incremental";

/// How a command or a step has ended.
#[derive(Clone, Copy)]
pub(crate) struct Exit {
    pub(crate) has_passed: bool,
    /// Of the process and of all that it has waited for. `None` on systems other than Linux.
    pub(crate) processor_time: Option<Duration>,
}

impl Exit {
    pub(crate) fn unmeasured(has_passed: bool) -> Self {
        Self {
            has_passed,
            processor_time: None,
        }
    }
}

pub(crate) fn root() -> &'static Path {
    let own = Path::new(env!("CARGO_MANIFEST_DIR"));
    own.ancestors().nth(2).expect("this crate is in crates/")
}

/// Makes this task and all later ones in this clone build incrementally. Each change between the two modes would compile
/// the workspace again.
pub(crate) fn build_incrementally() {
    if let Err(error) = fs::write(root().join(INCREMENTAL_MARK), "") {
        eprintln!(
            "builds are not incremental, because {INCREMENTAL_MARK} cannot be written: {error}"
        );
    }
}

/// Builds a command from words that single spaces separate. There is no shell, and no quoting.
pub(crate) fn command(line: &str) -> Command {
    let mut words = line.split(' ');
    let program = words.next().unwrap_or_default();
    let mut command = if program.contains('/') {
        Command::new(root().join(program))
    } else {
        Command::new(program)
    };
    command.args(words).current_dir(root());

    let tools = TOOL_FOLDERS.map(|folder| root().join(folder));
    let path = env::var_os("PATH").unwrap_or_default();
    let path = env::join_paths(tools.into_iter().chain(env::split_paths(&path)));
    command.env("PATH", path.expect("no folder has a colon"));
    if root().join(INCREMENTAL_MARK).exists() {
        command.env("CARGO_PROFILE_DEV_INCREMENTAL", "true");
    }

    // `cargo run` has described this package in the environment. The build script of ring watches these variables, so
    // ring and all that depends on it would be compiled again at each change between xtask and plain cargo.
    for (name, _) in env::vars_os() {
        let text = name.to_string_lossy();
        if text.starts_with("CARGO_PKG_") || text.starts_with("CARGO_MANIFEST_") {
            command.env_remove(&name);
        }
    }
    command
}

/// Runs a command on this terminal, and returns whether it has succeeded.
pub(crate) fn run(command: &mut Command) -> bool {
    match command.status() {
        Ok(status) => status.success(),
        Err(error) => {
            eprintln!("{}", not_started(command, &error));
            false
        }
    }
}

/// Runs a command, and passes each line of both its outputs to `read`.
pub(crate) fn run_reading(mut command: Command, mut read: impl FnMut(&str)) -> Exit {
    let (output, input) = io::pipe().expect("a pipe");
    // Escape codes would hide warnings and results from `read`.
    command.env("CARGO_TERM_COLOR", "never");
    command.stdin(Stdio::null());
    command.stdout(input.try_clone().expect("a pipe"));
    command.stderr(input);
    let mut child = match command.spawn() {
        Ok(child) => child,
        Err(error) => {
            read(&not_started(&command, &error));
            return Exit::unmeasured(false);
        }
    };
    // The command holds the pipe open, so the output would never end.
    drop(command);
    for line in BufReader::new(output).split(b'\n').map_while(Result::ok) {
        read(&String::from_utf8_lossy(&line));
    }
    // Linux forgets this time as soon as the child is reaped.
    let processor_time = load::processor_time_at_exit(&child);
    Exit {
        has_passed: child.wait().is_ok_and(|status| status.success()),
        processor_time,
    }
}

fn not_started(command: &Command, error: &io::Error) -> String {
    let program = command.get_program().display();
    format!("{program} does not start: {error}. Run cargo xtask setup.")
}
