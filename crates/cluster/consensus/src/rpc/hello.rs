//! Encodes a [`Hello`], which names the sender and the receiver of a request, as gRPC metadata. The channel itself adds
//! the cluster's name and the sender's id.

use std::fmt::Display;
use std::str::FromStr;

use tandem_peers::Sender;
use tonic::metadata::MetadataMap;
use tonic::{Code, Request, Status};

use crate::peers::{Hello, PeerError};

const TO: &str = "tandem-to";
const DISK: &str = "tandem-disk";
const SCHEMA: &str = "tandem-schema";

pub(super) fn to_metadata(hello: &Hello, metadata: &mut MetadataMap) {
    metadata.insert(TO, hello.to.into());
    metadata.insert(
        DISK,
        hello.disk.to_string().parse().expect("digits are ASCII"),
    );
    metadata.insert(SCHEMA, hello.schema.into());
}

pub(super) fn from_request<T>(request: &Request<T>) -> Result<Hello, Status> {
    let sender = Sender::of(request)?;
    let metadata = request.metadata();
    Ok(Hello {
        cluster: sender.cluster,
        from: sender.node,
        to: number(metadata, TO)?,
        disk: number(metadata, DISK)?,
        schema: number(metadata, SCHEMA)?,
    })
}

/// Converts an error to a gRPC status.
pub(super) fn to_status(error: PeerError) -> Status {
    match error {
        PeerError::Unreachable(text) => Status::unavailable(text),
        PeerError::Refused(text) => Status::permission_denied(text),
        PeerError::Failed(text) => Status::internal(text),
    }
}

/// Converts a gRPC status to an error.
pub(super) fn from_status(status: &Status) -> PeerError {
    let text = format!("{}: {}", status.code(), status.message());
    match status.code() {
        Code::PermissionDenied | Code::Unauthenticated | Code::Unimplemented => {
            PeerError::Refused(text)
        }
        Code::Unavailable | Code::DeadlineExceeded | Code::Cancelled => {
            PeerError::Unreachable(text)
        }
        Code::Ok
        | Code::Unknown
        | Code::InvalidArgument
        | Code::NotFound
        | Code::AlreadyExists
        | Code::ResourceExhausted
        | Code::FailedPrecondition
        | Code::Aborted
        | Code::OutOfRange
        | Code::Internal
        | Code::DataLoss => PeerError::Failed(text),
    }
}

fn text<'m>(metadata: &'m MetadataMap, key: &'static str) -> Result<&'m str, Status> {
    let value = metadata.get(key).and_then(|value| value.to_str().ok());
    value.ok_or_else(|| unreadable(key))
}

fn number<T: FromStr>(metadata: &MetadataMap, key: &'static str) -> Result<T, Status> {
    text(metadata, key)?.parse().map_err(|_| unreadable(key))
}

fn unreadable(key: impl Display) -> Status {
    Status::permission_denied(format!("the caller did not send its {key}"))
}
