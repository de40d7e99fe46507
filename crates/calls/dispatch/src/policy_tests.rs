//! Runs policy tests, and refuses changes of the catalog that break the required ones. A *policy test* is a made-up
//! inbound call, stored with the routing that it must get.

use tandem_catalog::{Event, ProjectCatalog, Refusal};
use tandem_model::{Expectation, Fallback, PolicyTest, matches_pattern};

use crate::explain::label;
use crate::{Attempt, CallPath, CallPathInput, CallTime, Routed, Routing};

/// The maximum number of failed tests that a refusal describes.
const MAX_DESCRIBED: usize = 5;

/// The most paths that are tried for one test. The leader runs all required tests for each change.
const MAX_PATHS: usize = 64;

/// The verdicts that a test can expect.
pub const VERDICTS: [&str; 14] = [
    "enter",
    "ask-pin",
    "challenge",
    Expectation::ANY_REJECTION,
    "no-trunk",
    "no-rule",
    "source-not-allowed",
    "caller-not-allowed",
    "wrong-pin",
    "bad-room-name",
    "refused-by-rule",
    "no-menu-choice",
    "outside-regions",
    "too-many-rules",
];

/// The call of a test.
#[must_use]
pub fn attempt(test: &PolicyTest) -> Attempt<'_> {
    Attempt {
        called: test.to.as_str(),
        caller: test.from.as_str(),
        source: test.source,
        pin: test.pin,
        authenticated: None,
        is_private: test.is_private,
        account: None,
    }
}

/// Routes the call of a test. Also returns a text for each unmet expectation.
///
/// A caller without a number may get any side of a split, so such a test must pass on all of them. The first path that fails is returned.
#[must_use]
pub fn run(routing: &Routing, test: &PolicyTest) -> (Routed, Vec<String>) {
    // An operator must be able to close a rule by hand, whatever tests are required.
    let time = test.at.map_or(CallTime::WhileOpen, CallTime::ByHours);
    let mut input = CallPathInput::from_keys(time, &test.keys).in_region(test.region.clone());
    let mut tried = 0;
    loop {
        let routed = routing.route(&attempt(test), &input, |_| test.is_authenticated);
        let failures = unmet(&test.expect, &routed);
        let next = routed.path().and_then(|path| input.next_sides(path));
        let Some(next) = next.filter(|_| failures.is_empty()) else {
            return (routed, failures);
        };
        tried += 1;
        if tried == MAX_PATHS {
            let text = format!("splits give this call more than {MAX_PATHS} paths: set call.from");
            return (routed, vec![text]);
        }
        input = next;
    }
}

fn unmet(expect: &Expectation, routed: &Routed) -> Vec<String> {
    let mut failures = Vec::new();
    let mut fail = |field: &str, expected: &str, actual: Option<&str>| {
        if !expected.is_empty() {
            let actual = actual.unwrap_or("none");
            failures.push(format!("expected {field} {expected}, got {actual}"));
        }
    };
    let is_any_rejection =
        &*expect.verdict == Expectation::ANY_REJECTION && routed.reason().is_some();
    if &*expect.verdict != routed.outcome() && !is_any_rejection {
        fail("verdict", &expect.verdict, Some(routed.outcome()));
    }
    if let Some(status) = expect.status.filter(|status| *status != routed.status()) {
        fail(
            "status",
            &status.to_string(),
            Some(&routed.status().to_string()),
        );
    }
    let trunk = routed
        .trunk()
        .map(|trunk| [trunk.id.as_str(), &trunk.spec.name]);
    let rule = routed
        .rule()
        .map(|rule| [rule.id.as_str(), &rule.spec.name]);
    for (field, expected, names) in [
        ("trunk", &*expect.trunk, trunk),
        ("rule", &*expect.rule, rule),
    ] {
        if !expected.is_empty() && !names.is_some_and(|names| names.contains(&expected)) {
            fail(
                field,
                expected,
                names.map(|[id, name]| label(id, name)).as_deref(),
            );
        }
    }
    let room = routed.room.as_deref();
    if !room.is_some_and(|room| matches_pattern(&expect.room, room)) {
        fail("room", &expect.room, room);
    }
    let path = routed.path();
    if !path.is_some_and(|path| ends_at(path, &expect.target)) {
        let actual = path.map(|path| path.target().to_string());
        fail("target", &expect.target, actual.as_deref());
    }
    failures
}

/// Whether a text names the last target of a path. It may name a rule by its id.
fn ends_at(path: &CallPath, expected: &str) -> bool {
    let target = path.target();
    let is_id = expected.strip_prefix(Fallback::RULE_PREFIX) == Some(path.last_rule().id.as_str());
    expected == target.to_string() || (is_id && target.rule().is_some())
}

/// Runs the tests that are required after `events`, on the catalog that these lead to. `recent` may be of any revision:
/// the closer it is to `catalog`, the less must be indexed.
///
/// # Errors
/// [`Refusal::PolicyTests`] with the first failed tests.
pub fn check_change(
    recent: &Routing,
    catalog: &ProjectCatalog,
    events: &[Event],
) -> Result<(), Refusal> {
    let sets_tests = |event| matches!(event, &Event::PolicyTestsSet(_));
    let has_tests = !catalog.policy_tests().is_empty() || events.iter().any(sets_tests);
    // An audit entry, a revocation or a compaction must be recorded even while a test fails.
    let changes_nothing = matches!(
        events,
        [] | [Event::Audited(_) | Event::TokensRevoked(_) | Event::HistoryCompacted(_)]
            | [Event::Project(_) | Event::ApiKey(_), ..]
    );
    if !has_tests || changes_nothing {
        return Ok(());
    }
    let routing = recent.with_catalog(catalog.assuming(events));
    let tests = routing.catalog().policy_tests().iter();
    let failed = tests.filter_map(|test| {
        let (_, failures) = run(&routing, test);
        (!failures.is_empty()).then(|| format!("{:?}: {}", test.name, failures.join(" and ")))
    });
    let mut failed: Vec<_> = failed.collect();
    let count = failed.len();
    if count == 0 {
        return Ok(());
    }
    failed.truncate(MAX_DESCRIBED);
    Err(Refusal::PolicyTests {
        count,
        text: failed.join("; "),
    })
}
