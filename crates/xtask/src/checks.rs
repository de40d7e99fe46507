//! The tasks that consist of several commands. CONTRIBUTING.md says which one to run when.
//!
//! A *suite* is a script that `cargo xtask test NAME` runs. The step `peers` runs the Rust tests that need other programs,
//! such as SIPp, and `tidy` checks the rules for the source code. Each task returns whether it has passed.

use std::thread;

use crate::build::{OPTIONS, all_targets, build_and_lint, build_binaries, restore_dependencies};
use crate::changes::Changes;
use crate::load;
use crate::report::Report;
use crate::shell::{self, Exit, command};
use crate::step::Step;
use crate::tasks::suite;

/// Nextest's filter for the tests that read pages of the documentation.
const GUIDE_TESTS: &str = "test(/documented_|guide_|every_page_|reference_is_current/)";
/// The pages whose code blocks `tests/book/walkthrough` runs.
const WALKTHROUGH_PAGES: &[&str] = &[
    "README.md",
    "docs/tutorials/",
    "docs/recipes/",
    "docs/event-sourcing.md",
    "docs/calls/call-flows.md",
];
/// Nextest's filter that leaves out the tests that the step `tidy` has run already.
const NOT_TIDY: &str = "not package(=tandem-tidy)";
/// The tools of the suite `lint`.
const LINTERS: &str = "lint oxlint shellcheck";
const BINARY_COPY: &str = "target/copy/tandem";

/// `check` runs each of these steps if the path of a changed file, other than a page, has one of its prefixes.
const SUITE_SOURCES: &[(&str, &[&str])] = &[
    (
        "addresses",
        &[
            "tests/addresses/",
            "tests/regions/",
            "tests/sbc/servers.py",
            "tests/kit/",
            "examples/keepalived/",
        ],
    ),
    ("agents", &["tests/agents/", "tests/kit/"]),
    (
        "bots",
        &[
            "tests/bots/",
            "tests/agents/",
            "tests/kit/",
            "examples/pipecat/",
            "scripts/",
        ],
    ),
    ("compatibility", &["tests/compatibility/", "proto/livekit/"]),
    (
        "guards",
        &[
            "tests/routing/guards",
            "tests/kit/",
            "crates/api/api-admin/src/guards/",
        ],
    ),
    ("guests", &["tests/guests/", "tests/kit/"]),
    (
        "lifecycle",
        &[
            "tests/lifecycle/",
            "tests/agents/workers.py",
            "tests/regions/",
            "tests/kit/",
        ],
    ),
    (
        "packages",
        &["tests/deployment/", "tests/book/reader.py", "cluster/"],
    ),
    (
        "peers",
        &[
            "tests/sdks/",
            "tests/browsers/",
            "tests/phones/",
            "tests/kit/",
            "examples/",
            "scripts/",
            "web/",
            "docs/verify-webhook.mjs",
            "cluster/observability/",
        ],
    ),
    (
        "names",
        &["tests/cluster/names", "tests/kit/", "crates/base/dns/"],
    ),
    ("phones", &["tests/phones/", "tests/kit/"]),
    (
        "proto",
        &["tests/compatibility/proto", "proto/", "buf.yaml"],
    ),
    (
        "public",
        &[
            "tests/public/",
            "tests/agents/",
            "tests/regions/",
            "tests/kit/",
            "cluster/proxies/",
            "cluster/tandem.service",
            "crates/api/acme/",
            "crates/cli/src/commands/doctor/",
        ],
    ),
    (
        "project-history",
        &[
            "tests/projects/history",
            "tests/kit/",
            "crates/api/api-admin/src/history/",
            "crates/api/api-admin/src/objects/",
        ],
    ),
    ("recordings", &["tests/recordings/", "tests/kit/"]),
    ("regions", &["tests/regions/", "tests/kit/"]),
    ("releases", &["tests/releases/", "tests/kit/"]),
    (
        "sbc",
        &[
            "tests/sbc/",
            "tests/regions/",
            "tests/agents/agent.py",
            "tests/kit/",
        ],
    ),
    ("sipp", &["tests/sipp/", "tests/kit/", "loadtest/sipp/"]),
    ("web lints", &["web/"]),
    (
        "tutorials",
        &[
            "tests/book/",
            "tests/failover/caller.xml",
            "tests/kit/",
            "cluster/local",
            "examples/",
            "scripts/",
        ],
    ),
];

