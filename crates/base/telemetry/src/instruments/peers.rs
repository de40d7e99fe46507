use metrics::counter;

use super::metric;

/// Counts the end of a request to another node: `ok`, `error` if the node has refused it, or `unanswered`.
pub fn peer_request(method: &str, outcome: &'static str) {
    counter!(metric::PEER_REQUESTS, "method" => method.to_owned(), "outcome" => outcome)
        .increment(1);
}
