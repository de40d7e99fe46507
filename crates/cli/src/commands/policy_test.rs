//! `tandem test`.

use std::io::Write;
use std::path::PathBuf;

use serde_json::{Value, json};

use crate::Fault;
use crate::args::Common;
use crate::client::Client;
use crate::files::draft_args::DraftArgs;
use crate::files::test_files::TestFiles;
use crate::output::show;
use crate::output::table::{items, plain};
use crate::style::Style;

/// Policy tests, and the objects to run them on.
#[derive(Clone, Debug, clap::Args)]
pub struct TestArgs {
    /// Test files, or directories with *.test.yaml files [default: the directories of --file, or the current one]
    #[arg(value_name = "PATH")]
    paths: Vec<PathBuf>,
    #[command(flatten)]
    draft: DraftArgs,
    /// If the tests pass, let the cluster refuse every change that fails one; replaces the tests required so far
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

pub(crate) fn run(args: &TestArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let (client, output) = (Client::new(&args.common.connection)?, &args.common.output);
    if args.require_none {
        let answer = client.admin("RequirePolicyTests", &json!({}))?;
        return show(output, &answer, out, render);
    }
    let files = match args.required {
        true => TestFiles::default(),
        false => TestFiles::load(&paths(args))?,
    };
    let request = json!({"tests": files.tests()?});
    let report = args.draft.call(&client, "RunPolicyTests", request.clone());
    let mut report = report.map_err(|fault| files.locate(fault))?;
    let results = report["results"].as_array_mut().into_iter().flatten();
    for (result, (document, pointer)) in results.zip(files.places()) {
        result["location"] = format!("{}:{}", document.name, document.line(&pointer)).into();
    }
    let has_passed = items(&report["results"])
        .iter()
        .all(|result| result["passed"] == true);
    if args.require && has_passed {
        client.admin("RequirePolicyTests", &request)?;
    }
    report["required"] = (args.required || (args.require && has_passed)).into();
    show(output, &report, out, render)?;
    has_passed.then_some(()).ok_or(Fault::Difference)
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

fn render(report: &Value) -> String {
    let results = items(&report["results"]);
    if results.is_empty() {
        return "The cluster requires no tests.\n".to_owned();
    }
    let mut text = String::new();
    let mut failed = 0;
    for result in results {
        let name = plain(&result["test"]["name"]);
        if result["passed"] == true {
            text += &format!("{}  {name}\n", Style::Good.paint("PASS"));
            continue;
        }
        failed += 1;
        text += &format!("{}  {name}\n", Style::Bad.paint("FAIL"));
        let details = ["location", "failures", "cause"].map(|key| plain(&result[key]));
        for detail in details.iter().filter(|detail| !detail.is_empty()) {
            text += &format!("      {detail}\n");
        }
    }
    let (passed, revision) = (results.len() - failed, plain(&report["revision"]));
    text += &format!("\n{passed} passed, {failed} failed, at revision {revision}.\n");
    if report["required"] == true {
        text += "The cluster refuses every change that fails one of these tests.\n";
    }
    text
}