pub(crate) fn test_rust(arguments: &[&str]) -> bool {
    run_nextest(&rust_tests("rust").with_arguments(arguments))
}

pub(crate) fn test_peers(arguments: &[&str]) -> bool {
    run_nextest(&step("peers").with_arguments(arguments))
}

fn run_nextest(step: &Step) -> bool {
    restore_dependencies();
    shell::run(&mut command("tests/setup nextest")) && shell::run(&mut step.command())
}

pub(crate) fn generate(_: &[&str]) -> bool {
    let report = Report::new();
    report.run(&Step::new(
        "set-up",
        "tests/setup nextest python protocol protocol-go web deployment schemas",
    ));
    // These tests write their files, and fail if that has changed one. So only a second run has a meaningful result.
    let generators = rust_tests("code and references")
        .with_arguments(&["-E", "binary(generated) + test(reference_is_current)"]);
    shell::run_reading(generators.command(), |_| {});
    report.run_each(&[
        generators,
        suite("compatibility").with_arguments(&["--write"]),
        suite("references").with_arguments(&["--write"]),
        Step::new("web pages", "npm run --silent --prefix web build"),
        Step::new(
            "schema of the chart",
            "target/tools/deployment/bin/python tests/deployment/values_schema.py",
        ),
    ]);
    report.finish()
}

/// Ends at the first failed step. The argument is the revision to compare with.
pub(crate) fn check(arguments: &[&str]) -> bool {
    let changes = match Changes::since(arguments.first().copied()) {
        Ok(changes) => changes,
        Err(error) => {
            eprintln!("{error}Name a revision, such as `cargo xtask check main`.");
            return false;
        }
    };
    println!("== {changes}");
    shell::build_incrementally();
    let report = Report::new();
    if lint(&report) {
        let mut steps = affected_steps(&changes).into_iter();
        if steps.find(|step| !report.run(step)).is_some() {
            steps.for_each(|step| report.skip(step.name(), "an earlier step has failed"));
        }
    }
    report.finish()
}

/// The fastest steps come first, and those nearest to the change.
fn affected_steps(changes: &Changes) -> Vec<Step> {
    let selected = |name, filter: &str| {
        rust_tests(name).with_arguments(&["--fail-fast", "--no-tests=pass", "-E", filter])
    };
    let mut steps = Vec::new();
    // The empty prefix matches every page of the documentation.
    if changes.touch_pages(&[""]) {
        steps.extend([suite("book"), selected("guides", GUIDE_TESTS)]);
    }
    if changes.touch_pages(&["docs/"]) || changes.touch(&["crates/", "proto/"]) {
        steps.push(suite("references"));
    }
    let own = changes.own_tests();
    steps.extend(own.as_ref().map(|own| selected("changed crates", own)));
    if let Some(dependent) = changes.dependent_tests() {
        let own = own.as_deref().unwrap_or("none()");
        // The fuzz targets include modules of crates on which they do not depend.
        let dependent = format!("{dependent} + package(=tandem-fuzz)");
        steps.push(selected(
            "dependent crates",
            &format!("({dependent}) - ({own}) & {NOT_TIDY}"),
        ));
    }

    let mut suites: Vec<_> = SUITE_SOURCES
        .iter()
        .filter(|(_, sources)| changes.touch(sources))
        .map(|(name, _)| step(name))
        .collect();
    for (pages, step) in [
        (WALKTHROUGH_PAGES, suite("tutorials")),
        (&["docs/reference/compatibility.md"], suite("compatibility")),
        (
            &["docs/providers/", "examples/"],
            step("peers").with_arguments(&["documented_", "examples::"]),
        ),
    ] {
        if changes.touch_pages(pages) && !suites.iter().any(|suite| suite.name() == step.name()) {
            suites.push(step);
        }
    }
    if !suites.is_empty() {
        steps.push(Step::new("set-up", "tests/setup"));
    }
    steps.extend(suites);
    steps
}

