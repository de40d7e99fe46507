//! Builds values from the events of the YAML parser.

use std::collections::HashMap;

use saphyr_parser::{Event, Parser, ScalarStyle, StrInput};
use serde_json::{Map, Number, Value};

use super::{Document, FileError};
use crate::input::pointer::{child, snake};

/// Bounds the recursion; the deepest message of the API has fewer than ten levels.
const MAX_DEPTH: usize = 64;
/// Bounds the JSON text that the aliases of a file stand for, because each line can double it.
const MAX_ALIAS_BYTES: usize = 16 << 20;
const SYNTAX_REMEDY: &str = "correct the YAML or JSON syntax in or before this line";

struct Loader<'a> {
    parser: Parser<'a, StrInput<'a>>,
    /// The line of the last event.
    line: usize,
    /// The current document, still without its value.
    document: Document,
    anchors: HashMap<usize, Value>,
    alias_bytes: usize,
    has_syntax_error: bool,
}

pub(super) fn load(name: &str, text: &str) -> Result<Vec<Document>, FileError> {
    let mut loader = Loader {
        parser: Parser::new_from_str(text),
        line: 1,
        document: Document {
            name: name.to_owned(),
            value: Value::Null,
            lines: HashMap::new(),
        },
        anchors: HashMap::new(),
        alias_bytes: 0,
        has_syntax_error: false,
    };
    match loader.documents() {
        // The YAML parser refuses some JSON, such as escaped surrogate pairs.
        Err(mistake) if loader.has_syntax_error => {
            let value = serde_json::from_str(text).map_err(|_| mistake)?;
            Ok(vec![loader.finish(value)])
        }
        outcome => outcome,
    }
}

impl<'a> Loader<'a> {
    fn documents(&mut self) -> Result<Vec<Document>, FileError> {
        let mut documents = Vec::new();
        while let Some(event) = self.next_before(&Event::StreamEnd)? {
            if matches!(event, Event::DocumentStart(_)) {
                let event = self.next()?;
                let value = self.value(event, "")?;
                documents.push(self.finish(value));
            }
        }
        documents.retain(|document| !document.value.is_null());
        Ok(documents)
    }

    fn finish(&mut self, value: Value) -> Document {
        Document {
            name: self.document.name.clone(),
            value,
            lines: std::mem::take(&mut self.document.lines),
        }
    }

    fn next(&mut self) -> Result<Event<'a>, FileError> {
        match self.parser.next_event() {
            Some(Ok((event, span))) => {
                self.line = span.start.line();
                Ok(event)
            }
            Some(Err(error)) => {
                self.line = error.marker().line();
                self.has_syntax_error = true;
                Err(self.mistake("", error.info(), SYNTAX_REMEDY))
            }
            None => Ok(Event::StreamEnd),
        }
    }

    fn next_before(&mut self, end: &Event<'a>) -> Result<Option<Event<'a>>, FileError> {
        Ok(Some(self.next()?).filter(|event| event != end))
    }

    /// Reads the value that begins with `event`.
    fn value(&mut self, event: Event<'a>, pointer: &str) -> Result<Value, FileError> {
        if pointer.matches('/').count() > MAX_DEPTH {
            return Err(self.mistake("", "values are nested too deeply", SYNTAX_REMEDY));
        }
        // A field already has the line of its key. Items of lists get theirs here.
        self.document
            .lines
            .entry(snake(pointer))
            .or_insert(self.line);
        let (value, anchor) = match event {
            Event::Scalar(text, ScalarStyle::Plain, anchor, None) => (unquoted(&text), anchor),
            Event::Scalar(text, _, anchor, _) => (text.into(), anchor),
            Event::SequenceStart(anchor, _) => (self.sequence(pointer)?, anchor),
            Event::MappingStart(anchor, _) => (self.mapping(pointer)?, anchor),
            Event::Alias(anchor) => return self.alias(anchor, pointer),
            Event::Nothing
            | Event::StreamStart
            | Event::StreamEnd
            | Event::DocumentStart(_)
            | Event::DocumentEnd
            | Event::SequenceEnd
            | Event::MappingEnd => {
                return Err(self.mistake(pointer, "the value is missing", SYNTAX_REMEDY));
            }
        };
        // The parser numbers anchors from 1.
        if anchor != 0 {
            self.anchors.insert(anchor, value.clone());
        }
        Ok(value)
    }

    fn sequence(&mut self, pointer: &str) -> Result<Value, FileError> {
        let mut items = Vec::new();
        while let Some(event) = self.next_before(&Event::SequenceEnd)? {
            items.push(self.value(event, &format!("{pointer}/{}", items.len()))?);
        }
        Ok(items.into())
    }

    fn mapping(&mut self, pointer: &str) -> Result<Value, FileError> {
        let mut fields = Map::new();
        while let Some(event) = self.next_before(&Event::MappingEnd)? {
            let Event::Scalar(key, ..) = event else {
                return Err(self.mistake(pointer, "a key is not a text", "put it in quotes"));
            };
            let pointer = child(pointer, &key);
            if fields.contains_key(&*key) {
                let remedy = "remove one, or separate two objects by a line with ---";
                return Err(self.mistake(&pointer, "this key appears twice", remedy));
            }
            // A mistake is reported at the line of the key, even if the value begins below it.
            self.document.lines.insert(snake(&pointer), self.line);
            let event = self.next()?;
            fields.insert(key.into_owned(), self.value(event, &pointer)?);
        }
        // The merge key of YAML 1.1: own fields come first, then earlier mappings.
        let merged = match fields.remove("<<") {
            Some(Value::Array(mappings)) => mappings,
            other => Vec::from_iter(other),
        };
        for mapping in merged {
            let Value::Object(defaults) = mapping else {
                return Err(self.mistake(pointer, "<< merges only objects", "write <<: *anchor"));
            };
            for (key, value) in defaults {
                fields.entry(key).or_insert(value);
            }
        }
        Ok(fields.into())
    }

    fn alias(&mut self, anchor: usize, pointer: &str) -> Result<Value, FileError> {
        let remedy = "write the value in place of the alias";
        let Some(value) = self.anchors.get(&anchor) else {
            return Err(self.mistake(pointer, "an alias is inside its own anchor", remedy));
        };
        self.alias_bytes += value.to_string().len();
        if self.alias_bytes > MAX_ALIAS_BYTES {
            return Err(self.mistake(pointer, "the aliases stand for too much data", remedy));
        }
        Ok(value.clone())
    }

    fn mistake(&self, pointer: &str, problem: &str, remedy: &str) -> FileError {
        FileError {
            line: self.line,
            ..self.document.mistake(pointer, problem, remedy)
        }
    }
}

fn unquoted(text: &str) -> Value {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => Value::Null,
        "true" | "True" | "TRUE" => true.into(),
        "false" | "False" | "FALSE" => false.into(),
        _ => {
            // A number that would be written differently stays a text, so that `+4930` and the PIN `0123` are not
            // altered.
            let number = text
                .parse::<Number>()
                .ok()
                .filter(|number| number.to_string() == text);
            number.map_or_else(|| text.into(), Value::Number)
        }
    }
}
