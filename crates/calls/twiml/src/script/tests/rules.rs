//! The verbs by which a call leaves its dispatch rule.

use tandem_model::{Attributes, MenuPolicy};

use super::*;
use crate::{rename_rule, write_saved};

/// An answered call that hears a menu with the key 1.
fn in_menu(otherwise: &str) -> Call {
    let attributes: Attributes = [
        ("prompt", "Menu"),
        ("key.1", "agent:a"),
        ("otherwise", otherwise),
    ]
    .into_iter()
    .map(|(key, value)| (format!("tandem.menu.{key}").into(), value.into()))
    .collect();
    let menu = MenuPolicy::from_attributes(&attributes)
        .expect("valid")
        .expect("set");
    let mut call = Call::new(&[]);
    call.script
        .change(ScriptChange::Replace((&menu).into()))
        .expect("never refused");
    call.script.handle_active();
    assert_eq!(call.actions(), "attend:true say:Menu");
    call
}

#[test]
fn menu_asks_three_times_without_a_target_for_mistakes() {
    let mut call = in_menu("");
    assert_eq!(call.press("2"), "hush say:Menu");
    call.end_prompt();
    assert_eq!(call.wait(5), "say:Menu");
    assert_eq!(call.press("#"), "hush attend:false leave-menu:-");

    assert_eq!(
        in_menu("rule:a").press("2"),
        "hush attend:false leave-menu:-"
    );
}

#[test]
fn menu_takes_its_key_after_a_take_over() {
    let mut call = in_menu("");
    let saved = parse_saved(&write_saved(&call.script.save(call.now))).expect("readable");
    call.script = Script::resumed(saved);
    call.script.handle_active();

    assert_eq!(call.actions(), "attend:true say:Menu");
    assert_eq!(call.press("1"), "hush attend:false leave-menu:1");
    assert_eq!(call.wait(60), "", "the script does not hang up");
}

#[test]
fn redirect_to_a_rule_neither_answers_nor_hangs_up() {
    let mut call = Call::new(&[
        r#"<Redirect method="POST"> rule:R&amp;D </Redirect>"#,
        "<Hangup/>",
    ]);
    let saved = call.script.save(call.now);
    assert_eq!(parse_saved(&write_saved(&saved)), Some(saved));
    assert_eq!(call.actions(), "rule:R&D");
    assert_eq!(call.timeline, ["<Redirect>", "<Hangup>:unreached"]);
}

#[test]
fn only_whole_names_in_redirects_are_renamed() {
    let text = "<Say>rule:a</Say><Redirect>rule:aa</Redirect><Redirect>\n rule:a\n</Redirect>";
    assert_eq!(
        rename_rule(text, "a", "R&D"),
        "<Say>rule:a</Say><Redirect>rule:aa</Redirect><Redirect>\n rule:R&#38;D</Redirect>"
    );
}
