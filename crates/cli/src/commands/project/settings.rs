//! The options that set a project's fields.

use clap::Args;
use tandem_model::with_project_limits;
use tandem_wire::admin::{ProjectLimits, ProjectSettings, ProjectValues};

use crate::input::{List, given};

const LIMITS: &str = "Limits (0 for none)";

/// An absent option keeps the field, and a list replaces the stored one.
#[derive(Debug, Args)]
pub(super) struct Settings {
    /// SIP domain of its phones, such as ann.sip.example.com
    #[arg(long)]
    domain: Option<String>,
    /// Reserved numbers, prefixes (+4930*) and ranges (+4930100..+4930149), or none
    #[arg(long, value_parser = List::<String>::parse_or_none)]
    numbers: Vec<List>,
    /// Names or ids of your inbound trunks, outbound trunks and route sets that it may use, or none
    #[arg(long, value_parser = List::<String>::parse_or_none, value_name = "TRUNKS")]
    carriers: Vec<List>,
    /// Whether it may use trunks of its own; only operator-carriers lets them lead to your carriers [new projects: allowed]
    #[arg(long, value_parser = ["allowed", "forbidden", "operator-carriers"])]
    own_trunks: Option<String>,
    /// Whether its calls may use your speech recogniser [new projects: allowed]
    #[arg(long, value_parser = ["allowed", "forbidden"])]
    transcription: Option<String>,
    /// Whether its texts may go to your speech server; if not, the built-in voice speaks [new projects: allowed]
    #[arg(long, value_parser = ["allowed", "forbidden"])]
    speech_server: Option<String>,
    /// Regions that its calls never leave; "" for all
    #[arg(long, value_parser = List::<String>::parse_or_empty)]
    regions: Vec<List>,
    #[command(flatten)]
    limits: LimitOptions,
}

macro_rules! limit_options {
    ($($name:ident $path:tt ($default:literal, $label:literal, $text:literal))+) => {
        #[derive(Debug, Args)]
        struct LimitOptions {
            $(
                #[arg(long, value_name = "N", help_heading = LIMITS, help = limit_help($text, $default))]
                $name: Option<u32>,
            )+
        }

        impl LimitOptions {
            fn into_wire(self) -> ProjectLimits {
                ProjectLimits { $($name: self.$name),+ }
            }
        }
    };
}

with_project_limits!(limit_options);

fn limit_help(text: &str, default: u32) -> String {
    match default {
        0 => text.to_owned(),
        _ => format!("{text} [new projects: {default}]"),
    }
}

impl Settings {
    pub(super) fn into_wire(self, name: Option<String>) -> ProjectSettings {
        ProjectSettings {
            name,
            state: None,
            domain: self.domain,
            numbers: list(&self.numbers),
            carriers: list(&self.carriers),
            own_trunks: self.own_trunks,
            transcription: self.transcription,
            speech_server: self.speech_server,
            regions: list(&self.regions),
            limits: Some(self.limits.into_wire()),
        }
    }
}

fn list(uses: &[List]) -> Option<ProjectValues> {
    given(uses).map(|values| ProjectValues { values })
}
