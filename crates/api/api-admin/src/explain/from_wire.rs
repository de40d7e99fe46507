//! Parses the calls of dry runs and policy tests.
//!
//! A *dry run* routes a call that is not made. A *policy test* is such a call together with the routing that it must
//! get.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use tandem_api_base::ApiError;
use tandem_control_plane::Vault;
use tandem_dispatch::policy_tests::VERDICTS;
use tandem_model::{Expectation, MenuPolicy, PhoneNumber, PinInput, PolicyTest, Region, RuleExit};
use tandem_wire::admin as wire;

/// The maximum number of tests in a request. The leader runs all required tests for each change.
const MAX_TESTS: usize = 1_000;

/// The source of a test that names none. No real peer has this address (RFC 5737).
const DEFAULT_SOURCE: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));

/// The words before the colon in `expect.target`.
const TARGET_KINDS: [&str; 5] = ["rule", "agent", "account", "number", "room"];

fn invalid(field: &'static str, problem: impl std::fmt::Display) -> ApiError {
    ApiError::invalid(format!("{field}: {problem}")).with("field", field)
}

/// Parses an address. A port is ignored, so that the `source` of a call record can be pasted.
pub(super) fn source(field: &'static str, text: &str) -> Result<IpAddr, ApiError> {
    let with_port = |_| text.parse().map(|address: SocketAddr| address.ip());
    text.parse().or_else(with_port).map_err(|_| {
        invalid(
            field,
            format!("{text:?} is not an IP address: write the source address of the call"),
        )
    })
}

/// Refuses text that cannot be a number. An empty text is valid, as a call may have no number.
pub(super) fn number(field: &'static str, text: &str) -> Result<PhoneNumber, ApiError> {
    if text.is_empty() {
        return Ok(PhoneNumber::new(text));
    }
    PhoneNumber::read(text).map_err(|fault| invalid(field, fault))
}

/// Checks the keys that a caller presses in menus.
pub(super) fn keys<'a>(field: &'static str, text: &'a str) -> Result<&'a str, ApiError> {
    let max = RuleExit::MAX_PER_CALL;
    if text.len() <= max && text.chars().all(|key| MenuPolicy::KEYS.contains(key)) {
        return Ok(text);
    }
    let problem =
        format!("{text:?} are not keys: write up to {max} of 0 to 9, * and #, one for each menu");
    Err(invalid(field, problem))
}

/// `None` for an empty text.
pub(super) fn region(field: &'static str, text: &str) -> Result<Option<Region>, ApiError> {
    (!text.is_empty())
        .then(|| Region::try_new(text))
        .transpose()
        .map_err(|error| invalid(field, error))
}

pub(super) fn pin(vault: &Vault, dialled: Option<&str>) -> PinInput {
    match dialled {
        None => PinInput::NotAsked,
        Some("") => PinInput::Skipped,
        Some(pin) => PinInput::Entered(vault.pin_tag(pin)),
    }
}

/// Parses policy tests.
///
/// # Errors
/// `invalid_argument` with `test`, the position of the first invalid test from 0, and `field`.
pub(crate) fn policy_tests(
    vault: &Vault,
    tests: Vec<wire::PolicyTest>,
) -> Result<Vec<PolicyTest>, ApiError> {
    let count = tests.len();
    if count > MAX_TESTS {
        return Err(invalid(
            "tests",
            format!("{count} tests are too many: send at most {MAX_TESTS}"),
        ));
    }
    let parse = |(index, test): (usize, _)| {
        policy_test(vault, test).map_err(|error| error.with("test", index.to_string()))
    };
    tests.into_iter().enumerate().map(parse).collect()
}

fn policy_test(vault: &Vault, test: wire::PolicyTest) -> Result<PolicyTest, ApiError> {
    if test.name.is_empty() {
        return Err(invalid("name", "it is missing: say what the test checks"));
    }
    let call = test
        .call
        .ok_or_else(|| invalid("call", "it is missing: set from, to and source"))?;
    Ok(PolicyTest {
        name: test.name.into(),
        from: number("call.from", &call.from)?,
        to: number("call.to", &call.to)?,
        source: match call.source.as_str() {
            "" => DEFAULT_SOURCE,
            text => source("call.source", text)?,
        },
        pin: pin(vault, call.pin.as_deref()),
        is_authenticated: call.authenticated,
        is_private: call.private,
        at: call.at.map(tandem_api_calls::call_to_wire::time),
        keys: keys("call.keys", &call.keys)?.into(),
        region: region("call.region", &call.region)?,
        expect: expectation(test.expect.unwrap_or_default())?,
    })
}

fn expectation(expect: wire::PolicyExpectation) -> Result<Expectation, ApiError> {
    if expect == wire::PolicyExpectation::default() {
        return Err(invalid(
            "expect",
            "the test cannot fail: set verdict, status, trunk, rule, room or target",
        ));
    }
    let verdict = expect.verdict;
    if !verdict.is_empty() && !VERDICTS.contains(&verdict.as_str()) {
        let problem = format!(
            "{verdict:?} is not a verdict: write one of {}",
            VERDICTS.join(", ")
        );
        return Err(invalid("expect.verdict", problem));
    }
    let is_target = |(kind, name): (&str, &str)| TARGET_KINDS.contains(&kind) && !name.is_empty();
    if !expect.target.is_empty() && !expect.target.split_once(':').is_some_and(is_target) {
        let problem = format!(
            "{:?} is not a target: write rule:NAME, agent:NAME, account:USER, number:NUMBER or room:NAME",
            expect.target
        );
        return Err(invalid("expect.target", problem));
    }
    let status = match u16::try_from(expect.status) {
        Ok(0) => None,
        Ok(status @ 200..=699) => Some(status),
        Ok(_) | Err(_) => {
            let problem = format!(
                "{} is not a final SIP status: write 200 to 699",
                expect.status
            );
            return Err(invalid("expect.status", problem));
        }
    };
    Ok(Expectation {
        verdict: verdict.into(),
        status,
        trunk: expect.trunk.into(),
        rule: expect.rule.into(),
        room: expect.room.into(),
        target: expect.target.into(),
    })
}
