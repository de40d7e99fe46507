//! The part of the commands that differs between trunks and rules.

use clap::Args;
use serde::Serialize;
use serde_json::Value;

use crate::CliError;
use crate::client::Connection;

/// The options of `create` and `update`. Most serialize to one field each. The methods apply those whose effect depends on
/// other fields, and run after the file and the other options have been read.
pub(crate) trait FieldOptions: Args + Serialize {
    /// Changes an object that is about to be created.
    fn edit_new(&self, object: &mut Value) -> Result<(), CliError> {
        self.edit_whole(object)
    }

    /// Changes an object that is about to replace the stored one.
    fn edit_whole(&self, _object: &mut Value) -> Result<(), CliError> {
        Ok(())
    }

    /// Adds to the fields of an update. `stored` asks the node for the object.
    fn edit_update(
        &self,
        _update: &mut Value,
        _stored: impl FnOnce() -> Result<Value, CliError>,
    ) -> Result<(), CliError> {
        Ok(())
    }

    /// Lines for people, which follow an object's fields. They must not make a command fail that has done its work.
    fn appendix(_connection: &Connection, _object: &Value) -> Option<String> {
        None
    }
}
