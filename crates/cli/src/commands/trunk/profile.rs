//! The options for the profile of an outbound trunk's carrier.

use clap::Args;
use serde::Serialize;

/// The node checks the values, so that an older command line can set newer ones.
#[derive(PartialEq, Default, Debug, Args, Serialize)]
pub(super) struct ProfileOptions {
    /// Profile of twilio, telnyx, plivo, vonage, asterisk, freeswitch or kamailio
    #[arg(long, value_name = "NAME")]
    #[serde(skip_serializing_if = "Option::is_none")]
    preset: Option<String>,
    /// Called number: unchanged, e164, plain, international or national
    #[arg(long, value_name = "FORMAT")]
    #[serde(skip_serializing_if = "Option::is_none")]
    number_format: Option<String>,
    /// Calling number, if its format differs
    #[arg(long, value_name = "FORMAT")]
    #[serde(skip_serializing_if = "Option::is_none")]
    caller_format: Option<String>,
    /// Digits in front of the called number
    #[arg(long, value_name = "DIGITS")]
    #[serde(skip_serializing_if = "Option::is_none")]
    tech_prefix: Option<String>,
    /// Add ;user=phone to URIs with a number
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    #[serde(skip_serializing_if = "Option::is_none")]
    user_phone: Option<bool>,
    /// Send all requests to this server
    #[arg(long, value_name = "HOST[:PORT]")]
    #[serde(skip_serializing_if = "Option::is_none")]
    outbound_proxy: Option<String>,
    /// User in From: a fixed one, {number} or {account}
    #[arg(long, value_name = "USER")]
    #[serde(skip_serializing_if = "Option::is_none")]
    from_user: Option<String>,
    /// P-Asserted-Identity: auto, asserted, preferred or off
    #[arg(long, value_name = "KIND")]
    #[serde(skip_serializing_if = "Option::is_none")]
    identity_header: Option<String>,
    /// From of a withheld call: anonymous, or header to keep the number
    #[arg(long, value_name = "STYLE")]
    #[serde(skip_serializing_if = "Option::is_none")]
    privacy: Option<String>,
    /// Withhold the number in every call
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    #[serde(skip_serializing_if = "Option::is_none")]
    always_withhold: Option<bool>,
    /// Caller of a forwarded call: display-name, diversion, history-info, from or off
    #[arg(long, value_name = "STYLE")]
    #[serde(skip_serializing_if = "Option::is_none")]
    forwarding: Option<String>,
    /// Send DTMF by rfc4733, info or tones
    #[arg(long, value_name = "METHOD")]
    #[serde(skip_serializing_if = "Option::is_none")]
    dtmf_method: Option<String>,
}

impl ProfileOptions {
    pub(super) fn is_unset(&self) -> bool {
        *self == Self::default()
    }
}
