//! `<Refer>`, and the SIP results of `<Dial>`.

use super::*;
use crate::{ReferStatuses, SipResponse};

const REFER: &str = "<Refer><Sip>sip:4711@pbx.test</Sip></Refer>";
const WITH_ACTION: &str = r#"<Refer action="http://a.test"><Sip>sip:4711@pbx.test</Sip></Refer>"#;
const SORRY: &str = "<Say>Sorry</Say>";

impl Call {
    /// The peer has accepted the REFER, and has sent this status by NOTIFY.
    fn notify(&mut self, notify: Option<u16>, outcome: Option<ReferOutcome>) -> String {
        let statuses = ReferStatuses {
            refer: Some(202),
            notify,
        };
        self.script.handle_refer(statuses, outcome, self.now);
        self.actions()
    }
}

#[test]
fn refer_waits_for_the_answer() {
    let mut call = Call::new(&[REFER]);

    assert_eq!(call.actions(), "answer");
    call.script.handle_active();
    assert_eq!(call.actions(), "attend:true refer");
}

#[test]
fn no_verb_runs_after_a_successful_refer() {
    let mut call = Call::answered(&[WITH_ACTION, SORRY]);

    assert_eq!(call.notify(Some(180), None), "");
    assert_eq!(
        call.notify(Some(200), Some(ReferOutcome::Answered)),
        "notify:in-progress"
    );
    assert_eq!(call.take_over(), "");
    assert_eq!(call.wait(3), "end:480:bot-finished");
}

#[test]
fn failed_refer_leads_to_its_action_the_next_verb_or_the_fallback() {
    for (verbs, expected) in [
        (&[WITH_ACTION, SORRY][..], "notice:refer-failed fetch:busy"),
        (&[REFER, SORRY], "notice:refer-failed say:Sorry"),
        (
            &[REFER],
            "notice:refer-failed attend:false fail:refer-failed",
        ),
    ] {
        let mut call = Call::answered(verbs);
        assert_eq!(call.notify(Some(486), Some(ReferOutcome::Busy)), expected);
    }
}

#[test]
fn hangup_cancels_a_refer_only_while_the_target_rings() {
    for (notify, expected) in [
        (None, "in-progress"),
        (Some(100), "in-progress"),
        (Some(183), "canceled"),
    ] {
        let mut call = Call::answered(&[WITH_ACTION]);
        call.notify(notify, None);
        let actions = call.script.finish();
        assert!(
            matches!(&actions[..], [Action::Notify(_, trigger)] if short(trigger) == expected),
            "{actions:?}"
        );
    }
}

#[test]
fn accepted_refer_is_not_sent_again_after_a_take_over() {
    let mut call = Call::answered(&[WITH_ACTION]);

    assert_eq!(call.take_over(), "attend:true refer");
    call.notify(Some(180), None);
    assert_eq!(call.take_over(), "attend:true follow-refer");
}

#[test]
fn hangup_during_a_take_over_reports_only_a_running_refer() {
    let finish_resumed = |call: &Call| Script::resumed(call.script.save(call.now)).finish();
    let mut call = Call::answered(&[START, WITH_ACTION]);
    call.notify(Some(100), None);

    let actions = finish_resumed(&call);
    assert!(
        matches!(&actions[..], [Action::Notify(_, trigger)] if short(trigger) == "in-progress"),
        "{actions:?}"
    );
    assert!(finish_resumed(&Call::answered(&[SORRY, WITH_ACTION])).is_empty());
}

#[test]
fn call_that_a_refer_has_moved_stays() {
    let mut call = Call::answered(&[WITH_ACTION, SORRY]);

    call.script.handle_move();
    assert_eq!(
        call.notify(Some(200), Some(ReferOutcome::Answered)),
        "attend:false notify:in-progress"
    );
    assert_eq!(call.wait(60), "");
}

#[test]
fn response_of_a_callee_outlasts_a_take_over() {
    let response = SipResponse {
        sip_call_id: "a%41@<b>".into(),
        status: Some(200),
        custom_fields: "X-A:\u{1}\u{ffff}\nX-B: \n".into(),
    };
    let mut call = Call::answered(&[r#"<Dial action="http://a.test">+4930</Dial>"#]);
    call.script.handle_dial_response(response.clone());
    call.answer_dial();
    call.take_over();

    let is_report = |action: &Action| matches!(action, Action::Notify(_, Trigger::Dial(.., Some(saved))) if **saved == response);
    assert!(call.script.finish().iter().any(is_report));
}
