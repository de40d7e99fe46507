//! The user's file of named clusters.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::base_url;
use crate::private_files;
use crate::suggest::suggest;

/// The address of a cluster, and an API key or the session of a person. The session has precedence.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Context {
    /// Its key in the file; empty if it comes from options and variables.
    #[serde(skip)]
    pub(crate) name: String,
    pub(crate) url: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) api_key: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) api_secret: String,
    pub(crate) session: Option<Session>,
}

/// The tokens of a person who has signed in. Times are in Unix seconds.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Session {
    pub(crate) name: String,
    pub(crate) token: String,
    pub(crate) refresh_token: Option<String>,
    pub(crate) renew_at: u64,
    pub(crate) expires_at: u64,
}

impl Context {
    pub(crate) fn has_api_key(&self) -> bool {
        !self.api_key.is_empty() && !self.api_secret.is_empty()
    }

    /// Whether the context has this URL, in any of its spellings.
    pub(crate) fn is_at(&self, url: &str) -> bool {
        let own = base_url(&self.url).ok();
        own.is_some() && own == base_url(url).ok()
    }

    /// Whether the environment names this context's URL and no API key, so that it asks for the context's person.
    pub(crate) fn fits_variables(&self) -> bool {
        let is_same_url = variable("LIVEKIT_URL").is_some_and(|url| self.is_at(&url));
        is_same_url && variable("LIVEKIT_API_KEY").is_none()
    }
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
        let text =
            tandem_user_files::read_text_file(&path).map_err(|error| unusable(&path, error))?;
        // The full error would quote the line, which may have a secret.
        let parsed = toml::from_str(&text);
        let mut contexts: Self = parsed.map_err(|error| unusable(&path, error.message()))?;
        for (name, context) in &mut contexts.by_name {
            context.name.clone_from(name);
        }
        Ok(contexts)
    }

    /// Waits until no other command is between loading and saving the file, and keeps them out until the result is dropped.
    pub(crate) fn lock() -> Result<File, ContextError> {
        // A file of its own, because saving replaces the other one.
        let path = writable_path()?.with_extension("lock");
        let locked = || {
            private_files::restrict_new_files();
            path.parent().map_or(Ok(()), fs::create_dir_all)?;
            let file = File::create(&path)?;
            file.lock().map(|()| file)
        };
        locked().map_err(|error| unusable(&path, error))
    }

    /// Replaces the file atomically. Only its owner can read it.
    pub(crate) fn save(&self) -> Result<(), ContextError> {
        let path = writable_path()?;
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

    pub(crate) fn set_session(&mut self, name: &str, session: Option<Session>) {
        if let Some(context) = self.by_name.get_mut(name) {
            context.session = session;
        }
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

fn writable_path() -> Result<PathBuf, ContextError> {
    path().ok_or_else(|| unusable(Path::new("~"), "there is no home directory"))
}

fn unusable(path: &Path, error: impl std::fmt::Display) -> ContextError {
    ContextError {
        problem: format!("{}: {error}", path.display()),
        remedy: "repair or delete the file, or set XDG_CONFIG_HOME to another directory".to_owned(),
    }
}
