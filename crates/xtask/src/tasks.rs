//! The table of tasks.

use crate::step::Step;
use crate::{checks, shell};

const GROUPS: &[Group] = &[
    Group {
        heading: "Start with these five",
        tasks: &[
            Task::script(
                "setup",
                "tests/setup",
                "Installs the tools of all tests on Debian",
            ),
            Task::function(
                "test",
                checks::test_rust,
                "The tests that need only Rust; arguments go to nextest, such as a part of a name",
            ),
            Task::function(
                "check",
                checks::check,
                "Format, clippy, and the tests that your change can affect; the argument is a revision to compare with",
            ),
            Task::function(
                "generate",
                checks::generate,
                "Writes the generated code, references and web pages again",
            ),
            Task::function(
                "ci",
                checks::ci,
                "Everything that CI runs: set-up, lints, the Rust tests and all groups of tests in CI",
            ),
        ],
    },
    Group {
        heading: "The book, packages and the nightly run",
        tasks: &[
            Task::script(
                "book",
                "tests/book/build",
                "Builds the documentation into target/book, and checks its links",
            ),
            Task::script(
                "package",
                "cluster/packages/build",
                "Builds the static binary, the .deb, the image and the chart",
            ),
            Task::script(
                "long install",
                "tests/deployment/install",
                "`cargo install --git` of the last commit, and the README's first call; arguments go to cargo install",
            ),
            Task::function(
                "nightly",
                checks::nightly,
                "`ci`, then cargo doc, the fuzzers, more seeds, release packages, cargo install and the newest SDKs; name steps to run only those",
            ),
        ],
    },
    Group {
        heading: "Tests in CI: clients and peers that others wrote",
        tasks: &[
            Task::function(
                "test peers",
                checks::test_peers,
                "The Rust tests with SIPp, baresip, Kamailio, Chromium and SDKs",
            ),
            Task::script(
                "test phones",
                "tests/phones/run --hold 10",
                "Short calls with baresip, Linphone, PJSIP, diago and JAIN-SIP",
            ),
            Task::script(
                "test sipp",
                "tests/sipp/run --short",
                "Every scenario of the SIPp kit, with short calls",
            ),
            Task::script(
                "test agents",
                "tests/agents/run",
                "Calls with livekit-agents for Python and Node",
            ),
            Task::script(
                "test bots",
                "tests/bots/run",
                "Media streams with Pipecat and OpenAI's Twilio transport",
            ),
            Task::script(
                "test guests",
                "tests/guests/run",
                "The attacks of hostile guests, until each meets its limit",
            ),
        ],
    },
    Group {
        heading: "Tests in CI: clusters and networks",
        tasks: &[
            Task::script(
                "test regions",
                "tests/regions/run",
                "Clusters in three simulated regions; needs root or sudo",
            ),
            Task::script(
                "test sbc",
                "tests/sbc/run",
                "Calls outlive their gateway behind Kamailio with rtpengine, and behind Sippy; needs root or sudo",
            ),
            Task::script(
                "test addresses",
                "tests/addresses/run",
                "Calls follow a floating address that keepalived moves; needs root or sudo",
            ),
            Task::script(
                "test lifecycle",
                "tests/lifecycle/run",
                "Keys and the CA are replaced under calls, and gateways join and vanish; needs root or sudo",
            ),
            Task::script(
                "test public",
                "tests/public/run",
                "Certificates by ACME, NAT, reverse proxies and `tandem doctor`; needs root or sudo",
            ),
            Task::script(
                "test names",
                "tests/cluster/names",
                "Nodes follow host names that come late, change or lead astray",
            ),
            Task::script(
                "test project-history",
                "tests/projects/history",
                "Projects are undone, exported and applied, and a number moves between two of them during calls",
            ),
            Task::script(
                "test guards",
                "tests/routing/guards",
                "The outcomes of guarded changes, the rights of their authors, and where guards are refused",
            ),
            Task::script(
                "test recordings",
                "tests/recordings/run",
                "Recordings and their pauses outlive restarts and moves, and a silent SIPREC recorder is noticed",
            ),
        ],
    },
    Group {
        heading: "Tests in CI: documentation, compatibility and packages",
        tasks: &[
            Task::script(
                "test tutorials",
                "tests/book/walkthrough",
                "Runs the code blocks of the README, the tutorials and the recipes in order",
            ),
            Task::script(
                "test book",
                "tests/book/browse",
                "The book's links hold, its search finds the field's terms, and its diagrams are drawn",
            ),
            Task::script(
                "test lint",
                "tests/lint/run",
                "Lints the scripts that are not exempt, and checks the types of those in Python",
            ),
            Task::script(
                "test references",
                "tests/book/references",
                "The generated pages of commands, metrics and methods are current",
            ),
            Task::script(
                "test compatibility",
                "tests/compatibility/run",
                "Compares proto/livekit with LiveKit's packages",
            ),
            Task::script(
                "test proto",
                "tests/compatibility/proto",
                "buf lint and buf breaking; --accept makes the present files the baseline",
            ),
            Task::script(
                "test releases",
                "tests/releases/run",
                "This build reads the data and the backup of each release; --write adds those of its own version",
            ),
            Task::script(
                "test packages",
                "tests/deployment/packages",
                "Installs the packages, and runs nodes from them; needs root or sudo",
            ),
            Task::script(
                "test first-call",
                "tests/deployment/first-call",
                "The part of `test packages` that makes the README's first call outside the clone, with any `BINARY`",
            ),
            Task::script(
                "test deployment",
                "tests/deployment/run",
                "The part of `test packages` that runs compose.yaml and the chart; needs root or sudo",
            ),
        ],
    },
    Group {
        heading: "Long tests: calls, routing and records",
        tasks: &[
            Task::script(
                "long phones",
                "tests/phones/run",
                "Calls with five phones of other projects, which hold for two minutes",
            ),
            Task::script(
                "long sipp",
                "tests/sipp/run",
                "The SIPp kit with calls of 60 s, at `tandem dev` and `cluster/local`",
            ),
            Task::script(
                "long routing",
                "tests/routing/callback",
                "500 calls a second with a routing callback that is slow, down or silent",
            ),
            Task::script(
                "long explain",
                "tests/routing/explain",
                "100,000 random calls, compared with their dry runs",
            ),
            Task::script(
                "long guards",
                "tests/regions/guarded-changes",
                "The time until a guard undoes each of five mistakes in three regions; needs root or sudo",
            ),
            Task::script(
                "long webhooks",
                "tests/sdks/webhooks",
                "Ten restarts under load, with the receivers of LiveKit's SDKs",
            ),
            Task::script(
                "long records",
                "tests/telemetry/records",
                "100,000 calls on three nodes that restart, crash and are lost; `postgres` chooses that database",
            ),
            Task::script(
                "long recordings",
                "tests/recordings/run --long",
                "Pauses, moves, crashes and erasures from a `SEED`, with and without a real S3 server, and then a lost disk",
            ),
            Task::script(
                "long feed",
                "tests/examples/nats/run",
                "examples/nats copies the feed of calls into a NATS server while a node fails",
            ),
            Task::script(
                "long collector",
                "tests/telemetry/collector",
                "Spans of a node and its applications reach the real OpenTelemetry Collector, which it builds with Go",
            ),
        ],
    },
    Group {
        heading: "Long tests: rooms, agents and audio",
        tasks: &[
            Task::script(
                "long rooms",
                "tests/rooms/talk",
                "A caller, browsers and programs talk for ten minutes, then lose their network",
            ),
            Task::script(
                "long livekit",
                "tests/rooms/livekit",
                "Calls, agents and clients in the rooms of LiveKit's own server",
            ),
            Task::script(
                "long firefox",
                "tests/browsers/firefox",
                "The page of `tandem dev` in Firefox: audio, video, data, and a phone that outlives its node",
            ),
            Task::script(
                "long relay-loss",
                "tests/rooms/relay-loss",
                "WebRTC clients at three nodes, with 10 % loss between the nodes",
            ),
            Task::script(
                "long agents",
                "tests/agents/cut-sockets",
                "Ten cuts of the workers' sockets during 20 calls, then a killed agent",
            ),
            Task::script(
                "long first-word",
                "tests/regions/first-word",
                "The time to an agent's first word in three regions; needs root or sudo",
            ),
            Task::script(
                "long conversation",
                "tests/browsers/conversation",
                "Chromium talks with examples/voice-agent; downloads 1 GB of models",
            ),
            Task::script(
                "long speech",
                "tests/speech/run",
                "Voices and speech input with Piper and Whisper, delays, echo and noise; downloads 280 MB of models",
            ),
            Task::script(
                "long quality",
                "tests/audio/quality",
                "Missing speech and delay on imperfect lines (`words`), and PESQ with agents (`pesq`); needs two idle cores",
            ),
            Task::script(
                "long voice",
                "tests/audio/voice_activity/run",
                "Measures speech input and machine detection on recorded words, noises and mailboxes; downloads 340 MB",
            ),
            Task::script(
                "long codecs",
                "tests/sdks/codecs",
                "Firefox and Pipecat hear callers in each codec",
            ),
        ],
    },
    Group {
        heading: "Long tests: failover",
        tasks: &[
            Task::script(
                "long failover",
                "tests/failover/run",
                "The gaps in 100 calls when gateways die or pause",
            ),
            Task::script(
                "long room-loss",
                "tests/failover/room-loss",
                "The gaps in the audio when the node of a room dies or pauses",
            ),
            Task::script(
                "long lost-hosts",
                "tests/regions/lost-hosts",
                "The gaps in 100 calls when a host or a region falls silent; needs root or sudo",
            ),
            Task::script(
                "long stalls",
                "tests/regions/busy-hosts",
                "200 calls outlive `kill -9` and the loss of a region, each after ten `MINUTES` of stalls; needs root or sudo",
            ),
            Task::script(
                "long former-replica",
                "tests/failover/former-replica",
                "A replica that has missed the end of a call does not count it again",
            ),
            Task::script(
                "long overload",
                "tests/failover/overload",
                "Answered calls keep their records when an overloaded gateway is killed",
            ),
            Task::script(
                "long restarts",
                "tests/regions/rolling-restart",
                "Nine nodes restart in turn under 100 calls and 10 agents; needs root or sudo",
            ),
            Task::script(
                "long sbc",
                "tests/sbc/run --long",
                "`test sbc`, a long partition, and rtpengine's other ways to learn an address; needs root or sudo",
            ),
            Task::script(
                "long addresses",
                "tests/addresses/run --long",
                "`test addresses`, and addresses that move late, never or to two hosts; needs root or sudo",
            ),
            Task::script(
                "long dns",
                "tests/examples/dns/run",
                "Dead gateways leave a zone at Knot, and Kamailio stops calling them; needs knot and bind9-dnsutils",
            ),
            Task::script(
                "long balancer",
                "tests/regions/balancer",
                "An agent behind HAProxy while hosts lose power; needs root or sudo",
            ),
            Task::script(
                "long grpc-clients",
                "tests/regions/grpc-clients",
                "Clients in Go and Python write and watch while each region is cut off in turn; needs root or sudo",
            ),
            Task::script(
                "long nemesis",
                "tests/regions/nemesis",
                "Ten minutes of mixed calls and overlapping faults from a `SEED`, and an audit; needs root or sudo",
            ),
            Task::script(
                "long alarms",
                "tests/regions/false-alarms",
                "Ten minutes of busy callees, a scanner and upgrades, which must wake nobody; needs root or sudo",
            ),
        ],
    },
    Group {
        heading: "Long tests: the cluster and its upgrades",
        tasks: &[
            Task::script(
                "long upgrade",
                "tests/cluster/upgrade",
                "`test releases`, and a rolling upgrade from the latest release, or from the binary in OLD",
            ),
            Task::script(
                "long lifecycle",
                "tests/lifecycle/run --long",
                "Five rounds of new keys and CAs under calls, and of twenty gateways; needs root or sudo",
            ),
            Task::script(
                "long kubernetes",
                "tests/deployment/kubernetes/run",
                "Drains, scales, upgrades and restores the chart during calls, in the cluster of kubectl",
            ),
            Task::script(
                "long simulation",
                "tests/cluster/simulation",
                "1,000 seeds of the simulation of the log; `faults` plants known faults",
            ),
            Task::script(
                "long apply",
                "tests/cluster/apply",
                "10,000 objects on three nodes, with kill -9 of the leader",
            ),
            Task::script(
                "long accounts",
                "tests/cluster/accounts",
                "The time and memory that 100,000 accounts take",
            ),
            Task::script(
                "long history",
                "tests/cluster/history",
                "The time to the first row of the history, with a million envelopes",
            ),
            Task::script(
                "long regions",
                "tests/regions/measure",
                "Writes, failover and a far join in three regions; needs root or sudo",
            ),
            Task::script(
                "long idle",
                "tests/regions/idle",
                "The traffic of idle gateways among 10 and 30 nodes; needs root or sudo",
            ),
        ],
    },
    Group {
        heading: "Long tests: load and hostile input",
        tasks: &[
            Task::script(
                "long soak",
                "loadtest/scripts/soak",
                "An hour of calls with audio on three nodes, with stalls and kills; --help lists the options",
            ),
            Task::script(
                "long misbehaviour",
                "loadtest/scripts/misbehaviour",
                "An hour of peers that hold, refuse, challenge and vanish; --short takes two minutes",
            ),
            Task::script(
                "long limits",
                "tests/cluster/limits",
                "Idle connections to each port, and calls that race for a quota",
            ),
            Task::script(
                "long guests",
                "tests/guests/under-attack",
                "A minute of attacks beside 20 ordinary rooms; needs two idle cores",
            ),
            Task::script(
                "long projects",
                "tests/projects/under-attack",
                "Two minutes of attacks by one project beside another, on a disk of 500 MB; needs two idle cores",
            ),
            Task::script(
                "long fuzz",
                "tests/fuzz/run",
                "Five minutes for each fuzz target; `SECONDS TARGET` runs one",
            ),
            Task::script(
                "long api",
                "tests/fuzz/api",
                "Extreme requests to every method of a node with live calls, for ten minutes or for `SECONDS`",
            ),
        ],
    },
    Group {
        heading: "Benchmarks",
        tasks: &[
            Task::script(
                "bench readme",
                "loadtest/scripts/readme",
                "Measures the README's table of performance, and writes it; needs root or sudo",
            ),
            Task::script(
                "bench calls",
                "loadtest/scripts/calls",
                "Calls and packets beside SIPp; with --peers beside Kamailio and rtpengine",
            ),
            Task::script(
                "bench agents",
                "loadtest/scripts/agents",
                "Cost, delay and limit of calls with agents, beside the binary in BEFORE",
            ),
            Task::script(
                "bench history",
                "loadtest/scripts/history",
                "Cost of small changes to large objects and of a restart, beside the binary in BEFORE",
            ),
            Task::script(
                "bench streams",
                "tests/audio/streams",
                "Cost and delay of 500 calls with streams, beside a bare relay to WebSockets",
            ),
            Task::script(
                "bench sipp",
                "loadtest/sipp/run",
                "SIPp at any cluster, at rising rates; --help lists the options",
            ),
            Task::script(
                "bench addresses",
                "tests/addresses/bench",
                "The time until 1,000 calls are heard again, with a floating address and by re-INVITE; needs root or sudo",
            ),
            Task::script(
                "bench cluster",
                "loadtest/scripts/cluster",
                "Writes beside etcd",
            ),
            Task::script(
                "bench flood",
                "loadtest/scripts/flood",
                "Calls during floods of requests and connections",
            ),
            Task::script(
                "bench register",
                "loadtest/scripts/register",
                "100,000 registered accounts beside Kamailio",
            ),
            Task::script(
                "bench projects",
                "loadtest/scripts/projects",
                "The cost of a call beside 1,000 projects, and beside 9,000 prefixes",
            ),
            Task::script(
                "bench recording",
                "loadtest/scripts/recording",
                "100 calls with and without recordings",
            ),
            Task::script(
                "bench records",
                "loadtest/scripts/records",
                "The cost of call records at 2,000 calls/s, and searches among ten million",
            ),
            Task::script(
                "bench scale",
                "loadtest/scale/run",
                "Costs that could grow with gateways, records and trunks, each at two sizes; needs root or sudo",
            ),
            Task::script(
                "bench webrtc",
                "loadtest/scripts/webrtc",
                "Rooms beside LiveKit and str0m",
            ),
            Task::script(
                "bench console",
                "loadtest/scale/console",
                "Each page of the console at 10 and at 10,000 rules; fails if one takes three times as long",
            ),
            Task::script(
                "bench width",
                "loadtest/scale/width",
                "Commands and endpoints at 10 and at 100,000 rules; fails if a request for one object grows",
            ),
        ],
    },
];

