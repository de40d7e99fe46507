//! Splits the text of a list into its entries.

use serde_json::Value;

/// Skips empty entries. Semicolons, tabs and headings get no meaning: the node judges each entry as it was written.
pub(crate) fn split(text: &str) -> Result<Vec<String>, String> {
    let mut entries = match serde_json::from_str::<Vec<Value>>(text) {
        Ok(items) => items.iter().map(json_entry).collect::<Result<_, _>>()?,
        Err(_) => cells(text)?,
    };
    entries.retain(|entry| !entry.is_empty());
    Ok(entries)
}

fn json_entry(item: &Value) -> Result<String, String> {
    match item {
        Value::String(text) => Ok(trim(text).to_owned()),
        Value::Number(number) => Ok(number.to_string()),
        Value::Null | Value::Bool(_) | Value::Array(_) | Value::Object(_) => {
            Err(format!("{item} is no entry: write a text in quotes"))
        }
    }
}

fn cells(text: &str) -> Result<Vec<String>, String> {
    let mut cells = Vec::new();
    for (index, line) in text.replace("\r\n", "\n").split(['\r', '\n']).enumerate() {
        // A spreadsheet quotes a cell with a comma, such as "4,93E+11". Its parts must not become two numbers.
        let mut is_quoted = false;
        let is_separator = |letter: char| {
            is_quoted ^= letter == '"';
            letter == ',' && !is_quoted
        };
        let mut previous = "";
        for cell in line.split(is_separator) {
            if is_decimal(previous, cell) {
                return Err(format!(
                    "line {} has {previous},{cell}, a number with decimals: format the column as text, and save it again",
                    index + 1
                ));
            }
            previous = cell;
            let cell = trim(cell);
            let inner = cell
                .strip_prefix('"')
                .and_then(|rest| rest.strip_suffix('"'));
            let entry = inner.map_or(cell, trim);
            if entry.contains('"') {
                return Err(format!(
                    "line {} has a stray quote in {cell}: write one entry in each line, or separate them by commas",
                    index + 1
                ));
            }
            cells.push(entry.to_owned());
        }
    }
    Ok(cells)
}

/// Whether the comma between two cells is that of `493023125123,0`. After an extension, 0 may be the operator's.
fn is_decimal(whole: &str, fraction: &str) -> bool {
    const MIN_DIGITS: usize = 7;
    matches!(fraction.trim_end(), "0" | "00")
        && whole.bytes().filter(u8::is_ascii_digit).count() >= MIN_DIGITS
}

/// Files that `cat` has joined keep the byte order mark of each.
fn trim(text: &str) -> &str {
    text.trim_matches(|letter: char| letter.is_whitespace() || letter == '\u{feff}')
}
