//! The content of `corpus.toml`, which explains each part.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

use super::encoding::Assignment;

pub(super) static CORPUS: LazyLock<Corpus> = LazyLock::new(|| {
    // Read when the test runs, so that a new example needs no build.
    let path = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/tests/scenarios/api_fuzz/corpus.toml"
    );
    let text = std::fs::read_to_string(path).expect("the corpus");
    toml::from_str(&text).expect("a corpus")
});

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Corpus {
    pub(super) settings: String,
    pub(super) words: Vec<String>,
    pub(super) verbs: Vec<String>,
    pub(super) constants: BTreeMap<String, String>,
    pub(super) objects: BTreeMap<String, Object>,
    pub(super) undo: BTreeMap<String, String>,
    examples: BTreeMap<String, Vec<String>>,
    refusals: BTreeMap<String, String>,
}

/// The request that creates an object.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Object {
    pub(super) method: String,
    pub(super) request: String,
    /// The JSON pointer to its id in the answer.
    pub(super) id: String,
}

impl Corpus {
    /// At least one. A method that is not listed gets the empty request.
    pub(super) fn examples(&self, method: &str) -> Vec<Vec<Assignment>> {
        match self.examples.get(method) {
            Some(examples) => examples.iter().map(|text| parse(text)).collect(),
            None => vec![Vec::new()],
        }
    }

    /// A part of the answer, if the method cannot succeed here.
    pub(super) fn refusal(&self, method: &str) -> Option<&str> {
        self.refusals.get(method).map(String::as_str)
    }
}

/// Reads `path=value` pairs that white space separates.
pub(super) fn parse(request: &str) -> Vec<Assignment> {
    request
        .split_whitespace()
        .map(|pair| pair.split_once('=').expect("path=value"))
        .map(|(path, value)| Assignment::new(path, value))
        .collect()
}
