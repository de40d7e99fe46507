//! Plain-text tables with aligned columns.

use std::fmt::Write;

use serde::Serialize;
use serde_json::Value;
use unicode_width::UnicodeWidthStr;

use super::Format;
use crate::age::{age, with_age};
use crate::client::to_json;
use crate::style::Style;

/// Maximum width of a cell in characters; longer text is cut and ends in `…`.
const MAX_CELL_LEN: usize = 48;
/// The width that the default format keeps to, by cutting its widest columns.
const MAX_LINE_WIDTH: usize = 120;
/// No column is cut below this, which ids and phone numbers need.
const MIN_CUT_WIDTH: usize = 16;
/// Columns that are never cut to fit a line: codes that other commands take, and URLs and paths that differ only at their end.
const WHOLE_COLUMNS: [&str; 5] = ["ID", "STATE", "REASON", "DESTINATION", "PATH"];
/// Space between two columns.
const GAP: &str = "  ";

/// A column: its title, and the function that reads its cell from a row.
pub(crate) type Column<Row> = (&'static str, fn(&Row) -> Cell);

/// The content of a cell.
pub(crate) enum Cell {
    /// Cut at [`MAX_CELL_LEN`], except in the wide format.
    Text(String),
    /// A time in RFC 3339. Shown as an age, except in the wide format.
    Time(String),
}

impl Cell {
    /// Formats a field as [`plain`] does.
    pub(crate) fn text(field: &(impl Serialize + ?Sized)) -> Self {
        Self::Text(plain(field))
    }

    /// A number with this many decimal places and a unit; `-` for `None`.
    pub(crate) fn figure(number: Option<f64>, places: usize, unit: &str) -> Self {
        let text = number.map(|number| format!("{number:.places$}{unit}"));
        Self::Text(text.unwrap_or_else(|| "-".to_owned()))
    }

    /// A share from 0 to 1 as a percentage; `-` for `None`.
    pub(crate) fn percent(share: Option<f64>) -> Self {
        Self::figure(share.map(|share| share * 100.0), 1, "%")
    }

    /// Takes a timestamp, or a text in RFC 3339.
    pub(crate) fn time(field: &impl Serialize) -> Self {
        Self::Time(plain(field))
    }

    fn into_text(self, is_wide: bool) -> String {
        match self {
            Self::Text(text) | Self::Time(text) if is_wide => text,
            Self::Time(time) => age(&time),
            Self::Text(text) => cut(&text, MAX_CELL_LEN),
        }
    }
}

/// A table that can be continued. Empty columns stay, so that scripts always see the same ones.
pub(crate) struct Table<Row> {
    columns: Vec<Column<Row>>,
    is_wide: bool,
    /// The widest cell of each column so far.
    widths: Vec<usize>,
    has_titles: bool,
}

impl<Row> Table<Row> {
    /// Only the wide format has the columns in `wide`.
    pub(crate) fn new(format: Format, columns: &[Column<Row>], wide: &[Column<Row>]) -> Self {
        let is_wide = format == Format::Wide;
        let columns = [columns, if is_wide { wide } else { &[] }].concat();
        Self {
            widths: vec![0; columns.len()],
            columns,
            is_wide,
            has_titles: false,
        }
    }

    /// Appends a column that only some results have.
    pub(crate) fn with_column(mut self, column: Option<Column<Row>>) -> Self {
        self.columns.extend(column);
        self.widths.resize(self.columns.len(), 0);
        self
    }

    /// Reserves room in the first columns, for rows that are not known yet.
    pub(crate) fn with_widths(mut self, widths: &[usize]) -> Self {
        for (width, reserved) in self.widths.iter_mut().zip(widths) {
            *width = *reserved;
        }
        self
    }

    /// Renders the next rows. The titles precede them at first, and again whenever a column has grown.
    pub(crate) fn render(&mut self, items: &[Row]) -> String {
        let titles: Vec<_> = self
            .columns
            .iter()
            .map(|(title, _)| (*title).to_owned())
            .collect();
        let cells = |item| {
            self.columns
                .iter()
                .map(|(_, cell)| cell(item).into_text(self.is_wide))
                .collect()
        };
        let rows: Vec<Vec<String>> = items.iter().map(cells).collect();
        let before = self.widths.clone();
        for row in rows.iter().chain([&titles]) {
            for (cell, width) in row.iter().zip(&mut self.widths) {
                // Widths are terminal columns and not characters: Chinese letters and emoji take two.
                *width = cell.width().max(*width);
            }
        }
        if !self.is_wide {
            self.fit_line();
        }
        let had_titles = std::mem::replace(&mut self.has_titles, true);
        let titles =
            (!had_titles || self.widths != before).then(|| Style::Bold.paint(self.line(&titles)));
        let lines = titles
            .into_iter()
            .chain(rows.iter().map(|row| self.line(row)));
        lines.map(|line| line + "\n").collect()
    }

    fn fit_line(&mut self) {
        let gaps = GAP.len() * self.widths.len().saturating_sub(1);
        for _ in MAX_LINE_WIDTH..self.widths.iter().sum::<usize>() + gaps {
            let widest = self
                .widths
                .iter_mut()
                .zip(&self.columns)
                .filter(|(width, (title, _))| {
                    **width > MIN_CUT_WIDTH.max(title.len()) && !WHOLE_COLUMNS.contains(title)
                })
                .map(|(width, _)| width)
                .max();
            if let Some(width) = widest {
                *width -= 1;
            }
        }
    }

    fn line(&self, cells: &[String]) -> String {
        let mut line = String::new();
        for ((cell, width), (title, _)) in cells.iter().zip(&self.widths).zip(&self.columns) {
            let cell = &cut(cell, *width);
            match Style::of_state(cell).filter(|_| matches!(*title, "STATE" | "STATUS")) {
                Some(style) => line.push_str(&style.paint(cell)),
                None => line.push_str(cell),
            }
            // Padded by hand, because `format!` would count the escape sequences of the colour.
            line.extend(std::iter::repeat_n(' ', width - cell.width()));
            line.push_str(GAP);
        }
        line.trim_end().to_owned()
    }
}

/// Shortens a text to a width in terminal columns, and marks that with an ellipsis.
fn cut(text: &str, width: usize) -> String {
    if text.width() <= width {
        return text.to_owned();
    }
    let mut start: String = text.chars().take(width).collect();
    while start.width() >= width && start.pop().is_some() {}
    start + "…"
}

/// Renders rows under titles, in the default format.
pub(crate) fn rows<Row>(columns: &[Column<Row>], items: &[Row]) -> String {
    Table::new(Format::Table, columns, &[]).render(items)
}

/// Renders one object with a field per line. Empty fields are omitted; nested ones have a path with dots.
///
/// It takes JSON, so that it also shows the fields that only a newer node knows. A name that ends in `_at` marks a time.
pub fn record(value: &Value) -> String {
    let mut fields = Vec::new();
    flatten("", value, &mut fields);
    let width = fields
        .iter()
        .map(|(path, _)| path.chars().count())
        .max()
        .unwrap_or(0);
    let mut text = String::new();
    for (path, value) in fields {
        let path = Style::Bold.paint(format!("{path:width$}").replace(char::is_control, " "));
        writeln!(text, "{path}{GAP}{value}").expect("a String takes every text");
    }
    text
}

fn flatten(path: &str, value: &Value, fields: &mut Vec<(String, String)>) {
    match value {
        Value::Object(object) => {
            for (key, value) in object {
                let path = if path.is_empty() {
                    key.clone()
                } else {
                    format!("{path}.{key}")
                };
                flatten(&path, value, fields);
            }
        }
        Value::Array(items) if items.iter().any(Value::is_object) => {
            for (number, item) in items.iter().enumerate() {
                flatten(&format!("{path}[{number}]"), item, fields);
            }
        }
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) | Value::Array(_) => {
            let text = plain_json(value);
            let text = if path.ends_with("_at") {
                with_age(text)
            } else {
                text
            };
            if !text.is_empty() {
                fields.push((path.to_owned(), text));
            }
        }
    }
}

