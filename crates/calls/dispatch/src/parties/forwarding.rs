//! The header fields of an outbound INVITE that forwards a call and shows its original caller: the chain of forwardings
//! (Diversion, History-Info), and the caller's signature (Identity). The *evidence* has these fields as they arrived in
//! the original INVITE.

use tandem_model::{Evidence, Forwarded, ForwardingReason, ForwardingStyle, normalize};
use tandem_sip_proto::{NameAddr, Uri};

pub(super) struct Forwarding<'a> {
    pub(super) call: &'a Forwarded,
    pub(super) evidence: &'a Evidence,
    /// The URI of the forwarding number.
    pub(super) own: &'a str,
    /// The Request-URI.
    pub(super) target: &'a str,
}

impl Forwarding<'_> {
    /// The fields to add. If the call has arrived with Diversion or History-Info, that field is extended whatever
    /// `style` says. Otherwise the chain would end with an earlier forwarding, and not with ours.
    pub(super) fn fields(&self, style: ForwardingStyle) -> Vec<(&'static str, String)> {
        let has = |name| self.evidence.values(name).next().is_some();
        let mut fields = Vec::new();
        if style == ForwardingStyle::Diversion || has("Diversion") {
            // The latest comes first (RFC 5806 §3.1).
            fields.push(("Diversion", self.diversion()));
            fields.extend(self.received("Diversion"));
        }
        if style == ForwardingStyle::HistoryInfo || has("History-Info") {
            fields.push(("History-Info", self.history()));
        }
        // The signature has the caller's number. Its compact form takes the time from Date (RFC 8224 §4.1).
        if self.call.caller.is_some() && has("Identity") {
            fields.extend(self.received("Identity"));
            fields.extend(self.received("Date").take(1));
        }
        fields
    }

    fn received(&self, name: &'static str) -> impl Iterator<Item = (&'static str, String)> {
        let values = self.evidence.values(name);
        values.map(move |value| (name, value.to_owned()))
    }

    fn diversion(&self) -> String {
        // RFC 5806 §4.
        let reason = match self.call.reason {
            ForwardingReason::Unconditional => "unconditional",
            ForwardingReason::NoAnswer => "no-answer",
            ForwardingReason::Deflection => "deflection",
        };
        format!("<{}>;reason={reason};counter=1", self.own)
    }

    /// The earlier entries, the forwarding number unless it is the last of them, and the target (RFC 7044 §10.3).
    fn history(&self) -> String {
        // RFC 4458 §2.2.
        let cause = match self.call.reason {
            ForwardingReason::Unconditional => 302,
            ForwardingReason::NoAnswer => 408,
            ForwardingReason::Deflection => 480,
        };
        let mut entries: Vec<String> = self
            .evidence
            .values("History-Info")
            .map(str::to_owned)
            .collect();
        let index = match self.last_entry() {
            Some((last, index)) if self.is_own(last) => index,
            last => {
                let index = last.map_or_else(|| "1".to_owned(), |(_, index)| format!("{index}.1"));
                entries.push(format!("<{}>;index={index}", self.own));
                index
            }
        };
        let target = self.target;
        entries.push(format!(
            "<{target};cause={cause}>;index={index}.1;mp={index}"
        ));
        entries.join(", ")
    }

    /// The URI and the index of the last received entry that has a valid index.
    fn last_entry(&self) -> Option<(Uri<'_>, String)> {
        let values = self.evidence.values("History-Info");
        let entries = values.flat_map(|value| NameAddr::list(value.as_bytes()).flatten());
        let indexed = entries.filter_map(|entry| {
            let index = std::str::from_utf8(entry.param(b"index")??).ok()?;
            let is_valid = index.split('.').all(|step| step.parse::<u32>().is_ok());
            is_valid.then(|| (entry.uri(), index.to_owned()))
        });
        indexed.last()
    }

    fn is_own(&self, uri: Uri<'_>) -> bool {
        Uri::parse(self.own.as_bytes())
            .is_ok_and(|own| normalize(&own.user_decoded()) == normalize(&uri.user_decoded()))
    }
}
