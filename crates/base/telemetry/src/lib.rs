//! Logs, traces, metrics, and the wall clock.
//!
//! Each instrument is defined once, in [`instruments`], with its unit and labels; other crates only record values. Logs
//! are text or JSON. [`spans`] go to an OpenTelemetry collector if one is configured. Phone numbers and secrets must not
//! appear in logs: wrap them in [`Private`]. Read [`instruments`] first.

mod clock;
mod errors;
mod export;
mod filter;
pub mod instruments;
mod line;
mod logs;
mod private;
pub mod spans;

pub use clock::{host_time, now, set_earliest_time};
pub use export::{ExportError, TraceExport, VariableError};
pub use filter::InvalidDirective;
pub use logs::{LogConfig, LogError, LogFormat, Logs, init};
pub use private::Private;
