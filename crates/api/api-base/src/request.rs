//! Requests and responses as the protocols and the other nodes exchange them: encoded, and with the method's name.

use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use http::header::{CONTENT_TYPE, ETAG, HeaderValue};
use prost::Message;
use tandem_model::Revision;

use crate::context::{Context, GUARD};
use crate::{ApiError, Code};

/// The header, or gRPC metadata, with a warning about a successful request. May be repeated.
pub const WARNING: &str = "tandem-warning";

/// The encoding of a body.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Encoding {
    Json,
    Protobuf,
}

/// Tandem's own service. Several crates have methods of it, and ask other nodes by this name.
pub const ADMIN_SERVICE: &str = "tandem.admin.v1.Admin";

impl Encoding {
    /// Reads a content type; parameters are ignored.
    pub fn from_content_type(content_type: &str) -> Option<Self> {
        let kind = content_type.split(';').next().unwrap_or_default().trim();
        if kind.eq_ignore_ascii_case("application/json") {
            Some(Self::Json)
        } else if kind.eq_ignore_ascii_case("application/protobuf") {
            Some(Self::Protobuf)
        } else {
            None
        }
    }

    /// The content type.
    pub fn name(self) -> &'static str {
        match self {
            Self::Json => "application/json",
            Self::Protobuf => "application/protobuf",
        }
    }
}

/// A request for one method.
#[derive(Clone)]
pub struct Request {
    /// An unknown content type is only an error if the method exists.
    pub encoding: Result<Encoding, ApiError>,
    pub body: Bytes,
    pub context: Context,
}

impl Request {
    /// A request in protobuf for another node.
    pub fn protobuf(context: &Context, request: &impl Message) -> Self {
        Self {
            encoding: Ok(Encoding::Protobuf),
            body: Bytes::from(request.encode_to_vec()),
            context: context.clone(),
        }
    }
}

/// An encoded response.
#[derive(Clone, Debug)]
pub struct Reply {
    pub encoding: Encoding,
    pub body: Bytes,
    pub revision: Option<Revision>,
    /// The revision whose guard the request has started.
    pub guard: Option<Revision>,
    pub warnings: Vec<String>,
}

impl IntoResponse for Reply {
    fn into_response(self) -> Response {
        let mut response = ([(CONTENT_TYPE, self.encoding.name())], self.body).into_response();
        if let Some(revision) = self.revision {
            let headers = response.headers_mut();
            headers.insert("tandem-revision", HeaderValue::from(revision.0));
            // Clients send this value back in `If-Match`.
            if let Ok(tag) = HeaderValue::try_from(format!("\"{revision}\"")) {
                headers.insert(ETAG, tag);
            }
        }
        if let Some(guarded) = self.guard {
            response.headers_mut().insert(GUARD, guarded.0.into());
        }
        for warning in self.warnings.iter().filter_map(|text| text.parse().ok()) {
            response.headers_mut().append(WARNING, warning);
        }
        response
    }
}

impl Reply {
    /// A message without fields, in protobuf.
    #[must_use]
    pub fn empty(revision: Option<Revision>) -> Self {
        Self {
            encoding: Encoding::Protobuf,
            body: Bytes::new(),
            revision,
            guard: None,
            warnings: Vec::new(),
        }
    }

    /// Decodes an answer in protobuf.
    ///
    /// # Errors
    /// `internal` if it cannot be decoded.
    pub fn read<T: Message + Default>(self) -> Result<T, ApiError> {
        T::decode(self.body).map_err(|error| ApiError::new(Code::Internal, error.to_string()))
    }
}

/// The service and the name of a method.
pub type MethodName<'a> = (&'a str, &'a str);
