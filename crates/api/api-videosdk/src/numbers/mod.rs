//! Phone numbers of trunks and rules.
//!
//! A number is not stored as an object: it exists as long as a gateway or a rule names it, and its ID consists of its
//! digits.

pub(crate) mod from_wire;
pub(crate) mod to_wire;

use self::from_wire::{NewPhoneNumbers, NumberGatewayChange, NumberSetup, PhoneNumberName};
use self::to_wire::{
    ChangedGateway, CreatedNumbers, DetachedNumber, NumberEntry, NumberInfo, ReleasedNumber,
};
use tandem_api_base::auth::Grant;
use tandem_api_base::commands::Commands;
use tandem_api_base::messages::to_wire::ShownSecrets;
use tandem_api_base::projection::SharedProjection;
use tandem_api_base::secrets::Secrets;
use tandem_api_base::{Answer, ApiError, Code, Handles};
use tandem_catalog::{Command, Difference, ListedNumbers, ProjectCatalog};
use tandem_control_plane::ControlPlane;
use tandem_model::PhoneNumber;

use crate::body::{Body, wrong};
use crate::gateways::to_wire::GatewayWriter;
use crate::gateways::{gateway_id, no_gateway};
use crate::page::Page;
use crate::request::{Outcome, RestRequest};
use crate::values::e164;

/// The prefix of phone number IDs.
const PREFIX: &str = "pn_";
/// Fields that cannot be changed through a number's gateway.
const REFUSED: [&str; 3] = ["phoneNumbers", "numbers", "isShared"];

/// The handlers of `sip/phone-numbers`.
pub(crate) struct PhoneNumbers {
    plane: ControlPlane,
    commands: Commands,
    secrets: Secrets,
    listed: SharedProjection<ListedNumbers>,
}

