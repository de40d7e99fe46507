//! `tandem apply`: gives the cluster the objects of some files, in one revision.

use std::io::Write;
use std::path::PathBuf;

use clap::Args;
use serde_json::json;
use tandem_wire::admin::{ApplyRequest, ApplyResponse, ResolveNameRequest};

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, ClientError, Received, methods, to_json};
use crate::files::test_files::TestFiles;
use crate::files::{self, Loaded};
use crate::guard::GuardArgs;
use crate::output::{plan, show};
use crate::progress::Progress;
use crate::style::Style;

/// Arguments of `apply`.
#[derive(Debug, Args)]
pub struct ApplyArgs {
    /// YAML or JSON file, folder of such files, or - for standard input; `tandem export` shows the format
    #[arg(short = 'f', long = "file", alias = "filename", value_name = "PATH", required = true, num_args = 1..)]
    files: Vec<PathBuf>,
    /// Show the plan, and change nothing
    #[arg(long)]
    dry_run: bool,
    /// Exit with 2 if the dry run finds changes
    #[arg(long, requires = "dry_run")]
    exit_code: bool,
    /// Reason for the change, for `tandem history`
    #[arg(short = 'm', long, value_name = "TEXT")]
    comment: Option<String>,
    /// Exit with 3 unless the cluster is at this revision; "any" never does [default: the revision at the start]
    #[arg(long, value_name = "REVISION", value_parser = expectation)]
    expect: Option<Expectation>,
    /// Also delete the objects that the files do not have, but no project; needs --yes or --max-deletions
    #[arg(long)]
    prune: bool,
    /// Confirm the deletions of --prune, unless the files have no objects at all
    #[arg(short = 'y', long)]
    yes: bool,
    /// Confirm up to this many deletions
    #[arg(long, value_name = "COUNT", requires = "prune")]
    max_deletions: Option<u32>,
    /// Replace the policy tests that the cluster requires by the *.test.yaml files, in the same revision
    #[arg(long)]
    require_tests: bool,
    #[command(flatten)]
    guard: GuardArgs,
    #[command(flatten)]
    common: Common,
}

#[derive(Clone, Copy, Debug)]
enum Expectation {
    Any,
    Revision(u64),
}

fn expectation(text: &str) -> Result<Expectation, &'static str> {
    match text {
        "any" => Ok(Expectation::Any),
        _ => text
            .parse()
            .map(Expectation::Revision)
            .map_err(|_| "write the revision of a plan, or any"),
    }
}

pub(crate) fn run(args: &ApplyArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let client = Client::new(&args.common.connection)?;
    // The revision is fetched before the files are read, so that only one of two overlapping commands succeeds.
    let expected = expected_revision(args, &client);
    let loaded = files::load(&args.files)?;
    // No objects at all are more likely the output of a failed generator than a wish to delete everything.
    let confirmed = (args.yes && loaded.has_own_objects()).then_some(u32::MAX);
    let mut request = to_json(&ApplyRequest {
        dry_run: args.dry_run,
        comment: args.comment.clone().unwrap_or_default(),
        // A failure to fetch the revision is reported only here, after the mistakes in the files.
        expected_revision: expected?,
        max_deletions: args.max_deletions.or(confirmed).unwrap_or(0),
        // The draft and the tests are added below as JSON, which has only the fields that the files set.
        draft: None,
        required_tests: None,
    });
    if loaded.needs_upgraded_node() {
        check_node_is_upgraded(&client)?;
    }
    loaded.add_draft(&mut request, args.prune);
    let mut tests = TestFiles::default();
    if args.require_tests {
        let mut found = files::find(&args.files)?;
        found.retain(|file| files::is_test(file));
        tests = TestFiles::load(&found)?;
        request["required_tests"] = json!({"tests": tests.tests()?});
    }
    let label = format!("comparing {} objects", loaded.len());
    args.guard.change(client, &args.common, out, |client, out| {
        let response = Progress::during(label, || client.call_with_json(&methods::APPLY, &request))
            .map_err(|error| tests.locate(explained(error, &loaded)))?;
        report(args, &loaded, &response, out)
    })
}

fn report(
    args: &ApplyArgs,
    loaded: &Loaded,
    response: &Received<ApplyResponse>,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    show(&args.common.output, response.json(), out, |_| {
        for warning in response
            .warnings
            .iter()
            .filter_map(|warning| loaded.mistake(warning))
        {
            Style::Warn.report("warning", warning);
        }
        plan::render(&response.changes) + &conclusion(response)
    })?;
    if args.exit_code && !response.changes.is_empty() {
        Err(CliError::Difference)
    } else {
        Ok(())
    }
}

fn expected_revision(args: &ApplyArgs, client: &Client) -> Result<Option<u64>, CliError> {
    match args.expect {
        Some(Expectation::Revision(revision)) => Ok(Some(revision)),
        None if !args.dry_run => {
            // An empty dry run returns the leader's revision. A read would return that of a node that may lag behind.
            let request = ApplyRequest {
                dry_run: true,
                ..ApplyRequest::default()
            };
            Ok(Some(client.call(&methods::APPLY, &request)?.revision))
        }
        Some(Expectation::Any) | None => Ok(None),
    }
}

/// Release 0.4.0 drops unknown fields silently, and is the last one without `ResolveName`. Other errors are left to `Apply`.
fn check_node_is_upgraded(client: &Client) -> Result<(), CliError> {
    let answer = client.call(&methods::RESOLVE_NAME, &ResolveNameRequest::default());
    if matches!(answer, Err(ClientError::Refused { code, .. }) if code == "bad_route") {
        return Err(CliError::new(
            "this node's release cannot apply project, project_numbers or delete",
            "upgrade the nodes first",
        ));
    }
    Ok(())
}

fn explained(error: ClientError, loaded: &Loaded) -> CliError {
    if let ClientError::Refused { code, meta, .. } = &error {
        if let Some(count) = meta.get("deletions") {
            return CliError::new(
                format!(
                    "--prune would delete {count} of the cluster's objects, so nothing was applied"
                ),
                format!("review them with --dry-run, then confirm with --max-deletions {count}"),
            );
        }
        if let Some(revision) = meta.get("revision").filter(|_| code == "aborted") {
            return CliError::conflict(
                format!(
                    "conflict: the cluster is at revision {revision}, not the expected one, so nothing was applied"
                ),
                "see the other change with `tandem history`, review the plan with --dry-run, and apply again",
            );
        }
    }
    // The change may or may not have been applied. Repeating it is safe in both cases.
    if matches!(error, ClientError::Unreachable { .. }) {
        let remedy =
            "repeat the command at a running node: a change is applied completely or not at all";
        return CliError::new(error.to_string(), remedy);
    }
    loaded.locate(error)
}

fn conclusion(response: &ApplyResponse) -> String {
    let ApplyResponse {
        changes,
        unchanged,
        revision,
        ..
    } = response;
    if changes.is_empty() {
        return format!("No changes: the files match revision {revision}.\n");
    }
    if response.recorded {
        let [added, changed, deleted] = plan::counts(changes);
        return format!(
            "Applied as revision {revision}: {added} added, {changed} changed, {deleted} deleted, {unchanged} unchanged.\n"
        );
    }
    format!(
        "Plan: {}, {unchanged} unchanged.\nTo apply exactly this plan, replace --dry-run by --expect {revision}.\n",
        plan::summary(changes)
    )
}
