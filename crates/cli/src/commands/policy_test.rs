//! `tandem test`: runs policy tests, which state how given calls must be routed, or makes the cluster require them.

use std::io::Write;
use std::path::PathBuf;

use serde_json::{Value, json};
use tandem_wire::admin::{PolicyTestResult, PolicyTests, RunPolicyTestsResponse};

use super::call_path::targets;
use crate::CliError;
use crate::args::Common;
use crate::client::{Client, Received, methods};
use crate::files::draft_args::DraftArgs;
use crate::files::test_files::TestFiles;
use crate::output::show;
use crate::output::table::plain;
use crate::style::Style;

const NO_TESTS: &str = "The cluster requires no tests.\n";

/// Policy tests, and the objects to run them on.
#[derive(Clone, Debug, clap::Args)]
pub struct TestArgs {
    /// Test files, or directories with *.test.yaml files [default: the directories of --file, or the current one]
    #[arg(value_name = "PATH")]
    paths: Vec<PathBuf>,
    #[command(flatten)]
    draft: DraftArgs,
    /// If the tests pass, let the cluster reject every change that fails one; replaces the tests required so far
    #[arg(long, conflicts_with = "files")]
    require: bool,
    /// Run the tests that the cluster requires
    #[arg(long, conflicts_with_all = ["paths", "require"])]
    required: bool,
    /// Stop requiring tests
    #[arg(long, conflicts_with_all = ["paths", "files", "require", "required"])]
    require_none: bool,
    #[command(flatten)]
    common: Common,
}

pub(crate) fn run(args: &TestArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let client = Client::new(&args.common.connection)?;
    let output = &args.common.output;
    if args.require_none {
        let response = client.call(&methods::REQUIRE_POLICY_TESTS, &PolicyTests::default())?;
        return show(output, response.json(), out, |_| NO_TESTS.to_owned());
    }
    // For a request without tests, the node runs the required ones.
    let files = if args.required {
        TestFiles::default()
    } else {
        TestFiles::load(&paths(args))?
    };
    let request = json!({"tests": files.tests()?});
    let report = args
        .draft
        .call(&client, &methods::RUN_POLICY_TESTS, request.clone())
        .map_err(|error| files.locate(error))?;
    let has_passed = report.results.iter().all(|result| result.passed);
    if args.require && has_passed {
        client.call_with_json(&methods::REQUIRE_POLICY_TESTS, &request)?;
    }
    let is_required = args.required || (args.require && has_passed);
    let locations: Vec<_> = files
        .places()
        .map(|(document, pointer)| format!("{}:{}", document.name, document.line(&pointer)))
        .collect();
    show(
        output,
        &annotated(&report, &locations, is_required),
        out,
        |_| render(&report, &locations, is_required),
    )?;
    if has_passed {
        Ok(())
    } else {
        Err(CliError::Difference)
    }
}

/// The node's report, with the facts that only the command knows.
fn annotated(
    report: &Received<RunPolicyTestsResponse>,
    locations: &[String],
    is_required: bool,
) -> Value {
    let mut json = report.json().clone();
    let results = json["results"].as_array_mut().into_iter().flatten();
    for (result, location) in results.zip(locations) {
        result["location"] = location.as_str().into();
    }
    json["required"] = is_required.into();
    json
}

fn paths(args: &TestArgs) -> Vec<PathBuf> {
    let of_draft = args
        .draft
        .files
        .iter()
        .filter(|path| path.is_dir())
        .cloned();
    let mut choices = [args.paths.clone(), of_draft.collect()].into_iter();
    choices
        .find(|paths| !paths.is_empty())
        .unwrap_or_else(|| vec![".".into()])
}

/// The name of a test, and the path that its call has taken from the first rule on.
fn title(result: &PolicyTestResult) -> String {
    let name = plain(&result.test.as_ref().map(|test| &test.name));
    match plain(&result.actual.as_ref().map(|actual| targets(&actual.path))).as_str() {
        "" => name,
        path => format!("{name}  (to {path})"),
    }
}

/// `locations` has the file and line of each test; it is empty for the tests that the cluster has stored.
fn render(report: &RunPolicyTestsResponse, locations: &[String], is_required: bool) -> String {
    let RunPolicyTestsResponse { results, revision } = report;
    if results.is_empty() {
        return NO_TESTS.to_owned();
    }
    let mut text = String::new();
    let mut failed = 0;
    for (index, result) in results.iter().enumerate() {
        let name = title(result);
        if result.passed {
            text += &format!("{}  {name}\n", Style::Good.paint("PASS"));
            continue;
        }
        failed += 1;
        text += &format!("{}  {name}\n", Style::Bad.paint("FAIL"));
        let details = [
            plain(&locations.get(index)),
            plain(&result.failures),
            plain(&result.cause),
        ];
        for detail in details.iter().filter(|detail| !detail.is_empty()) {
            text += &format!("      {detail}\n");
        }
    }
    let passed = results.len() - failed;
    text += &format!("\n{passed} passed, {failed} failed, at revision {revision}.\n");
    if is_required {
        text += "The cluster refuses every change that fails one of these tests.\n";
    }
    text
}
