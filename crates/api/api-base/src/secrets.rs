//! Decides which secrets a response shows.

use tandem_control_plane::Vault;
use tandem_model::ProjectId;

use crate::auth::Grant;
use crate::context::Context;
use crate::messages::from_wire::Reader;
use crate::messages::to_wire::{ShownSecrets, Writer};

/// Encrypts (*seals*) the secrets of requests, and decrypts (*opens*) those that a caller may see.
#[derive(Clone)]
pub struct Secrets {
    vault: Vault,
    reveals_passwords: bool,
}

impl Secrets {
    /// Only the default project is ever shown passwords, because the others may have lent trunks.
    pub(crate) fn of_project(&self, project: ProjectId) -> Self {
        Self::new(
            self.vault.clone(),
            self.reveals_passwords && project.is_default(),
        )
    }

    /// `reveals_passwords` is `api.reveal_secrets` of the configuration.
    #[must_use]
    pub fn new(vault: Vault, reveals_passwords: bool) -> Self {
        Self {
            vault,
            reveals_passwords,
        }
    }

    /// Converts requests, and seals their secrets.
    #[must_use]
    pub fn reader(&self) -> Reader<'_> {
        Reader(&self.vault)
    }

    /// Converts objects for a caller that has the grant `sip.admin`.
    #[must_use]
    pub fn writer(&self) -> Writer<'_> {
        Writer {
            vault: &self.vault,
            shows: if self.reveals_passwords {
                ShownSecrets::All
            } else {
                ShownSecrets::Pins
            },
        }
    }

    /// Like [`Self::writer`], but a caller that may only read receives no secrets.
    #[must_use]
    pub fn writer_for(&self, context: &Context) -> Writer<'_> {
        let mut writer = self.writer();
        if context.caller.check(Grant::SipAdmin).is_err() {
            writer.shows = ShownSecrets::Nothing;
        }
        writer
    }
}
