//! Reads the files that people save: text, and certificates and keys in PEM. All functions block.
//!
//! [`decode`] is the one place where a user's bytes become text. [`Pem`] says what a file of certificates or keys lacks.

mod pem;
mod text;

pub use pem::{Pem, PemError};
pub use text::{NotUtf8, decode, read_text, read_text_file};
