use std::io::Write;

use serde_json::json;

use super::{ConfigCommand, Fault, show};
use crate::certificates::sip_tls;
use crate::config::{Config, load};
use crate::sounds::{load_recording_announcement, load_sounds};

pub(super) fn run(command: &ConfigCommand, out: &mut dyn Write) -> Result<(), Fault> {
    match command {
        ConfigCommand::Check { file, output } => {
            let config = load(file)?;
            sip_tls(&config).map_err(|error| Fault::Input(format!("sip.tls: {error}")))?;
            load_sounds(&config)
                .and_then(|_| load_recording_announcement(&config))
                .map_err(|error| Fault::Input(format!("{error:#}")))?;
            let file = file.display().to_string();
            show(output, &json!({"file": file, "mistakes": []}), out, |_| {
                format!("{file}: no mistakes\n")
            })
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
