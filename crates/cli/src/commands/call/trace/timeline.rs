//! Renders the steps of a call's application: requests with their documents, bots and verbs.

use tandem_model::StepKind;
use tandem_wire::admin::ApplicationStep;

use crate::output::table::plain;
use crate::style::Style;

/// Columns before the kind of a step, for the time.
const TIME_WIDTH: usize = 10;
/// The length of the longest kind, `routing-callback`.
const KIND_WIDTH: usize = 16;
/// Columns before the URL or the verb, and before the lines under them.
const INDENT: usize = TIME_WIDTH + 1 + KIND_WIDTH + 1;

/// One line for the step, one for its error, and up to `max_lines` of its document.
pub(super) fn render(time: &str, step: &ApplicationStep, max_lines: usize) -> String {
    let mut out = format!(
        "{time:>TIME_WIDTH$} {:KIND_WIDTH$} {}\n",
        step.kind,
        summary(step)
    );
    for line in error(step).into_iter().chain(document(step, max_lines)) {
        out += &format!("{:INDENT$}{line}\n", "");
    }
    out
}

fn summary(step: &ApplicationStep) -> String {
    let status = if step.kind == StepKind::BotClose.as_str() {
        "close code"
    } else {
        "status"
    };
    let mut parts = vec![format!("{} {}", step.method, step.url).trim().to_owned()];
    if step.status > 0 {
        parts.push(format!("{status} {}", step.status));
    }
    if step.duration_ms > 0 || !step.method.is_empty() {
        parts.push(format!("{} ms", step.duration_ms));
    }
    if step.line > 0 {
        parts.push(format!("line {}", step.line));
    }
    parts.push(step.element.clone());
    if step.error.is_empty() {
        parts.push(step.detail.clone());
    }
    parts.retain(|part| !part.is_empty());
    plain(&parts)
}

fn error(step: &ApplicationStep) -> Option<String> {
    (!step.error.is_empty()).then(|| Style::Bad.paint(format!("failed: {}", plain(&step.detail))))
}

/// The lines around the mistake, or else the first ones. Their numbers keep a document from forging lines of the trace.
fn document(step: &ApplicationStep, max_lines: usize) -> Vec<String> {
    let count = step.document.lines().count();
    let hidden = count.saturating_sub(max_lines);
    let before = (step.line as usize)
        .saturating_sub(max_lines / 2)
        .min(hidden);
    let mut lines: Vec<_> = step
        .document
        .lines()
        .zip(1_u32..)
        .skip(before)
        .take(max_lines)
        .map(|(line, number)| {
            let mark = if number == step.line { '>' } else { ' ' };
            format!("{mark}{number:>3} │ {}", plain(line))
        })
        .collect();
    if hidden > 0 {
        lines.push(format!(
            "… {max_lines} of {count} lines; --messages prints all"
        ));
    }
    if count == 0 && step.document_bytes > 0 {
        lines.push(Style::Dim.paint(format!("{} bytes, not shown", step.document_bytes)));
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(document: &str, max_lines: usize) -> Vec<String> {
        let step = ApplicationStep {
            kind: "voice-url".to_owned(),
            method: "POST".to_owned(),
            url: "https://example.com/menu".to_owned(),
            status: 200,
            duration_ms: 12,
            error: "invalid".to_owned(),
            detail: "no\nend tag".to_owned(),
            document: document.to_owned(),
            line: 4,
            element: "<Say>".to_owned(),
            ..ApplicationStep::default()
        };
        render("0.015", &step, max_lines)
            .lines()
            .map(|line| line.trim().to_owned())
            .collect()
    }

    #[test]
    fn long_document_is_shown_around_its_mistake() {
        assert_eq!(
            lines("a\nb\nc\nd\ne\nf\ng", 4),
            [
                "0.015 voice-url        POST https://example.com/menu, status 200, 12 ms, line 4, <Say>",
                "failed: no end tag",
                "3 │ c",
                ">  4 │ d",
                "5 │ e",
                "6 │ f",
                "… 4 of 7 lines; --messages prints all",
            ]
        );
    }

    #[test]
    fn document_cannot_forge_lines() {
        assert_eq!(
            lines("a\rb\x1b[2J\nended: ok", usize::MAX)[2..],
            ["1 │ a b [2J", "2 │ ended: ok"]
        );
    }
}
