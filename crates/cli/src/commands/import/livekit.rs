//! Reads a LiveKit server, whose objects have the fields of the files.
//!
//! They stay JSON, because the generated types would silently drop the fields that the report must name.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use tandem_wire::document::Section;

use super::inventory::{Inventory, is_set};
use super::{MAX_PAGES, request_failed, unreadable};
use crate::client::Client;
use crate::input::pointer::snake;
use crate::{CliError, files};

pub(super) fn read(client: &Client) -> Result<Inventory, CliError> {
    let mut inventory = Inventory::default();
    let inbound = list(client, "ListSIPInboundTrunk", "sip_trunk_id")?;
    for trunk in inbound.values() {
        inventory.add(Section::INBOUND_TRUNKS, trunk);
    }
    for (id, mut trunk) in list(client, "ListSIPOutboundTrunk", "sip_trunk_id")? {
        // A trunk of LiveKit's first API is in both lists.
        if inbound.contains_key(&id) {
            // Without an address it cannot place calls, so it is only an inbound trunk.
            if !is_set(&trunk["address"]) {
                continue;
            }
            let text =
                format!("the trunk serves both directions: place calls with the new id {id}_out");
            inventory.note(Section::OUTBOUND_TRUNKS, &trunk, text);
            trunk["id"] = format!("{id}_out").into();
        }
        inventory.add(Section::OUTBOUND_TRUNKS, &trunk);
    }
    for rule in list(client, "ListSIPDispatchRule", "sip_dispatch_rule_id")?.values() {
        if !is_set(&rule["trunk_ids"]) {
            let text = "LiveKit also applies this rule to calls that match no trunk, which Tandem rejects: \
                        make sure that each number has an inbound trunk";
            inventory.note(Section::DISPATCH_RULES, rule, text);
        }
        inventory.add(Section::DISPATCH_RULES, rule);
    }
    Ok(inventory)
}

/// All items by id. Servers differ in the size of their pages, so only a page without new items ends the list.
fn list(
    client: &Client,
    method: &str,
    id_field: &str,
) -> Result<BTreeMap<String, Value>, CliError> {
    let mut items = BTreeMap::new();
    let mut request = json!({});
    for _ in 0..MAX_PAGES {
        let page = client
            .call_untyped(&format!("livekit.SIP/{method}"), &request)
            .map_err(|error| request_failed(method, &error))?;
        let known = items.len();
        for item in page["items"].as_array().into_iter().flatten() {
            let fields = item.as_object().into_iter().flatten();
            let mut item: Value = fields
                .map(|(key, value)| (snake(key), value.clone()))
                .collect();
            let Some(Value::String(id)) = files::take(&mut item, id_field) else {
                return Err(unreadable(method, format!("an item has no {id_field}")));
            };
            item["id"] = id.as_str().into();
            request = json!({"page": {"after_id": id}});
            items.insert(id, item);
        }
        if items.len() == known {
            return Ok(items);
        }
    }
    Err(unreadable(method, "the list does not end"))
}
