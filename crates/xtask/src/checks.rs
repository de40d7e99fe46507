//! The tasks that consist of several commands.
//!
//! All builds name the whole workspace. Cargo then always chooses the same features, and compiles each dependency once.

use std::process::Command;
use std::sync::mpsc;
use std::thread;

use crate::report::{Finished, Report};
use crate::shell::{self, command};

const FORMAT: &str = "cargo fmt --all --check";
const CLIPPY: &str = "cargo clippy --workspace --all-targets --quiet -- -D warnings";
const DOCS: &str = "env RUSTDOCFLAGS=-Dwarnings cargo doc --workspace --no-deps --quiet";
/// The profiles are in `.config/nextest.toml`.
const RUST_TESTS: &str = "cargo nextest run --workspace --profile rust";
const PEER_TESTS: &str = "cargo nextest run --workspace --profile peers --run-ignored only";

pub(crate) fn test_rust(arguments: &[&str]) -> bool {
    has_nextest() && shell::run(command(RUST_TESTS).args(arguments))
}

pub(crate) fn test_peers(arguments: &[&str]) -> bool {
    has_nextest() && shell::run(command(PEER_TESTS).args(arguments))
}

/// Installs nextest if it is missing. That needs nothing but Rust.
fn has_nextest() -> bool {
    shell::run(&mut command("tests/setup nextest"))
}

pub(crate) fn lint(_: &[&str]) -> bool {
    let mut report = Report::new();
    report.step("format", command(FORMAT));
    report.step("lints", command(CLIPPY));
    report.step("docs", command(DOCS));
    report.step("proto", command("tests/proto"));
    check_dependencies_and_workflow(&mut report);
    report.finish()
}

fn check_dependencies_and_workflow(report: &mut Report) {
    let deny = |checks: &str| command(&format!("cargo deny --log-level error check {checks}"));
    report.step("dependencies", deny("bans licenses sources"));
    // The advisory database is a Git repository on GitHub, which some build machines cannot reach.
    if shell::run_reading(command("timeout 60 cargo deny fetch db"), |_| {}) {
        report.step("advisories", deny("--disable-fetch advisories"));
    } else {
        println!("== advisories are skipped: their database cannot be downloaded");
    }
    let workflows = "actionlint .github/workflows/ci.yml .github/workflows/release.yml";
    report.step("workflow", command(workflows));
}

pub(crate) fn generate(_: &[&str]) -> bool {
    let mut report = Report::new();
    // These tests write their files, and fail if that has changed one. So only a second run has a meaningful result.
    let generators = format!("{RUST_TESTS} -E binary(generated)+test(reference_is_current)");
    shell::run_reading(command(&generators), |_| {});
    report.step("code and references", command(&generators));
    report.step("compatibility", command("tests/compatibility/run --write"));
    report.step(
        "book's references",
        command("tests/book/references --write"),
    );
    report.step("web pages", command("npm run --silent --prefix web build"));
    report.finish()
}

pub(crate) fn ci(_: &[&str]) -> bool {
    let mut report = Report::new();
    report.step("format", command(FORMAT));

    // The set-up mostly waits for downloads, so it runs beside the build.
    let set_up = thread::spawn(|| Finished::run("set-up", command("tests/setup")));
    report.step("build", command("cargo test --workspace --no-run --quiet"));
    report.add(&set_up.join().expect("the set-up does not panic"));

    check_dependencies_and_workflow(&mut report);
    report.step("proto", command("tests/proto"));
    report.step("compatibility", command("tests/compatibility/run"));
    report.step("book's references", command("tests/book/references"));
    report.step("book", command("tests/book/build"));
    report.step("doc tests", command("cargo test --workspace --doc --quiet"));
    // These tests are not repeated, and the cores of a build machine are often shared. So fewer of them run at once.
    let rust_tests = format!("env SIM_SCHEDULES=24 {RUST_TESTS} --test-threads 2");
    report.tests("tests", command(&rust_tests), || {});

    // Tests with peers mostly wait for calls and timers, so the remaining builds use the time between.
    let (started, start) = mpsc::sync_channel(1);
    let builds = thread::spawn(move || {
        // An error means that the tests have ended without starting.
        let _ = start.recv();
        [
            Finished::run("lints", when_idle(CLIPPY)),
            Finished::run("docs", when_idle(DOCS)),
            Finished::run("fuzz targets", when_idle("tests/fuzz 0")),
        ]
    });
    report.tests("peers", command(PEER_TESTS), move || {
        let _ = started.try_send(());
    });
    report.step("phones", command("tests/phones/run --hold 10"));
    report.step("sipp", command("tests/sipp/run --short"));
    report.step("tutorials", command("tests/book/walkthrough"));
    for build in builds.join().expect("the builds do not panic") {
        report.add(&build);
    }

    // These depend on audio, rates and timeouts in real time, which even a build of idle priority disturbs.
    report.step("regions", command("tests/regions/run"));
    report.step("lifecycle", command("tests/lifecycle/run"));
    report.step("agents", command("tests/agents/run"));
    report.step("bots", command("tests/bots/run"));
    report.step("guests", command("tests/guests/run"));
    report.step("packages", command("tests/packages"));
    // The corpus and a short search with a fixed seed, so that the result depends on the change and not on chance.
    report.step("fuzz", command("env FUZZ_SEED=1 tests/fuzz 10"));
    report.finish()
}

/// A command that gets only the processor time that nothing else wants.
fn when_idle(line: &str) -> Command {
    command(&format!("chrt --idle 0 {line}"))
}
