//! Create and update requests, from each form of file that `lk` accepts. Options override the file.

use serde_json::{Value, json};

use super::options::FieldOptions;
use super::{Resource, UpdateTarget};
use crate::CliError;
use crate::input::document::Document;
use crate::input::pointer::snake;
use crate::input::{
    Fields, ListEdit, from_file, from_options, into_fields, read, schema, to_list_update,
};

impl Resource {
    pub(super) fn create_request(
        &self,
        file: Option<&str>,
        options: &impl FieldOptions,
    ) -> Result<Value, CliError> {
        if let Some(word) = file.filter(|file| self.is_id(file)) {
            return Err(CliError::new(
                format!("there is no file {word:?}"),
                format!(
                    "to name the {}, write --name {word}; separate the values of a list by commas",
                    self.noun
                ),
            ));
        }
        let mut object = file
            .map(|file| self.object(read(file)?))
            .transpose()?
            .unwrap_or_default();
        overlay(&mut object, from_options(options, &self.info_message())?);
        let mut object = Value::from(object);
        options.edit_new(&mut object)?;
        if object == json!({}) {
            return Err(CliError::Input(format!(
                "the {} has no fields: name a file, or use options",
                self.noun
            )));
        }
        Ok(json!({ self.wrapper: object }))
    }

    pub(super) fn update_request(
        &self,
        target: &UpdateTarget,
        options: &impl FieldOptions,
        edits: &[ListEdit],
        stored: impl Fn(&str) -> Result<Value, CliError>,
    ) -> Result<Value, CliError> {
        let (id, file) = self.id_and_file(target)?;
        let mut request = match file {
            Some(file) => self.update_from_file(read(file)?, target.patch)?,
            None if target.replace => {
                return Err(CliError::Input("--replace needs a file".to_owned()));
            }
            None => json!({}),
        };
        if let Some(id) = id {
            request[self.id_key] = id.as_str().into();
        }
        if request[self.id_key].as_str().is_none_or(str::is_empty) {
            return Err(CliError::Input(format!(
                "the id of the {} is missing: use --id",
                self.noun
            )));
        }
        let plain = from_options(options, &self.info_message())?;
        let (action, plain) = match request.get("replace") {
            Some(_) => ("replace", plain),
            None => ("update", self.changes(plain)?),
        };
        let mut fields = into_fields(request[action].take());
        overlay(&mut fields, plain);
        let mut fields = Value::from(fields);
        if action == "replace" {
            edits
                .iter()
                .try_for_each(|edit| edit.check_is_alone(true))?;
            options.edit_whole(&mut fields)?;
        } else {
            let id = request[self.id_key].as_str().unwrap_or_default();
            options.edit_update(&mut fields, || stored(id))?;
            for edit in edits {
                write_edit(edit, &mut fields, || stored(id))?;
            }
        }
        if fields == json!({}) {
            return Err(CliError::Input(
                "nothing to change: name a file, or use options".to_owned(),
            ));
        }
        request[action] = fields;
        Ok(request)
    }

