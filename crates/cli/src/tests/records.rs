//! The commands for stored calls: search, export, erasure, statistics and what-if.

use serde_json::{Value, json};
use tandem_wire::admin::{GetCallStatsRequest, ListCallsRequest};

use super::fake_node::{Request, node_with_answers};
use super::{file, run, with_defaults};
use crate::{CliError, Exit};

/// A command that has ended.
struct Ran {
    outcome: Result<(), CliError>,
    printed: String,
    requests: Vec<Request>,
}

impl Ran {
    /// The node answers one request with each of `answers`.
    fn with(line: &str, answers: &[Value]) -> Self {
        let (url, served) = node_with_answers(answers.to_vec());
        let (outcome, printed) = run(&url, &line.split(' ').collect::<Vec<_>>());
        let requests = served.join().expect("the node answered");
        Self {
            outcome,
            printed,
            requests,
        }
    }

    fn lines(&self) -> Vec<&str> {
        assert!(self.outcome.is_ok(), "{:?}", self.outcome);
        self.printed.lines().collect()
    }

    /// The message and the remedy of a failure with exit code 1.
    fn failure(&self) -> String {
        self.failure_with(Exit::Error)
    }

    /// The same for exit code 4.
    fn gap(&self) -> String {
        self.failure_with(Exit::Incomplete)
    }

    fn failure_with(&self, exit: Exit) -> String {
        let error = self.outcome.as_ref().expect_err("the command fails");
        assert_eq!(error.exit(), exit);
        format!("{error}. {}", error.remedy("tandem").expect("a remedy"))
    }

    fn sent(&self, field: &str) -> Value {
        self.requests
            .iter()
            .map(|request| request.body[field].clone())
            .collect()
    }
}

fn page(ids: &[&str], next: &str) -> Value {
    let calls: Value = ids.iter().map(|id| json!({"call_id": id})).collect();
    json!({"calls": calls, "next_page_token": next})
}

fn ended_call() -> Value {
    json!({
        "call_id": "SCL_1", "sip_call_id": "=1+1", "direction": "outbound", "state": "ended",
        "from": "+4930111", "to": "+4930222", "from_uri": "sip:+4930111@a.test", "to_uri": "sip:+4930222@b.test",
        "trunk_id": "ST_1", "api_key": "key", "region": "eu", "node_id": "2", "room_name": "desk",
        "agent_name": "clerk", "country": "DE", "source": "127.0.0.1:5060", "codec": "PCMU",
        "started_at": "2026-03-01T10:00:00Z", "start_time": "2026-03-01T10:00:00Z",
        "ring_time": "2026-03-01T10:00:01.25Z", "answered_at": "2026-03-01T10:00:04.000000001Z",
        "ended_at": "2026-03-01T10:01:05.5Z", "duration_seconds": 61.5, "end_is_estimated": true,
        "final_status": 200, "reason": "node-lost", "q850_cause": 41, "first_word_seconds": 0.8,
        "media": {"packets_received": "900", "packets_lost": "100", "packets_sent": "1000", "mos": 3.1, "jitter_ms": 12},
        "sent_quality": {"packets_lost": "5", "mos": 4.3, "jitter_ms": 2.5, "round_trip_ms": 40},
        "attributes": {"customer": "a,b"}, "recording_ids": ["EG_1"],
        "attempts": [{"target": "127.0.0.2:5060", "status": 503, "start_time": "2026-03-01T10:00:00Z"}],
        "transfers": [{"target": "tel:+4930333", "status": 486, "start_time": "2026-03-01T10:00:30Z"}],
        "quality": [{"offset_seconds": 30, "received": {"loss": 0.25, "jitter_ms": 7}}],
    })
}

#[test]
fn search_options() {
    let line = "call list --since 2026-03-01 --until 2026-03-02T12:00:00+01:00 --number +49 --call-id a@b \
                --trunk ST_1 --status 4xx --max-mos 3.5 --agent clerk";
    let expected = json!({
        "since": "2026-03-01T00:00:00Z", "until": "2026-03-02T11:00:00Z", "number": "+49", "sip_call_id": "a@b",
        "trunk_id": "ST_1", "final_status": 4, "max_mos": 3.5, "agent_name": "clerk", "limit": 100,
    });
    let ran = Ran::with(line, &[page(&[], "")]);
    assert_eq!(
        ran.requests[0].body,
        with_defaults::<ListCallsRequest>(expected)
    );
}

