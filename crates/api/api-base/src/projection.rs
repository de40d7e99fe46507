//! Values that requests derive from the catalog, and share.

use std::sync::{Arc, Mutex};

use tandem_catalog::{Difference, ProjectCatalog, Projection};
use tandem_tasks::lock;

use crate::ApiError;
use crate::blocking::on_blocking_thread;

/// A [`Projection`] of one project's catalog. Clones share it.
#[derive(Default)]
pub struct SharedProjection<T>(Arc<Mutex<Projection<T>>>);

impl<T> Clone for SharedProjection<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T: Default> SharedProjection<T> {
    /// Reads the value for `catalog`. An update may take as long as reading the whole catalog, so call it on a blocking thread.
    pub fn read<R>(
        &self,
        catalog: &ProjectCatalog,
        update: impl FnOnce(&mut T, &Difference<'_>),
        read: impl FnOnce(&T) -> R,
    ) -> R {
        read(lock(&self.0).follow(catalog, update))
    }
}

impl<T: Clone + Default + Send + 'static> SharedProjection<T> {
    /// A clone of the value for `catalog`, for values whose clones share their memory.
    ///
    /// # Errors
    /// `internal` if `update` panics.
    pub async fn snapshot(
        &self,
        catalog: &Arc<ProjectCatalog>,
        update: fn(&mut T, &Difference<'_>),
    ) -> Result<T, ApiError> {
        let catalog = Arc::clone(catalog);
        on_blocking_thread(self, move |this| this.read(&catalog, update, T::clone)).await
    }
}
