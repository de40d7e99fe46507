//! `ExplainInvite`: shows the Request-URI, From, To and related header fields that an outbound trunk would send for a
//! call, without sending anything.

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::{Answer, ApiError, Code, Outcome};
use tandem_api_calls::{DryRun, GATEWAY_HOST};
use tandem_dispatch::parties::{OutboundCall, Parties};
use tandem_model::{
    CallOrigin, DtmfMethod, Forwarded, ForwardingReason, OutboundTrunkSpec, PhoneNumber, TrunkId,
    international_prefix,
};
use tandem_outbound::plan::first_attempt;
use tandem_wire::admin as wire;

use super::ExplainService;

impl ExplainService {
    pub(crate) async fn explain_invite(
        &self,
        context: &Context,
        mut request: wire::ExplainInviteRequest,
    ) -> Outcome<wire::ExplainInviteResponse> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        self.replace_route_set(context, &mut request)?;
        let id = TrunkId::try_new(request.trunk_id.as_str()).ok();
        let Some(trunk) = id.and_then(|id| catalog.outbound_trunk(&id)) else {
            let id = &request.trunk_id;
            let text = format!("trunk_id is {id:?}: write the id of an outbound trunk");
            return Err(ApiError::new(Code::NotFound, text).with("field", "trunk_id"));
        };
        let parties = parties(&request, &trunk.spec)?;
        Ok(Answer::at(
            catalog.revision(),
            response(parties, &trunk.spec),
        ))
    }

    /// Turns a request for a route set into one for the first trunk of its plan. Any other request stays as it is.
    fn replace_route_set(
        &self,
        context: &Context,
        request: &mut wire::ExplainInviteRequest,
    ) -> Result<(), ApiError> {
        let id = TrunkId::try_new(request.trunk_id.as_str()).ok();
        let Some(id) = id.filter(|id| self.plane.catalog().route_set(id).is_some()) else {
            return Ok(());
        };
        let run = DryRun {
            trunk: Some(id),
            to: &request.to,
            from: &request.from,
            ..DryRun::default()
        };
        let plan = self.calls.plan(context, run)?;
        if let Some(dial) = first_attempt(&plan).map(|attempt| &attempt.request.dial) {
            request.trunk_id = dial.trunk_id.iter().map(TrunkId::as_str).collect();
            dial.number.as_str().clone_into(&mut request.to);
        }
        Ok(())
    }
}

fn parties(
    request: &wire::ExplainInviteRequest,
    trunk: &OutboundTrunkSpec,
) -> Result<Parties, ApiError> {
    let called = number("to", &request.to, trunk)?;
    let calling = match trunk.numbers.first() {
        Some(first) if request.from.is_empty() => first.clone(),
        Some(_) | None => number("from", &request.from, trunk)?,
    };
    let forwarded = match request.forwarded_from.as_str() {
        "" => None,
        caller => Some(Forwarded {
            caller: Some(number("forwarded_from", caller, trunk)?),
            called: calling.clone(),
            reason: ForwardingReason::NoAnswer,
        }),
    };
    let origin = CallOrigin {
        is_withheld: request.is_withheld,
        forwarded,
        ..CallOrigin::default()
    };
    let call = OutboundCall {
        called: &called,
        calling: &calling,
        display_name: None,
        to_user: None,
        origin: &origin,
        is_emergency: false,
        home: trunk.home_country(),
        gateway_host: GATEWAY_HOST,
    };
    Ok(Parties::of(call, trunk))
}

fn number(
    field: &'static str,
    text: &str,
    trunk: &OutboundTrunkSpec,
) -> Result<PhoneNumber, ApiError> {
    let refused = |fault| ApiError::invalid(format!("{field}: {fault}")).with("field", field);
    let number = PhoneNumber::read(text).map_err(refused)?;
    Ok(number.without_prefix(international_prefix(trunk.options.as_deref())))
}

fn response(parties: Parties, trunk: &OutboundTrunkSpec) -> wire::ExplainInviteResponse {
    let addresses = [("From", parties.from), ("To", parties.to)];
    let fields = addresses
        .into_iter()
        .chain(parties.fields)
        .map(|(name, value)| wire::InviteField {
            name: name.to_owned(),
            value,
        });
    let method = trunk.profile().dtmf_method.unwrap_or_default();
    wire::ExplainInviteResponse {
        request_uri: parties.request_uri,
        next_hop: trunk.outbound_proxy().unwrap_or(&trunk.address).to_owned(),
        fields: fields.collect(),
        dtmf_method: DtmfMethod::name_of(Some(method)).to_owned(),
    }
}
