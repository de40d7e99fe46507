//! The server at port 80, which answers the CA's HTTP challenges (RFC 8555 §8.3), and sends browsers on to HTTPS.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::extract::{Path, State};
use axum::response::Redirect;
use axum::routing::get;
use http::{StatusCode, Uri};
use tandem_peers::NodeId;
use tandem_tasks::lock;

/// The most nodes whose challenge is kept. New nodes have higher ids, so the lowest one goes first.
const MAX_CHALLENGES: usize = 64;

/// The key authorization of each node's latest order. Clones share them.
#[derive(Clone, Default)]
pub(crate) struct Challenges(Arc<Mutex<BTreeMap<NodeId, String>>>);

impl Challenges {
    pub(crate) fn put(&self, node: NodeId, key_authorization: String) {
        let mut challenges = lock(&self.0);
        if challenges.len() == MAX_CHALLENGES {
            challenges.pop_first();
        }
        challenges.insert(node, key_authorization);
    }

    pub(crate) fn routes(&self, redirect_url: String) -> Router {
        let redirect = move |uri: Uri| async move {
            Redirect::temporary(&format!("{redirect_url}{}", uri.path()))
        };
        Router::new()
            .route("/.well-known/acme-challenge/{token}", get(answer))
            .fallback(redirect)
            .with_state(self.clone())
    }
}

async fn answer(
    State(challenges): State<Challenges>,
    Path(token): Path<String>,
) -> Result<String, StatusCode> {
    lock(&challenges.0)
        .values()
        .find(|authorization| authorization.split('.').next() == Some(&token))
        .cloned()
        .ok_or(StatusCode::NOT_FOUND)
}
