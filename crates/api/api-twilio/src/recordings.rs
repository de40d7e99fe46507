//! Starts the recordings of calls, and serves those of LiveKit's `Egress` service in Twilio's form.

use std::sync::Arc;
use std::time::Duration;

use serde::Serialize;
use serde_json::{Value, json};
use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::{ApiError, Code};
use tandem_api_calls::{CallRecordings, EgressService};
use tandem_model::Timestamp;
use tandem_recorder::RecordingId;
use tandem_twiml::{RecordingSource, ScriptChange, rfc2822};
use tandem_wire::livekit::{
    DeleteEgressRequest, EgressInfo, EgressStatus, ListEgressRequest, PauseEgressRequest,
    StopEgressRequest,
};

use crate::calls::Calls;
use crate::endpoint::PATH_PREFIX;
use crate::form::{Form, wrong};
use crate::from_wire;
use crate::to_wire::call_sid;

/// Stands for the recording that runs beside a call's verbs.
const CURRENT: &str = "Twilio.CURRENT";

/// The handlers of `Recordings`.
pub(crate) struct Recordings {
    calls: Arc<Calls>,
    egress: EgressService,
}

/// Twilio's recording resource.
#[derive(Serialize)]
pub(crate) struct RecordingResource {
    sid: String,
    account_sid: String,
    call_sid: String,
    status: &'static str,
    /// Whole seconds as a text; `-1` while the recording runs.
    duration: String,
    date_created: String,
    start_time: String,
    /// These two are only known to the request that starts the recording.
    channels: Option<u8>,
    source: Option<&'static str>,
    api_version: &'static str,
    uri: String,
    media_url: String,
}

impl Recordings {
    pub(crate) fn new(calls: Arc<Calls>, egress: EgressService) -> Self {
        Self { calls, egress }
    }

    /// Records a live call of this node from now on.
    pub(crate) async fn start(
        &self,
        context: &Context,
        call: &str,
        form: &mut Form,
    ) -> Result<RecordingResource, ApiError> {
        context.caller.check(Grant::RoomRecord)?;
        let spec = from_wire::recording(form, RecordingSource::StartApi)?;
        let channels = Some(1 + u8::from(spec.is_dual));
        let source = Some(spec.source.as_str());
        let id = self
            .current(context, call, Some(ScriptChange::StartRecording(spec)))
            .await?;
        self.egress.add_requester(&id, context.caller.key());
        Ok(RecordingResource {
            channels,
            source,
            ..self.fetch(context, &id).await?
        })
    }

    /// Pauses, resumes or stops a recording.
    pub(crate) async fn update(
        &self,
        context: &Context,
        call: &str,
        sid: &str,
        form: &mut Form,
    ) -> Result<RecordingResource, ApiError> {
        let egress_id = match sid {
            CURRENT => self.current(context, call, None).await?,
            sid => sid.to_owned(),
        };
        let status = form.take("Status").unwrap_or_default();
        let changed = match &*status {
            "stopped" => {
                self.egress
                    .stop_egress(context, StopEgressRequest { egress_id })
                    .await
            }
            "paused" | "in-progress" => {
                let resume = status == "in-progress";
                self.egress
                    .pause_egress(context, PauseEgressRequest { egress_id, resume })
                    .await
            }
            other => {
                return Err(wrong(
                    "Status",
                    other,
                    "write stopped, paused or in-progress",
                ));
            }
        };
        Ok(self.resource(&changed?.message, context))
    }

    /// The recordings of one call, or the latest of all calls.
    pub(crate) async fn list(
        &self,
        context: &Context,
        call: Option<&str>,
        form: &mut Form,
    ) -> Result<Value, ApiError> {
        context.caller.check(Grant::RoomRecord)?;
        // Every list has one page.
        form.take("PageSize");
        let mut found = Vec::new();
        if let Some(call) = call.map(str::to_owned).or(form.take("CallSid")) {
            let record = self.calls.record(context, &call)?;
            for id in CallRecordings::new(self.egress.clone(), context.project())
                .ids(&record)
                .await
                .iter()
                .rev()
            {
                found.push(self.egress.get_egress(context, id).await?);
            }
        } else {
            found = self
                .egress
                .list_egress(context, ListEgressRequest::default())
                .await?
                .message
                .items;
            found.retain(|info| !info.sip_call_id.is_empty());
        }
        let recordings = Vec::from_iter(found.iter().map(|info| self.resource(info, context)));
        Ok(json!({"recordings": recordings, "next_page_uri": null, "page": 0}))
    }

    pub(crate) async fn fetch(
        &self,
        context: &Context,
        sid: &str,
    ) -> Result<RecordingResource, ApiError> {
        Ok(self.resource(&self.egress.get_egress(context, sid).await?, context))
    }

    pub(crate) async fn delete(&self, context: &Context, sid: &str) -> Result<(), ApiError> {
        let request = DeleteEgressRequest {
            egress_id: sid.to_owned(),
        };
        self.egress.delete_egress(context, request).await.map(drop)
    }

    /// The id of the recording that runs beside the call's verbs after this change.
    async fn current(
        &self,
        context: &Context,
        call: &str,
        change: Option<ScriptChange>,
    ) -> Result<String, ApiError> {
        let state = self.calls.change_script(context, call, change).await?;
        let text = "the call has no such recording: start one, or name the sid of one that a verb has started";
        state
            .recording
            .ok_or_else(|| ApiError::new(Code::FailedPrecondition, text))
    }

    fn resource(&self, info: &EgressInfo, context: &Context) -> RecordingResource {
        let sid = RecordingId::parse(&info.egress_id)
            .map(RecordingId::to_sid)
            .unwrap_or_default();
        let account = context.caller.key();
        let path = format!("{PATH_PREFIX}Accounts/{account}/Recordings/{sid}");
        let started = rfc2822(Timestamp {
            unix_nanos: info.started_at.cast_unsigned(),
        });
        let length = u64::try_from(info.ended_at - info.started_at).map(Duration::from_nanos);
        RecordingResource {
            sid,
            account_sid: account.to_owned(),
            call_sid: call_sid(&info.sip_call_id),
            status: status(info),
            duration: length
                .map_or(-1.0, |length| length.as_secs_f64().round())
                .to_string(),
            date_created: started.clone(),
            start_time: started,
            channels: None,
            source: None,
            api_version: PATH_PREFIX.trim_matches('/'),
            uri: format!("{path}.json"),
            media_url: format!("{}{path}", self.egress.base_url()),
        }
    }
}

fn status(info: &EgressInfo) -> &'static str {
    if info.status() == EgressStatus::EgressFailed {
        "absent"
    } else if info.ended_at > 0 {
        "completed"
    } else if info.paused {
        "paused"
    } else {
        "in-progress"
    }
}