#[test]
fn csv_columns() {
    let live = json!({"call_id": "SCL_2", "state": "active"});
    let ran = Ran::with(
        "call list -o csv",
        &[json!({"calls": [ended_call(), live]})],
    );
    let titles = "call_id,sip_call_id,direction,state,from,to,from_uri,to_uri,number_is_hidden,trunk_id,rule_id,\
        sip_account_id,api_key,region,node_id,room,agent,country,started_at,ringing_at,answered_at,ended_at,\
        duration_seconds,end_is_estimated,final_status,reason,q850_cause,peer_address,codec,mos,sent_mos,packet_loss,\
        sent_packet_loss,first_word_seconds,attributes";
    let ended = "SCL_1,'=1+1,outbound,ended,+4930111,+4930222,sip:+4930111@a.test,sip:+4930222@b.test,false,ST_1,,\
        ,key,eu,2,desk,clerk,DE,2026-03-01T10:00:00.000Z,2026-03-01T10:00:01.250Z,2026-03-01T10:00:04.000Z,\
        2026-03-01T10:01:05.500Z,61.500,true,200,node-lost,41,127.0.0.1:5060,PCMU,3.10,4.30,0.1000,\
        0.0050,0.800,\"{\"\"customer\"\":\"\"a,b\"\"}\"";
    let live = "SCL_2,,,active,,,,,false,,,,,,,,,,,,,,,false,,,,,,,,,,,{}";
    assert_eq!(ran.lines(), [titles, ended, live]);
    assert_eq!(
        Ran::with("call list -o csv", &[page(&[], "")]).lines(),
        [titles]
    );
}

#[test]
fn export_follows_pages_up_to_its_limit() {
    let pages = [page(&["a", "b"], "1"), page(&[], "2"), page(&["c"], "")];
    let all = Ran::with("call list -o jsonl", &pages);
    assert_eq!(
        all.lines(),
        ["a", "b", "c"].map(|id| json!({"call_id": id}).to_string())
    );
    assert_eq!(all.sent("page_token"), json!(["", "1", "2"]));

    let pages = [page(&["a", "b"], "1"), page(&["c"], "2")];
    let some = Ran::with("call list -o jsonl --limit 3 --page-size 2", &pages);
    assert_eq!(some.lines().len(), 3);
    assert_eq!(some.sent("limit"), json!([2, 1]));
}

#[test]
fn list_follows_short_pages_up_to_its_limit() {
    let pages = [page(&[], "1"), page(&["a"], "2"), page(&["b", "c"], "3")];
    let ran = Ran::with("call list --limit 3 -o json", &pages);
    assert_eq!(ran.sent("page_token"), json!(["", "1", "2"]));
    assert_eq!(ran.sent("limit"), json!([3, 3, 2]));
    let printed: Value = serde_json::from_str(&ran.printed).expect("JSON");
    assert_eq!(printed, page(&["a", "b", "c"], "3"));
}

#[test]
fn partial_export_keeps_its_rows() {
    let mut first = page(&["a"], "1");
    first["unreachable_nodes"] = 1.into();
    let copied = Ran::with("call list -o csv", &[first.clone(), page(&["b"], "")]);
    assert_eq!(copied.lines().len(), 3);

    first["problems"] = json!(["PostgreSQL does not answer"]);
    let partial = Ran::with("call list -o csv", &[first, page(&["b"], "")]);
    assert_eq!(partial.printed.lines().count(), 3);
    assert!(partial.gap().contains("PostgreSQL does not answer"));

    let broken = Ran::with("call list -o jsonl", &[page(&["a", "b"], "1")]);
    assert_eq!(broken.printed.lines().count(), 2);
    assert!(broken.gap().contains("broke off after 2 calls"));
}

#[test]
fn repeated_results_have_no_rows() {
    for (line, option) in [
        ("call list --follow -o csv", "--follow"),
        ("call list --watch -o jsonl", "--watch"),
        ("stats --watch -o csv", "--watch"),
    ] {
        assert!(Ran::with(line, &[]).failure().contains(option), "{line}");
    }
}

#[test]
fn details_of_a_call() {
    let ran = Ran::with("call show SCL_1", &[ended_call()]);
    let lines: Vec<_> = ran.lines().into_iter().map(single_spaced).collect();
    for expected in [
        "attributes.customer a,b",
        "end_is_estimated yes",
        "q850_cause 41 (temporary failure)",
        "recording_ids EG_1",
        "ringing_at 2026-03-01T10:00:01.250Z",
        "127.0.0.2:5060 503 2026-03-01T10:00:00Z",
        "tel:+4930333 486 2026-03-01T10:00:30Z",
        "from the peer 3.10 10.0% 12.0ms -",
        "to the peer 4.30 0.5% 2.5ms 40ms",
        "30s 25.0% 7.0ms - -",
    ] {
        let is_shown = lines.iter().any(|line| line.starts_with(expected));
        assert!(is_shown, "{expected}: {}", ran.printed);
    }
    assert!(!ran.printed.contains("start_time"), "{}", ran.printed);
}

