//! Information about a call: its caller and callee, and other values that are settled while it is set up and needed later.
//! Most come from the INVITE of an inbound call, or from the request for an outbound one.

use std::sync::Arc;

use bytes::Bytes;
use tandem_call_log::CallRecord;
use tandem_control_plane::ControlPlane;
use tandem_model::{Account, AccountId, Evidence, Residency, attribute};
use tandem_outbound::{OutboundRequest, SensitiveInputs};
use tandem_sip_proto::Message;

use crate::sip::headers;
use crate::sip::remote_headers::RemoteHeaders;

/// The parties of a call, and the values that come with them.
#[derive(Clone, Default)]
pub(crate) struct CallInfo {
    pub(crate) caller: Box<str>,
    pub(crate) called: Box<str>,
    pub(crate) caller_host: Box<str>,
    /// The caller requests privacy (RFC 3323, RFC 3325).
    pub(crate) is_private: bool,
    /// Attributes made from header fields. Taken when the call enters its room.
    pub(crate) from_headers: Vec<(Box<str>, Box<str>)>,
    pub(crate) remote_headers: RemoteHeaders,
    /// The account of the peer, as it was when the call began.
    pub(crate) account: Option<Arc<Account>>,
    /// The `gr` parameter of the URI that an account has dialled.
    pub(crate) instance: Option<Box<str>>,
    /// The id that this call shares with the calls that end together with it (`sip.bridgeID`).
    pub(crate) bridge: Option<Box<str>>,
    /// Max-Forwards for calls that continue this inbound one.
    pub(crate) hops_left: Option<u8>,
    /// The body with which the routing callback has answered; empty if the call follows its rule. It may have a PIN.
    pub(crate) route_answer: Bytes,
    /// The regions that the call never leaves. Its room may narrow them, but later changes of its route, trunk or rule do not.
    pub(crate) residency: Residency,
    /// Set for an emergency call, with the service and the location that its caller has sent.
    pub(crate) emergency: Option<Box<Evidence>>,
    /// How many numbers the call has dialled, by TwiML and by REFER.
    pub(crate) dials: u32,
    /// While there is one, the peer's voice and keys are kept from the room.
    pub(crate) sensitive_inputs: SensitiveInputs,
}

impl CallInfo {
    pub(crate) fn account_id(&self) -> Option<&AccountId> {
        self.account.as_ref().map(|account| &account.id)
    }

    /// Finds the account that the record of a restored call names. Returns `false` if that has been deleted.
    pub(crate) fn restore_account(&mut self, record: &CallRecord, plane: &ControlPlane) -> bool {
        let verdict = record.verdict.as_ref();
        let Some(id) = verdict.and_then(|verdict| verdict.account.as_ref()) else {
            return true;
        };
        let catalog = plane.catalog_of(record.id.project());
        self.account = catalog.accounts().by_id(id.as_str()).cloned();
        self.account.is_some()
    }

    /// Counts a number that the call dials. Returns whether that is within `max`.
    pub(crate) fn count_dial(&mut self, max: u32) -> bool {
        self.dials = self.dials.saturating_add(1);
        self.dials <= max
    }

    pub(crate) fn of_outbound(request: &OutboundRequest, plane: &ControlPlane) -> Self {
        let phones = request.dial.phones.as_ref();
        Self {
            caller: request.dial.from_number.as_str().into(),
            called: request.dial.number.as_str().into(),
            residency: request.residency.clone(),
            account: phones.and_then(|phones| {
                plane
                    .catalog_of(request.call.project())
                    .accounts()
                    .by_id(phones.account.as_str())
                    .cloned()
            }),
            bridge: request
                .participant
                .attributes
                .get(attribute::BRIDGE_ID)
                .cloned(),
            ..Self::default()
        }
    }

    /// The caller, callee and privacy of an INVITE.
    pub(crate) fn of_invite(invite: &Message) -> Self {
        let user = |value: Result<tandem_sip_proto::NameAddr<'_>, _>| -> Box<str> {
            value
                .map(|value| value.uri().user_decoded().into_owned().into())
                .unwrap_or_default()
        };
        let host = invite
            .from()
            .map(|from| String::from_utf8_lossy(from.uri().host()).into_owned());
        Self {
            caller: user(invite.from()),
            called: user(invite.to()),
            caller_host: host.unwrap_or_default().into(),
            is_private: headers::asks_for_privacy(invite),
            hops_left: invite
                .max_forwards()
                .and_then(Result::ok)
                .map(|hops| hops.saturating_sub(1)),
            ..Self::default()
        }
    }
}
