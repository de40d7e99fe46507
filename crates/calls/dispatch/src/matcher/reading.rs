//! Reads the numbers of an INVITE: chooses between To and the Request-URI, and applies the format of the call's trunk.

use std::borrow::Cow;
use std::net::IpAddr;
use std::sync::Arc;

use tandem_model::{DispatchRule, InboundTrunk, normalize};

use super::Matcher;
use crate::formats::{
    Formats, HeaderField, NormalizedNumbers, NumberHeaders, format_of, reads_header,
};
use crate::{Attempt, Invite, Refusal, Verdict};

/// The numbers by which a call is routed and recorded, and which its participant shows.
#[derive(Clone, PartialEq, Eq)]
pub struct CallNumbers<'a> {
    /// The user of From; in E.164 if the trunk has a `number_country`.
    pub caller: Cow<'a, str>,
    /// The user of To or of the Request-URI, likewise.
    pub called: Cow<'a, str>,
    /// Whether the Request-URI has taken the place of To.
    pub is_from_request_uri: bool,
}

impl CallNumbers<'_> {
    /// Copies the numbers, so that they outlive the INVITE.
    #[must_use]
    pub fn into_owned(self) -> CallNumbers<'static> {
        CallNumbers {
            caller: self.caller.into_owned().into(),
            called: self.called.into_owned().into(),
            is_from_request_uri: self.is_from_request_uri,
        }
    }

    /// The same call with these numbers.
    #[must_use]
    pub fn of<'a>(&'a self, call: &Attempt<'a>) -> Attempt<'a> {
        Attempt {
            caller: &self.caller,
            called: &self.called,
            ..*call
        }
    }
}

/// How far the matching of a call gets with one called number, from worst to best. The Request-URI replaces To only if
/// it gets further.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Progress {
    Unknown,
    /// The number belongs to the trunk of another carrier, which may have forwarded the call.
    OtherSource,
    LacksRule,
    /// A rule takes the call, or the caller is barred. A barred caller gets no second try.
    Decided,
}

