//! The user's file of named clusters.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::private_files;
use crate::suggest::suggest;

/// The address and the API key of a cluster.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Context {
    pub(crate) url: String,
    pub(crate) api_key: String,
    pub(crate) api_secret: String,
}

/// The content of the file.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Contexts {
    pub(crate) current: Option<String>,
    #[serde(rename = "contexts")]
    pub(crate) by_name: BTreeMap<String, Context>,
}

/// A context is unknown, or the file is unusable.
#[derive(Debug, thiserror::Error)]
#[error("{problem}")]
pub struct ContextError {
    problem: String,
    pub(crate) remedy: String,
}

impl Contexts {
    /// Reads the file; without one, there are no contexts.
    pub(crate) fn load() -> Result<Self, ContextError> {
        let Some(path) = path().filter(|path| path.exists()) else {
            return Ok(Self::default());
        };
        let text = fs::read_to_string(&path).map_err(|error| unusable(&path, error))?;
        // The full error would quote the line, which may have a secret.
        toml::from_str(&text).map_err(|error| unusable(&path, error.message()))
    }

    /// Replaces the file atomically. Only its owner can read it.
    pub(crate) fn save(&self) -> Result<(), ContextError> {
        let path = path().ok_or_else(|| unusable(Path::new("~"), "there is no home directory"))?;
        self.write(&path).map_err(|error| unusable(&path, error))
    }

    fn write(&self, path: &Path) -> io::Result<()> {
        private_files::restrict_new_files();
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        // The name is random, so that two commands that save at the same time do not write to the same file.
        let partial = path.with_added_extension(format!("{:x}", rand::random::<u32>()));
        let mut file = File::create_new(&partial)?;
        file.write_all(toml::to_string(self).map_err(io::Error::other)?.as_bytes())?;
        file.sync_all()?;
        fs::rename(partial, path)
    }

    pub(crate) fn get(&self, name: &str) -> Result<&Context, ContextError> {
        self.by_name.get(name).ok_or_else(|| {
            let known: Vec<_> = self.by_name.keys().map(String::as_str).collect();
            ContextError {
                problem: format!("there is no context {name:?}"),
                remedy: if known.is_empty() {
                    format!("create it with `tandem context add {name}`")
                } else {
                    suggest(name, &known)
                },
            }
        })
    }

    pub(crate) fn into_current(mut self) -> Option<Context> {
        self.by_name.remove(&self.current?)
    }
}

/// An environment variable, unless it is empty.
pub(crate) fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

fn path() -> Option<PathBuf> {
    let in_home = || Some(Path::new(&variable("HOME")?).join(".config"));
    let folder = variable("XDG_CONFIG_HOME")
        .map(PathBuf::from)
        .or_else(in_home)?;
    Some(folder.join("tandem/contexts.toml"))
}

fn unusable(path: &Path, error: impl std::fmt::Display) -> ContextError {
    ContextError {
        problem: format!("{}: {error}", path.display()),
        remedy: "repair or delete the file, or set XDG_CONFIG_HOME to another directory".to_owned(),
    }
}
