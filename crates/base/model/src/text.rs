use std::collections::BTreeMap;

/// Maps header names to values or to attribute names. Ordered, so that equal maps are encoded to equal bytes.
pub type Headers = BTreeMap<Box<str>, Box<str>>;

/// A participant's attributes.
pub type Attributes = BTreeMap<Box<str>, Box<str>>;