impl Matcher {
    /// Like [`Self::read_numbers`], but a header field that the call's trunk names comes first.
    #[must_use]
    pub fn read_invite<'a>(&self, invite: &Invite<'a>) -> CallNumbers<'a> {
        let call = invite.call;
        let in_header = self.called_in_header(&call, invite.fields);
        let Some(called) = in_header.filter(|_| call.account.is_none()) else {
            return self.read_numbers(&call, invite.requested);
        };
        self.read_numbers(
            &Attempt {
                called: &called,
                ..call
            },
            "",
        )
        .into_owned()
    }

    /// Reads the numbers of a new call. `call` has the users of From and To, and `requested` is that of the Request-URI.
    ///
    /// A forwarded call keeps the number that was first dialled in To (RFC 3261 §8.2.2.1), so `requested` counts where To
    /// matches nothing. To comes first, because the Request-URI of a registered line only has the user of its Contact.
    /// The numbers of an account's call stay as they are.
    #[must_use]
    pub fn read_numbers<'a>(&self, call: &Attempt<'a>, requested: &'a str) -> CallNumbers<'a> {
        let mut numbers = CallNumbers {
            caller: call.caller.into(),
            called: call.called.into(),
            is_from_request_uri: false,
        };
        if call.account.is_some() {
            return numbers;
        }
        if self.prefers(requested, call) {
            numbers.called = requested.into();
            numbers.is_from_request_uri = true;
        }
        if self.formats.has_country() {
            self.write_in_e164(&mut numbers, call);
        }
        numbers
    }

    /// The called number in a header field of a new call, if it leads to a trunk that names this field. It takes the place of
    /// both To and the Request-URI in [`Self::read_numbers`].
    fn called_in_header<'a>(
        &self,
        call: &Attempt<'_>,
        fields: &[HeaderField<'a>],
    ) -> Option<Cow<'a, str>> {
        self.number_headers
            .numbers_in(fields)
            .into_iter()
            .find_map(|(name, called)| {
                let retargeted = Attempt {
                    called: &called,
                    ..*call
                };
                let trunk = self.trunk_of(&self.compared_numbers(&retargeted), call.source);
                reads_header(trunk.ok()??, &name).then_some(called)
            })
    }

    pub(crate) fn formats(&self) -> &Formats {
        &self.formats
    }

    pub(crate) fn number_headers(&self) -> &NumberHeaders {
        &self.number_headers
    }

    /// Whether `requested`, the user of the Request-URI, routes the call further than the user of To does, or is the number that a PBX dials.
    fn prefers(&self, requested: &str, call: &Attempt<'_>) -> bool {
        // Nearly all calls end here, without a look-up.
        if requested.is_empty() || requested == call.called {
            return false;
        }
        let retargeted = Attempt {
            called: requested,
            ..*call
        };
        let of_to = self.progress(call);
        // Such a rule takes any To, but a proxy that retargets the call rewrites only its Request-URI (RFC 3261 §16.6).
        // That of a registered line has a name in place of a number.
        if of_to == Progress::Decided && self.dials_out(call) {
            return normalize(requested).starts_with('+') && self.dials_out(&retargeted);
        }
        self.progress(&retargeted) > of_to
    }

    fn dials_out(&self, call: &Attempt<'_>) -> bool {
        matches!(self.verdict_with_credentials(call), Verdict::Enter(rule) | Verdict::AskPin(rule) if rule.spec.forwards_to_dialled())
    }

    /// Assumes the trunk's credentials, so that the INVITE before a challenge is read like the one after it.
    fn verdict_with_credentials(&self, call: &Attempt<'_>) -> Verdict<&Arc<DispatchRule>> {
        let trunk = self.evaluate(call).trunk;
        let authenticated = Attempt {
            authenticated: trunk.map(|trunk| &trunk.id),
            ..*call
        };
        self.evaluate(&authenticated).verdict
    }

    fn progress(&self, call: &Attempt<'_>) -> Progress {
        match self.verdict_with_credentials(call) {
            Verdict::Refuse(Refusal::NoTrunk) => Progress::Unknown,
            Verdict::Refuse(Refusal::SourceNotAllowed) => Progress::OtherSource,
            Verdict::Refuse(Refusal::NoRule) => Progress::LacksRule,
            Verdict::Refuse(Refusal::CallerNotAllowed | Refusal::WrongPin)
            | Verdict::Challenge
            | Verdict::Enter(_)
            | Verdict::AskPin(_) => Progress::Decided,
        }
    }

    /// Rewrites both numbers in E.164, if the call's trunk has a country. A trunk that has only an international prefix
    /// keeps the numbers as written, as its applications expect.
    fn write_in_e164(&self, numbers: &mut CallNumbers<'_>, call: &Attempt<'_>) {
        let written = numbers.clone();
        let compared = self.compared_numbers(&written.of(call));
        let Ok(Some(trunk)) = self.trunk_of(&compared, call.source) else {
            return;
        };
        if format_of(trunk).country.is_none() {
            return;
        }
        for (number, compared) in [
            (&mut numbers.caller, compared.caller),
            (&mut numbers.called, compared.called),
        ] {
            // Normalising also puts `+` before an extension, which must keep its form.
            let is_e164 = format_of(trunk).to_e164(number).is_some();
            if is_e164 || normalize(number) != compared {
                *number = compared.into_owned().into();
            }
        }
    }

    /// The numbers as the call's trunk compares them. The trunk is not known yet, so they are read in each format that
    /// some trunk has. A reading counts if it leads to a trunk that reads the numbers alike.
    pub(crate) fn compared_numbers<'a>(&self, call: &Attempt<'a>) -> NormalizedNumbers<'a> {
        let plain = NormalizedNumbers::plain(call);
        let mut for_any_number = None;
        let mut refused = None;
        for format in self.formats.applicable_to(&[call.called, call.caller]) {
            let read = NormalizedNumbers::in_format(call, format);
            if read == plain {
                continue;
            }
            match self.trunk_of(&read, call.source) {
                Ok(Some(trunk)) if NormalizedNumbers::in_format(call, format_of(trunk)) != read => {
                }
                Ok(Some(trunk)) if trunk.spec.numbers.is_empty() => for_any_number = Some(read),
                Ok(Some(_)) => return read,
                Ok(None) => {}
                Err(_) => refused = Some(read),
            }
        }
        // No reading has led to a trunk that lists the called number. The plain reading wins if it does; otherwise a
        // reading that leads to a trunk without numbers comes next.
        if for_any_number.is_none() && refused.is_none() {
            return plain;
        }
        match self.trunk_of(&plain, call.source) {
            Ok(Some(trunk)) if !trunk.spec.numbers.is_empty() => plain,
            Ok(Some(_)) => for_any_number.unwrap_or(plain),
            // A refusal stands, or the call could enter through a rule without trunks.
            Ok(None) | Err(_) => for_any_number.or(refused).unwrap_or(plain),
        }
    }

    /// The trunk that admits a call, as far as that is known without credentials.
    pub(crate) fn trunk_of(
        &self,
        numbers: &NormalizedNumbers<'_>,
        source: IpAddr,
    ) -> Result<Option<&InboundTrunk>, Refusal> {
        let (call, caller) = self.keys(numbers, source);
        let found = self.find_trunk(call, &numbers.called, caller, &mut ())?;
        Ok(found.map(|entry| &**entry.trunk()))
    }
}