struct Group {
    heading: &'static str,
    tasks: &'static [Task],
}

pub(crate) struct Task {
    /// One or two words.
    name: &'static str,
    action: Action,
    summary: &'static str,
}

enum Action {
    /// A command line. The task's arguments are appended.
    Script(&'static str),
    /// Takes the task's arguments, and returns whether it has succeeded.
    Function(fn(&[&str]) -> bool),
}

impl Task {
    const fn script(name: &'static str, line: &'static str, summary: &'static str) -> Self {
        let action = Action::Script(line);
        Self {
            name,
            action,
            summary,
        }
    }

    const fn function(
        name: &'static str,
        function: fn(&[&str]) -> bool,
        summary: &'static str,
    ) -> Self {
        let action = Action::Function(function);
        Self {
            name,
            action,
            summary,
        }
    }

    /// Returns whether the task has succeeded.
    pub(crate) fn run(&self, arguments: &[&str]) -> bool {
        match self.action {
            Action::Script(line) => shell::run(shell::command(line).args(arguments)),
            Action::Function(function) => function(arguments),
        }
    }
}

fn all() -> impl Iterator<Item = &'static Task> {
    GROUPS.iter().flat_map(|group| group.tasks)
}

/// The task with the longest name that `words` begin with, and the remaining words.
pub(crate) fn find<'a>(words: &'a [&'a str]) -> Option<(&'static Task, &'a [&'a str])> {
    all()
        .filter_map(|task| {
            let name: Vec<_> = task.name.split(' ').collect();
            Some((task, words.strip_prefix(&name[..])?))
        })
        .max_by_key(|(task, _)| task.name.len())
}

