//! Sends every method extreme values, while the node has live calls. It must not panic.
//!
//! Random requests would almost never get past validation. So each method has a valid example in `corpus.toml`, which names
//! real objects, and a request is that example with a few fields changed. The fields come from the method's descriptor, or
//! from its row and its OpenAPI description, so a new field is tried without a change here.

mod corpus;
mod encoding;
mod endpoint;
mod peer;
mod target;
mod values;

use std::env;
use std::process::Command;
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{Rng as _, SeedableRng as _};
use tandem_test_kit::require;

use self::corpus::CORPUS;
use self::encoding::Assignment;
use self::endpoint::{Endpoint, FieldKind};
use self::target::Target;

/// Is set in the process that has its own network namespace.
const IS_ISOLATED: &str = "FUZZ_IS_ISOLATED";
/// The short run sets the numbers down to this depth, which includes `trunk.ringing_timeout.seconds`.
const SHORT_DEPTH: usize = 3;
/// The most fields in which a random request differs from its example.
const MAX_CHANGES: usize = 4;

/// `tests/fuzz/api` sets `FUZZ_SECONDS` and `FUZZ_SEED` for a search.
#[test]
#[ignore = "needs unshare"]
fn extreme_requests_cause_no_panic() {
    if env::var_os(IS_ISOLATED).is_none() {
        return run_isolated("api_fuzz::extreme_requests_cause_no_panic");
    }
    let number = |name| Some(env::var(name).ok()?.parse::<u64>().expect("a number"));
    let search_time = number("FUZZ_SECONDS").map(Duration::from_secs);
    let seed = number("FUZZ_SEED").unwrap_or(1);
    println!("FUZZ_SEED={seed}");
    let began = Instant::now();
    let mut random = StdRng::seed_from_u64(seed);
    let mut target = Target::start();
    let endpoints = target.endpoints();

    let unreached: Vec<_> = endpoints
        .iter()
        .flat_map(|endpoint| send_examples(&mut target, endpoint))
        .collect();
    assert!(unreached.is_empty(), "mend corpus.toml: {unreached:#?}");

    let max_depth = search_time.map_or(SHORT_DEPTH, |_| usize::MAX);
    for endpoint in endpoints.iter() {
        send_largest_numbers(&mut target, endpoint, max_depth);
    }
    loop {
        for endpoint in endpoints.iter() {
            // A method with many fields needs more requests.
            let requests = search_time.map_or(1, |_| 1 + endpoint.fields.len().isqrt());
            for _ in 0..requests {
                send_random(&mut target, endpoint, &mut random);
            }
        }
        if search_time.is_none_or(|time| began.elapsed() > time) {
            break;
        }
    }
    println!("{} methods, {}", endpoints.len(), target.finish());
}

/// Runs a test of this program in a network namespace that has only the loopback. Any text may end up as the address of a
/// trunk, a webhook or a bucket, and none must make the node send anything to another host.
fn run_isolated(test: &str) {
    require("unshare");
    let script = "PATH=$PATH:/usr/sbin ip link set lo up && exec \"$@\"";
    let status = Command::new("unshare")
        .args(["--map-root-user", "--net", "sh", "-c", script, "sh"])
        .arg(env::current_exe().expect("this program"))
        .args(["--ignored", "--nocapture", "--exact", test])
        .env(IS_ISOLATED, "1")
        .status();
    assert!(status.expect("unshare runs").success());
}

/// Returns the examples that do not get their expected answer, so that their changed copies would test little.
fn send_examples(target: &mut Target, endpoint: &Endpoint) -> Vec<String> {
    let refusal = CORPUS.refusal(&endpoint.name);
    CORPUS
        .examples(&endpoint.name)
        .iter()
        .filter_map(|example| {
            let answer = target.send_until(endpoint, example, |answer| match refusal {
                Some(text) => answer.body.contains(text),
                None => answer.is_success(),
            });
            Some(format!("{}: {}", endpoint.name, answer.err()?))
        })
        .collect()
}

/// Sets one number at a time, because a second extreme value would often get the request refused.
fn send_largest_numbers(target: &mut Target, endpoint: &Endpoint, max_depth: usize) {
    let numbers = endpoint
        .fields
        .iter()
        .filter(|field| field.kind == FieldKind::Number && field.depth() <= max_depth);
    let example = CORPUS.examples(&endpoint.name).swap_remove(0);
    for field in numbers {
        let mut request = example.clone();
        request.push(Assignment::new(&field.path, &u64::MAX.to_string()));
        target.send(endpoint, &request, false);
    }
}

fn send_random(target: &mut Target, endpoint: &Endpoint, random: &mut StdRng) {
    let examples = CORPUS.examples(&endpoint.name);
    let mut request = examples.choose(random).expect("an example").clone();
    // Most fields of a large request are deep inside it, and would crowd out the others.
    let max_depth = random.random_range(1..=8);
    let fields: Vec<_> = endpoint
        .fields
        .iter()
        .filter(|field| field.depth() <= max_depth)
        .collect();
    let count = random.random_range(1..=MAX_CHANGES);
    let count = random.random_range(1..=count);
    for field in fields.choose_multiple(random, count) {
        request.push(values::assignment(field, random));
    }
    target.send(endpoint, &request, random.random());
}
