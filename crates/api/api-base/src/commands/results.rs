//! Finds the object with which a write is answered.
//!
//! An envelope may change further objects of the same kind, such as the rules that lead to a renamed one. So the object is
//! found by its id, and never by its position.

use std::sync::Arc;

use tandem_catalog::{Event, ObjectId};
use tandem_control_plane::Receipt;

use super::Commands;
use crate::ApiError;
use crate::context::Context;

/// Selects the objects of one kind, as [`Event::dispatch_rule`] does.
type OfEvent<T> = fn(&Event) -> Option<&Arc<T>>;

impl Commands {
    /// The object `id` as a write has left it, also if the write has not changed it. `None` if it does not exist.
    ///
    /// # Errors
    /// As [`Self::catalog_before`].
    pub async fn updated<T>(
        &self,
        context: &Context,
        receipt: &Receipt,
        id: ObjectId,
        of_event: OfEvent<T>,
    ) -> Result<Option<Arc<T>>, ApiError> {
        if let Some(recorded) = last_state(receipt, &id, of_event) {
            return Ok(Some(recorded));
        }
        let unchanged = self.catalog_before(context).await?.object(&id);
        Ok(unchanged.and_then(|object| of_event(&Event::updated(object)).cloned()))
    }
}

/// The first object of a kind that a write has created, as the write has left it.
pub fn created<T>(receipt: &Receipt, of_event: OfEvent<T>) -> Option<Arc<T>> {
    let is_creation = |event: &Event| {
        of_event(event).is_some() && event.object().map(Event::created).as_ref() == Some(event)
    };
    let creation = receipt
        .envelope
        .events
        .iter()
        .find(|one| is_creation(one))?;
    last_state(receipt, &creation.object_id()?, of_event)
}

fn last_state<T>(receipt: &Receipt, id: &ObjectId, of_event: OfEvent<T>) -> Option<Arc<T>> {
    receipt
        .envelope
        .events
        .iter()
        .rfind(|event| event.object_id().as_ref() == Some(id))
        .and_then(of_event)
        .cloned()
}