/// Formats a value without JSON syntax. Control characters are replaced, so that a name cannot manipulate the terminal.
pub(crate) fn plain(field: &(impl Serialize + ?Sized)) -> String {
    plain_json(&to_json(field))
}

fn plain_json(value: &Value) -> String {
    let text = match value {
        Value::Null | Value::Bool(false) => String::new(),
        Value::Bool(true) => "yes".to_owned(),
        Value::Number(number) => number.to_string(),
        Value::String(text) => text.clone(),
        Value::Array(items) => items.iter().map(plain_json).collect::<Vec<_>>().join(", "),
        Value::Object(object) => {
            let pairs = object
                .iter()
                .map(|(key, value)| format!("{key}={}", plain_json(value)));
            pairs.collect::<Vec<_>>().join(", ")
        }
    };
    text.replace(char::is_control, " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_default_format_is_cut_to_fit() {
        let columns = ["ID", "NAME", "ROOM", "NUMBERS"]
            .map(|title| -> Column<String> { (title, Cell::text) });
        let row = ["x".repeat(40)];
        let widest = |format| {
            Table::new(format, &columns, &[])
                .render(&row)
                .lines()
                .map(str::width)
                .max()
        };
        assert_eq!(widest(Format::Table), Some(120));
        assert_eq!(widest(Format::Wide), Some(166));
        assert!(rows(&columns, &row).contains(&row[0]), "the id is whole");
    }
}
