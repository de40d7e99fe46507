//! Refuses requests with a foreign `Host` or `Origin`, so that web pages cannot reach a local node through a browser.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::{HOST, ORIGIN};
use http::uri::Authority;
use tandem_api_base::http_request::discard;
use tandem_limits::LocalSites;

/// Makes all routes refuse foreign host names and pages, if `sites` is set. This must be the outermost layer, so that
/// preflight requests are refused too.
pub(crate) fn only_for(sites: Option<&LocalSites>, routes: Router) -> Router {
    match sites {
        Some(sites) => routes.layer(from_fn_with_state(Arc::new(sites.clone()), check)),
        None => routes,
    }
}

async fn check(State(sites): State<Arc<LocalSites>>, mut request: Request, next: Next) -> Response {
    let checked = {
        let headers = request.headers();
        let text = |name| Some(headers.get(name)?.to_str().unwrap_or_default());
        // HTTP/2 has the host in the URI.
        let authority = request.uri().authority().map(Authority::as_str);
        sites.check(authority.or(text(HOST)), text(ORIGIN))
    };
    let Err(foreign) = checked else {
        return next.run(request).await;
    };
    tracing::debug!(?foreign, "a request is refused: it is not local");
    discard(request.body_mut()).await;
    (StatusCode::FORBIDDEN, foreign.remedy()).into_response()
}
