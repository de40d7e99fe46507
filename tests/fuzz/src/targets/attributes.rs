//! The attributes of a rule, one `name=value` in each line, without their prefix `tandem.`.

use tandem_model::attribute::Place;
use tandem_model::{Attributes, RuleAttributes, Split, Timestamp, attribute_errors};

/// 1970, a leap day, the last day of a year, both changes of daylight saving time in Europe, and the last instant.
const SECONDS: [u64; 6] = [
    0,
    1_835_395_200,
    1_830_297_599,
    1_806_195_600,
    1_824_944_400,
    u64::MAX / 1_000_000_000,
];

pub(super) fn run(octets: &[u8]) {
    let attributes: Attributes = String::from_utf8_lossy(octets)
        .lines()
        .filter_map(|line| line.split_once('='))
        .map(|(name, value)| (format!("tandem.{name}").into(), value.into()))
        .collect();
    for split in attributes
        .values()
        .filter_map(|value| Split::parse(value).ok())
    {
        assert_eq!(Split::parse(&split.to_string()).as_ref(), Ok(&split));
        assert!(split.describe_share(&split.shares()[0].name).contains('%'));
    }
    let is_accepted = attribute_errors(Place::Rule, &attributes).next().is_none();
    let policies = RuleAttributes::from(attributes);
    assert!(
        !is_accepted || policies.check().is_ok(),
        "an accepted policy has its effect"
    );
    if let Some(hours) = policies.hours_policy() {
        for seconds in SECONDS {
            let unix_nanos = seconds * 1_000_000_000;
            let _ = hours.is_open(Timestamp { unix_nanos });
        }
    }
}
