//! Files with policy tests.

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::client::ClientError;
use crate::input::document::Document;
use crate::input::references;
use crate::{CliError, files};

/// The policy tests of `*.test.yaml` files.
#[derive(Default)]
pub(crate) struct TestFiles(Vec<Document>);

impl TestFiles {
    /// Reads these files, and the test files in these directories and below. Finding no test is an error.
    pub(crate) fn load(paths: &[PathBuf]) -> Result<Self, CliError> {
        let mut documents = Vec::new();
        let found = files::find(paths)?.into_iter();
        for file in found.filter(|file| files::is_test(file) || paths.contains(file)) {
            documents.extend(Document::read(&file)?);
        }
        let conform = |document: &mut Document| document.conform("", "tandem.admin.v1.PolicyTests");
        let mistakes: Vec<_> = documents.iter_mut().flat_map(conform).collect();
        if !mistakes.is_empty() {
            return Err(CliError::Mistakes(mistakes));
        }
        let loaded = Self(documents);
        if loaded.places().next().is_none() {
            let remedy = "write a file routing.test.yaml such as `tests: [{name: support, call: {to: +14155550100}, \
                          expect: {room: support}}]`, and name it or its directory";
            return Err(CliError::new("no policy test was found", remedy));
        }
        Ok(loaded)
    }

    /// The tests for a request, with references to secrets resolved.
    pub(crate) fn tests(&self) -> Result<Vec<Value>, CliError> {
        let test = |(document, pointer): (&Document, String)| {
            let mut test = document
                .value
                .pointer(&pointer)
                .cloned()
                .unwrap_or_default();
            if let Some(Value::String(pin)) = test.pointer_mut("/call/pin") {
                let folder = Path::new(&document.name).parent().unwrap_or(Path::new(""));
                // A literal is allowed, because tests also dial wrong PINs.
                *pin = references::expand(pin, false, folder).map_err(|(problem, remedy)| {
                    CliError::Mistakes(vec![document.mistake(
                        &format!("{pointer}/call/pin"),
                        problem,
                        remedy,
                    )])
                })?;
            }
            Ok(test)
        };
        self.places().map(test).collect()
    }

    /// The document and the JSON pointer of each test.
    pub(crate) fn places(&self) -> impl Iterator<Item = (&Document, String)> {
        self.0.iter().flat_map(|document| {
            let count = document.value["tests"].as_array().map_or(0, Vec::len);
            (0..count).map(move |index| (document, format!("/tests/{index}")))
        })
    }

    /// Adds file and line to a node's refusal of one test.
    pub(crate) fn locate(&self, error: CliError) -> CliError {
        if let CliError::Client(ClientError::Refused { message, meta, .. }) = &error
            && let Some(index) = meta.get("test").and_then(|index| index.parse().ok())
            && let Some((document, test)) = self.places().nth(index)
            && let Some((field, text)) = message.split_once(": ")
        {
            let (problem, remedy) = text.rsplit_once(": ").unwrap_or((text, ""));
            let pointer = format!("{test}/{}", field.replace('.', "/"));
            return CliError::Mistakes(vec![document.mistake(&pointer, problem, remedy)]);
        }
        error
    }
}
