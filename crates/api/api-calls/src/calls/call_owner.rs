//! The limits of the API key and the token that request a call. The gateway enforces them.
//!
//! The *owner* of a call is the API key that it counts for, with that key's quotas and the trunks and destinations that
//! key and token allow. `Caller` is the API client, not a party of the phone call.

use tandem_api_base::ApiError;
use tandem_api_base::auth::Caller;
use tandem_dispatch::placement::Unplaced;
use tandem_model::{AllowedDestinations, ReasonCode};
use tandem_usage::CallOwner;

use super::CallService;
use super::sip_failure::not_placed;

impl CallService {
    /// The owner of a call or transfer whose request has SIP headers with these names.
    ///
    /// # Errors
    /// `permission_denied` if the limits allow no such request.
    pub fn call_owner<'a>(
        &self,
        caller: &Caller,
        mut headers: impl Iterator<Item = &'a String>,
    ) -> Result<CallOwner, ApiError> {
        let denied = |reason, text| not_placed(&Unplaced { reason, text });
        let key = caller.limits(&self.key_limits);
        let narrowed = AllowedDestinations::try_new(caller.destinations()).map_err(|error| {
            denied(
                ReasonCode::DestinationNotAllowed,
                format!("sip.destinations of the token: {error}"),
            )
        })?;
        // A token can only narrow the trunks of its key. An empty list means all trunks, so an empty intersection must
        // be refused.
        let mut trunks = key.trunks;
        if trunks.is_empty() {
            trunks = caller.trunks().to_vec();
        } else if !caller.trunks().is_empty() {
            trunks.retain(|id| caller.trunks().contains(id));
            if trunks.is_empty() {
                let text = "sip.trunks of the token has no trunk that its API key may use";
                return Err(denied(ReasonCode::TrunkNotAllowed, text.to_owned()));
            }
        }
        // A Route header would send the INVITE to another host than the trunk's (RFC 3261 §8.1.2).
        if !trunks.is_empty() && headers.any(|name| name.eq_ignore_ascii_case("Route")) {
            let text = "the API key or token is limited to trunks: remove the header Route";
            return Err(denied(ReasonCode::TrunkNotAllowed, text.to_owned()));
        }
        Ok(CallOwner {
            key: caller.key().into(),
            account: None,
            limits: key.usage,
            narrowed,
            inherited: AllowedDestinations::default(),
            trunks,
        })
    }
}
