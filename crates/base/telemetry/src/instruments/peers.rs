use metrics::{Unit, counter, describe_counter};

const REQUESTS: &str = "tandem_peer_requests_total";

pub(super) fn describe() {
    describe_counter!(
        REQUESTS,
        Unit::Count,
        "Requests of this node to other nodes, without Raft and streams, by method and outcome"
    );
}

/// Counts the end of a request to another node: `ok`, `error` if the node has refused it, or `unanswered`.
pub fn peer_request(method: &str, outcome: &'static str) {
    counter!(REQUESTS, "method" => method.to_owned(), "outcome" => outcome).increment(1);
}
