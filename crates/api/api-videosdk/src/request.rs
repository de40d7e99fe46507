//! The argument and the result of a handler.

use std::sync::Arc;

use tandem_api_base::context::Context;
use tandem_api_base::request::{Encoding, Request};
use tandem_api_base::{Answer, ApiError};
use tandem_catalog::Catalog;
use tandem_control_plane::ControlPlane;

use crate::page::Query;

/// The service name under which one node forwards a request of this API to another.
pub const SERVICE: &str = "videosdk.v2";

/// The result of a handler.
pub(crate) type Outcome<T> = Result<Answer<T>, ApiError>;

/// An authenticated request.
pub(crate) struct RestRequest<'a> {
    /// Method, path and query as one text, under which the request is forwarded to other nodes.
    pub(super) name: &'a str,
    /// The path segment in place of `{id}`; empty if the endpoint has none.
    pub(super) id: &'a str,
    pub(super) query: Query,
    pub(super) context: Context,
    pub(super) body: &'a [u8],
}

impl RestRequest<'_> {
    /// The catalog against which a write is checked before it becomes a command.
    ///
    /// A repeated write gets the catalog from before its first attempt, which may have taken the name or deleted the object.
    pub(super) async fn base(&self, plane: &ControlPlane) -> Result<Arc<Catalog>, ApiError> {
        let event_id = self.context.event_id.as_ref();
        Ok(plane.catalog_before(event_id).await?)
    }

    /// The same request, in the form for forwarding to another node.
    pub(super) fn to_call(&self) -> Request {
        Request {
            encoding: Ok(Encoding::Json),
            body: self.body.to_vec().into(),
            context: self.context.clone(),
        }
    }
}
