//! Warnings about settings that cannot work yet.

use serde_json::{Map, json};

use super::User;
use super::names::errors;

const EMPTY_REGION: &str = "no node takes calls in the region \"mars\"";

/// Each command, and a part of its only warning; empty if it must have none.
const STEPS: &[(&str, &str)] = &[
    (
        "trunk in create --name main --numbers +49301234*,+4940555000",
        "",
    ),
    (
        "rule create --name desk --trunks main --numbers +4930123456,+4940555000 --direct a",
        "",
    ),
    (
        "rule create --trunks accounts --numbers +4950555000 --direct a",
        "",
    ),
    ("rule create --numbers 100 --direct a", ""),
    (
        "rule create --numbers +4960555000 --direct a",
        "no inbound trunk has the number",
    ),
    (
        "trunk in update main --numbers +49301234*",
        "has the number \"+4940555000\"",
    ),
    (
        "rule update desk --numbers +4930999999",
        "has the number \"+4930999999\"",
    ),
    (
        "rule update desk --numbers +4930999999",
        "has the number \"+4930999999\"",
    ),
    ("trunk in delete main", "none of its trunks exists"),
    (
        "trunk in create --numbers +4970555000 --regions mars",
        EMPTY_REGION,
    ),
    ("account create ann --region mars", EMPTY_REGION),
    ("project create acme --regions mars", EMPTY_REGION),
    (
        "trunk out create --name out --numbers +4930222 --address 192.0.2.1 --destination-country DE",
        "DE, which has no route",
    ),
    ("region route set DE --regions mars", EMPTY_REGION),
    ("trunk out update out --metadata routed", ""),
    (
        "key create --role application --allowed-trunks ST_gone",
        "allowed_trunks has \"ST_gone\"",
    ),
    (
        "trunk out update out --address https://sip.example",
        "not a SIP server",
    ),
    (
        "trunk out update out --address 192.0.2.1:5061",
        "usually needs TLS",
    ),
    ("trunk out update out --transport tls", ""),
    (
        "trunk out update out --source-ip 198.51.100.7",
        "no gateway has",
    ),
    (
        "account create bob --allowed-destinations DE",
        "no outbound trunk",
    ),
    ("account list bop", "no account has"),
    ("project create acme", "another project has the name"),
    ("webhook create https://app.example/hook", ""),
    (
        "webhook create http://169.254.169.254/hook",
        "forbidden network",
    ),
    (
        "apply -f bot.json --dry-run",
        "tandem.stream.url leads to \"169.254.0.1\"",
    ),
    (
        "apply -f bot.json",
        "tandem.stream.url leads to \"169.254.0.1\"",
    ),
];

#[test]
fn targets_are_checked_like_fallbacks() {
    let user = User::new();
    errors(&user, "account create ann");
    let rule = |attributes: &str| {
        let pairs = attributes
            .split(' ')
            .filter_map(|pair| pair.split_once('='));
        let attributes: Map<_, _> = pairs
            .chain([("target_only", "true")])
            .map(|(name, value)| (format!("tandem.{name}"), value.into()))
            .collect();
        let room = json!({"dispatch_rule_individual": {"room_prefix": "call"}});
        json!({"dispatch_rules": [{"name": "target", "rule": room, "attributes": attributes}]})
    };
    for (attributes, expected) in [
        ("route.refuse=486", ""),
        ("hours.closed=account:bob", "unknown account \"bob\""),
        ("hours.closed=agent:night", "the agent \"night\""),
        (
            "menu.prompt=https://app.example/a.wav menu.key.1=account:bob menu.otherwise=account:bob",
            "unknown account \"bob\"",
        ),
        (
            "menu.prompt=http://169.254.0.1/a.wav menu.key.1=account:ann",
            "tandem.menu.prompt leads to",
        ),
        (
            "menu.prompt=Hello menu.language=ja-JP menu.key.1=account:ann",
            "the notice voice-missing",
        ),
        ("ring.accounts=ann wait.music=default", "hung up at once"),
        ("ring.accounts=ann wait.music=default wait.timeout=1m", ""),
        (
            "ring.accounts=ann wait.music=default ring.fallback=room:a",
            "",
        ),
        (
            "route.forward=account:ann wait.music=default",
            "hung up at once",
        ),
    ] {
        user.write("rule.json", &rule(attributes));
        let printed = errors(&user, "apply -f rule.json --dry-run");
        assert!(
            printed.contains(expected) && !printed.contains("error:"),
            "{attributes}: {printed}"
        );
        assert_eq!(
            printed.matches("warning:").count(),
            usize::from(!expected.is_empty()),
            "{attributes}: {printed}"
        );
    }
}

#[test]
fn writes_warn_once_and_status_repeats_it() {
    let user = User::new();
    let bot = json!({
        "name": "bot",
        "numbers": ["200"],
        "rule": {"dispatch_rule_individual": {"room_prefix": "call"}},
        "attributes": {"tandem.stream.url": "ws://169.254.0.1/bot"},
    });
    user.write("bot.json", &json!({"dispatch_rules": [bot]}));

    for (line, expected) in STEPS {
        let printed = errors(&user, line);
        assert!(
            printed.contains(expected) && !printed.contains("error:"),
            "{line}: {printed}"
        );
        assert_eq!(
            printed.matches("warning:").count(),
            usize::from(!expected.is_empty()),
            "{line}: {printed}"
        );
    }

    let status = user.command("status --json").output().expect("it runs");
    let status = String::from_utf8_lossy(&status.stdout);
    for expected in [
        "(acme): no node",
        "route DE: no node",
        "169.254.169.254",
        "169.254.0.1",
    ] {
        assert!(status.contains(expected), "{expected}: {status}");
    }
}
