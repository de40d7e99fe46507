//! Finds SSML in a text that need not be XML, such as one clause of a language model's reply.

use std::sync::LazyLock;

use regex_lite::Regex;

use crate::SsmlBuilder;

/// The most tags that take effect. Each may cost a request to a speech server.
const MAX_TAGS: usize = 400;

static TAG: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"<(/?)([a-z][\w:-]*)((?:\s+[\w:-]+\s*=[^<>]*?)?)\s*(/?)>")
        .expect("the pattern is valid")
});
static ATTRIBUTE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"([\w-]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S+))"#).expect("the pattern is valid")
});

/// Passes `markup` to `builder`, and returns whether all its tags are honoured.
pub(crate) fn read(markup: &str, builder: &mut SsmlBuilder) -> bool {
    let mut is_honoured = true;
    let mut position = 0;
    for (index, tag) in TAG.captures_iter(markup).enumerate() {
        let whole = tag.get(0).expect("group 0 is the match");
        builder.text(&unescaped(&markup[position..whole.start()]));
        position = whole.end();

        let (_, [closing, name, attributes, self_closing]) = tag.extract();
        // Language models often write `<break>` without its slash, so it ends at once.
        let is_break = name == "break";
        if index >= MAX_TAGS {
            is_honoured = false;
        } else if closing.is_empty() {
            is_honoured &= builder.open(name) && set_all(attributes, builder);
            if is_break || !self_closing.is_empty() {
                builder.close();
            }
        } else if !is_break {
            builder.close();
        }
    }
    builder.text(&unescaped(&markup[position..]));
    is_honoured
}

fn set_all(attributes: &str, builder: &mut SsmlBuilder) -> bool {
    let mut is_honoured = true;
    for attribute in ATTRIBUTE.captures_iter(attributes) {
        let (_, [name, value]) = attribute.extract();
        is_honoured &= builder.set(name, &unescaped(value));
    }
    is_honoured
}

fn unescaped(text: &str) -> String {
    text.replace("&lt;", "<")
        .replace("&gt;", ">")
        .replace("&quot;", "\"")
        .replace("&apos;", "'")
        .replace("&amp;", "&")
}
