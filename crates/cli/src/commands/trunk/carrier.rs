//! The settings to type into a carrier's portal.

use serde_json::Value;
use tandem_wire::admin::GetCarrierSettingsRequest;

use crate::client::{Client, Connection, methods};
use crate::output::table::plain;
use crate::style::Style;

/// The lines below an inbound trunk. `None` if the node cannot tell.
pub(super) fn instructions(connection: &Connection, trunk: &Value) -> Option<String> {
    let request = GetCarrierSettingsRequest {
        trunk_id: trunk["sip_trunk_id"].as_str()?.to_owned(),
    };
    let settings = Client::new(connection)
        .ok()?
        .call(&methods::GET_CARRIER_SETTINGS, &request)
        .ok()?;
    let lines: Vec<_> = settings
        .uris
        .iter()
        .map(|uri| ("SIP URI", format!("{} ({})", uri.uri, uri.kind)))
        .chain([
            ("Source IPs", settings.source_ips.join(", ")),
            ("RTP ports (UDP)", settings.rtp_ports.join(", ")),
            ("Username", settings.username.clone()),
        ])
        .chain(settings.notes.iter().map(|note| ("Note", note.clone())))
        .filter(|(_, value)| !value.is_empty())
        .map(|(label, value)| format!("  {label:16} {}", plain(&value)))
        .collect();
    Some(format!(
        "\n{}\n{}\nSend its calls somewhere with `tandem rule create`, and check that with `tandem number list`.\n",
        Style::Bold.paint("Give your carrier:"),
        lines.join("\n")
    ))
}
