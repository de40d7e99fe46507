//! The argument and the result of a handler.

use std::borrow::Cow;
use std::sync::Arc;

use tandem_api_base::context::Context;
use tandem_api_base::methods::Invocation;
use tandem_api_base::{Answer, ApiError};
use tandem_catalog::ProjectCatalog;
use tandem_control_plane::ControlPlane;

use crate::page::Query;

/// The result of a handler.
pub(crate) type Outcome<T> = Result<Answer<T>, ApiError>;

/// An authenticated request.
pub(crate) struct RestRequest<'a> {
    /// The path segment in place of `{id}`; empty if the endpoint has none.
    pub(super) id: Cow<'a, str>,
    pub(super) query: Query,
    pub(super) context: &'a Context,
}

impl<'a> RestRequest<'a> {
    pub(super) fn new(invocation: Invocation<'a>) -> Self {
        Self {
            id: invocation.capture("id").unwrap_or_default(),
            query: Query::read(invocation.line().query),
            context: invocation.context(),
        }
    }

    /// The catalog against which a write is checked before it becomes a command.
    ///
    /// A repeated write gets the catalog from before its first attempt, which may have taken the name or deleted the object.
    pub(super) async fn base(&self, plane: &ControlPlane) -> Result<Arc<ProjectCatalog>, ApiError> {
        let event_id = self.context.event_id.as_ref();
        Ok(plane.catalog_before(event_id).await?)
    }
}
