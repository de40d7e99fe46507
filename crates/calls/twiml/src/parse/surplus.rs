//! Keeps the time of the XML parser linear in the length of a document.
//!
//! The parser compares each attribute with all earlier ones of its element, and each namespace with all others in scope. So the
//! attributes that no real document has are removed first.

use std::collections::BTreeSet;
use std::ops::Range;

/// The most attributes of one element. No verb has more than 40, so a document that loses some has many that are listed as skipped.
const MAX_ATTRIBUTES: usize = 256;
/// The most prefixes of namespaces in one document. The parser reports the use of a further one.
const MAX_PREFIXES: usize = 16;
/// The beginnings and ends of the markup that has no attributes (XML 1.0 §2.5 to §2.7).
const OPAQUE: [(&str, &str); 3] = [("<!--", "-->"), ("<?", "?>"), ("<![CDATA[", "]]>")];

/// The text without the attributes beyond these bounds. Its line breaks stay, so that errors name the right line.
pub(super) fn without_surplus_attributes(text: &str) -> String {
    let mut kept = String::with_capacity(text.len());
    let mut position = 0;
    for attribute in surplus_attributes(text) {
        kept.push_str(&text[position..attribute.start]);
        position = attribute.end;
        kept.extend(text[attribute].matches('\n'));
    }
    kept + &text[position..]
}

/// May be wrong after a mistake in the text, where the parser stops anyway.
fn surplus_attributes(text: &str) -> Vec<Range<usize>> {
    let mut surplus = Vec::new();
    let mut prefixes = BTreeSet::new();
    let mut position = 0;
    while let Some(offset) = text[position..].find('<') {
        position += offset;
        let markup = &text[position..];
        if let Some((start, end)) = OPAQUE.iter().find(|(start, _)| markup.starts_with(start)) {
            let content = &markup[start.len()..];
            position += start.len() + content.find(end).unwrap_or(content.len());
            continue;
        }
        position += 1;
        let mut count = 0;
        while let Some((name, attribute)) = next_attribute(text, position) {
            position = attribute.end;
            count += 1;
            let prefix = name.strip_prefix("xmlns:");
            if prefixes.len() < MAX_PREFIXES {
                prefixes.extend(prefix);
            }
            if count > MAX_ATTRIBUTES || prefix.is_some_and(|prefix| !prefixes.contains(prefix)) {
                surplus.push(attribute);
            }
        }
    }
    surplus
}

/// The name and the place of the next attribute of the tag that `position` is in. `None` at the end of that tag.
fn next_attribute(text: &str, position: usize) -> Option<(&str, Range<usize>)> {
    let rest = &text[position..];
    let (opening, mark) = rest.match_indices(['"', '\'', '<', '>']).next()?;
    let quote = Some(mark).filter(|mark| matches!(*mark, "\"" | "'"))?;
    let closing = opening + 1 + rest[opening + 1..].find(quote)?;
    let head = rest[..opening].trim_end_matches(|mark| mark == '=' || is_space(mark));
    let name = head.rsplit(is_space).next()?;
    let start = head.len() - name.len();
    Some((name, position + start..position + closing + 1))
}

/// XML 1.0 §2.3.
fn is_space(letter: char) -> bool {
    matches!(letter, ' ' | '\t' | '\r' | '\n')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn attributes(prefix: &str, count: usize) -> String {
        (0..count)
            .map(|number| format!(" {prefix}a{number} =\n'>'"))
            .collect()
    }

    #[test]
    fn surplus_is_removed_and_its_lines_stay() {
        for (prefix, max) in [("", MAX_ATTRIBUTES), ("xmlns:", MAX_PREFIXES)] {
            let allowed = attributes(prefix, max);
            let text = format!("<a{}><b{allowed}/></a>", attributes(prefix, max + 2));

            assert_eq!(
                without_surplus_attributes(&text),
                format!("<a{allowed} \n \n><b{allowed}/></a>")
            );
        }
    }

    #[test]
    fn texts_and_comments_are_kept() {
        let many = attributes("", 2 * MAX_ATTRIBUTES);
        let text = format!("<a>{many}<!--<b{many}>--><![CDATA[<b{many}>]]><?b{many}?></a>");

        assert_eq!(without_surplus_attributes(&text), text);
    }
}
