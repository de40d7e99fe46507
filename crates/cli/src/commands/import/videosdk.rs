//! Reads a VideoSDK account. Its gateways become trunks, and its routing rules dispatch rules, with the meaning that
//! they have in Tandem's own `/v2` API.

use std::collections::{BTreeSet, HashMap};
use std::thread;
use std::time::Duration;

use jsonwebtoken::{EncodingKey, Header, encode, get_current_timestamp};
use serde_json::{Value, json};
use tandem_model::normalize;
use tandem_wire::document::Section;

use super::inventory::{Inventory, is_set};
use super::{MAX_PAGES, request_failed, unreadable};
use crate::client::{Client, ClientError};
use crate::{CliError, files};

const PER_PAGE: usize = 100;
const TOKEN_LIFETIME_S: u64 = 3_600;
/// The pauses before the retries of a request that met the rate limit, in seconds.
const RETRY_PAUSES_S: [u64; 4] = [1, 4, 15, 45];
/// Fields of responses that are not settings.
const BOOKKEEPING: [&str; 7] = [
    "createdAt",
    "updatedAt",
    "userId",
    "type",
    "warnings",
    "_id",
    "__v",
];

/// Fields that only change their name.
const GATEWAY_FIELDS: [(&str, &str); 12] = [
    ("name", "name"),
    ("numbers", "numbers"),
    ("address", "address"),
    ("allowedAddresses", "allowed_addresses"),
    ("auth.username", "auth_username"),
    ("auth.password", "auth_password"),
    ("headers", "headers"),
    ("headersToAttributes", "headers_to_attributes"),
    ("record", "options.recording"),
    ("enableDtmf", "options.dtmf"),
    ("geoRegion", "options.geo_region"),
    ("tags", "options.tags"),
];
const RULE_FIELDS: [(&str, &str); 13] = [
    ("name", "name"),
    ("numbers", "numbers"),
    ("phoneNumbers", "numbers"),
    ("hidePhoneNumber", "hide_phone_number"),
    ("noiseCancellation", "krisp_enabled"),
    ("allowedIpAddresses", "options.allowed_addresses"),
    ("headers", "options.headers"),
    ("headersToAttributes", "options.headers_to_attributes"),
    ("recording", "options.recording"),
    ("dtmf", "options.dtmf"),
    ("priority", "options.priority"),
    ("tags", "options.tags"),
    ("apiKey", "options.api_key"),
];
const INCLUDES: [(&str, &str); 2] = [("ALL", "SIP_ALL_HEADERS"), ("NONE", "SIP_NO_HEADERS")];
const ENCRYPTIONS: [(&str, &str); 4] = [
    ("enable", "require"),
    ("sdes", "require"),
    ("srtp", "require"),
    ("none", "disable"),
];

/// The ids of trunks by direction (true for outbound) and number.
type Trunks = HashMap<(bool, String), Vec<String>>;

/// Signs a token for management.
pub(super) fn token(key: &str, secret: &str) -> Result<String, CliError> {
    let now = get_current_timestamp();
    let claims = json!({
        "apikey": key, "permissions": ["allow_join", "allow_mod"], "version": 2, "roles": ["crawler"],
        "iat": now, "exp": now + TOKEN_LIFETIME_S,
    });
    EncodingKey::from_secret(secret.as_bytes())
        .and_then(|secret| encode(&Header::default(), &claims, &secret))
        .map_err(|error| CliError::new(format!("no token can be signed: {error}"), "use --token"))
}

pub(super) fn read(client: &Client) -> Result<Inventory, CliError> {
    let mut inventory = Inventory::default();
    let mut trunks = Trunks::new();
    // Gateways come first, because the rules find their trunks by number.
    for (path, section) in [
        ("inbound-gateways", Section::INBOUND_TRUNKS),
        ("outbound-gateways", Section::OUTBOUND_TRUNKS),
    ] {
        for mut item in list(client, path)? {
            item.gateway(section == Section::OUTBOUND_TRUNKS, &mut trunks);
            item.finish(section, &mut inventory);
        }
    }
    for mut item in list(client, "routing-rule")? {
        for finding in item.rule(&trunks) {
            inventory.note(Section::DISPATCH_RULES, &item.fields, finding);
        }
        item.finish(Section::DISPATCH_RULES, &mut inventory);
    }
    // Calls do not depend on webhooks, so the import goes on without them.
    let webhooks =
        list(client, "webhooks").map_err(|error| inventory.findings.push(error.to_string()));
    for mut item in webhooks.unwrap_or_default() {
        item.rename(&[("url", "url"), ("events", "events")]);
        item.finish(Section::WEBHOOKS, &mut inventory);
    }
    Ok(inventory)
}

