//! Tests of the parser and of the transaction layer.

mod endpoint;
mod oracle;
