//! Checks that the pages which explain the code link to files that exist.

use std::fs;

use super::root;

#[test]
fn maps_of_the_code_link_to_existing_files() {
    for page in ["ARCHITECTURE.md", "CONTRIBUTING.md", "crates/README.md"] {
        let path = root().join(page);
        let folder = path.parent().expect("a folder");
        let text = fs::read_to_string(&path).expect("text");
        let targets: Vec<_> = text
            .split("](")
            .skip(1)
            .filter_map(|rest| rest.split([')', '#']).next())
            .filter(|target| !target.contains("://"))
            .collect();
        assert!(!targets.is_empty(), "{page} has no links");

        let missing: Vec<_> = targets
            .iter()
            .filter(|target| !folder.join(target).exists())
            .collect();
        assert!(missing.is_empty(), "{page}: {missing:#?}");
    }
}
