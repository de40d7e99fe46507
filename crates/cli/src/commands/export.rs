//! `tandem export`: writes the objects of a cluster as `apply` reads them.

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::{Value, json};
use tandem_wire::admin::ExportRequest;
use tandem_wire::document::Section;

use crate::args::Common;
use crate::client::{Client, methods};
use crate::output::{Format, Output, show, yaml};
use crate::progress::Progress;
use crate::{CliError, files};

/// Arguments of `export`.
#[derive(Debug, Args)]
pub struct ExportArgs {
    #[command(flatten)]
    target: ExportTarget,
    #[command(flatten)]
    common: Common,
}

/// The place that files for `apply` are written to.
#[derive(Debug, Args)]
pub(crate) struct ExportTarget {
    /// Write one file for each kind of object to this folder [default: standard output]
    #[arg(short = 'd', long, value_name = "DIR")]
    pub(crate) dir: Option<PathBuf>,
    /// Overwrite these files if they exist
    #[arg(long, requires = "dir")]
    force: bool,
}

pub(crate) fn run(args: &ExportArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let client = Client::new(&args.common.connection)?;
    let request = ExportRequest {
        include_projects: true,
        ..ExportRequest::default()
    };
    let response = Progress::during("exporting", || client.call(&methods::EXPORT, &request))?;
    args.target
        .write(files::document(&response.objects), &args.common.output, out)
}

impl ExportTarget {
    /// Writes YAML, unless the output is JSON. Empty sections get files too, which replace those of earlier runs.
    pub(crate) fn write(
        &self,
        mut document: Value,
        output: &Output,
        out: &mut dyn Write,
    ) -> Result<(), CliError> {
        let Some(dir) = &self.dir else {
            return show(output, &document, out, yaml::to_string);
        };
        let extension = if output.format() == Format::Json {
            "json"
        } else {
            "yaml"
        };
        let paths = Section::ALL.map(|section| dir.join(section.list).with_extension(extension));
        // All paths are checked before the first write, so that a refusal leaves no partial export.
        if let Some(path) = paths.iter().find(|path| !self.force && path.exists()) {
            let problem = format!("{} exists already", path.display());
            return Err(CliError::new(
                problem,
                "name another folder, or add --force to overwrite it",
            ));
        }
        fs::create_dir_all(dir).map_err(|error| unwritable(dir, &error))?;
        let mut written = Vec::new();
        let mut lines = String::new();
        for (Section { list, .. }, path) in Section::ALL.into_iter().zip(paths) {
            let objects = files::take(&mut document, list).unwrap_or_else(|| json!([]));
            let count = objects.as_array().map_or(0, Vec::len);
            let mut content = Vec::new();
            show(
                output,
                &json!({ list: objects }),
                &mut content,
                yaml::to_string,
            )?;
            fs::write(&path, content).map_err(|error| unwritable(&path, &error))?;
            lines += &format!("{count:>6}  {}\n", path.display());
            written.push(json!({"file": path.to_string_lossy(), "objects": count}));
        }
        show(output, &json!({ "files": written }), out, |_| lines)
    }
}

pub(crate) fn unwritable(path: &Path, error: &io::Error) -> CliError {
    let problem = format!("{} cannot be written: {error}", path.display());
    CliError::new(problem, "name a writable folder with free space")
}
