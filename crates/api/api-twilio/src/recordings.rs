//! Starts the recordings of calls, and serves those of LiveKit's `Egress` service in Twilio's form.

use std::sync::Arc;
use std::time::Duration;

use serde::Serialize;
use serde_json::Value;
use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::forward::other_nodes::is_unknown_call;
use tandem_api_base::{ApiError, Code};
use tandem_api_calls::call_to_wire::unknown;
use tandem_api_calls::{CallFinder, CallRecordings, EgressService};
use tandem_model::{CallId, Timestamp};
use tandem_recorder::RecordingId;
use tandem_twiml::{RecordingSource, ScriptChange, rfc2822};
use tandem_wire::livekit::{
    DeleteEgressRequest, EgressInfo, EgressStatus, ListEgressRequest, PauseEgressRequest,
    StopEgressRequest, TokenPagination,
};

use crate::calls::Calls;
use crate::form::{Form, wrong};
use crate::from_wire;
use crate::page::{Paging, SHORT_PAGE};
use crate::path::PATH_PREFIX;
use crate::time_filter::TimeFilter;
use crate::to_wire::call_sid;

/// The most recordings that one request reads to fill its page.
const MAX_SCANNED: usize = 50_000;
const NANOS_PER_MILLI: u64 = 1_000_000;

