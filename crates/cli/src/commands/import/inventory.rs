//! The objects that an import has read, and its findings.

use std::collections::{HashMap, HashSet};
use std::fmt::Display;
use std::mem;

use serde_json::Value;
use tandem_wire::admin::Object;
use tandem_wire::admin::object::Kind;
use tandem_wire::document::{self, Section};

use super::CheckObjects;
use crate::files;
use crate::input::schema;

/// Stands for a password that the source does not reveal.
const WITHHELD: &str = "********";

/// The objects of another system, and the losses on the way to Tandem.
#[derive(Default)]
pub(super) struct Inventory {
    /// With their secrets in clear text.
    pub(super) objects: Vec<Object>,
    /// Objects that Tandem would refuse. Repairing them by guesswork could admit other callers than the source does.
    pub(super) left_out: Vec<Object>,
    pub(super) findings: Vec<String>,
}

pub(super) fn is_withheld(secret: &str) -> bool {
    secret.chars().all(|letter| letter == '*')
}

/// Whether a value differs from the default of its type.
pub(super) fn is_set(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Bool(flag) => *flag,
        Value::Number(number) => number.as_i64() != Some(0),
        Value::String(text) => !text.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::Object(fields) => fields.values().any(is_set),
    }
}

impl Inventory {
    /// Adds an object in the form of the files.
    pub(super) fn add(&mut self, section: Section, original: &Value) {
        let mut fields = original.clone();
        let mut is_valid = true;
        for violation in files::conform(section, &mut fields, "") {
            let field = violation.pointer.trim_start_matches('/').replace('/', ".");
            if violation.problem != schema::UNKNOWN_FIELD {
                self.note(
                    section,
                    original,
                    format!("left out: {field}: {}", violation.problem),
                );
                is_valid = false;
            } else if original.pointer(&violation.pointer).is_some_and(is_set) {
                self.note_dropped(section, original, &field);
            }
        }
        // The source has withheld the password. The placeholder becomes a reference that the user must fill in.
        if is_set(&fields["auth_username"]) && !is_set(&fields["auth_password"]) {
            fields["auth_password"] = WITHHELD.into();
        }
        match serde_json::from_value(files::message(section, fields)) {
            Ok(object) if is_valid => self.objects.push(object),
            Ok(object) => self.left_out.push(object),
            // The error is not shown, because it may quote a secret.
            Err(_) => {
                self.note(
                    section,
                    original,
                    "left out, as it is unreadable: create it by hand",
                );
                // An empty object keeps the count in the report right.
                self.left_out.push(Object::default());
            }
        }
    }

    pub(super) fn note(&mut self, section: Section, fields: &Value, text: impl Display) {
        let [id, name] = ["id", "name"].map(|key| fields[key].as_str().unwrap_or_default());
        self.findings
            .push(format!("{} {id} {name:?}: {text}", section.kind));
    }

    pub(super) fn note_dropped(&mut self, section: Section, fields: &Value, field: &str) {
        self.note(
            section,
            fields,
            format!("imported without {field}, which Tandem does not have"),
        );
    }

    fn note_object(&mut self, object: &Object, text: impl Display) {
        if let Some((section, fields)) = document::fields(object) {
            self.note(section, &fields.into(), text);
        }
    }

    /// Leaves out objects until an empty cluster would accept the rest. A refused trunk can take its rules with it.
    pub(super) fn leave_out_refused(&mut self, check_objects: CheckObjects) {
        loop {
            self.drop_missing_trunks();
            let problems = check_objects(self.objects.clone());
            if problems.is_empty() {
                return;
            }
            let problems: HashMap<_, _> = problems
                .iter()
                .map(|problem| (problem.index, problem))
                .collect();
            for (index, object) in (0..).zip(mem::take(&mut self.objects)) {
                let Some(problem) = problems.get(&index) else {
                    self.objects.push(object);
                    continue;
                };
                let cause = format!("{}: {}", problem.field, problem.text);
                self.note_object(
                    &object,
                    format!("left out: {}", cause.trim_start_matches(": ")),
                );
                self.left_out.push(object);
            }
        }
    }

    /// Removes missing trunks from the rules that still name them. A rule never loses its last trunk here, as it would
    /// then apply to all trunks.
    fn drop_missing_trunks(&mut self) {
        let trunks = self.objects.iter().filter_map(|object| match &object.kind {
            Some(Kind::InboundTrunk(trunk)) => Some((false, trunk.sip_trunk_id.clone())),
            Some(Kind::OutboundTrunk(trunk)) => Some((true, trunk.sip_trunk_id.clone())),
            Some(_) | None => None,
        });
        let trunks: HashSet<_> = trunks.collect();
        for mut object in mem::take(&mut self.objects) {
            let is_outbound = object
                .rule_options
                .as_ref()
                .is_some_and(|options| options.outbound);
            if let Some(Kind::DispatchRule(rule)) = &mut object.kind {
                let ids = rule.trunk_ids.iter().cloned();
                let (kept, missing): (Vec<_>, Vec<_>) =
                    ids.partition(|id| trunks.contains(&(is_outbound, id.clone())));
                if !kept.is_empty() && !missing.is_empty() {
                    rule.trunk_ids = kept;
                    self.note_object(
                        &object,
                        format!("imported without the missing trunks {}", missing.join(", ")),
                    );
                }
            }
            self.objects.push(object);
        }
    }
}