fn list(client: &Client, name: &str) -> Result<Vec<Conversion>, CliError> {
    let mut items = Vec::new();
    for number in 1..=MAX_PAGES {
        let page = get(
            client,
            &format!("/v2/sip/{name}?page={number}&perPage={PER_PAGE}"),
        )
        .map_err(|error| request_failed(name, &error))?;
        let page: Value = serde_json::from_slice(&page).map_err(|error| unreadable(name, error))?;
        let data = page
            .get("data")
            .unwrap_or(&page)
            .as_array()
            .ok_or_else(|| unreadable(name, "the answer is not a list"))?;
        items.extend(
            data.iter()
                .filter(|item| !is_set(&item["deleted"]))
                .map(Conversion::new),
        );
        // VideoSDK's own SDKs look for the number of pages in all these places.
        let last = [
            "/pageInfo/lastPage",
            "/pageInfo/totalPages",
            "/pagination/totalPages",
        ];
        let last = last
            .iter()
            .find_map(|pointer| page.pointer(pointer)?.as_u64());
        if data.is_empty() || last.is_none_or(|last| number >= last) {
            return Ok(items);
        }
    }
    Err(unreadable(name, "the list does not end"))
}

fn get(client: &Client, path: &str) -> Result<Vec<u8>, ClientError> {
    let mut pauses = RETRY_PAUSES_S.into_iter();
    loop {
        let mut body = Vec::new();
        match (client.download(path, &mut body), pauses.next()) {
            (Err(ClientError::NotTwirp { status: 429, .. }), Some(pause)) => {
                thread::sleep(Duration::from_secs(pause))
            }
            (outcome, _) => return outcome.map(|()| body),
        }
    }
}

/// Moves the fields of one item to the form of the files. The fields that stay behind are reported.
struct Conversion {
    rest: Value,
    fields: Value,
}

impl Conversion {
    fn new(item: &Value) -> Self {
        let mut conversion = Self {
            rest: item.clone(),
            fields: json!({}),
        };
        conversion.rename(&[("webhookId", "id"), ("id", "id")]);
        conversion
    }

    fn gateway(&mut self, is_outbound: bool, trunks: &mut Trunks) {
        self.rename(&GATEWAY_FIELDS);
        self.translate("includeHeaders", "include_headers", &INCLUDES);
        self.translate("mediaEncryption", "media.encryption", &ENCRYPTIONS);
        // Responses also state the default, which files omit.
        if self.fields["media"]["encryption"] == "disable" {
            self.fields["media"] = Value::Null;
        }
        self.fields["metadata"] = self.take_json("metadata");
        if is_outbound {
            // TLS is the default transport in VideoSDK's API.
            self.fields["transport"] = self.take("transport").unwrap_or_else(|| "tls".into());
            self.rename(&[
                ("noiseCancellation", "options.noise_suppression"),
                ("allowedNumbers", "options.allowed_callers"),
            ]);
        } else {
            self.rename(&[("noiseCancellation", "krisp_enabled")]);
            self.callers("allowed_numbers");
        }
        for number in self.numbers() {
            let id = self.fields["id"].as_str().unwrap_or_default();
            trunks
                .entry((is_outbound, number))
                .or_default()
                .push(id.to_owned());
        }
    }

