//! Backups over HTTP. The file is as long as the history, so that it is streamed in parts.
//!
//! The file has the call records that only this node has, the index entries of recordings, and then the journal of all
//! changes to the catalog. A *lease* on the requester's API key ends the stream if that key stops being valid.

use std::pin::Pin;
use std::task::{Context as Waker, Poll};
use std::{io, mem};

use axum::body::Body;
use axum::extract::{Request, State};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use futures::stream::{self, BoxStream};
use futures::{StreamExt as _, TryStreamExt as _};
use http::StatusCode;
use http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE, HeaderName};
use tandem_api_base::http_request::{access_token, actor, header};
use tandem_api_base::keys::KeyLease;
use tandem_api_base::projects::check_default;
use tandem_api_base::{ApiError, Code};
use tandem_catalog::{Actor, AuditedAction};
use tandem_control_plane::Backup;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio_stream::Stream;

use super::state::Http;

const REVISION: HeaderName = HeaderName::from_static("tandem-revision");

/// `GET /v1/backup`. `?records=false` leaves the call records out.
///
/// A truncated file is recognisable: it lacks the checksum at its end.
pub(crate) async fn backup(State(http): State<Http>, request: Request) -> Response {
    let caller = http.callers.caller(
        header(request.headers(), "authorization"),
        &access_token(request.uri()),
    );
    let caller = match caller {
        Ok(caller) => caller,
        Err(text) => return (StatusCode::UNAUTHORIZED, text).into_response(),
    };
    if let Err(error) = check_default(&caller).and_then(|()| http.commands.check_operator(&caller))
    {
        return error.into_response();
    }
    let actor = actor(&caller, request.extensions(), request.headers());
    let lease = http.key_leases.lease(caller.key(), caller.role());
    match wants_records(request.uri().query().unwrap_or_default()) {
        Ok(has_records) => audited_file(&http, actor, lease, has_records)
            .await
            .into_response(),
        Err(error) => error.into_response(),
    }
}

fn wants_records(query: &str) -> Result<bool, ApiError> {
    let Some((_, value)) =
        form_urlencoded::parse(query.as_bytes()).find(|(name, _)| name == "records")
    else {
        return Ok(true);
    };
    value.parse().map_err(|_| {
        ApiError::invalid(format!(
            "records: {value:?} is unknown: write true or false"
        ))
        .with("field", "records")
    })
}

async fn audited_file(
    http: &Http,
    actor: Actor,
    lease: KeyLease,
    has_records: bool,
) -> Result<Response, ApiError> {
    let records = if has_records {
        http.records_backup.parts().await.map_err(|error| {
            let text = format!(
                "the call records cannot be read: {error}; `tandem backup --no-records` leaves them out"
            );
            ApiError::new(Code::Unavailable, text)
        })?
    } else {
        stream::empty().boxed()
    };
    let backup = http.plane.backup().await?;
    let action = AuditedAction::BackupDownloaded(backup.revision());
    http.audit.record(actor, action).await?;
    let recordings = http.egress.index().backup().map(Ok);
    Ok(file(records.chain(recordings).boxed(), backup, lease))
}

fn file(
    before_log: BoxStream<'static, io::Result<Vec<u8>>>,
    backup: Backup,
    lease: KeyLease,
) -> Response {
    let revision = backup.revision().to_string();
    let name = format!("attachment; filename=\"tandem-{revision}.backup\"");
    let headers = [
        (CONTENT_TYPE, "application/octet-stream".to_owned()),
        (CONTENT_DISPOSITION, name),
        (CACHE_CONTROL, "no-store".to_owned()),
        (REVISION, revision),
    ];
    let parts = before_log
        .map_ok(Bytes::from)
        .chain(Parts::Ready(Box::new(backup)));
    (headers, Body::from_stream(lease.bound(parts))).into_response()
}

/// The parts of a backup, each read when the connection has room for it.
enum Parts {
    Ready(Box<Backup>),
    Reading(JoinHandle<(Box<Backup>, io::Result<Option<Bytes>>)>),
    Ended,
}

impl Stream for Parts {
    type Item = io::Result<Bytes>;

    fn poll_next(mut self: Pin<&mut Self>, waker: &mut Waker<'_>) -> Poll<Option<Self::Item>> {
        let mut reading = match mem::replace(&mut *self, Self::Ended) {
            // Reading the journal blocks on the disk.
            Self::Ready(mut backup) => spawn_blocking(move || {
                let part = backup.next_part();
                (backup, part)
            }),
            Self::Reading(reading) => reading,
            Self::Ended => return Poll::Ready(None),
        };
        let Poll::Ready(read) = Pin::new(&mut reading).poll(waker) else {
            *self = Self::Reading(reading);
            return Poll::Pending;
        };
        let part = match read {
            Ok((backup, Ok(Some(part)))) => {
                *self = Self::Ready(backup);
                Ok(part)
            }
            Ok((_, Ok(None))) => return Poll::Ready(None),
            // The status 200 has been sent already. An error aborts the body, which then lacks its checksum.
            Ok((_, Err(error))) => Err(error),
            Err(error) => Err(io::Error::other(error)),
        };
        if let Err(error) = &part {
            tracing::warn!(%error, "a backup was interrupted");
        }
        Poll::Ready(Some(part))
    }
}
