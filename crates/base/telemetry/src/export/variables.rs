//! OpenTelemetry's environment variables, and the forms of their values.

use percent_encoding::percent_decode_str;

/// A variable has a value that cannot be used.
#[derive(Debug, thiserror::Error)]
#[error("{name} {problem}")]
pub struct VariableError {
    name: String,
    problem: String,
}

impl VariableError {
    pub(super) fn new(name: &str, problem: &str) -> Self {
        Self {
            name: name.to_owned(),
            problem: problem.to_owned(),
        }
    }
}

/// The environment of a process.
#[derive(Clone, Copy)]
pub(super) struct Variables<'a>(pub(super) &'a dyn Fn(&str) -> Option<String>);

impl Variables<'_> {
    /// An empty value counts as none.
    pub(super) fn get(self, name: &str) -> Option<Variable> {
        let value = self.0(name)?.trim().to_owned();
        let name = name.to_owned();
        (!value.is_empty()).then_some(Variable { name, value })
    }

    /// An option of the exporter, such as `TIMEOUT`. The variable for traces wins over that for all signals.
    pub(super) fn option(self, option: &str) -> Option<Variable> {
        self.get(&format!("OTEL_EXPORTER_OTLP_TRACES_{option}"))
            .or_else(|| self.get(&format!("OTEL_EXPORTER_OTLP_{option}")))
    }
}

/// A variable that is set.
pub(super) struct Variable {
    name: String,
    value: String,
}

impl Variable {
    pub(super) fn value(&self) -> &str {
        &self.value
    }

    pub(super) fn is_only_for_traces(&self) -> bool {
        self.name.starts_with("OTEL_EXPORTER_OTLP_TRACES_")
    }

    /// An error that shows the value.
    pub(super) fn refuse(&self, remedy: &str) -> VariableError {
        self.refuse_secret(&format!("is {:?}: {remedy}", self.value))
    }

    /// An error without the value, which may contain a password.
    pub(super) fn refuse_secret(&self, problem: &str) -> VariableError {
        VariableError::new(&self.name, problem)
    }

    /// The meaning of the value, in any case of letters.
    pub(super) fn choice<T: Clone>(&self, choices: &[(&str, T)]) -> Result<T, VariableError> {
        let mut all = choices.iter();
        if let Some((_, meaning)) = all.find(|(word, _)| word.eq_ignore_ascii_case(&self.value)) {
            return Ok(meaning.clone());
        }
        let words: Vec<_> = choices.iter().map(|(word, _)| *word).collect();
        Err(self.refuse(&format!("write one of {}", words.join(", "))))
    }

    pub(super) fn flag(&self) -> Result<bool, VariableError> {
        self.choice(&[("true", true), ("false", false)])
    }

    /// `unit` is a plural, such as `milliseconds`.
    pub(super) fn number(&self, unit: &str) -> Result<u32, VariableError> {
        let number = self.value.parse().ok().filter(|number| *number > 0);
        number.ok_or_else(|| self.refuse(&format!("write a whole number of {unit} above 0")))
    }

    /// The entries of `key=value,key=value`, whose values are percent-encoded (W3C Baggage §3.3.1).
    pub(super) fn pairs(&self) -> Result<Vec<(String, String)>, VariableError> {
        let malformed = || {
            self.refuse_secret(
                "has an entry that is not key=value: write %2C for a comma in a value",
            )
        };
        let entries = self.value.split_terminator(',');
        entries
            .map(|entry| pair(entry).ok_or_else(malformed))
            .collect()
    }
}

fn pair(entry: &str) -> Option<(String, String)> {
    let (key, value) = entry.split_once('=')?;
    let key = Some(key.trim()).filter(|key| !key.is_empty())?;
    let value = percent_decode_str(value.trim()).decode_utf8().ok()?;
    Some((key.to_owned(), value.into_owned()))
}
