//! `tandem import`: turns the trunks and rules of another system into files for `apply`. Only reads from that system,
//! and needs no node.

mod inventory;
mod livekit;
mod videosdk;

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::path::{self, Path, PathBuf};

use clap::{Args, ValueEnum};
use serde_json::json;
use tandem_wire::admin::{Object, Problem};

use self::inventory::{Inventory, is_withheld};
use super::export::{ExportTarget, unwritable};
use crate::CliError;
use crate::client::contexts::variable;
use crate::client::{Client, ClientError, Connection};
use crate::files;
use crate::input::references;
use crate::output::{Output, show, yaml};
use crate::private_file;
use crate::progress::Progress;
use crate::style::Style;
use crate::terminal::Terminal;

/// Lists the findings, and the objects that were left out. `apply` skips files with this extension.
const REPORT: &str = "import-report.txt";
/// Bounds the requests for one list, in case a server never sends its last page.
const MAX_PAGES: u64 = 10_000;

/// Returns the problems that an empty cluster would find in some objects, at most one for each.
///
/// The API has this function. It is passed in, so that a change of the API does not recompile this crate.
pub type CheckObjects = fn(Vec<Object>) -> Vec<Problem>;

/// Arguments of `import`.
#[derive(Debug, Args)]
pub struct ImportArgs {
    /// URL of the LiveKit server, or https://api.videosdk.live
    #[arg(long, value_name = "URL")]
    from: String,
    /// API of that system [default: videosdk with --token or if the URL contains this word, else livekit]
    #[arg(long)]
    api: Option<SourceApi>,
    /// API key of that system [env: LIVEKIT_API_KEY or VIDEOSDK_API_KEY]
    #[arg(long, value_name = "KEY")]
    api_key: Option<String>,
    /// Secret of the API key [env: LIVEKIT_API_SECRET or VIDEOSDK_SECRET]
    #[arg(long, value_name = "SECRET")]
    api_secret: Option<String>,
    /// Token for VideoSDK's API, in place of key and secret
    #[arg(long)]
    token: Option<String>,
    /// Save passwords and PINs in this folder, and refer to them there [default: refer to variables]
    #[arg(long, value_name = "DIR")]
    secrets_dir: Option<PathBuf>,
    #[command(flatten)]
    target: ExportTarget,
    #[command(flatten)]
    output: Output,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum SourceApi {
    Livekit,
    Videosdk,
}

pub(crate) fn run(
    args: &ImportArgs,
    check_objects: CheckObjects,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let mut inventory = Progress::during(format!("reading {}", args.from), || args.read())?;
    inventory.leave_out_refused(check_objects);
    let Inventory {
        objects,
        left_out,
        mut findings,
    } = inventory;
    let secrets_dir = args.secrets_dir.as_ref().map(path::absolute).transpose()?;
    let mut secrets = Vec::new();
    let document = files::document_with(&objects, &mut |name, value| {
        let cause = match &secrets_dir {
            _ if is_withheld(value) => "the source does not reveal this secret",
            None => "secrets are only saved with --secrets-dir",
            Some(dir) => {
                secrets.push((name.to_owned(), value.to_owned()));
                return format!("${{file:{}}}", dir.join(name).display());
            }
        };
        findings.push(format!("export {name} before you apply: {cause}"));
        references::to_variable(name)
    });
    args.target.write(document, &args.output, out)?;
    if let Some(dir) = &secrets_dir {
        save_secrets(dir, &secrets).map_err(|error| unwritable(dir, &error))?;
    }
    let report = json!({"imported": objects.len(), "findings": findings, "left_out": files::document(&left_out)});
    if let Some(path) = args.target.dir.as_ref().map(|dir| dir.join(REPORT)) {
        fs::write(&path, yaml::to_string(&report)).map_err(|error| unwritable(&path, &error))?;
    }
    // The report goes to standard error, because standard output may be the file for `apply`.
    show(&args.output, &report, &mut Terminal::stderr(), |_| {
        for finding in &findings {
            Style::Warn.report("warning", finding);
        }
        let path = args
            .target
            .dir
            .as_deref()
            .unwrap_or(Path::new("FILE"))
            .display();
        let imported = objects.len();
        let left_out = left_out.len();
        format!(
            "{imported} imported, {left_out} left out. Next: tandem apply -f {path} --dry-run\n"
        )
    })
}

impl ImportArgs {
    fn read(&self) -> Result<Inventory, CliError> {
        let guessed = if self.token.is_some() || self.from.contains("videosdk") {
            SourceApi::Videosdk
        } else {
            SourceApi::Livekit
        };
        match self.api.unwrap_or(guessed) {
            SourceApi::Livekit => {
                let (key, secret) = self.credentials("LIVEKIT_API_KEY", "LIVEKIT_API_SECRET")?;
                livekit::read(&Client::new(&Connection::new(&self.from, key, secret))?)
            }
            SourceApi::Videosdk => {
                let token = match &self.token {
                    Some(token) => token.clone(),
                    None => {
                        let (key, secret) =
                            self.credentials("VIDEOSDK_API_KEY", "VIDEOSDK_SECRET")?;
                        videosdk::token(&key, &secret)?
                    }
                };
                // The paths of the requests already begin with `/v2`.
                let url = self.from.trim_end_matches('/').trim_end_matches("/v2");
                videosdk::read(&Client::with_authorization(url, token)?)
            }
        }
    }

    /// Contexts are not used: a token for one's own cluster must not go to another system.
    fn credentials(&self, key: &str, secret: &str) -> Result<(String, String), CliError> {
        let api_key = self.api_key.clone().or_else(|| variable(key));
        let api_secret = self.api_secret.clone().or_else(|| variable(secret));
        api_key.zip(api_secret).ok_or_else(|| {
            let remedy = format!("add --api-key and --api-secret, or set {key} and {secret}");
            CliError::new(format!("there is no API key for {}", self.from), remedy)
        })
    }
}

/// A list that is only partly read fails the import, as `apply --prune` would take the files for complete.
fn unreadable(list: &str, cause: impl std::fmt::Display) -> CliError {
    CliError::new(
        format!("{list} cannot be read: {cause}"),
        "check --from, --api, and that --api-key and --api-secret are those of that system",
    )
}

/// Avoids the texts of [`ClientError`] that speak of nodes.
fn request_failed(list: &str, error: &ClientError) -> CliError {
    // LiveKit's answer repeats the token.
    if matches!(error, ClientError::Refused { code, .. } if code == "unauthenticated") {
        return unreadable(list, "the server does not accept the credentials");
    }
    if let ClientError::NotTwirp { url, status, start } = error {
        return unreadable(list, format!("{url} answered {status}: {start}"));
    }
    unreadable(list, error)
}

/// Writes files that only their owner can read, and that Git ignores.
fn save_secrets(dir: &Path, secrets: &[(String, String)]) -> io::Result<()> {
    fs::create_dir_all(dir)?;
    let mut ignored = OpenOptions::new()
        .create(true)
        .append(true)
        .open(dir.join(".gitignore"))?;
    ignored.write_all(b"\n/TANDEM_*\n")?;
    for (name, value) in secrets {
        private_file::create(&dir.join(name))?.write_all(value.as_bytes())?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refused_token_is_not_repeated() {
        let error = ClientError::Refused {
            code: "unauthenticated".to_owned(),
            message: "invalid token: eyJ.the.token".to_owned(),
            is_conflict: false,
            meta: [].into(),
        };

        let text = format!("{:?}", request_failed("trunks", &error));

        assert!(text.contains("does not accept the credentials"), "{text}");
        assert!(!text.contains("eyJ"), "{text}");
    }
}
