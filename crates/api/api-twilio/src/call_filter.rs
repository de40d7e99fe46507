//! The filters of the list of calls.

use tandem_api_base::ApiError;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_calls::{CallView, ExtraFilters};
use tandem_model::normalize;
use tandem_wire::admin::ListCallsRequest;

use crate::form::Form;
use crate::time_filter::TimeFilter;
use crate::to_wire::status;

const STATUSES: [&str; 8] = [
    "queued",
    "ringing",
    "in-progress",
    "completed",
    "busy",
    "no-answer",
    "canceled",
    "failed",
];

/// Selects the calls that pass all of its filters.
pub(crate) struct CallFilter {
    /// Whole numbers, normalised.
    from: Option<String>,
    to: Option<String>,
    status: Option<&'static str>,
    start: TimeFilter,
    end: TimeFilter,
}

impl CallFilter {
    pub(crate) fn take(form: &mut Form) -> Result<Self, ApiError> {
        let number = |text: String| normalize(&text).into_owned();
        let known = |text: &str| STATUSES.into_iter().find(|status| *status == text);
        Ok(Self {
            from: form.take("From").map(number),
            to: form.take("To").map(number),
            status: form.take_with(
                "Status",
                known,
                &format!("write one of {}", STATUSES.join(", ")),
            )?,
            start: TimeFilter::take(form, "StartTime")?,
            end: TimeFilter::take(form, "EndTime")?,
        })
    }

    fn which(&self) -> &'static str {
        match self.status {
            None => "all",
            Some("queued" | "ringing") => "ringing",
            Some("in-progress") => "active",
            Some(_) => "ended",
        }
    }

    pub(crate) fn to_extra(&self) -> ExtraFilters {
        let end_status = self.status.filter(|_| self.which() == "ended");
        ExtraFilters {
            end_status: end_status.unwrap_or_default().to_owned(),
            has_whole_numbers: true,
            ..ExtraFilters::default()
        }
    }

    /// With [`Self::to_extra`], the filter that the databases apply. It is wider only by the calls that were live at a
    /// bound of a period.
    pub(crate) fn to_request(&self) -> ListCallsRequest {
        ListCallsRequest {
            which: self.which().to_owned(),
            from: self.from.clone().unwrap_or_default(),
            to: self.to.clone().unwrap_or_default(),
            since: self.start.since.max(self.end.since).map(timestamp),
            until: self
                .start
                .before
                .into_iter()
                .chain(self.end.before)
                .min()
                .map(timestamp),
            ..ListCallsRequest::default()
        }
    }

    pub(crate) fn passes(&self, call: &CallView) -> bool {
        let is = |wanted: &Option<String>, number| {
            wanted
                .as_ref()
                .is_none_or(|wanted| *wanted == normalize(number))
        };
        let times = call.times();
        // `start_time` is the time of the answer. A list of one day must also have that day's unanswered calls.
        let start = times.answered.unwrap_or(times.started);
        is(&self.from, &call.from)
            && is(&self.to, &call.to)
            && self.status.is_none_or(|wanted| wanted == status(call))
            && self.start.passes(Some(start))
            && self.end.passes(times.ended)
    }
}
