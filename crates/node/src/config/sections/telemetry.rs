//! The section `[telemetry]`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use tandem_telemetry::instruments::DEFAULT_MAX_TRUNKS;

/// Logs and metrics.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Telemetry {
    /// Filter for log lines: a level, or levels by target such as `info,tandem_gateway=debug`. `RUST_LOG` overrides it.
    #[schemars(length(min = 1))]
    #[default("info")]
    pub log: String,
    /// Format of log lines.
    #[default(LogFormat::Text)]
    pub log_format: LogFormat,
    /// How many trunks get metrics of their own, 33 series each. Trunks whose first call comes later share the label
    /// `other`.
    #[default(DEFAULT_MAX_TRUNKS)]
    pub max_trunks: u16,
}

/// Format of log lines; written `text` or `json`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LogFormat {
    /// Readable text.
    #[default]
    Text,
    /// One JSON object per line.
    Json,
}