fn single_spaced(line: &str) -> String {
    line.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn erasure() {
    let mut erased =
        json!({"call_ids": ["SCL_1", "SCL_2"], "recording_ids": ["EG_1"], "live_calls": 1});
    let ran = Ran::with("call erase --number +4930222", &[erased.clone()]);
    assert_eq!(ran.sent("number"), json!(["+4930222"]));
    assert_eq!(
        ran.lines(),
        [
            "erased call SCL_1",
            "erased call SCL_2",
            "erased recording EG_1",
            "Erased the records and traces of 2 calls, and 1 recording.",
            "Earlier backups still hold this caller: take a new backup, and delete those.",
            "Not erased: 1 live call. Run the command again after the end.",
        ]
    );

    erased["unreachable_nodes"] = 1.into();
    let partial = Ran::with("call erase --number +4930222", &[erased]);
    assert_eq!(partial.printed, ran.printed);
    assert!(
        partial
            .gap()
            .contains("repeat `tandem call erase --number +4930222`")
    );
}

fn stats() -> Value {
    let good = json!({"attempts": "1200", "answered": "900", "asr": 0.75, "ner": 0.98, "acd_seconds": 124.2,
        "pdd_seconds": 1.234, "minutes": 1863.0, "peak_calls": 14, "mos": 4.38, "packet_loss": 0.001, "first_word_seconds": 0.82});
    let dead = json!({"attempts": "50", "asr": 0.0, "ner": 0.0});
    let mut total = good.clone();
    total["attempts"] = "1250".into();
    total["asr"] = 0.72.into();
    total["ner"] = 0.9408.into();
    json!({
        "since": "2026-03-01T00:00:00Z", "until": "2026-03-02T00:00:00Z", "total": {"stats": total},
        "groups": [{"key": "ST_1", "name": "carrier", "stats": good}, {"key": "ST_2", "stats": dead}],
    })
}

#[test]
fn stats_table() {
    let ran = Ran::with(
        "stats --by trunk --since 2026-03-01 --direction inbound",
        &[stats()],
    );
    let expected = json!({"by": "trunk", "since": "2026-03-01T00:00:00Z", "direction": "inbound", "limit": 100});
    assert_eq!(
        ran.requests[0].body,
        with_defaults::<GetCallStatsRequest>(expected)
    );
    let total = "1250      72.0%  94.1%  124s  1.23s  1863.0   14    4.38  0.1%  0.82s";
    assert_eq!(
        ran.lines(),
        [
            "TRUNK    ATTEMPTS  ASR    NER    ACD   PDD    MINUTES  PEAK  MOS   LOSS  FIRST WORD",
            "carrier  1200      75.0%  98.0%  124s  1.23s  1863.0   14    4.38  0.1%  0.82s",
            "ST_2     50        0.0%   0.0%   -     -      0.0      0     -     -     -",
            &format!("TOTAL    {total}"),
            "",
            "Ended calls that began from 2026-03-01T00:00:00Z until 2026-03-02T00:00:00Z.",
        ]
    );
    let ungrouped = Ran::with("stats", &[stats()]);
    assert_eq!(ungrouped.lines()[1..3], [&format!("TOTAL  {total}"), ""]);
}

#[test]
fn stats_rows_count_each_call_once() {
    assert_eq!(
        Ran::with("stats --by trunk -o csv", &[stats()]).lines(),
        [
            "key,name,since,until,attempts,answered,asr,ner,acd_seconds,pdd_seconds,minutes,peak_calls,mos,packet_loss,first_word_seconds,agent_failures,reply_seconds,longest_wait_seconds,agent_talk_share,ignored_interruptions,caller_failures,carrier_failures,application_failures,node_failures,moved_calls,lost_calls",
            "ST_1,carrier,2026-03-01T00:00:00Z,2026-03-02T00:00:00Z,1200,900,0.7500,0.9800,124.200,1.234,1863.000,14,4.38,0.0010,0.820,0,,,,0,0,0,0,0,0,0",
            "ST_2,,2026-03-01T00:00:00Z,2026-03-02T00:00:00Z,50,0,0.0000,0.0000,,,0.000,0,,,,0,,,,0,0,0,0,0,0,0",
        ]
    );

    let mut stepped = stats();
    stepped["total"]["steps"] =
        json!([{"start_time": "2026-03-01T09:00:00Z", "stats": {"attempts": "1250"}}]);
    let ran = Ran::with("stats --step 1h -o jsonl", &[stepped.clone()]);
    assert_eq!(ran.sent("step_seconds"), json!([3_600]));
    let row: Value = serde_json::from_str(&ran.printed).expect("one row");
    assert_eq!(row["until"], "2026-03-01T10:00:00Z");
    assert_eq!(row["attempts"], 1_250);

    stepped["problems"] = json!(["the database is locked"]);
    assert!(
        Ran::with("stats -o csv", &[stepped])
            .gap()
            .contains("the database is locked")
    );
}

#[test]
fn missing_data_fails_unless_it_is_allowed() {
    for line in [
        "stats",
        "stats -o json",
        "call list -o csv",
        "call list --all",
        "project usage default",
        "project usage default -o csv",
    ] {
        let answers = [json!({"problems": ["the database is locked"]})];
        let ran = Ran::with(line, &answers);
        assert!(ran.gap().contains("--allow-incomplete"), "{line}");
        let allowed = Ran::with(&format!("{line} --allow-incomplete"), &answers);
        assert_eq!(allowed.lines(), Vec::from_iter(ran.printed.lines()));
    }
    // The node names those whose records are missing.
    let covered = Ran::with("stats", &[json!({"unreachable_nodes": 2})]);
    assert!(covered.outcome.is_ok());
}

#[test]
fn usage_without_one_node_fails_unless_it_is_allowed() {
    let answers = [json!({"items": [{"kind": "key", "id": "dialler"}], "unreachable_nodes": 1})];
    let ran = Ran::with("usage", &answers);
    assert!(ran.gap().contains("1 of the nodes did not answer"));
    assert!(ran.printed.contains("dialler"), "{}", ran.printed);
    let allowed = Ran::with("usage --allow-incomplete", &answers);
    assert_eq!(allowed.lines(), Vec::from_iter(ran.printed.lines()));
}

#[test]
fn rules_show_their_exits() {
    let exits = json!([
        {"exit": "key-1", "next_rule_id": "SDR_2", "next_rule_name": "sales", "calls": "7"},
        {"exit": "closed", "calls": "2"},
    ]);
    let answers = [json!({"groups": [{"key": "SDR_1", "ended_here": "1", "exits": exits}]})];
    let table = Ran::with("stats --by rule", &answers);
    assert!(
        table.printed.contains("SDR_1  key-1    7      sales"),
        "{}",
        table.printed
    );
    let csv = Ran::with("stats --by rule -o csv", &answers);
    assert!(
        csv.lines()[1].ends_with(",1,\"7 key-1 to sales, 2 closed\""),
        "{}",
        csv.printed
    );
}

#[test]
fn failover_adds_its_columns() {
    let answer =
        json!({"total": {"stats": {"attempts": "13", "moved_calls": "3", "lost_calls": "10"}}});
    let ran = Ran::with("stats", &[answer]);
    assert!(ran.lines()[0].ends_with("MOVED  LOST"), "{}", ran.printed);
    assert!(ran.lines()[1].ends_with("3      10"), "{}", ran.printed);
}

#[test]
fn what_if_needs_calls() {
    let draft = json!({"inbound_trunks": [{"name": "a", "numbers": ["+4930222"]}]});
    let path = file("what-if", &draft);
    let what_if =
        |more: &str, report| Ran::with(&format!("what-if -f {}{more}", path.display()), &[report]);

    let empty = what_if("", json!({}));
    assert!(empty.failure().contains("no call was replayed"));
    assert_eq!(empty.printed, "");
    assert!(
        what_if(" --since 1h", json!({}))
            .failure()
            .contains("earlier --since")
    );
    let partial = what_if(
        "",
        json!({"replayed": 3, "problems": ["the database is locked"]}),
    );
    assert!(
        partial
            .failure()
            .contains("incomplete: the database is locked")
    );
    assert!(what_if("", json!({"replayed": 3})).lines()[0].starts_with("0 of 3 calls"));
    std::fs::remove_file(path).expect("the file is there");
}

#[test]
fn incomplete_feed_keeps_its_rows_and_its_cursor() {
    for cause in ["problems", "losses"] {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("cursor");
        let items = json!([{"kind": "ended", "call": ended_call()}]);
        let first = json!({"items": items, "cursor": "one", "has_more": true});
        let empty = json!({"cursor": "two", "has_more": true});
        let last = json!({"items": items, "cursor": "three", cause: ["a file is damaged"]});
        let line = format!("call feed --cursor {} -o csv", path.display());
        let ran = Ran::with(&line, &[first, empty, last]);
        assert_eq!(ran.sent("cursor"), json!(["", "one", "two"]));
        assert_eq!(ran.printed.lines().count(), 3);
        assert!(ran.gap().contains("the feed is incomplete"));
        assert_eq!(std::fs::read_to_string(path).unwrap(), "three\n");
    }
}
