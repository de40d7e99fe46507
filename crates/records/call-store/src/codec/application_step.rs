//! The stored form of a step of an application, in traces and in records.

use std::time::Duration;

use tandem_model::{ApplicationStep, HttpMethod, ReasonCode, StepError};
use tandem_wire::internal as wire;

use super::{status, text};

pub(super) fn encode(step: &ApplicationStep) -> wire::StoredApplicationStep {
    wire::StoredApplicationStep {
        kind: step.kind.as_str().to_owned(),
        method: text(step.method.map(HttpMethod::as_str)),
        url: step.url.to_string(),
        status: step.status.unwrap_or(0).into(),
        duration_ms: step.duration.as_millis().try_into().unwrap_or(u32::MAX),
        error: text(step.error.map(StepError::as_str)),
        detail: step.detail.to_string(),
        document: step.document.to_string(),
        document_bytes: step.document_bytes,
        line: step.line.unwrap_or(0),
        element: step.element.to_string(),
        reason: text(step.reason.map(ReasonCode::code)),
    }
}

pub(super) fn decode(stored: &wire::StoredApplicationStep) -> Option<ApplicationStep> {
    Some(ApplicationStep {
        kind: stored.kind.parse().ok()?,
        method: HttpMethod::parse(&stored.method).ok(),
        url: stored.url.as_str().into(),
        status: status(stored.status),
        duration: Duration::from_millis(stored.duration_ms.into()),
        error: stored.error.parse().ok(),
        detail: stored.detail.as_str().into(),
        document: stored.document.as_str().into(),
        document_bytes: stored.document_bytes,
        line: Some(stored.line).filter(|line| *line != 0),
        element: stored.element.as_str().into(),
        reason: ReasonCode::of_code(&stored.reason),
    })
}
