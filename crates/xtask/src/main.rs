//! `cargo xtask`: the one entry to set-up, checks, generated files, long tests and benchmarks.
//!
//! Without an argument it lists them. Read `tasks.rs` first.

#![expect(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "a command for people"
)]

mod build;
mod changes;
mod checks;
mod load;
mod output;
mod report;
mod shell;
mod step;
mod tasks;

use std::process::ExitCode;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
    if matches!(words[..], [] | ["help" | "--help" | "-h"]) {
        print!("{}", tasks::list());
        return ExitCode::SUCCESS;
    }
    let Some((task, rest)) = tasks::find(&words) else {
        eprintln!("`{}` is no task.\n\n{}", words.join(" "), tasks::list());
        return ExitCode::FAILURE;
    };
    if task.run(rest) {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}
