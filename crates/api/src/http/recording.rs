//! Downloads of recordings, from any node.

use std::io;

use axum::body::Body;
use axum::extract::{Path, State};
use axum::response::{IntoResponse, Response};
use futures::{StreamExt as _, stream};
use http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE};
use http::{HeaderMap, Uri};
use jsonwebtoken::get_current_timestamp;
use tandem_api_base::auth::Caller;
use tandem_api_base::context::Context;
use tandem_api_base::request::{access_token, header};
use tandem_api_base::{ApiError, Code};
use tandem_api_livekit::EgressService;
use tandem_wire::livekit::ReadEgressRequest;

use super::state::Http;

/// `GET /v1/recordings/{id}`, with a token that has the grant `roomRecord`, or with the signature of a link.
pub(super) async fn download(
    State(http): State<Http>,
    Path(id): Path<String>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let caller = caller(&http, &id, &uri, &headers)
        .map_err(|text| ApiError::new(Code::Unauthenticated, text))?;
    let context = Context {
        caller,
        ..Context::default()
    };
    // The first part is read before the response begins, so that a fault gets its status.
    let (first, next) = Download {
        egress: http.egress,
        context,
        id: id.clone(),
        position: 0,
    }
    .read()
    .await?;
    // The id does not tell the format. Every Ogg page begins with `OggS` (RFC 3533 §6).
    let extension = if first.starts_with(b"OggS") {
        "ogg"
    } else {
        "wav"
    };
    let headers = [
        (CONTENT_TYPE, format!("audio/{extension}")),
        (
            CONTENT_DISPOSITION,
            format!("inline; filename=\"{id}.{extension}\""),
        ),
        (CACHE_CONTROL, "no-store".to_owned()),
    ];
    let rest = stream::try_unfold(next, |next| async move {
        let Some(download) = next else {
            return Ok(None);
        };
        download
            .read()
            .await
            .map(Some)
            .map_err(|error| io::Error::other(error.message))
    });
    Ok((
        headers,
        Body::from_stream(stream::iter([Ok(first)]).chain(rest)),
    )
        .into_response())
}

fn caller(http: &Http, id: &str, uri: &Uri, headers: &HeaderMap) -> Result<Caller, String> {
    let mut query = form_urlencoded::parse(uri.query().unwrap_or_default().as_bytes());
    let Some((_, signature)) = query.find(|(name, _)| name == "signature") else {
        return http
            .keys
            .caller(header(headers, "authorization"), &access_token(uri));
    };
    if http
        .egress
        .link_allows(id, &signature, get_current_timestamp())
    {
        Ok(Caller::of_recording_link())
    } else {
        Err("the link is invalid or has expired: list the recording again for a new one".to_owned())
    }
}

/// The remainder of a file.
struct Download {
    egress: EgressService,
    context: Context,
    id: String,
    position: u64,
}

impl Download {
    async fn read(self) -> Result<(Vec<u8>, Option<Self>), ApiError> {
        let request = ReadEgressRequest {
            egress_id: self.id.clone(),
            position: self.position,
        };
        let part = self
            .egress
            .read_egress(&self.context, request)
            .await?
            .message;
        let position = part.next_position;
        Ok((
            part.data,
            // The position 0 marks the end of the file.
            (position > 0).then_some(Self { position, ..self }),
        ))
    }
}
