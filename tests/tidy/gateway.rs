//! Code that takes a whole call, or the whole context, can change anything. A part that takes what it uses can be read alone.

use std::fs;

use super::{root, sources};

/// The lines of the gateway that borrow each type. These numbers may only fall.
const BOUNDS: [(&str, usize); 2] = [("LiveCall", 125), ("CallContext", 281)];

#[test]
fn few_functions_take_the_whole_call_or_context() {
    let folder = root().join("crates/calls/gateway/src");
    let files = sources()
        .into_iter()
        .filter(|path| path.starts_with(&folder));
    let code = String::from_iter(files.map(|path| fs::read_to_string(path).expect("text")));
    for (name, bound) in BOUNDS {
        let borrows = [format!("&{name}"), format!("&mut {name}")];
        let count = code
            .lines()
            .filter(|line| borrows.iter().any(|borrow| line.contains(borrow)))
            .count();
        assert!(
            count <= bound,
            "{count} lines borrow {name}, and {bound} may: pass only the parts that a function uses"
        );
        assert_eq!(count, bound, "lower the bound of {name}");
    }
}
