//! The sensitive inputs of a live call. While it has one, its voice reaches nobody, and its keys only those with a permission.

use tandem_model::IdSuffix;

/// The most inputs of one call.
const MAX_INPUTS: usize = 16;

/// The ids of a call's inputs, oldest first. Each application stops its own, so none can end that of another by mistake.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct SensitiveInputs(Vec<Box<str>>);

/// A change of the inputs of a call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SensitiveInputChange {
    /// Adds an input.
    Start,
    /// Removes the input with this id.
    Stop(Box<str>),
}

/// The inputs of a call after a request.
pub type SensitiveInputOutcome = Result<SensitiveInputs, SensitiveInputError>;

/// Why a request has changed nothing.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum SensitiveInputError {
    /// This node has no such call in a room.
    #[error(
        "sip_call_id is no live call in a room: write the attribute sip.callID of a participant"
    )]
    UnknownCall,
    /// The call still rings.
    #[error("sip_call_id is a call that is not answered yet: wait until sip.callStatus is active")]
    NotAnswered,
    /// The call has no such input, or no longer.
    #[error("sensitive_input_id is no input of this call: ListSIPSensitiveInputs shows them")]
    UnknownInput,
    /// The call has as many inputs as it may.
    #[error("the call has {MAX_INPUTS} sensitive inputs: stop one first")]
    TooMany,
    /// The gateway's queue is full, or the call is moving to another gateway.
    #[error("the call's gateway is busy: try again")]
    Busy,
}

impl SensitiveInputs {
    /// Whether the call's voice and keys are sensitive now.
    #[must_use]
    pub fn is_active(&self) -> bool {
        !self.0.is_empty()
    }

    /// `random` makes the id of a new input.
    ///
    /// # Errors
    /// [`SensitiveInputError::TooMany`] and [`SensitiveInputError::UnknownInput`].
    pub fn apply(
        &mut self,
        change: &SensitiveInputChange,
        random: u128,
    ) -> Result<(), SensitiveInputError> {
        match change {
            SensitiveInputChange::Start if self.0.len() >= MAX_INPUTS => {
                return Err(SensitiveInputError::TooMany);
            }
            SensitiveInputChange::Start => self
                .0
                .push(format!("SI_{}", IdSuffix::from_random(random).as_str()).into()),
            SensitiveInputChange::Stop(id) => {
                let index = self.0.iter().position(|other| other == id);
                self.0
                    .remove(index.ok_or(SensitiveInputError::UnknownInput)?);
            }
        }
        Ok(())
    }
}

impl FromIterator<Box<str>> for SensitiveInputs {
    fn from_iter<Ids: IntoIterator<Item = Box<str>>>(ids: Ids) -> Self {
        Self(ids.into_iter().collect())
    }
}

impl IntoIterator for SensitiveInputs {
    type Item = Box<str>;
    type IntoIter = std::vec::IntoIter<Box<str>>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}
