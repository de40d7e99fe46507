//! Formats with one line for each row, for other programs: CSV (RFC 4180) and JSON Lines.

use std::io::{self, BufWriter, Write};

use clap::Arg;
use serde_json::Value;

/// A spreadsheet evaluates a cell that begins with one of these. Some also take the full-width forms.
const FORMULA_SIGNS: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/// A format with one line for each row.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum RowFormat {
    Csv,
    Jsonl,
}

/// A column of a CSV file: its title, and the function that reads its cell from a row.
pub(crate) type CsvColumn<Row> = (&'static str, fn(&Row) -> String);

/// Writes rows as they come.
pub(crate) struct RowWriter<'a, Row> {
    columns: &'a [CsvColumn<Row>],
    sink: Sink<'a>,
}

enum Sink<'a> {
    Csv(Box<csv::Writer<&'a mut dyn Write>>),
    Jsonl(BufWriter<&'a mut dyn Write>),
}

impl<'a, Row> RowWriter<'a, Row> {
    /// Begins a CSV file with its titles, so that it has them even without rows.
    pub(crate) fn begin(
        format: RowFormat,
        columns: &'a [CsvColumn<Row>],
        out: &'a mut dyn Write,
    ) -> io::Result<Self> {
        let mut rows = Self::resume(format, columns, out);
        if let Sink::Csv(writer) = &mut rows.sink {
            let titles = columns.iter().map(|(title, _)| title);
            writer.write_record(titles).map_err(to_io_error)?;
        }
        Ok(rows)
    }

    /// Continues a file that has its titles.
    pub(crate) fn resume(
        format: RowFormat,
        columns: &'a [CsvColumn<Row>],
        out: &'a mut dyn Write,
    ) -> Self {
        let sink = match format {
            RowFormat::Csv => Sink::Csv(Box::new(csv::Writer::from_writer(out))),
            RowFormat::Jsonl => Sink::Jsonl(BufWriter::new(out)),
        };
        Self { columns, sink }
    }

    /// Writes the columns of `row`, or `json` as one line.
    pub(crate) fn write(&mut self, row: &Row, json: &Value) -> io::Result<()> {
        match &mut self.sink {
            Sink::Csv(writer) => {
                let cells = self.columns.iter().map(|(_, cell)| inert(&cell(row)));
                writer.write_record(cells).map_err(to_io_error)
            }
            Sink::Jsonl(writer) => writeln!(writer, "{json}"),
        }
    }

    /// Call it after the last row: dropping the writer would hide an error, such as a full disk.
    pub(crate) fn flush(&mut self) -> io::Result<()> {
        match &mut self.sink {
            Sink::Csv(writer) => writer.flush(),
            Sink::Jsonl(writer) => writer.flush(),
        }
    }
}

/// The cell of a number with this many decimal places; empty for `None`.
pub(crate) fn decimal(number: Option<f64>, places: usize) -> String {
    let text = number.map(|number| format!("{number:.places$}"));
    text.unwrap_or_default()
}

/// Names these formats in the help of a command's `--output`.
pub(crate) fn with_help(output: Arg) -> Arg {
    output.hide_possible_values(true).help(
        "Format of results; wide adds columns, csv and jsonl have a line for each row \
         [possible values: table, wide, json, yaml, csv, jsonl]",
    )
}

/// Keeps the kind of the error. The conversion in `csv` makes it `Other`, so that a closed pipe would count as a failure.
fn to_io_error(error: csv::Error) -> io::Error {
    let csv::ErrorKind::Io(cause) = error.kind() else {
        return io::Error::other(error);
    };
    io::Error::new(cause.kind(), error)
}

/// Puts an apostrophe before text that a spreadsheet would evaluate (OWASP, "CSV Injection").
fn inert(cell: &str) -> String {
    if is_phone_number(cell) {
        return cell.to_owned();
    }
    let mut text = String::with_capacity(cell.len());
    // In many countries, a spreadsheet begins a new cell after each semicolon, and a caller may put one in its URI.
    for part in cell.split_inclusive(';') {
        if may_be_formula(part) {
            text.push('\'');
        }
        text.push_str(part);
    }
    // A row stays one line, and cannot manipulate a terminal.
    text.replace(char::is_control, " ")
}

fn is_phone_number(cell: &str) -> bool {
    let digits = cell.strip_prefix('+').unwrap_or_default();
    !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
}

fn may_be_formula(text: &str) -> bool {
    // An import may drop spaces and quotes before the sign.
    let is_dropped = |letter: char| letter.is_whitespace() || letter.is_control() || letter == '"';
    text.starts_with(char::is_control)
        || text
            .trim_start_matches(is_dropped)
            .starts_with(FORMULA_SIGNS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cells_cannot_become_formulas() {
        for (cell, written) in [
            ("=1+1", "'=1+1"),
            ("+1+1", "'+1+1"),
            ("+", "'+"),
            ("-2", "'-2"),
            ("@SUM(A1)", "'@SUM(A1)"),
            ("＝1", "'＝1"),
            ("\tx", "' x"),
            ("\r=1", "' =1"),
            (" =1", "' =1"),
            ("a\n=1", "a =1"),
            ("sip:a;=1;\"@x", "sip:a;'=1;'\"@x"),
        ] {
            assert_eq!(inert(cell), written);
        }
        for harmless in ["", "+4930222", "4.38", "sip:+49@a-b.test;user=phone"] {
            assert_eq!(inert(harmless), harmless);
        }
    }

    #[test]
    fn closed_pipe_keeps_its_kind() {
        const COLUMNS: &[CsvColumn<usize>] = &[("text", |length| "x".repeat(*length))];
        for format in [RowFormat::Csv, RowFormat::Jsonl] {
            let (reader, mut pipe) = io::pipe().unwrap();
            drop(reader);
            let mut writer = RowWriter::begin(format, COLUMNS, &mut pipe).unwrap();
            // Longer than the buffers, so that the row itself fails.
            let length = 100_000;
            let written = writer.write(&length, &"x".repeat(length).into());
            assert_eq!(written.unwrap_err().kind(), io::ErrorKind::BrokenPipe);
        }
    }
}
