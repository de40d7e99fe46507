//! Encodes and decodes the required policy tests.

use std::sync::Arc;

use tandem_model::{Expectation, PhoneNumber, PinInput, PinTag, PolicyTest, Region, Timestamp};

use super::DecodeError;
use crate::generated::events as wire;

pub(super) fn to_wire(tests: &[PolicyTest]) -> wire::PolicyTests {
    let test = |test: &PolicyTest| wire::PolicyTest {
        name: test.name.to_string(),
        from: test.from.as_str().to_owned(),
        to: test.to.as_str().to_owned(),
        source: test.source.to_string(),
        pin_tag: match test.pin {
            PinInput::NotAsked => None,
            PinInput::Skipped => Some(bytes::Bytes::new()),
            PinInput::Entered(tag) => Some(tag.0.to_vec().into()),
        },
        is_authenticated: test.is_authenticated,
        is_private: test.is_private,
        verdict: test.expect.verdict.to_string(),
        status: test.expect.status.map(u32::from),
        trunk: test.expect.trunk.to_string(),
        rule: test.expect.rule.to_string(),
        room: test.expect.room.to_string(),
        at_unix_nanos: test.at.map(|at| at.unix_nanos),
        keys: test.keys.to_string(),
        region: test.region.iter().map(Region::as_str).collect(),
        target: test.expect.target.to_string(),
    };
    let tests = tests.iter().map(test).collect();
    wire::PolicyTests { tests }
}

pub(super) fn from_wire(tests: wire::PolicyTests) -> Result<Arc<[PolicyTest]>, DecodeError> {
    tests.tests.into_iter().map(policy_test).collect()
}

fn policy_test(test: wire::PolicyTest) -> Result<PolicyTest, DecodeError> {
    let invalid = |field| DecodeError::Invalid { field };
    let status = test.status.map(u16::try_from).transpose();
    Ok(PolicyTest {
        name: test.name.into(),
        from: PhoneNumber::new(&test.from),
        to: PhoneNumber::new(&test.to),
        source: test.source.parse().map_err(|_| invalid("source"))?,
        pin: match test.pin_tag.as_deref() {
            None => PinInput::NotAsked,
            Some([]) => PinInput::Skipped,
            Some(tag) => PinInput::Entered(PinTag(tag.try_into().map_err(|_| invalid("pin_tag"))?)),
        },
        is_authenticated: test.is_authenticated,
        is_private: test.is_private,
        at: test
            .at_unix_nanos
            .map(|unix_nanos| Timestamp { unix_nanos }),
        keys: test.keys.into(),
        region: (!test.region.is_empty())
            .then(|| Region::try_new(&test.region))
            .transpose()
            .map_err(|_| invalid("region"))?,
        expect: Expectation {
            verdict: test.verdict.into(),
            status: status.map_err(|_| invalid("status"))?,
            trunk: test.trunk.into(),
            rule: test.rule.into(),
            room: test.room.into(),
            target: test.target.into(),
        },
    })
}
