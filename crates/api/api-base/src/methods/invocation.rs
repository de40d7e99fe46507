//! A request on its way from the dispatcher to its handler.

use std::borrow::Cow;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::Bytes;
use prost::Message;
use ring::digest::{SHA256, digest};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::json;
use super::method::{Method, ServedBy};
use super::route::RequestLine;
use crate::call_scope::{CallScope, Target};
use crate::context::Context;
use crate::request::{Encoding, Reply, Request};
use crate::{Answer, ApiError, Code};

/// An encoded request, and the checks that can only be made once it is decoded.
#[derive(Clone, Copy)]
pub struct Invocation<'a> {
    pub(super) method: &'static Method,
    /// The name of the request between nodes.
    pub(super) name: &'a str,
    pub(super) request: &'a Request,
    pub(super) scope: &'a CallScope,
}

impl<'a> Invocation<'a> {
    /// The caller and the metadata.
    #[must_use]
    pub fn context(self) -> &'a Context {
        &self.request.context
    }

    /// The undecoded body.
    #[must_use]
    pub fn body(self) -> &'a [u8] {
        &self.request.body
    }

    /// The HTTP method, path and query of a REST request.
    #[must_use]
    pub fn line(self) -> RequestLine<'a> {
        self.name.into()
    }

    /// The decoded text in place of `{name}` in the path of a REST request; `None` if its route has no such placeholder.
    #[must_use]
    pub fn capture(self, name: &str) -> Option<Cow<'a, str>> {
        self.method.route.as_ref()?.capture(self.line().path, name)
    }

    /// Keeps a key with `own_calls_only` to its own calls. `targets` runs only for such a key.
    ///
    /// # Errors
    /// As [`CallScope`].
    pub async fn check_targets(
        self,
        targets: &(dyn Fn() -> Vec<Target> + Sync),
    ) -> Result<(), ApiError> {
        if self.scope.limits(&self.context().caller) {
            for target in targets() {
                // Boxed, so that the futures of all other requests stay small.
                Box::pin(self.scope.check(self.context(), &target)).await?;
            }
        }
        Ok(())
    }

    /// Decodes a request of Twirp or gRPC. `_handler` is not called: it tells the compiler the type of the message.
    ///
    /// # Errors
    /// `malformed`, or the error for an unknown content type.
    pub fn decode<T, F>(self, _handler: impl FnOnce(T) -> F) -> Result<T, ApiError>
    where
        T: Message + Default + DeserializeOwned,
    {
        let encoding = self.request.encoding.clone()?;
        let message: T = encoding.read(self.request.body.clone(), self.method.amend_json)?;
        // Encoded again, because a client's library may write the entries of a map in another order each time.
        self.note_content(|| message.encode_to_vec());
        Ok(message)
    }

    /// Sets [`Context::digest`] for a write with an idempotency key.
    pub(super) fn note_content(self, content: impl FnOnce() -> Vec<u8>) {
        let context = self.context();
        if context.has_idempotency_key && self.method.served_by == ServedBy::Leader {
            context
                .digest
                .get_or_init(|| BASE64_STANDARD.encode(digest(&SHA256, &content())));
        }
    }

    /// Encodes an answer of Twirp or gRPC in the encoding of its request.
    ///
    /// # Errors
    /// `internal` if the message has no JSON form.
    pub fn encode<T: Message + Serialize>(self, answer: &Answer<T>) -> Result<Reply, ApiError> {
        self.request.encoding.clone()?.write(answer)
    }
}

impl Request {
    /// Decodes the body ahead of the handler. `None` if it is malformed, which the handler then reports.
    #[must_use]
    pub fn peek<T: Message + Default + DeserializeOwned>(&self) -> Option<T> {
        let encoding = self.encoding.as_ref().ok()?;
        encoding.read(self.body.clone(), |json| json).ok()
    }
}

impl Encoding {
    fn read<T: Message + Default + DeserializeOwned>(
        self,
        body: Bytes,
        amend: fn(Value) -> Value,
    ) -> Result<T, ApiError> {
        let unreadable = |text| ApiError::new(Code::Malformed, text);
        match self {
            Self::Json => json::read(&body)
                .and_then(|value| serde_json::from_value(amend(value)))
                .map_err(|error| {
                    unreadable("the json request could not be decoded")
                        .with("cause", error.to_string())
                }),
            Self::Protobuf => {
                T::decode(body).map_err(|_| unreadable("the protobuf request could not be decoded"))
            }
        }
    }

    fn write<T: Message + Serialize>(self, answer: &Answer<T>) -> Result<Reply, ApiError> {
        let body = match self {
            Self::Json => serde_json::to_vec(&answer.message)
                .map_err(|error| ApiError::new(Code::Internal, error.to_string()))?,
            Self::Protobuf => answer.message.encode_to_vec(),
        };
        Ok(Reply {
            guard: None,
            encoding: self,
            body: body.into(),
            revision: answer.revision,
            warnings: answer.warnings.clone(),
        })
    }
}
