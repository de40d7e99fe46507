use std::time::Duration;

use tandem_model::RoomConfig;

/// How long an empty room stays.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timeouts {
    /// Before the first participant has joined.
    pub empty: Duration,
    /// After the last participant has left.
    pub departure: Duration,
}

impl Timeouts {
    /// The timeouts of a configuration, in which 0 stands for the default.
    pub(crate) fn from_config(config: &RoomConfig, defaults: Self) -> Self {
        let configured = |seconds: u32, default| match seconds {
            0 => default,
            seconds => Duration::from_secs(u64::from(seconds)),
        };
        Self {
            empty: configured(config.empty_timeout_s, defaults.empty),
            departure: configured(config.departure_timeout_s, defaults.departure),
        }
    }
}