pub(crate) fn ci(_: &[&str]) -> bool {
    let report = Report::new();
    run_ci(&report);
    report.finish()
}

/// The steps that `nightly` runs after `ci` and before [`NEWEST_SDKS`], by name.
const NIGHTLY_STEPS: [(&str, &str); 10] = [
    (
        "docs",
        "env RUSTDOCFLAGS=-Dwarnings cargo doc --workspace --no-deps --quiet",
    ),
    ("cargo-test", "cargo test --quiet"),
    ("fuzzers", "tests/fuzz/run 60"),
    ("api-fuzzer", "tests/fuzz/api"),
    ("feed", "tests/examples/nats/run"),
    ("seeds", "tests/cluster/simulation"),
    (
        "dry-runs",
        "env SIM_SEEDS=1000 cargo test --quiet -p tandem-node --test scenarios dry_run_foretells",
    ),
    // Only a release build has jemalloc.
    ("release-build", "cluster/packages/build"),
    (
        "release-packages",
        "tests/deployment/packages target/packages",
    ),
    ("install", "tests/deployment/install"),
];
const NEWEST_SDKS: &str = "newest-sdks";

/// Runs the named steps alone. Without names, it runs `ci` and then all of them.
pub(crate) fn nightly(chosen: &[&str]) -> bool {
    let names = Vec::from_iter(
        NIGHTLY_STEPS
            .iter()
            .map(|(name, _)| *name)
            .chain([NEWEST_SDKS]),
    );
    if let Some(unknown) = chosen.iter().find(|name| !names.contains(name)) {
        eprintln!(
            "`nightly` has no step {unknown}. Choose from: {}",
            names.join(" ")
        );
        return false;
    }
    let is_chosen = |name| chosen.is_empty() || chosen.contains(&name);
    let report = Report::new();
    if chosen.is_empty() && !run_ci(&report) {
        return report.finish();
    }
    for (name, line) in NIGHTLY_STEPS {
        if is_chosen(name) {
            report.run(&Step::new(name, line));
        }
    }
    if is_chosen(NEWEST_SDKS) {
        test_newest_sdks(&report);
    }
    report.finish()
}

fn test_newest_sdks(report: &Report) {
    // A report of its own, so that a failure here is not taken for one with the locked versions.
    report.record(NEWEST_SDKS, || {
        let newest = Report::new();
        if newest.run(&Step::new("set-up", "env NEWEST=1 tests/setup")) {
            newest.run_each(&["compatibility", "peers", "agents", "bots"].map(step));
        }
        println!("== to repeat a test with these releases, first run: NEWEST=1 cargo xtask setup");
        Exit::unmeasured(newest.finish())
    });
    report.run(&Step::new("locked SDKs", "tests/setup"));
}

/// Returns whether it has come as far as the last test.
fn run_ci(report: &Report) -> bool {
    if !report.run(&format()) {
        report.skip("all other steps", "run `cargo fmt --all`");
        return false;
    }
    if !report.run(&Step::new(
        "first tools",
        &format!("tests/setup --check nextest web {LINTERS}"),
    )) {
        report.skip("all other steps", "install what `first tools` names above");
        return false;
    }
    thread::scope(|scope| {
        scope.spawn(|| report.run_each(&["lint", "web lints"].map(step)));
        tidy(report);
    });
    if report.has_failed() {
        report.skip(
            "all other steps",
            "tidy and the lints of scripts and web/ must pass first",
        );
        return false;
    }

    // The set-up waits for downloads much of the time, so it runs beside the build.
    thread::scope(|scope| {
        scope.spawn(|| {
            if report.run(&Step::new("set-up", "tests/setup")) {
                check_files(report);
            }
        });
        build_binaries(report);
    });
    if report.has_failed() {
        report.skip(
            "all tests",
            "the set-up, the build and the lints must pass first",
        );
        return false;
    }

    run_tests(report)
}

