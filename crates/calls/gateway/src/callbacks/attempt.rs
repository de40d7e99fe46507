//! The outcome of one request in Twilio's form, and its step in the call's timeline.

use bytes::Bytes;
use http::{Response, StatusCode};
use tandem_http_client::PublicServer;
use tandem_model::{ApplicationStep, CallbackUrl, Digits, ProjectId, StepError, StepKind};

use super::CallbackError;
use crate::timeline::PendingStep;

/// A response of an application.
pub(crate) struct Page {
    /// The URL that has responded, after all redirections.
    pub(crate) url: CallbackUrl,
    pub(crate) response: Response<Bytes>,
}

/// A request that has ended. The requester gets its outcome only by recording it.
#[must_use]
pub(crate) struct Attempt {
    pub(super) page: Result<Page, CallbackError>,
    pub(super) step: PendingStep,
    pub(super) project: ProjectId,
}

impl Attempt {
    pub(super) fn status(&self) -> Result<StatusCode, &CallbackError> {
        self.page.as_ref().map(|page| page.response.status())
    }

    /// Records the request. `read` gets the outcome, and can add to the step what the document has shown.
    pub(crate) fn finish<T>(
        self,
        read: impl FnOnce(Result<Page, CallbackError>, &mut ApplicationStep) -> T,
    ) -> T {
        let Self {
            page,
            step,
            project,
        } = self;
        step.finish(|step| {
            match &page {
                Ok(page) => describe(&page.response, project, step),
                Err(error) => step.fail(error.step_error(), error),
            }
            read(page, step)
        })
    }
}

fn describe(response: &Response<Bytes>, project: ProjectId, step: &mut ApplicationStep) {
    let status = response.status();
    step.status = Some(status.as_u16());
    if !status.is_success() {
        step.fail(
            StepError::Status,
            format_args!("the server has responded with {status}"),
        );
    }
    step.document_bytes = response.body().len().try_into().unwrap_or(u32::MAX);
    let text = String::from_utf8_lossy(response.body());
    // Nobody may read the pages of inner servers through this node. The operator needs their errors to debug an application.
    let may_read = (project.is_default() && !status.is_success())
        || response.extensions().get::<PublicServer>().is_some()
        || begins_like_twiml(&text);
    let is_binary = text.contains('\0');
    if !may_read || is_binary {
        return;
    }
    if step.kind != StepKind::StatusCallback {
        step.document = text.into();
    } else if !status.is_success() {
        // A status callback does not know whether the caller has entered a secret.
        step.document = Digits::Masked.mask(&text).into();
    }
}

/// Whether the text begins with the element `Response`, after any declaration and comments. A search in the whole text would
/// also accept pages that echo their URL.
fn begins_like_twiml(text: &str) -> bool {
    text.trim_start_matches('\u{feff}')
        .trim_start()
        .strip_prefix('<')
        .and_then(|tags| tags.split('<').find(|tag| !tag.starts_with(['?', '!'])))
        .and_then(|root| root.strip_prefix("Response"))
        .is_some_and(|rest| !rest.starts_with(char::is_alphanumeric))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_of_inner_servers_are_withheld() {
        let (operator, customer) = (ProjectId::DEFAULT, ProjectId::from_random(1));
        let (ok, failed) = (StatusCode::OK, StatusCode::INTERNAL_SERVER_ERROR);
        for (project, server, status, body, is_kept) in [
            (customer, None, ok, "<html>", false),
            (customer, None, failed, "<html>", false),
            (customer, None, ok, "<Response><Say>", true),
            (customer, None, ok, "\n<?xml?><!-- a --><Response/>", true),
            (customer, Some(PublicServer), ok, "<html>", true),
            (operator, None, ok, "<html>", false),
            (operator, None, ok, "<html><Response>", false),
            (operator, None, ok, "query: <Response>", false),
            (operator, None, ok, "<ResponseMetadata>", false),
            (operator, None, failed, "<html>", true),
        ] {
            let mut response = Response::new(Bytes::from(body));
            *response.status_mut() = status;
            if let Some(server) = server {
                response.extensions_mut().insert(server);
            }
            let mut step = ApplicationStep::new(StepKind::VoiceUrl);
            describe(&response, project, &mut step);
            assert_eq!(
                &*step.document == body,
                is_kept,
                "{project} {server:?} {status} {body}"
            );
        }
    }
}