/// The handlers of `Recordings`.
pub(crate) struct Recordings {
    calls: Arc<Calls>,
    finder: CallFinder,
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
    pub(crate) fn new(calls: Arc<Calls>, finder: CallFinder, egress: EgressService) -> Self {
        Self {
            calls,
            finder,
            egress,
        }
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

    /// Changes the recording that runs beside the verbs of a live call of this node.
    pub(crate) async fn update_current(
        &self,
        context: &Context,
        call: &str,
        form: &mut Form,
    ) -> Result<RecordingResource, ApiError> {
        let id = self.current(context, call, None).await?;
        self.update(context, id, form).await
    }

    pub(crate) async fn update_of_call(
        &self,
        context: &Context,
        call: &str,
        sid: &str,
        form: &mut Form,
    ) -> Result<RecordingResource, ApiError> {
        let info = self.find_of_call(context, call, sid).await?;
        self.update(context, info.egress_id, form).await
    }

    /// Pauses, resumes or stops a recording.
    async fn update(
        &self,
        context: &Context,
        egress_id: String,
        form: &mut Form,
    ) -> Result<RecordingResource, ApiError> {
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

    /// The recordings of all calls, or of `CallSid`, the latest first.
    pub(crate) async fn list(
        &self,
        context: &Context,
        paging: &Paging,
        form: &mut Form,
    ) -> Result<Value, ApiError> {
        context.caller.check(Grant::RoomRecord)?;
        // A deleted recording leaves nothing behind, so both values give the same list.
        form.take_flag("IncludeSoftDeleted")?;
        let created = TimeFilter::take(form, "DateCreated")?;
        if let Some(call) = form.take("CallSid") {
            let ids = self.ids_of_call(context, &call).await?.unwrap_or_default();
            let found = self.read_each(context, &ids, created, paging).await?;
            return Ok(self.page(context, found, paging));
        }
        let (found, stop) = self.scan(context, created, paging).await?;
        let Some(stop) = stop else {
            return Ok(self.page(context, found, paging));
        };
        form.add_warning(SHORT_PAGE.to_owned());
        let page = found.iter().skip(paging.skipped());
        let page = Vec::from_iter(page.map(|info| self.resource(info, context)));
        Ok(paging.to_json("recordings", &page, Some(&stop.token)))
    }

    pub(crate) async fn list_of_call(
        &self,
        context: &Context,
        call: &str,
        paging: &Paging,
        form: &mut Form,
    ) -> Result<Value, ApiError> {
        context.caller.check(Grant::RoomRecord)?;
        let created = TimeFilter::take(form, "DateCreated")?;
        let ids = self.ids_of_call(context, call).await?.ok_or_else(unknown)?;
        let found = self.read_each(context, &ids, created, paging).await?;
        Ok(self.page(context, found, paging))
    }

    fn page(&self, context: &Context, found: Vec<EgressInfo>, paging: &Paging) -> Value {
        paging.cut(
            "recordings",
            found.into_iter(),
            |info| info.egress_id.clone(),
            |info| self.resource(info, context),
        )
    }

    /// Reads the recordings of all calls until it knows whether another page follows. Also returns the position at which
    /// it has stopped short of that.
    async fn scan(
        &self,
        context: &Context,
        created: TimeFilter,
        paging: &Paging,
    ) -> Result<(Vec<EgressInfo>, Option<TokenPagination>), ApiError> {
        // Ids sort by the millisecond of their start, so the search can begin at the end of the period.
        let too_late = created
            .before
            .map(|before| RecordingId::first_at(before.unix_nanos + NANOS_PER_MILLI));
        let first = paging
            .position(RecordingId::parse)?
            .into_iter()
            .chain(too_late)
            .min();
        let mut page_token = first.map(|id| TokenPagination { token: id.into() });
        let mut found = Vec::new();
        let mut scanned = 0;
        while scanned < MAX_SCANNED {
            let request = ListEgressRequest {
                page_token,
                ..ListEgressRequest::default()
            };
            let batch = self.egress.list_egress(context, request).await?.message;
            let is_past_period = batch
                .items
                .last()
                .is_some_and(|info| Some(started(info)) < created.since);
            let passes = |info: &EgressInfo| {
                !info.sip_call_id.is_empty() && created.passes(Some(started(info)))
            };
            scanned += batch.items.len();
            found.extend(batch.items.into_iter().filter(passes));
            page_token = batch.next_page_token;
            if page_token.is_none() || is_past_period || found.len() > paging.wanted() {
                return Ok((found, None));
            }
        }
        if found.len() < paging.skipped() {
            return Err(ApiError::invalid(format!(
                "the first {MAX_SCANNED} recordings do not reach this Page: follow next_page_uri from the first page"
            )));
        }
        Ok((found, page_token))
    }

    /// Like [`Self::scan`], for the recordings with these ids, of which the oldest comes first.
    async fn read_each(
        &self,
        context: &Context,
        ids: &[String],
        created: TimeFilter,
        paging: &Paging,
    ) -> Result<Vec<EgressInfo>, ApiError> {
        let before = paging.position(RecordingId::parse)?.map(String::from);
        let mut found = Vec::new();
        for id in ids
            .iter()
            .rev()
            .filter(|id| before.as_ref().is_none_or(|before| *id < before))
        {
            let info = match self.egress.get_egress(context, id).await {
                // It was deleted during this request.
                Err(error) if error.code == Code::NotFound => continue,
                info => info?,
            };
            found.extend(created.passes(Some(started(&info))).then_some(info));
            if found.len() > paging.wanted() {
                break;
            }
        }
        Ok(found)
    }

    /// `None` if there is no trace of the call. Its recordings may outlive its record.
    async fn ids_of_call(
        &self,
        context: &Context,
        sid: &str,
    ) -> Result<Option<Vec<String>>, ApiError> {
        let Ok(id) = CallId::try_new(sid) else {
            return Ok(None);
        };
        let record = match self.finder.find(context, sid).await {
            Err(error) if is_unknown_call(&error) => None,
            found => Some(found?),
        };
        let ids = CallRecordings::new(self.egress.clone(), context.project())
            .ids_of_call(context, &id, record.as_ref())
            .await;
        Ok((record.is_some() || !ids.is_empty()).then_some(ids))
    }

    /// The call in a path narrows a request as a filter does, so the recording of another call is not found.
    async fn find_of_call(
        &self,
        context: &Context,
        call: &str,
        sid: &str,
    ) -> Result<EgressInfo, ApiError> {
        let info = self.egress.get_egress(context, sid).await?;
        let is_own = CallId::try_new(call).is_ok_and(|id| id.as_str() == info.sip_call_id);
        // The recording of a conference also has the calls that did not start it.
        if is_own
            || self
                .ids_of_call(context, call)
                .await?
                .is_some_and(|ids| ids.contains(&info.egress_id))
        {
            return Ok(info);
        }
        Err(ApiError::new(
            Code::NotFound,
            "this recording is not of this call: list the recordings of the call",
        ))
    }

    pub(crate) async fn fetch_of_call(
        &self,
        context: &Context,
        call: &str,
        sid: &str,
    ) -> Result<RecordingResource, ApiError> {
        Ok(self.resource(&self.find_of_call(context, call, sid).await?, context))
    }

    pub(crate) async fn delete_of_call(
        &self,
        context: &Context,
        call: &str,
        sid: &str,
    ) -> Result<(), ApiError> {
        self.find_of_call(context, call, sid).await?;
        self.delete(context, sid).await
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
        let started = rfc2822(started(info));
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

fn started(info: &EgressInfo) -> Timestamp {
    Timestamp {
        unix_nanos: info.started_at.cast_unsigned(),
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
