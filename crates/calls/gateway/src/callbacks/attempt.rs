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
    // A customer must not read the pages of the operator's inner servers through this node.
    let may_read = project.is_default()
        || response.extensions().get::<PublicServer>().is_some()
        || text.contains("<Response");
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn customer_reads_only_twiml_of_inner_servers() {
        let customer = ProjectId::from_random(1);
        for (project, server, body, is_kept) in [
            (customer, None, "<html>", false),
            (customer, None, "<Response><Say>", true),
            (customer, Some(PublicServer), "<html>", true),
            (ProjectId::DEFAULT, None, "<html>", true),
        ] {
            let mut response = Response::new(Bytes::from(body));
            if let Some(server) = server {
                response.extensions_mut().insert(server);
            }
            let mut step = ApplicationStep::new(StepKind::VoiceUrl);
            describe(&response, project, &mut step);
            assert_eq!(
                &*step.document == body,
                is_kept,
                "{project} {server:?} {body}"
            );
        }
    }
}
