//! Trunks and dispatch rules.
//!
//! Reads come from this node's catalog, which holds the cluster's settings. A write is a `Command` for the replicated
//! log, and its `Receipt` has the new revision and the recorded events. `secrets.reader()` converts LiveKit's messages
//! to stored objects, and `secrets.writer()` converts them back.

mod list;

use tandem_api_base::auth::Grant;
use tandem_api_base::commands::{Commands, created};
use tandem_api_base::context::Context;
use tandem_api_base::messages::egress_secrets::with_stored_secrets;
use tandem_api_base::messages::from_wire::lists::{
    check_destinations, check_rule_lists, check_trunk_lists, is_any,
};
use tandem_api_base::messages::to_wire::{ShownSecrets, Writer, legacy_inbound, legacy_outbound};
use tandem_api_base::messages::url_tokens;
use tandem_api_base::secrets::Secrets;
use tandem_api_base::{Answer, ApiError, Code, Handles, Outcome};
use tandem_catalog::{
    Command, DispatchRuleUpdate, Event, InboundTrunkUpdate, ListChange, ObjectId,
    OutboundTrunkUpdate, texts,
};
use tandem_control_plane::{ControlPlane, Vault};
use tandem_model::{DispatchRule, DispatchRuleId, PhoneNumber, Region, RuleDirection, TrunkId};
use tandem_settings::{OwnFields as _, read_priority, read_residency};
use tandem_wire::livekit as wire;

use list::{is_after_cursor, matches_ids, numbers_overlap};

/// The methods of `livekit.SIP` for trunks and dispatch rules.
#[derive(Clone)]
pub(crate) struct SipService {
    plane: ControlPlane,
    commands: Commands,
    secrets: Secrets,
}

