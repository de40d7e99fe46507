//! Checks and shows a configuration.

use std::io::Write;

use anyhow::Context as _;
use serde_json::json;
use tandem_cli::{CliError, show};

use super::args::ConfigCommand;
use crate::certificates::{expiry_problems, sip_tls};
use crate::config::sections::{LiveKit, Oidc};
use crate::config::{Config, ConfigError, load, warnings};
use crate::managed::{accepted_secrets, load_for_joining};
use crate::sounds::{load_recording_announcement, load_sounds};

impl From<ConfigError> for CliError {
    fn from(error: ConfigError) -> Self {
        Self::new(
            error.to_string(),
            "correct the file; `tandem config show` prints every key with its default",
        )
    }
}

pub(super) fn run(command: &ConfigCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        ConfigCommand::Check {
            file,
            managed,
            output,
        } => {
            let config = if *managed {
                load_for_joining(file)?
            } else {
                load(file)?
            };
            // `load` opens no other file, but a bad certificate or sound would also keep the node from starting.
            let mut warnings: Vec<_> = warnings(&config)
                .into_iter()
                .map(|finding| finding.text)
                .collect();
            if config.acme().is_none()
                && let Some(tls) = sip_tls(&config)
                    .map_err(|error| CliError::Input(format!("sip.tls: {error}")))?
            {
                warnings.extend(expiry_problems(&tls, None).into_iter().map(|one| one.text));
            }
            check_cas(&config).map_err(|error| CliError::Input(format!("{error:#}")))?;
            accepted_secrets(&config).map_err(|error| CliError::Input(error.to_string()))?;
            load_sounds(&config)
                .and_then(|_| load_recording_announcement(&config))
                .map_err(|error| CliError::Input(format!("{error:#}")))?;
            let file = file.display().to_string();
            show(
                output,
                &json!({"file": file, "mistakes": [], "warnings": warnings}),
                out,
                |_| verdict(&file, &warnings),
            )
        }
        ConfigCommand::Show { file, output } => {
            let config = file
                .as_deref()
                .map_or_else(|| Ok(Config::default()), load)?;
            let text = config.show();
            let keys = toml::from_str(&text).expect("the configuration is shown as TOML");
            show(output, &keys, out, |_| text)
        }
    }
}

fn check_cas(config: &Config) -> anyhow::Result<()> {
    config.webhooks.http_client()?;
    config.oidc.as_ref().map(Oidc::http_client).transpose()?;
    config
        .rooms
        .livekit
        .as_ref()
        .map(LiveKit::cas)
        .transpose()?;
    config.recordings.cas()?;
    config
        .records
        .checked_postgres()
        .context("records.postgres_url")?;
    Ok(())
}

fn verdict(file: &str, warnings: &[String]) -> String {
    if warnings.is_empty() {
        return format!("{file}: no mistakes\n");
    }
    warnings
        .iter()
        .flat_map(|warning| [file, ": warning: ", warning, "\n"])
        .collect()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use clap::Parser;
    use tandem_cli::Exit;

    use super::*;
    use crate::cli::{Cli, ClientCommand, Command};

    #[test]
    fn config_check_and_show() {
        let dir = tempfile::tempdir().expect("a folder");
        let path = dir.path().join("node.toml");
        fs::write(&path, "[http]\nlisen = 1\n").expect("the file is written");
        let name = path.to_str().expect("UTF-8");
        let check = |arguments: &[&str]| {
            let arguments = ["tandem", "config"].iter().chain(arguments);
            let Command::Client(ClientCommand::Config(command)) =
                Cli::try_parse_from(arguments).expect("known").command
            else {
                panic!("another command was parsed");
            };
            let mut out = Vec::new();
            let outcome = run(&command, &mut out);
            (outcome, String::from_utf8(out).expect("text"))
        };
        let error = check(&["check", name]).0.expect_err("a mistake");
        assert!(
            error
                .to_string()
                .starts_with(&format!("{name}:2:1: unknown key")),
            "{error}"
        );
        assert_eq!(error.exit(), Exit::Error);
        fs::write(&path, "[http]\n").expect("the file is written");
        let (outcome, printed) = check(&["check", name]);
        outcome.expect("no mistake");
        assert_eq!(printed, format!("{name}: no mistakes\n"));
        let (_, with_file) = check(&["show", name]);
        let (_, without) = check(&["show"]);
        assert!(without.contains("listen = \"127.0.0.1:7880\""), "{without}");
        assert_eq!(with_file, without);
    }
}
