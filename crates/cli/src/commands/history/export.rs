//! `tandem history export` and `tandem history verify`.

use std::fs::{self, File};
use std::io::{self, BufReader, BufWriter, Write};
use std::path::{Path, PathBuf};

use clap::Subcommand;
use tandem_wire::admin::ListHistoryRequest;

use super::chain::{Chain, ChainError};
use crate::CliError;
use crate::args::Common;
use crate::client::{Client, Connection, methods};
use crate::output::{Output, show};
use crate::pages;
use crate::private_file;
use crate::progress::Progress;
use crate::style::Style;

#[derive(Debug, Subcommand)]
pub(super) enum ExportCommand {
    /// Write all revisions as a hash chain, for audits
    Export {
        /// The file to write; - for standard output
        #[arg(default_value = "-")]
        file: PathBuf,
        #[command(flatten)]
        common: Common,
    },
    /// Check that an exported history is complete and unchanged; needs no node
    Verify {
        /// The file to check; - for standard input
        file: PathBuf,
        /// The head of this or an earlier export, which also reveals a file whose hashes were recomputed
        #[arg(long, value_name = "HASH")]
        head: Option<String>,
        #[command(flatten)]
        output: Output,
    },
}

pub(super) fn run(command: &ExportCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        ExportCommand::Export { file, common } if file.as_os_str() == "-" => {
            // Standard output carries the chain itself, so its head goes to standard error.
            Style::Dim.report("head", export(&common.connection, out)?.head);
            Ok(())
        }
        ExportCommand::Export { file, common } => {
            let chain = Progress::during("exporting", || export_to(&common.connection, file))?;
            let Chain { revision, head, .. } = &chain;
            show(&common.output, &chain.to_json(), out, |_| {
                format!(
                    "Exported the history up to revision {revision}. Keep its head in another place:\n{head}\n"
                )
            })
        }
        ExportCommand::Verify { file, head, output } => verify(file, head.as_deref(), output, out),
    }
}

fn export(connection: &Connection, out: &mut dyn Write) -> Result<Chain, CliError> {
    let mut out = BufWriter::new(out);
    let no_entries = ListHistoryRequest {
        until: "0".to_owned(),
        ..ListHistoryRequest::default()
    };
    let start = Client::new(connection)?.call(&methods::LIST_HISTORY, &no_entries)?;
    let after = start.oldest_revision.unwrap_or_default();
    let mut chain = Chain::begin(after, start.export_head.as_deref(), &mut out)?;
    let request = ListHistoryRequest {
        // With an explicit beginning, a compaction during the export gives an error instead of a gap.
        after: after.to_string(),
        oldest_first: true,
        all_changes: true,
        ..ListHistoryRequest::default()
    };
    pages::each(connection, request, 0, |entries| {
        for entry in entries.into_items() {
            chain.append(entry.json(), &mut out)?;
        }
        Ok(())
    })?;
    chain.end(&mut out)?;
    Ok(chain)
}

/// Replaces the file only with a complete export. Only its owner may read it, because it has phone numbers.
fn export_to(connection: &Connection, path: &Path) -> Result<Chain, CliError> {
    let partial = path.with_added_extension("partial");
    let unwritable = |error: io::Error| {
        CliError::new(
            format!("cannot write {}: {error}", path.display()),
            "choose a file in a folder that you may write to",
        )
    };
    let mut file = private_file::create(&partial).map_err(unwritable)?;
    let exported = export(connection, &mut file).and_then(|chain| {
        file.sync_all()?;
        fs::rename(&partial, path).map_err(unwritable)?;
        Ok(chain)
    });
    if exported.is_err() {
        // The first error is the one to report.
        let _ = fs::remove_file(&partial);
    }
    exported
}

fn verify(
    path: &Path,
    known: Option<&str>,
    output: &Output,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    // A known head may be that of an earlier export, so it is compared with the hash of every revision.
    let mut confirmed = None;
    let visit = |chain: &Chain| {
        if known.is_some_and(|known| known.eq_ignore_ascii_case(&chain.head)) {
            confirmed = Some(chain.revision);
        }
    };
    let verified = Progress::during("verifying", || {
        if path.as_os_str() == "-" {
            Chain::verify(io::stdin().lock(), visit)
        } else {
            Chain::verify(BufReader::new(File::open(path)?), visit)
        }
    });
    let name = path.display();
    let distrust = "do not trust this file; compare it with a new `tandem history export`";
    let chain = verified.map_err(|error| {
        let is_unreadable = matches!(error, ChainError::Read(_));
        let remedy = if is_unreadable {
            "check the path"
        } else {
            distrust
        };
        CliError::new(format!("{name}: {error}"), remedy)
    })?;
    if let (Some(known), None) = (known, confirmed) {
        let remedy = match chain.after {
            0 => distrust.to_owned(),
            after => format!(
                "check a head from before revision {after} with an export from before the compaction; otherwise {distrust}"
            ),
        };
        return Err(CliError::new(
            format!("{name}: no revision has the hash {known}"),
            remedy,
        ));
    }
    let mut result = chain.to_json();
    result["confirmed_revision"] = confirmed.into();
    if chain.after > 0 {
        result["after"] = chain.after.into();
    }
    show(output, &result, out, |_| {
        let Chain { revision, head, .. } = chain;
        let confirmed =
            confirmed.map(|last| format!("--head confirms the revisions up to {last}.\n"));
        let beginning = match chain.after {
            0 => String::new(),
            after => format!(", begins with a compaction at revision {after},"),
        };
        format!(
            "{name} is intact{beginning} and ends at revision {revision}. Its head is\n{head}\n{}",
            confirmed.unwrap_or_default()
        )
    })
}
