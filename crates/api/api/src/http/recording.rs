//! Downloads of recordings, from any node.
//!
//! A request is authorised by a token or by a signed link. The file is read in parts from whichever node has it, and
//! streamed. The *actor* is the API key or person that the audit entry names. A *lease* on the actor's key ends the
//! stream if that key stops being valid.

use std::io;

use axum::body::Body;
use axum::extract::{Path, State};
use axum::response::{IntoResponse, Response};
use futures::{StreamExt as _, stream};
use http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE};
use http::request::Parts;
use jsonwebtoken::get_current_timestamp;
use tandem_api_base::auth::{Caller, Grant};
use tandem_api_base::context::{Context, PROJECT};
use tandem_api_base::http_request::{access_token, actor, header};
use tandem_api_base::methods::rest::Dialect as _;
use tandem_api_base::projects::admit;
use tandem_api_base::{ApiError, Code};
use tandem_api_calls::EgressService;
use tandem_catalog::{Actor, AuditedAction};
use tandem_model::ProjectId;
use tandem_recorder::RecordingId;
use tandem_wire::livekit::ReadEgressRequest;

use super::state::Http;

const INVALID_LINK: &str =
    "the link is invalid or has expired: list the recording again for a new one";
/// The actor of a link that names no key or person, such as that in a webhook.
const UNNAMED_LINK: &str = "(link)";

/// `GET /v1/recordings/{id}`, with a token that has the grant `roomRecord`, or with the signature of a link.
pub(super) async fn download(
    State(http): State<Http>,
    Path(id): Path<String>,
    request: Parts,
) -> Result<Response, ApiError> {
    let requester = Requester::of(&http, &id, &request)
        .map_err(|text| ApiError::new(Code::Unauthenticated, text))?;
    send(http, id, requester).await
}

/// Twilio's `RecordingUrl`, with an API key and its secret.
pub(super) async fn download_for_twilio(
    http: Http,
    path: &str,
    sid: &str,
    request: Parts,
) -> Response {
    let download = async {
        let caller = http
            .twilio
            .authenticate(header(&request.headers, "authorization"), path)?;
        // The audit entry names the recording as all other entries do.
        let id = RecordingId::parse(sid)
            .map(String::from)
            .unwrap_or_default();
        let requester = Requester::of_caller(caller, &id, &request);
        send(http, id, requester).await
    };
    download
        .await
        .unwrap_or_else(|error| tandem_api_twilio::failure(&error))
}

async fn send(http: Http, id: String, requester: Requester) -> Result<Response, ApiError> {
    let Requester {
        caller,
        actor,
        action,
    } = requester;
    // The actor of a link is the key that it was issued to, so the link ends with that key.
    admit(&http.plane, &caller)?;
    let lease = http
        .key_leases
        .lease(&actor.key, Grant::RoomRecord.least_role())
        .in_project(caller.project());
    if !caller.is_known() && lease.has_ended() {
        return Err(ApiError::new(Code::Unauthenticated, INVALID_LINK));
    }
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
    http.audit.record(actor, action).await?;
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
        Body::from_stream(stream::iter([Ok(first)]).chain(lease.bound(rest))),
    )
        .into_response())
}

/// The grants of a download, and its audit entry.
struct Requester {
    caller: Caller,
    actor: Actor,
    action: AuditedAction,
}

impl Requester {
    fn of(http: &Http, id: &str, request: &Parts) -> Result<Self, String> {
        let mut query = form_urlencoded::parse(request.uri.query().unwrap_or_default().as_bytes());
        match query.find(|(name, _)| name == "signature") {
            Some((_, signature)) => Self::of_link(http, id, &signature, request),
            None => Self::of_token(http, id, request),
        }
    }

    fn of_token(http: &Http, id: &str, request: &Parts) -> Result<Self, String> {
        let authorization = header(&request.headers, "authorization");
        let caller = http
            .callers
            .caller(authorization, &access_token(&request.uri))?;
        let caller = caller
            .in_named_project(
                header(&request.headers, PROJECT),
                http.plane.cluster_catalog().projects(),
            )
            .map_err(|error| error.message)?;
        Ok(Self::of_caller(caller, id, request))
    }

    fn of_caller(caller: Caller, id: &str, request: &Parts) -> Self {
        Self {
            actor: actor(&caller, &request.extensions, &request.headers),
            caller,
            action: AuditedAction::RecordingDownloaded(id.into()),
        }
    }

    fn of_link(http: &Http, id: &str, signature: &str, request: &Parts) -> Result<Self, String> {
        let issued_to = http
            .egress
            .verify_link(id, signature, get_current_timestamp())
            .ok_or(INVALID_LINK)?;
        let (project, issued_to) = ProjectId::split(&issued_to);
        let caller = Caller::of_recording_link(project);
        let mut actor = actor(&caller, &request.extensions, &request.headers);
        actor.key = match issued_to {
            "" => UNNAMED_LINK.into(),
            name => name.into(),
        };
        Ok(Self {
            caller,
            actor,
            action: AuditedAction::RecordingDownloadedByLink(id.into()),
        })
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
        let part = self.egress.read_part(&self.context, request).await?.message;
        let position = part.next_position;
        Ok((
            part.data,
            // The position 0 marks the end of the file.
            (position > 0).then_some(Self { position, ..self }),
        ))
    }
}