/// The script of `cargo xtask test NAME`, as a step of a larger task.
pub(crate) fn suite(name: &'static str) -> Step {
    let task = all().find(|task| task.name.strip_prefix("test ") == Some(name));
    match task.map(|task| &task.action) {
        Some(Action::Script(line)) => Step::new(name, line),
        Some(Action::Function(_)) | None => unreachable!("`test {name}` is no script"),
    }
}

pub(crate) fn list() -> String {
    let mut text = String::from("Usage: cargo xtask TASK [ARGUMENT...]\n");
    for group in GROUPS {
        text += &format!("\n{}\n", group.heading);
        for task in group.tasks {
            text += &format!("  {:<19} {}\n", task.name, task.summary);
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    #[test]
    fn longest_name_wins() {
        let found = |words| find(words).map(|(task, rest)| (task.name, rest));

        assert_eq!(
            found(&["test", "peers", "x"]),
            Some(("test peers", &["x"][..]))
        );
        assert_eq!(found(&["test", "hold"]), Some(("test", &["hold"][..])));
        assert_eq!(found(&["long"]), None);
    }

    #[test]
    fn every_long_test_and_benchmark_is_a_task() {
        let listed: BTreeSet<_> = all()
            .filter_map(|task| match task.action {
                Action::Script(line) => line.split(' ').next(),
                Action::Function(_) => None,
            })
            .map(|script| shell::root().join(script))
            .collect();
        assert!(listed.iter().all(|script| script.is_file()), "{listed:#?}");

        let files = shell::command("git ls-files -co --exclude-standard tests loadtest")
            .output()
            .expect("git starts");
        assert!(files.status.success(), "{files:?}");
        for file in String::from_utf8_lossy(&files.stdout).lines() {
            let path = shell::root().join(file);
            let is_script = path
                .metadata()
                .is_ok_and(|metadata| metadata.permissions().mode() & 0o100 != 0);
            // The scripts of the kit only serve other scripts.
            if is_script && !file.starts_with("tests/kit/") {
                assert!(listed.contains(&path), "{file} is no task");
            }
        }
    }
}
