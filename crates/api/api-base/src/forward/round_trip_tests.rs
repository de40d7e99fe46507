//! Round trips of a forwarded request, and of its answer.

use std::sync::Arc;
use std::time::Duration;

use tandem_membership::enrolment::Secret;
use tandem_model::KeyLimits;
use tandem_round_trip::{RoundTrips, assert_same_fields, fill, samples};

use super::key_limits;
use super::message::{GUARDED, answer, read_answer, read_request, write_request};
use crate::context::Context;
use crate::request::{Encoding, Reply, Request};
use crate::{ApiError, Code};

samples! { s,
    enum Encoding { Json, Protobuf }
    struct Context {
        caller, origin, comment, expected_revision, event_id, has_idempotency_key, is_forwarded: true,
        request_secret: s.maybe(|s| Secret::from_bytes(&[s.any::<u8>(); 32]).expect("32 bytes")),
        guard: s.maybe(|s| Duration::from_secs(s.within(10..86_400))),
        // These are about the node that has the client's connection, and about its own attempts.
        wait_revision: None, deadline: None, max_page_len: None, has_no_host: false, is_trial: false,
        guarded_revision: Arc::default(), ended_guard: None,
        is_decided: Arc::default(), digest: Arc::default(), missing_nodes: Default::default(), warnings: Default::default(),
    }
    struct Reply { encoding, body, revision, guard, warnings }
    struct ApiError {
        code: s.pick(&[Code::NotFound, Code::Unauthenticated, Code::Internal]), message,
        meta: s.list(|s| (s.any::<String>().into(), s.any())),
    }
}

#[test]
fn request() {
    RoundTrips::new("internal", "CallRequest")
        // The forwarder adds these, and the receiver reads them as they are.
        .except("CallRequest.token CallRequest.relay_to")
        .run(|s| {
            let mut request = fill! { s, Request { encoding: Ok(s.any()), body, context } };
            let (service, method): (String, String) = s.any();
            // The node that has the client's connection enforces these two.
            let limits = KeyLimits {
                requests_per_second: 0,
                connections: 0,
                ..s.any()
            };
            let (_, mut message) = write_request((&service, &method), &request).expect("valid");
            key_limits::write(&limits, &mut message.headers);

            let message = s.send(&message);

            let prefix = request.context.guard.map_or("", |_| GUARDED);
            assert_eq!(message.service, format!("{prefix}{service}"));
            assert_eq!(message.method, method);
            let read = read_request(message).expect("valid");
            request.context.caller.forwarded_limits =
                (limits != KeyLimits::default()).then(|| Arc::new(limits));
            assert_same_fields!(read, request, Request { encoding, body; context });
            assert_eq!(read.context.caller, request.context.caller);
            assert_eq!(
                format!("{:?}", read.context),
                format!("{:?}", request.context)
            );
        });
}

#[test]
fn response() {
    RoundTrips::new("internal", "CallResponse Answer Error").run(|s| {
        let (reply, error): (Reply, ApiError) = s.any();
        let read =
            read_answer(reply.encoding, s.send(&answer(Ok(reply.clone())))).expect("an answer");
        assert_same_fields! { read, reply, Reply { encoding, body, revision, guard, warnings } };
        let read = read_answer(reply.encoding, s.send(&answer(Err(error.clone()))));
        assert_eq!(read.err(), Some(error));
    });
}