impl SipService {
    /// The service on these handles.
    #[must_use]
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            secrets: handles.secrets.clone(),
        }
    }

    pub(crate) async fn create_sip_inbound_trunk(
        &self,
        context: &Context,
        request: wire::CreateSipInboundTrunkRequest,
    ) -> Outcome<wire::SipInboundTrunkInfo> {
        context.caller.check(Grant::SipAdmin)?;
        let trunk = request
            .trunk
            .ok_or_else(|| ApiError::invalid(texts::MISSING_TRUNK))?;
        if !trunk.sip_trunk_id.is_empty() {
            return Err(ApiError::invalid(texts::TRUNK_ID_SET));
        }
        let spec = self.secrets.reader().inbound_trunk(trunk)?;
        let receipt = self
            .commands
            .execute(context, Command::CreateInboundTrunk(Box::new(spec)))
            .await?;
        let trunk = created(&receipt, Event::inbound_trunk).ok_or_else(no_trunk)?;
        Ok(Answer::at(
            receipt.revision,
            self.secrets.writer().inbound_trunk_with_idle(&trunk),
        ))
    }

    pub(crate) async fn create_sip_outbound_trunk(
        &self,
        context: &Context,
        request: wire::CreateSipOutboundTrunkRequest,
    ) -> Outcome<wire::SipOutboundTrunkInfo> {
        context.caller.check(Grant::SipAdmin)?;
        let trunk = request
            .trunk
            .ok_or_else(|| ApiError::invalid(texts::MISSING_TRUNK))?;
        if !trunk.sip_trunk_id.is_empty() {
            return Err(ApiError::invalid(texts::TRUNK_ID_SET));
        }
        let spec = self.secrets.reader().outbound_trunk(trunk)?;
        let receipt = self
            .commands
            .execute(context, Command::CreateOutboundTrunk(Box::new(spec)))
            .await?;
        let trunk = created(&receipt, Event::outbound_trunk).ok_or_else(no_trunk)?;
        Ok(Answer::at(
            receipt.revision,
            self.secrets.writer().outbound_trunk(&trunk),
        ))
    }

    pub(crate) async fn update_sip_inbound_trunk(
        &self,
        context: &Context,
        request: wire::UpdateSipInboundTrunkRequest,
    ) -> Outcome<wire::SipInboundTrunkInfo> {
        use wire::update_sip_inbound_trunk_request::Action;
        context.caller.check(Grant::SipAdmin)?;
        let id = required(&request.sip_trunk_id, texts::TRUNK_ID_UNSET)?;
        let command = match request
            .action
            .ok_or_else(|| ApiError::invalid(texts::MISSING_ACTION))?
        {
            Action::Replace(trunk) => {
                same_id(&trunk.sip_trunk_id, id.as_str(), texts::TRUNK_ID_DIFFERS)?;
                // Only an object that a client has read has its time. Any other defines the trunk anew, as in LiveKit.
                if trunk.created_at.is_some()
                    && let Some(stored) = self.plane.catalog().inbound_trunk(&id)
                {
                    check_trunk_lists(&trunk, &stored.spec, false)?;
                }
                // A replace keeps Tandem's own options, which LiveKit's clients do not know. Those that the request
                // names are set by an update in the same transaction.
                let named = InboundTrunkUpdate {
                    numbers: is_any(&trunk.numbers).then(ListChange::clearing),
                    options: trunk.own_fields()?,
                    ..InboundTrunkUpdate::default()
                };
                let spec = Box::new(self.secrets.reader().inbound_trunk(trunk)?);
                let replace = Command::ReplaceInboundTrunk(id.clone(), spec);
                replacing(replace, named, |named| {
                    Command::UpdateInboundTrunk(id.clone(), Box::new(named))
                })
            }
            Action::Update(update) => Command::UpdateInboundTrunk(
                id.clone(),
                Box::new(self.secrets.reader().inbound_update(update)?),
            ),
        };
        let receipt = self.commands.execute(context, command).await?;
        let trunk = self
            .commands
            .updated(
                context,
                &receipt,
                ObjectId::InboundTrunk(id),
                Event::inbound_trunk,
            )
            .await?
            .ok_or_else(no_trunk)?;
        Ok(Answer::at(
            receipt.revision,
            self.secrets.writer().inbound_trunk_with_idle(&trunk),
        ))
    }

    pub(crate) async fn update_sip_outbound_trunk(
        &self,
        context: &Context,
        request: wire::UpdateSipOutboundTrunkRequest,
    ) -> Outcome<wire::SipOutboundTrunkInfo> {
        use wire::update_sip_outbound_trunk_request::Action;
        context.caller.check(Grant::SipAdmin)?;
        let id = required(&request.sip_trunk_id, texts::TRUNK_ID_UNSET)?;
        let command = match request
            .action
            .ok_or_else(|| ApiError::invalid(texts::MISSING_ACTION))?
        {
            Action::Replace(trunk) => {
                same_id(&trunk.sip_trunk_id, id.as_str(), texts::TRUNK_ID_DIFFERS)?;
                if trunk.created_at.is_some()
                    && let Some(stored) = self.plane.catalog().outbound_trunk(&id)
                {
                    check_destinations(trunk.limits.as_ref(), stored.spec.options.as_deref())?;
                }
                // As for inbound trunks: a replace keeps the options that the request does not name.
                let named = OutboundTrunkUpdate {
                    options: trunk.own_fields()?,
                    ..OutboundTrunkUpdate::default()
                };
                let spec = Box::new(self.secrets.reader().outbound_trunk(trunk)?);
                let replace = Command::ReplaceOutboundTrunk(id.clone(), spec);
                replacing(replace, named, |named| {
                    Command::UpdateOutboundTrunk(id.clone(), Box::new(named))
                })
            }
            Action::Update(update) => Command::UpdateOutboundTrunk(
                id.clone(),
                Box::new(self.secrets.reader().outbound_update(update)?),
            ),
        };
        let receipt = self.commands.execute(context, command).await?;
        let trunk = self
            .commands
            .updated(
                context,
                &receipt,
                ObjectId::OutboundTrunk(id),
                Event::outbound_trunk,
            )
            .await?
            .ok_or_else(no_trunk)?;
        Ok(Answer::at(
            receipt.revision,
            self.secrets.writer().outbound_trunk(&trunk),
        ))
    }

    pub(crate) async fn get_sip_inbound_trunk(
        &self,
        context: &Context,
        request: wire::GetSipInboundTrunkRequest,
    ) -> Outcome<wire::GetSipInboundTrunkResponse> {
        context.caller.check(Grant::SipRead)?;
        let id = required(&request.sip_trunk_id, texts::TRUNK_ID_REQUIRED)?;
        let catalog = self.plane.catalog();
        let trunk = catalog.inbound_trunk(&id).ok_or_else(no_trunk)?;
        let message = wire::GetSipInboundTrunkResponse {
            trunk: Some(
                self.secrets
                    .writer_for(context)
                    .inbound_trunk_with_idle(trunk),
            ),
        };
        Ok(Answer::at(catalog.revision(), message))
    }

    pub(crate) async fn get_sip_outbound_trunk(
        &self,
        context: &Context,
        request: wire::GetSipOutboundTrunkRequest,
    ) -> Outcome<wire::GetSipOutboundTrunkResponse> {
        context.caller.check(Grant::SipRead)?;
        let id = required(&request.sip_trunk_id, texts::TRUNK_ID_REQUIRED)?;
        let catalog = self.plane.catalog();
        let trunk = catalog.outbound_trunk(&id).ok_or_else(no_trunk)?;
        let message = wire::GetSipOutboundTrunkResponse {
            trunk: Some(self.secrets.writer_for(context).outbound_trunk(trunk)),
        };
        Ok(Answer::at(catalog.revision(), message))
    }

    pub(crate) async fn list_sip_inbound_trunk(
        &self,
        context: &Context,
        request: wire::ListSipInboundTrunkRequest,
    ) -> Outcome<wire::ListSipInboundTrunkResponse> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let trunks = list::inbound_candidates(&catalog, &request.trunk_ids, &request.numbers);
        let listed = trunks.iter().filter(|trunk| {
            is_after_cursor(request.page.as_ref(), trunk.id.as_str())
                && (numbers_overlap(
                    &request.numbers,
                    trunk.spec.numbers.iter().map(PhoneNumber::as_str),
                ) || list::is_in_block(&request.numbers, &trunk.spec.numbers))
        });
        let items = listed
            .map(|trunk| {
                self.secrets
                    .writer_for(context)
                    .inbound_trunk_with_idle(trunk)
            })
            .collect();
        let message = wire::ListSipInboundTrunkResponse { items };
        Ok(Answer::at(catalog.revision(), message))
    }

    pub(crate) async fn list_sip_outbound_trunk(
        &self,
        context: &Context,
        request: wire::ListSipOutboundTrunkRequest,
    ) -> Outcome<wire::ListSipOutboundTrunkResponse> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let trunks = list::outbound_candidates(&catalog, &request.trunk_ids, &request.numbers);
        let listed = trunks.iter().filter(|trunk| {
            is_after_cursor(request.page.as_ref(), trunk.id.as_str())
                && (trunk.spec.numbers.is_empty()
                    || request.numbers.is_empty()
                    || trunk.spec.numbers.iter().any(|number| {
                        request
                            .numbers
                            .iter()
                            .any(|wanted| wanted == number.as_str())
                    }))
        });
        let items = listed
            .map(|trunk| self.secrets.writer_for(context).outbound_trunk(trunk))
            .collect();
        let message = wire::ListSipOutboundTrunkResponse { items };
        Ok(Answer::at(catalog.revision(), message))
    }

    pub(crate) async fn list_sip_trunk(
        &self,
        context: &Context,
        request: wire::ListSipTrunkRequest,
    ) -> Outcome<wire::ListSipTrunkResponse> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let inbound = catalog
            .inbound_trunks()
            .chain(catalog.lent_inbound_trunks())
            .map(|trunk| legacy_inbound(self.secrets.writer_for(context).inbound_trunk(trunk)));
        let outbound = catalog
            .outbound_trunks()
            .chain(catalog.lent_trunks())
            .map(|trunk| legacy_outbound(self.secrets.writer_for(context).outbound_trunk(trunk)));
        let mut items: Vec<_> = inbound
            .chain(outbound)
            .filter(|trunk| is_after_cursor(request.page.as_ref(), &trunk.sip_trunk_id))
            .collect();
        items.sort_by(|one, other| one.sip_trunk_id.cmp(&other.sip_trunk_id));
        let message = wire::ListSipTrunkResponse { items };
        Ok(Answer::at(catalog.revision(), message))
    }

    pub(crate) async fn delete_sip_trunk(
        &self,
        context: &Context,
        request: wire::DeleteSipTrunkRequest,
    ) -> Outcome<wire::SipTrunkInfo> {
        context.caller.check(Grant::SipAdmin)?;
        let id = required(&request.sip_trunk_id, texts::TRUNK_ID_REQUIRED)?;
        // Deleting a missing trunk succeeds, as in LiveKit.
        let receipt = self
            .commands
            .execute(context, Command::DeleteTrunk(id))
            .await?;
        let message = wire::SipTrunkInfo {
            sip_trunk_id: request.sip_trunk_id,
            ..wire::SipTrunkInfo::default()
        };
        Ok(Answer::at(receipt.revision, message))
    }

    /// `CreateSIPDispatchRule`.
    pub(crate) async fn create_sip_dispatch_rule(
        &self,
        context: &Context,
        request: wire::CreateSipDispatchRuleRequest,
    ) -> Outcome<wire::SipDispatchRuleInfo> {
        context.caller.check(Grant::SipAdmin)?;
        let rule = request
            .dispatch_rule
            .clone()
            .unwrap_or_else(|| flat_rule(request));
        if !rule.sip_dispatch_rule_id.is_empty() {
            return Err(ApiError::invalid(texts::RULE_ID_SET));
        }
        let spec = self.secrets.reader().dispatch_rule(rule)?;
        let receipt = self
            .commands
            .execute(context, Command::CreateDispatchRule(Box::new(spec)))
            .await?;
        let rule = created(&receipt, Event::dispatch_rule).ok_or_else(no_rule)?;
        Ok(Answer::at(
            receipt.revision,
            self.secrets.writer().rule_with_priority(&rule),
        ))
    }

    /// `UpdateSIPDispatchRule`.
    pub(crate) async fn update_sip_dispatch_rule(
        &self,
        context: &Context,
        request: wire::UpdateSipDispatchRuleRequest,
    ) -> Outcome<wire::SipDispatchRuleInfo> {
        use wire::update_sip_dispatch_rule_request::Action;
        context.caller.check(Grant::SipAdmin)?;
        let id = required_rule(&request.sip_dispatch_rule_id, texts::RULE_ID_UNSET)?;
        let command = match request
            .action
            .ok_or_else(|| ApiError::invalid(texts::MISSING_ACTION))?
        {
            Action::Replace(mut rule) => {
                same_id(
                    &rule.sip_dispatch_rule_id,
                    id.as_str(),
                    texts::RULE_ID_DIFFERS,
                )?;
                if let Some(stored) = self.plane.catalog().dispatch_rule(&id) {
                    keep_secrets(&mut rule, stored, self.plane.vault());
                    // LiveKit has no blocklists, so none of its clients means to reject everybody by leaving the callers out.
                    if rule.created_at.is_some() || stored.spec.rejects_listed_callers() {
                        check_rule_lists(&rule, &stored.spec, false)?;
                    }
                }
                // As for trunks: a replace keeps the options that the request does not name.
                let named = DispatchRuleUpdate {
                    numbers: is_any(&rule.numbers).then(ListChange::clearing),
                    regions: named_regions(&rule.regions)?,
                    priority: rule
                        .priority
                        .map(|priority| read_priority("replace.priority", priority))
                        .transpose()?,
                    ..DispatchRuleUpdate::default()
                };
                let spec = Box::new(self.secrets.reader().dispatch_rule(rule)?);
                let replace = Command::ReplaceDispatchRule(id.clone(), spec);
                replacing(replace, named, |named| {
                    Command::UpdateDispatchRule(id.clone(), Box::new(named))
                })
            }
            Action::Update(update) => Command::UpdateDispatchRule(
                id.clone(),
                Box::new(self.secrets.reader().rule_update(update)?),
            ),
        };
        let receipt = self.commands.execute(context, command).await?;
        let rule = self
            .commands
            .updated(
                context,
                &receipt,
                ObjectId::DispatchRule(id),
                Event::dispatch_rule,
            )
            .await?
            .ok_or_else(no_rule)?;
        Ok(Answer::at(
            receipt.revision,
            self.secrets.writer().rule_with_priority(&rule),
        ))
    }

    pub(crate) async fn list_sip_dispatch_rule(
        &self,
        context: &Context,
        request: wire::ListSipDispatchRuleRequest,
    ) -> Outcome<wire::ListSipDispatchRuleResponse> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let rules = list::rule_candidates(&catalog, &request.dispatch_rule_ids, &request.trunk_ids);
        let listed = rules.iter().filter(|rule| {
            let trunks = &rule.spec.scope.trunk_ids;
            // LiveKit's API has no rules for outbound calls.
            rule.direction() == RuleDirection::Inbound
                && is_after_cursor(request.page.as_ref(), rule.id.as_str())
                && ((trunks.is_empty() && !rule.spec.is_target_only())
                    || request.trunk_ids.is_empty()
                    || trunks
                        .iter()
                        .any(|id| matches_ids(&request.trunk_ids, id.as_str())))
        });
        let items = listed
            .map(|rule| self.secrets.writer_for(context).rule_with_priority(rule))
            .collect();
        let message = wire::ListSipDispatchRuleResponse { items };
        Ok(Answer::at(catalog.revision(), message))
    }

    pub(crate) async fn delete_sip_dispatch_rule(
        &self,
        context: &Context,
        request: wire::DeleteSipDispatchRuleRequest,
    ) -> Outcome<wire::SipDispatchRuleInfo> {
        context.caller.check(Grant::SipAdmin)?;
        let id = required_rule(&request.sip_dispatch_rule_id, texts::RULE_ID_REQUIRED)?;
        // Read before the deletion, because the response is the deleted rule.
        let former = self.plane.catalog().dispatch_rule(&id).cloned();
        let receipt = self
            .commands
            .execute(context, Command::DeleteDispatchRule(id))
            .await?;
        let message = match former {
            Some(former) => self.secrets.writer().rule_with_priority(&former),
            // Already deleted: the request is a repeat.
            None => wire::SipDispatchRuleInfo {
                sip_dispatch_rule_id: request.sip_dispatch_rule_id,
                ..wire::SipDispatchRuleInfo::default()
            },
        };
        Ok(Answer::at(receipt.revision, message))
    }
}

