//! The options that set a project's fields.

use clap::Args;
use tandem_wire::admin::{ProjectLimits, ProjectSettings, ProjectValues};

const LIMITS: &str = "Limits (0 for none)";

/// An absent option keeps the field, and a list replaces the stored one.
#[derive(Debug, Args)]
pub(super) struct Settings {
    /// SIP domain of its phones, such as ann.sip.example.com
    #[arg(long)]
    domain: Option<String>,
    /// Reserved numbers, prefixes (+4930*) and ranges (+4930100..+4930149); "" for none
    #[arg(long, value_delimiter = ',')]
    numbers: Option<Vec<String>>,
    /// Names or ids of your inbound trunks, outbound trunks and route sets that it may use; "" for none
    #[arg(long, value_delimiter = ',', value_name = "TRUNKS")]
    carriers: Option<Vec<String>>,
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
    #[arg(long, value_delimiter = ',')]
    regions: Option<Vec<String>>,
    /// Most calls that ring or talk, of both directions
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    concurrent_calls: Option<u32>,
    /// Most calls that begin in a second
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    calls_per_second: Option<u32>,
    /// Most calls in a day (UTC)
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    calls_per_day: Option<u32>,
    /// Most minutes in a day (UTC)
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    minutes_per_day: Option<u32>,
    /// Most requests in a second to each node [new projects: 1000]
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    requests_per_second: Option<u32>,
    /// Most rooms that clients open [new projects: 1000]
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    rooms: Option<u32>,
    /// Most agent workers [new projects: 100]
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    workers: Option<u32>,
    /// Most trunks, rules, accounts and other objects [new projects: 10000]
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    objects: Option<u32>,
    /// Most megabytes of all its objects [new projects: 16]
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    object_megabytes: Option<u32>,
    /// Most megabytes of changes in a day (UTC) [new projects: 50]
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    log_megabytes_per_day: Option<u32>,
    /// Most combinations of trunk, caller and called number in its rules and trunks [new projects: 30000]
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    rule_work: Option<u32>,
    /// Most megabytes of undelivered webhooks at each node [new projects: 32]
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    webhook_megabytes: Option<u32>,
    /// Most megabytes of metadata in its rooms at each node [new projects: 32]
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    metadata_megabytes: Option<u32>,
    /// Most recordings that run at once at each node [new projects: 100]
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    concurrent_recordings: Option<u32>,
    /// Most megabytes of recordings on each node's disk [new projects: 50000]
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    recording_megabytes: Option<u32>,
    /// Most minutes of audio for the speech recogniser in a day (UTC)
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    transcription_minutes_per_day: Option<u32>,
    /// Most characters for the speech server in a day (UTC)
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    speech_characters_per_day: Option<u32>,
}

impl Settings {
    pub(super) fn into_wire(self, name: Option<String>) -> ProjectSettings {
        let limits = ProjectLimits {
            concurrent_calls: self.concurrent_calls,
            calls_per_second: self.calls_per_second,
            calls_per_day: self.calls_per_day,
            minutes_per_day: self.minutes_per_day,
            requests_per_second: self.requests_per_second,
            rooms: self.rooms,
            workers: self.workers,
            objects: self.objects,
            object_megabytes: self.object_megabytes,
            log_megabytes_per_day: self.log_megabytes_per_day,
            rule_work: self.rule_work,
            webhook_megabytes: self.webhook_megabytes,
            metadata_megabytes: self.metadata_megabytes,
            concurrent_recordings: self.concurrent_recordings,
            recording_megabytes: self.recording_megabytes,
            transcription_minutes_per_day: self.transcription_minutes_per_day,
            speech_characters_per_day: self.speech_characters_per_day,
        };
        ProjectSettings {
            name,
            state: None,
            domain: self.domain,
            numbers: self.numbers.map(list),
            carriers: self.carriers.map(list),
            own_trunks: self.own_trunks,
            transcription: self.transcription,
            speech_server: self.speech_server,
            regions: self.regions.map(list),
            limits: Some(limits),
        }
    }
}

fn list(mut values: Vec<String>) -> ProjectValues {
    values.retain(|value| !value.is_empty());
    ProjectValues { values }
}
