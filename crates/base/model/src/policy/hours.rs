use super::{Fallback, InvalidAttribute, fallback, read_policy, required};
use crate::{Attributes, InvalidHours, OpeningHours, Timestamp, attribute};

/// The times at which a dispatch rule takes its calls, and their target for the rest of the time.
///
/// A rule sets it by the attributes `tandem.hours.*`. It plays no part in matching.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct HoursPolicy {
    hours: Option<OpeningHours>,
    /// The state that an operator has set by hand: `true` for open.
    forced_open: Option<bool>,
    closed: Option<Fallback>,
}

impl HoursPolicy {
    /// Reads the attributes of a rule. `None` if they set no policy. Empty values count as absent.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn from_attributes(attributes: &Attributes) -> Result<Option<Self>, InvalidAttribute> {
        let Some(mut policy) = read_policy(attribute::HOURS_PREFIX, attributes, Self::set)? else {
            return Ok(None);
        };
        if let Ok(schedule) = required(attribute::HOURS_OPEN, attributes)
            && let Ok(zone) = required(attribute::HOURS_TIME_ZONE, attributes)
        {
            let hours = OpeningHours::try_new(schedule, zone).map_err(|error| match error {
                InvalidHours::Schedule(remedy) => {
                    InvalidAttribute::new(attribute::HOURS_OPEN, schedule, remedy)
                }
                InvalidHours::Zone(remedy) => {
                    InvalidAttribute::new(attribute::HOURS_TIME_ZONE, zone, remedy)
                }
            })?;
            policy.hours = Some(hours);
        }
        Ok(Some(policy))
    }

    /// Whether the rule takes a call at this instant. Without hours, it is open until it is closed by hand.
    #[must_use]
    pub fn is_open(&self, at: Timestamp) -> bool {
        self.forced_open
            .unwrap_or_else(|| self.hours.as_ref().is_none_or(|hours| hours.is_open(at)))
    }

    /// Whether an operator has opened or closed the rule, whatever its hours say.
    #[must_use]
    pub fn is_overridden(&self) -> bool {
        self.forced_open.is_some()
    }

    /// `None` for a rule that is only closed by hand.
    #[must_use]
    pub fn hours(&self) -> Option<&OpeningHours> {
        self.hours.as_ref()
    }

    /// Takes the calls while the rule is closed. Every policy that was read has one.
    #[must_use]
    pub fn closed(&self) -> Option<&Fallback> {
        self.closed.as_ref()
    }

    fn set(&mut self, name: &str, value: &str, attributes: &Attributes) -> Result<(), String> {
        match name {
            attribute::HOURS_OPEN => drop(required(attribute::HOURS_TIME_ZONE, attributes)?),
            attribute::HOURS_TIME_ZONE => drop(required(attribute::HOURS_OPEN, attributes)?),
            attribute::HOURS_CLOSED => {
                self.closed = Some(fallback(attribute::ROUTE_TRUNK, value, attributes)?);
            }
            attribute::HOURS_OVERRIDE => self.forced_open = Some(is_open(value)?),
            _ => return Err(attribute::unknown_name(name)),
        }
        required(attribute::HOURS_CLOSED, attributes).map(drop)
    }
}

fn is_open(text: &str) -> Result<bool, &'static str> {
    match text {
        "open" => Ok(true),
        "closed" => Ok(false),
        _ => Err("write open or closed"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CLOSED: (&str, &str) = ("closed", "rule:night");
    const ZONE: (&str, &str) = ("time_zone", "UTC");

    fn read(pairs: &[(&str, &str)]) -> Result<Option<HoursPolicy>, InvalidAttribute> {
        let attributes = pairs
            .iter()
            .map(|(key, value)| (format!("tandem.hours.{key}").into(), (*value).into()));
        HoursPolicy::from_attributes(&attributes.collect())
    }

    #[test]
    fn override_outranks_the_hours() {
        for (pairs, is_open) in [
            (&[CLOSED][..], true),
            (&[CLOSED, ("override", "closed")], false),
            (&[CLOSED, ZONE, ("open", "24/7 off")], false),
            (
                &[CLOSED, ZONE, ("open", "24/7 off"), ("override", "open")],
                true,
            ),
            (
                &[CLOSED, ZONE, ("open", "24/7"), ("override", "closed")],
                false,
            ),
        ] {
            let policy = read(pairs).expect("valid").expect("set");
            assert_eq!(policy.is_open(Timestamp::default()), is_open, "{pairs:?}");
        }
    }

    #[test]
    fn errors_name_the_attribute() {
        for (pairs, remedy) in [
            (
                &[CLOSED, ("open", "24/7")][..],
                "set tandem.hours.time_zone",
            ),
            (&[ZONE, ("open", "24/7")], "set tandem.hours.closed"),
            (&[("override", "closed")], "set tandem.hours.closed"),
            (&[CLOSED, ZONE, ("open", "always")], "tandem.hours.open is"),
            (
                &[CLOSED, ("time_zone", "CEST"), ("open", "24/7")],
                "tandem.hours.time_zone is",
            ),
            (&[("closed", "number:1")], "set tandem.route.trunk"),
        ] {
            let text = read(pairs).expect_err(remedy).to_string();
            assert!(text.contains(remedy), "{text}");
        }
    }
}