/// Fills in the stored secrets of a rule's recording buckets. A client that reads a rule and writes it back has never
/// seen them.
fn keep_secrets(rule: &mut wire::SipDispatchRuleInfo, stored: &DispatchRule, vault: &Vault) {
    let writer = Writer {
        vault,
        shows: ShownSecrets::All,
    };
    url_tokens::restore(rule, &writer.dispatch_rule(stored));
    if let Some(egress) = rule
        .room_config
        .as_mut()
        .and_then(|config| config.egress.as_mut())
        && let Some(stored) = stored.spec.room.config.as_deref()
        && let Some(stored) = writer.room_egress(stored)
        && let Some(filled) = with_stored_secrets(egress, &stored)
    {
        *egress = filled;
    }
}

/// The rule in a request of LiveKit's first API, which has the rule's fields in the request itself.
fn flat_rule(request: wire::CreateSipDispatchRuleRequest) -> wire::SipDispatchRuleInfo {
    wire::SipDispatchRuleInfo {
        rule: request.rule,
        trunk_ids: request.trunk_ids,
        hide_phone_number: request.hide_phone_number,
        name: request.name,
        metadata: request.metadata,
        inbound_numbers: request.inbound_numbers,
        attributes: request.attributes,
        room_preset: request.room_preset,
        room_config: request.room_config,
        ..wire::SipDispatchRuleInfo::default()
    }
}

