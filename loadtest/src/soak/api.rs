use std::net::SocketAddr;

use anyhow::ensure;
use serde_json::{Value, json};

use super::account::{PASSWORD, users};
use crate::cluster::client::Client;
use crate::cluster::store::bearer;

/// The participant whose call the node places.
const IDENTITY: &str = "phone";

/// The node's HTTP interface, as far as a soak test needs it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Api {
    http: SocketAddr,
}

impl Api {
    pub(super) fn new(http: SocketAddr) -> Self {
        Self { http }
    }

    /// A client with a persistent connection, for reading metrics.
    pub(super) fn client(self) -> Client {
        Client::new(self.http, None)
    }

    /// Creates the trunk and the rule for inbound calls, with a room for each called number, and the phones' accounts.
    pub(super) async fn set_up(self, phones: usize) -> anyhow::Result<()> {
        for user in (0..phones).flat_map(users) {
            let account = json!({"account": {"user": user, "password": PASSWORD}});
            self.post("tandem.admin.v1.Admin/CreateSIPAccount", "", &account)
                .await?;
        }
        let trunk = json!({"trunk": {"name": "soak", "allowed_addresses": ["127.0.0.0/8"]}});
        let rule = json!({"dispatch_rule": {"name": "soak",
            "rule": {"dispatchRuleCallee": {"roomPrefix": "soak", "randomize": false}}}});
        self.post("livekit.SIP/CreateSIPInboundTrunk", "", &trunk)
            .await?;
        self.post("livekit.SIP/CreateSIPDispatchRule", "", &rule)
            .await
    }

    /// Calls a phone, and returns when it has answered.
    pub(super) async fn call(self, phone: SocketAddr, room: &str) -> anyhow::Result<()> {
        let trunk = json!({"hostname": phone.to_string(), "transport": "SIP_TRANSPORT_UDP",
            "auth_username": "soak", "auth_password": "soak"});
        let call = json!({"trunk": trunk, "sip_number": "+15550100", "sip_call_to": "+15550101", "room_name": room,
            "participant_identity": IDENTITY, "wait_until_answered": true});
        self.post("livekit.SIP/CreateSIPParticipant", room, &call)
            .await
    }

    /// Transfers the phone in this room, and returns when the transfer has succeeded.
    pub(super) async fn transfer(self, room: &str) -> anyhow::Result<()> {
        let transfer = json!({"room_name": room, "participant_identity": IDENTITY, "transfer_to": "sip:desk@example.test"});
        self.post("livekit.SIP/TransferSIPParticipant", room, &transfer)
            .await
    }

    /// Ends the call of the phone in this room.
    pub(super) async fn remove(self, room: &str) -> anyhow::Result<()> {
        let who = json!({"room": room, "identity": IDENTITY});
        self.post("livekit.RoomService/RemoveParticipant", room, &who)
            .await
    }

    async fn post(self, method: &str, room: &str, body: &Value) -> anyhow::Result<()> {
        let grants = json!({"roomAdmin": true, "roomCreate": true, "roomList": true, "room": room});
        let mut client = Client::new(self.http, Some(bearer(&grants)));
        let answer = client
            .post(&format!("/twirp/{method}"), body.to_string())
            .await?;
        ensure!(
            answer.status == 200,
            "{method}: {} {}",
            answer.status,
            answer.text()
        );
        Ok(())
    }
}