    fn id_and_file<'a>(
        &self,
        target: &'a UpdateTarget,
    ) -> Result<(Option<&'a String>, Option<&'a String>), CliError> {
        match (&target.id, target.arguments.as_slice()) {
            (Some(one), [other, _]) => Err(CliError::Input(format!(
                "there are two ids, {one} and {other}: remove one"
            ))),
            (None, [id, file]) => Ok((Some(id), Some(file))),
            (None, [id]) if self.is_id(id) => Ok((Some(id), None)),
            (id, arguments) => Ok((id.as_ref(), arguments.first())),
        }
    }

    /// Tells an id from a file name. The prefix alone cannot: a file may be named after its object, as in `ST_x.yaml`,
    /// and an id from `tandem apply` needs no prefix.
    fn is_id(&self, argument: &str) -> bool {
        let path = std::path::Path::new(argument);
        // A name may have dots, as in `sip.example.com`.
        let is_document = path.extension().is_some_and(|extension| {
            ["yaml", "yml", "json"]
                .iter()
                .any(|known| extension == *known)
        });
        let is_generated = argument.starts_with(self.id_prefix) && path.extension().is_none();
        argument != "-"
            && !argument.contains(['/', '{'])
            && !is_document
            && (is_generated || !path.is_file())
    }

    fn update_from_file(&self, mut file: Document, is_patch: bool) -> Result<Value, CliError> {
        // Such a file is a whole update request, and not an object.
        if has_key(&file, "replace") || has_key(&file, "update") {
            return Ok(from_file(file, &format!("livekit.Update{}Request", self.stem))?.into());
        }
        if !is_patch {
            let mut object = self.object(file)?;
            return Ok(json!({ self.id_key: object.remove(self.id_key), "replace": object }));
        }
        let fields = into_fields(file.value).into_iter();
        let mut fields: Fields = fields.map(|(key, value)| (snake(&key), value)).collect();
        let id = fields.remove(self.id_key);
        let fields = fields.remove(self.wrapper).map_or(fields, into_fields);
        file.value = self.changes(fields)?.into();
        Ok(json!({ self.id_key: id, "update": from_file(file, &self.update_message())? }))
    }

    /// Reads the object alone, or under its key as in `{"trunk": {...}}`.
    fn object(&self, file: Document) -> Result<Fields, CliError> {
        let info = schema::descriptor(&self.info_message());
        let is_field = |key: &String| info.get_field_by_name(&snake(key)).is_some();
        // A mistyped wrapper counts as one too, so that the error suggests the right key of the request.
        let is_wrapper = |(key, value): (&String, &Value)| {
            value.is_object()
                && !is_field(key)
                && strsim::damerau_levenshtein(&snake(key), self.wrapper) <= 2
        };
        if !file.value.as_object().into_iter().flatten().any(is_wrapper) {
            return from_file(file, info.full_name());
        }
        let mut request = from_file(file, &format!("livekit.Create{}Request", self.stem))?;
        Ok(into_fields(
            request.remove(self.wrapper).unwrap_or_default(),
        ))
    }

    /// Converts the fields of an object to those of an update. A plain list replaces the stored one.
    fn changes(&self, mut fields: Fields) -> Result<Fields, CliError> {
        let [info, update] =
            [self.info_message(), self.update_message()].map(|name| schema::descriptor(&name));
        for (key, value) in &mut fields {
            if info.get_field_by_name(key).is_some() && update.get_field_by_name(key).is_none() {
                let command = self.command;
                return Err(CliError::new(
                    format!("{key} cannot be changed separately"),
                    format!(
                        "edit the output of `tandem {command} get ID -o yaml`, then run `tandem {command} update FILE`"
                    ),
                ));
            }
            to_list_update(value);
        }
        Ok(fields)
    }

    fn info_message(&self) -> String {
        format!("livekit.{}Info", self.stem)
    }

    fn update_message(&self) -> String {
        format!("livekit.{}Update", self.stem)
    }
}

/// The fields of a trunk that have several options each.
pub(super) const GROUPS: [&str; 2] = ["limits", "profile"];

/// The API replaces the limits of a trunk as a whole, so their list is edited here.
fn write_edit(
    edit: &ListEdit,
    update: &mut Value,
    stored: impl FnOnce() -> Result<Value, CliError>,
) -> Result<(), CliError> {
    let Some((group, name)) = edit.field.split_once('.') else {
        return edit.write_to(update);
    };
    edit.check_is_alone(!update[group][name].is_null())?;
    let former: Vec<String> =
        serde_json::from_value(stored()?[group][name].take()).unwrap_or_default();
    update[group][name] = json!(edit.applied_to(&former));
    Ok(())
}

/// Lets options override the fields of a file. An option for one limit keeps the file's other limits.
fn overlay(fields: &mut Fields, mut options: Fields) {
    for group in GROUPS {
        if let Some(Value::Object(of_file)) = fields.get_mut(group) {
            of_file.extend(options.remove(group).map(into_fields).unwrap_or_default());
        }
    }
    fields.extend(options);
}

fn has_key(file: &Document, key: &str) -> bool {
    file.value.get(key).is_some()
}