    /// Converts a routing rule, and returns the findings for the report.
    fn rule(&mut self, trunks: &Trunks) -> Vec<String> {
        let mut findings = Vec::new();
        self.rename(&RULE_FIELDS);
        self.translate("includeHeaders", "options.include_headers", &INCLUDES);
        self.callers("inbound_numbers");
        self.room();
        self.fields["metadata"] = self.take_json("metadata");
        if let Some(agent) = self.take("agentId") {
            findings.push(format!(
                "the agent {agent} does not move with its rule: start a worker with this name"
            ));
            let agent = json!({"agent_name": agent, "metadata": self.take_json("agentMetadata")});
            self.fields["room_config"]["agents"] = json!([agent]);
        }
        let is_outbound = self.rest["type"]
            .as_str()
            .is_some_and(|word| word.eq_ignore_ascii_case("outbound"));
        self.fields["options"]["outbound"] = is_outbound.into();
        // VideoSDK's rules name numbers, whereas Tandem's name the trunks that have these numbers.
        let mut ids = BTreeSet::new();
        for number in self.numbers() {
            match trunks.get(&(is_outbound, number.clone())) {
                Some(found) => ids.extend(found),
                None => findings.push(format!(
                    "no gateway has {number}: add the number to a trunk of the rule"
                )),
            }
        }
        self.fields["trunk_ids"] = json!(ids);
        findings
    }

    fn room(&mut self) {
        let is_static = self.take("room.type").is_some_and(|word| word == "static");
        let prefix = self.take("room.prefix").unwrap_or_else(|| "blank".into());
        let (kind, mut room) = match prefix.as_str() {
            _ if is_static => ("direct", json!({"room_name": self.take("room.id")})),
            Some("blank" | "random") => ("individual", json!({})),
            Some("participantNumber") => ("individual", json!({"no_randomness": true})),
            Some("sipNumber") => ("callee", json!({"randomize": true})),
            _ => ("individual", json!({"room_prefix": prefix})),
        };
        room["pin"] = self.take("room.pin").into();
        self.fields["options"]["random_room"] = (!is_static && prefix == "random").into();
        self.fields["rule"][format!("dispatch_rule_{kind}")] = room;
    }

    /// If one caller is a pattern, all are stored as patterns: a call must pass both lists.
    fn callers(&mut self, exact: &str) {
        let has_pattern = self.rest["allowedNumbers"].to_string().contains('*');
        self.rename(&[(
            "allowedNumbers",
            if has_pattern {
                "options.allowed_callers"
            } else {
                exact
            },
        )]);
    }

    fn numbers(&self) -> Vec<String> {
        let numbers = self.fields["numbers"].as_array().into_iter().flatten();
        numbers
            .filter_map(Value::as_str)
            .map(|number| normalize(number).into_owned())
            .collect()
    }

    fn rename(&mut self, paths: &[(&str, &str)]) {
        for (from, to) in paths {
            self.translate(from, to, &[]);
        }
    }

    /// Moves a field, and replaces these words in its value.
    fn translate(&mut self, from: &str, to: &str, words: &[(&str, &str)]) {
        if let Some(value) = self.take(from) {
            let text = value.as_str().unwrap_or_default();
            let word = words
                .iter()
                .find(|(word, _)| word.eq_ignore_ascii_case(text));
            let field = to
                .split('.')
                .fold(&mut self.fields, |parent, name| &mut parent[name]);
            *field = word.map_or(value, |(_, word)| (*word).into());
        }
    }

    fn take(&mut self, path: &str) -> Option<Value> {
        let value = match path.split_once('.') {
            Some((parent, name)) => files::take(self.rest.get_mut(parent)?, name),
            None => files::take(&mut self.rest, path),
        };
        value.filter(is_set)
    }

    /// Metadata is an object in VideoSDK's API, and a text in Tandem's.
    fn take_json(&mut self, name: &str) -> Value {
        match files::take(&mut self.rest, name) {
            Some(Value::Object(fields)) => (!fields.is_empty())
                .then(|| Value::Object(fields).to_string())
                .into(),
            other => other.into(),
        }
    }

    fn finish(mut self, section: Section, inventory: &mut Inventory) {
        // Without numbers, VideoSDK's objects take no call, and Tandem's would take every call.
        if section.options.is_some() && self.numbers().is_empty() {
            self.fields["options"]["idle"] = true.into();
        }
        for (name, value) in self.rest.as_object().into_iter().flatten() {
            if is_set(value) && !BOOKKEEPING.contains(&name.as_str()) {
                inventory.note_dropped(section, &self.fields, name);
            }
        }
        inventory.add(section, &self.fields);
    }
}