/// Keeps two cores busy, and yet leaves nodes and other programs the time to keep their timers: work that has none runs at a
/// low priority beside work that has. Returns whether the test programs could be built.
fn run_tests(report: &Report) -> bool {
    // On a slow machine, these two suites lose audio beside any other test.
    let is_built = thread::scope(|scope| {
        scope.spawn(|| report.run_each(&["agents", "regions"].map(suite)));
        build_and_lint(report, &all_targets().at_low_priority())
    });
    if !is_built {
        report.skip("all other tests", "the build and the lints must pass first");
        return false;
    }

    report.run(&rust_tests("rust").with_arguments(&["-E", NOT_TIDY]));
    // On one core, the media threads of several tests would leave the SDKs no time to start.
    let one_at_a_time: &[&str] = if load::is_busy() {
        &["--test-threads", "1"]
    } else {
        &[]
    };
    report.run(&step("peers").with_arguments(one_at_a_time));
    run_short_suites(report);
    true
}

fn run_short_suites(report: &Report) {
    // `packages` replaces the binary, so the suites beside it start a copy.
    let copy = format!("install -D target/debug/tandem {BINARY_COPY}");
    report.run(&Step::new("copy of the binary", &copy));
    let binary = shell::root().join(BINARY_COPY);
    let suite_of_copy = |name| suite(name).with_binary(&binary);

    // The lanes take about the same time. The first has the suites that need a whole core at times, so that they never meet.
    report.run_side_by_side(&[
        &[
            "references",
            "guests",
            "public",
            "lifecycle",
            "addresses",
            "sbc",
        ]
        .map(suite_of_copy),
        &[
            "releases",
            "recordings",
            "project-history",
            "guards",
            "names",
            "bots",
            "sipp",
            "tutorials",
            "phones",
        ]
        .map(suite_of_copy),
        &[suite("packages").at_low_priority()],
    ]);
}

/// The checks that need no build.
fn check_files(report: &Report) {
    let workflows = "actionlint .github/workflows/ci.yml .github/workflows/nightly.yml .github/workflows/release.yml";
    report.run(&Step::new("workflows", workflows));
    report.run_each(&["book", "proto", "compatibility"].map(suite));
    check_dependencies(report);
}

/// Format, the lints of scripts, tidy, the build and its lints. Returns whether all have passed.
fn lint(report: &Report) -> bool {
    let has_passed = report.run(&format())
        && report.run(&Step::new(
            "first tools",
            &format!("tests/setup nextest {LINTERS}"),
        ))
        && report.run(&suite("lint"))
        && tidy(report)
        && build_and_lint(report, &all_targets());
    if !has_passed {
        report.skip(
            "all tests",
            "the format, the build and the lints must pass first",
        );
    }
    has_passed
}

fn tidy(report: &Report) -> bool {
    restore_dependencies();
    report.run(&rust_tests("tidy").with_arguments(&["--test", "tidy"]))
}

fn check_dependencies(report: &Report) {
    let deny = |name, checks| {
        Step::new(
            name,
            &format!("cargo deny --log-level error check {checks}"),
        )
    };
    report.run(&deny("dependencies", "bans licenses sources"));
    // The advisory database is a Git repository on GitHub, which some build machines cannot reach.
    if shell::run_reading(command("timeout 60 cargo deny fetch db"), |_| {}).has_passed {
        report.run(&deny("advisories", "--disable-fetch advisories"));
    } else {
        report.skip("advisories", "their database cannot be downloaded");
    }
}

fn format() -> Step {
    Step::new("format", "cargo fmt --all --check")
}

fn rust_tests(name: &'static str) -> Step {
    nextest(name, "rust")
}

/// The profiles are in `.config/nextest.toml`.
fn nextest(name: &'static str, profile: &str) -> Step {
    Step::new(
        name,
        &format!("cargo nextest run {OPTIONS} --profile {profile}"),
    )
}

/// A step that needs the tools of the set-up.
fn step(name: &'static str) -> Step {
    match name {
        "peers" => nextest(name, "peers").with_arguments(&["--run-ignored", "only"]),
        "web lints" => Step::new(name, "npm run --silent --prefix web lint"),
        _ => suite(name),
    }
}