impl PhoneNumbers {
    pub(super) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            secrets: handles.secrets.clone(),
            listed: SharedProjection::default(),
        }
    }

    pub(super) async fn create(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, NewPhoneNumbers>,
    ) -> Outcome<CreatedNumbers> {
        request.context.caller.check(Grant::SipAdmin)?;
        let setup = NumberSetup::new(body.parse()?)?;
        let numbers = setup.numbers().to_vec();
        let base = request.base(&self.plane).await?;
        for number in &numbers {
            check_is_free(&base, number)?;
        }
        let commands = setup.into_commands(self.plane.vault())?;
        // The check above holds only for this revision. After another change the client must retry, as in VideoSDK's
        // reference.
        let mut context = request.context.clone();
        context.expected_revision.get_or_insert(base.revision());
        let is_unconditional = request.context.expected_revision.is_none();
        let receipt = match self
            .commands
            .execute(&context, Command::All(commands))
            .await
        {
            // 412 would blame an `If-Match` that the client has not sent.
            Err(error) if is_unconditional && error.code == Code::Aborted => {
                let text = "another change was made at the same time: try again";
                return Err(ApiError::new(Code::AlreadyExists, text));
            }
            receipt => receipt?,
        };
        let catalog = self.plane.catalog();
        let entry = |number| NumberEntry::new(number, &catalog, &self.writer(request));
        let created = CreatedNumbers {
            message: "Phone Number with SIP Configured successfully",
            data: numbers.iter().map(entry).collect(),
        };
        Ok(Answer::at(receipt.revision, created))
    }

    pub(super) async fn list(&self, request: &RestRequest<'_>) -> Outcome<Page<NumberEntry>> {
        request.context.caller.check(Grant::SipRead)?;
        let page = request.query.page()?;
        let search = request.query.search();
        let catalog = self.plane.catalog();
        let update = |listed: &mut ListedNumbers, difference: &Difference<'_>| {
            drop(listed.update(difference))
        };
        let listed = self.listed.snapshot(&catalog, update).await?;
        let found = listed
            .set()
            .containing(search.as_deref().unwrap_or_default(), "");
        let total = search.is_none().then(|| listed.set().count());
        let page = page.select_of(total, found, |normalized| {
            let number = listed
                .spelling(normalized)
                .unwrap_or_else(|| PhoneNumber::new(normalized));
            NumberEntry::new(&number, &catalog, &self.writer(request))
        });
        Ok(Answer::at(catalog.revision(), page))
    }

    pub(super) async fn get(&self, request: &RestRequest<'_>) -> Outcome<NumberEntry> {
        request.context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let number = e164(&request.id).map_err(|_| no_number())?;
        if !is_known(&catalog, &number) {
            return Err(no_number());
        }
        let entry = NumberEntry::new(&number, &catalog, &self.writer(request));
        Ok(Answer::at(catalog.revision(), entry))
    }

    pub(super) async fn detach(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, PhoneNumberName>,
    ) -> Outcome<DetachedNumber> {
        request.context.caller.check(Grant::SipAdmin)?;
        let text = body.parse()?.phone_number;
        let number = e164(&text).map_err(|fault| wrong("phoneNumber", fault))?;
        let base = request.base(&self.plane).await?;
        if !is_known(&base, &number) {
            return Err(no_number());
        }
        let inbound = base.inbound_trunks_of_number(&number).next();
        let outbound = base.outbound_trunks_of_number(&number).next();
        if inbound.is_none() && outbound.is_none() {
            return Err(wrong(
                "phoneNumber",
                format!("{text} is not attached to a gateway"),
            ));
        }
        // Built before the command, because afterwards no gateway has the number.
        let detached = DetachedNumber {
            message: "Phone number detached successfully",
            phone_number: NumberInfo::new(&number, &base),
            inbound: inbound.map(|trunk| trunk.id.to_string()),
            outbound: outbound.map(|trunk| trunk.id.to_string()),
        };
        let command = Command::DetachNumber(number);
        let receipt = self.commands.execute(request.context, command).await?;
        Ok(Answer::at(receipt.revision, detached))
    }

    pub(super) async fn release(&self, request: &RestRequest<'_>) -> Outcome<ReleasedNumber> {
        request.context.caller.check(Grant::SipAdmin)?;
        let digits = request.id.strip_prefix(PREFIX).unwrap_or(&request.id);
        let normalized = format!("+{}", digits.trim_start_matches('+'));
        let number = e164(&normalized).map_err(|_| no_number())?;
        // Releasing an unused number succeeds, so that the request can be repeated.
        let command = Command::ReleaseNumber(number);
        let receipt = self.commands.execute(request.context, command).await?;
        let released = ReleasedNumber {
            message: "Phone number released successfully",
            phone_number_id: number_id(&normalized),
            e164: normalized,
        };
        Ok(Answer::at(receipt.revision, released))
    }

    pub(super) async fn update_gateway(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, NumberGatewayChange>,
    ) -> Outcome<ChangedGateway> {
        request.context.caller.check(Grant::SipAdmin)?;
        let id = gateway_id(&request.id)?;
        let base = request.base(&self.plane).await?;
        let object = body.object()?;
        object.refuse(
            &REFUSED,
            "cannot be changed here: use the gateway's own path",
        )?;
        let command = if let Some(trunk) = base.inbound_trunk(&id) {
            from_wire::inbound_change(&object, trunk, self.plane.vault())?
        } else if let Some(trunk) = base.outbound_trunk(&id) {
            from_wire::outbound_change(&object, trunk, self.plane.vault())?
        } else {
            return Err(no_gateway());
        };
        let receipt = self.commands.execute(request.context, command).await?;
        // A repeat gets its first answer, so the present catalog will not do.
        let catalog = base.assuming(&receipt.envelope.events);
        let writer = self.writer(request);
        let inbound = catalog
            .inbound_trunk(&id)
            .map(|trunk| writer.inbound(trunk));
        let outbound = catalog
            .outbound_trunk(&id)
            .map(|trunk| writer.outbound(trunk));
        let changed = ChangedGateway {
            message: "Gateway updated successfully",
            data: inbound.or(outbound),
        };
        Ok(Answer::at(receipt.revision, changed))
    }

    fn writer(&self, request: &RestRequest<'_>) -> GatewayWriter<'_> {
        let writer = self.secrets.writer_for(request.context);
        GatewayWriter::new(writer.vault, writer.shows == ShownSecrets::All)
    }
}

/// Refuses a number that already has a gateway.
fn check_is_free(catalog: &ProjectCatalog, number: &PhoneNumber) -> Result<(), ApiError> {
    let inbound = catalog
        .inbound_trunks_of_number(number)
        .next()
        .map(|trunk| &trunk.id);
    let outbound = catalog
        .outbound_trunks_of_number(number)
        .next()
        .map(|trunk| &trunk.id);
    let Some(gateway) = inbound.or(outbound) else {
        return Ok(());
    };
    let text = format!(
        "has {}, which belongs to gateway {gateway}: detach it first",
        number.as_str()
    );
    Err(wrong("phoneNumbers", text))
}

fn is_known(catalog: &ProjectCatalog, number: &PhoneNumber) -> bool {
    catalog.inbound_trunks_of_number(number).next().is_some()
        || catalog.outbound_trunks_of_number(number).next().is_some()
        || catalog.rules_of_number(number).next().is_some()
}

fn number_id(normalized: &str) -> String {
    [PREFIX, normalized.trim_start_matches('+')].concat()
}

fn no_number() -> ApiError {
    ApiError::new(Code::NotFound, "Phone number not found")
}