fn required(id: &str, missing: &'static str) -> Result<TrunkId, ApiError> {
    if id.is_empty() {
        return Err(ApiError::invalid(missing));
    }
    TrunkId::try_new(id).map_err(|_| no_trunk())
}

fn required_rule(id: &str, missing: &'static str) -> Result<DispatchRuleId, ApiError> {
    if id.is_empty() {
        return Err(ApiError::invalid(missing));
    }
    DispatchRuleId::try_new(id).map_err(|_| no_rule())
}

fn same_id(given: &str, id: &str, differs: &'static str) -> Result<(), ApiError> {
    if given.is_empty() || given == id {
        Ok(())
    } else {
        Err(ApiError::invalid(differs))
    }
}

fn no_trunk() -> ApiError {
    ApiError::new(Code::NotFound, texts::TRUNK_NOT_FOUND)
}

fn no_rule() -> ApiError {
    ApiError::new(Code::NotFound, texts::RULE_NOT_FOUND)
}

/// Reads the field `regions` of a replace; `None` if it is empty. LiveKit's clients do not know the field, and must not
/// lift a restriction by writing a rule back.
fn named_regions(names: &[String]) -> Result<Option<ListChange<Region>>, ApiError> {
    let residency = read_residency(names)?;
    Ok(residency.is_restricted().then(|| ListChange {
        set: residency.regions().to_vec(),
        add: Vec::new(),
        remove: Vec::new(),
        clear: false,
    }))
}

/// Adds the options that a replace names, in the same transaction. The other stored options are kept.
fn replacing<U: Default + PartialEq>(
    replace: Command,
    named: U,
    update: impl FnOnce(U) -> Command,
) -> Command {
    if named == U::default() {
        replace
    } else {
        Command::All(vec![replace, update(named)])
    }
}
