//! Serves a stream of requests from another node, many at a time, and answers each as soon as it is decided.

use std::sync::Weak;

use futures::future::BoxFuture;
use futures::stream::{self, FuturesUnordered, Stream};
use futures::{FutureExt as _, StreamExt as _};
use prost::Message as _;
use tandem_wire::internal as wire;
use tandem_wire::message_size::PAGE_LEN;
use tonic::{Status, Streaming};

use super::answer::{LocalMethods, serve as answer};

/// The most requests of one stream that are served at once; further ones wait on the connection.
const MAX_SERVED: usize = 1_024;
/// The most answers in one message.
const MAX_BATCHED: usize = 256;

/// One stream of forwarded requests.
struct ForwardStream {
    methods: Weak<dyn LocalMethods>,
    sender: u64,
    /// `None` after the end of the stream.
    calls: Option<Streaming<wire::CallBatch>>,
    served: FuturesUnordered<BoxFuture<'static, wire::NumberedAnswer>>,
}

/// Serves requests until the other node ends the stream and all of them are answered.
pub(crate) fn serve(
    methods: Weak<dyn LocalMethods>,
    sender: u64,
    calls: Streaming<wire::CallBatch>,
) -> impl Stream<Item = Result<wire::AnswerBatch, Status>> {
    let state = ForwardStream {
        methods,
        sender,
        calls: Some(calls),
        served: FuturesUnordered::new(),
    };
    stream::unfold(state, |mut state| async {
        let answers = state.next().await?;
        Some((Ok(wire::AnswerBatch { answers }), state))
    })
}

impl ForwardStream {
    async fn next(&mut self) -> Option<Vec<wire::NumberedAnswer>> {
        loop {
            let has_room = self.served.len() < MAX_SERVED;
            tokio::select! {
                Some(first) = self.served.next() => return Some(self.collect_ready(first).await),
                batch = batch(self.calls.as_mut()), if has_room && self.calls.is_some() => {
                    match batch {
                        Some(batch) => self.begin(batch),
                        None => self.calls = None,
                    }
                }
                else => return None,
            }
        }
    }

    fn begin(&mut self, batch: wire::CallBatch) {
        for wire::NumberedCall { number, call } in batch.calls {
            let methods = self.methods.clone();
            let sender = self.sender;
            let served = async move {
                let answer = Some(answer(&methods, sender, call.unwrap_or_default()).await);
                wire::NumberedAnswer { number, answer }
            };
            self.served.push(served.boxed());
        }
    }

    /// Adds the answers that are ready by now, as requests are decided in batches.
    async fn collect_ready(&mut self, first: wire::NumberedAnswer) -> Vec<wire::NumberedAnswer> {
        // Gives the other requests of the batch time to finish.
        tokio::task::yield_now().await;
        let mut len = first.encoded_len();
        let mut answers = vec![first];
        while answers.len() < MAX_BATCHED
            && len < PAGE_LEN
            && let Some(Some(next)) = self.served.next().now_or_never()
        {
            len += next.encoded_len();
            answers.push(next);
        }
        answers
    }
}

/// The next batch; `None` when the other node has ended the stream or the connection is lost.
async fn batch(calls: Option<&mut Streaming<wire::CallBatch>>) -> Option<wire::CallBatch> {
    calls?.message().await.ok().flatten()
}
