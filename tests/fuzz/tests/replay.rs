//! Runs each fuzz target on its corpus.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use tandem_fuzz::TARGETS;

const CORPUS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/corpus");

fn entries(folder: &Path) -> BTreeSet<PathBuf> {
    let entries = fs::read_dir(folder).expect("a folder");
    entries
        .map(|entry| entry.expect("an entry").path())
        .collect()
}

#[test]
fn targets_withstand_their_corpus() {
    for (name, target) in TARGETS {
        target(&[]);
        for input in entries(&Path::new(CORPUS).join(name)) {
            println!("{}", input.display());
            target(&fs::read(input).expect("readable"));
        }
    }
}

#[test]
fn each_corpus_has_a_target() {
    let corpus = Path::new(CORPUS);
    let replayed = TARGETS.iter().map(|(name, _)| corpus.join(name));

    assert_eq!(entries(corpus), replayed.collect());
}
