//! Reads a paste from a file or standard input and prints its notes. Shared by `decode`, `export`
//! and `diff`.

use std::{
    io::{self, IsTerminal},
    path::Path,
    sync::Once,
};

use serde_json::{Value as Json, json};

use super::{input, output::Output, progress};
use crate::analysis::model::hex;
use crate::cli::args::hex_argument;
use crate::output::render::number_line;
use crate::protocol::schema::Catalogue;
use crate::text::paste::{
    DecodedPaste, ExplainedNumber, NoteKind, Paste, PasteError, PasteItem, PasteNote, PasteOptions,
    PasteVisitor, PastedRecords, RankedInterpretation,
};

/// The keys that end the input of a terminal.
const END_OF_INPUT: &str = if cfg!(windows) { "Ctrl-Z and Enter" } else { "Ctrl-D" };

/// The length at which a Linux terminal silently truncates a line of input.
const MAX_TERMINAL_LINE: usize = 4095;

/// A callback that receives each decoded item.
pub(in crate::cli) type ItemHandler<'a> =
    dyn FnMut(PasteItem, &mut Output) -> anyhow::Result<()> + 'a;

/// The bytes that were written in place of `path`, or else the content of that input.
pub(in crate::cli) fn content(path: &Path) -> anyhow::Result<Vec<u8>> {
    if let Some(text) = hex_argument::text(path) {
        return Ok(text.as_bytes().to_vec());
    }
    prompt(path);
    let text = input::read(path)?;
    let is_truncated = |line: &[u8]| line.len() == MAX_TERMINAL_LINE;
    if is_terminal(path)
        && let Some(idx) = text.split(|&byte| byte == b'\n').position(is_truncated)
    {
        Output::report_at_once(&format!(
            "line {} may be incomplete: a terminal passes on only {MAX_TERMINAL_LINE} characters \
             of a line; use a file or a pipe",
            idx + 1
        ));
    }
    Ok(text)
}

/// Asks for a paste, once, if reading `path` would wait for the keyboard.
pub(super) fn prompt(path: &Path) {
    static PROMPT: Once = Once::new();
    if is_terminal(path) {
        let text = format!("paste bytes, then {END_OF_INPUT} on an empty line");
        PROMPT.call_once(|| Output::report_at_once(&text));
    }
}

fn is_terminal(path: &Path) -> bool {
    path == Path::new("-") && io::stdin().is_terminal()
}

/// The name of a paste in messages and documents. Hex digits are not repeated: they may be long or
/// contain a secret.
pub(in crate::cli) fn name(path: &Path) -> String {
    match hex_argument::text(path) {
        Some(_) => "command line".to_owned(),
        None => input::name(path),
    }
}

/// The records in pasted `text`; `None` if it has none.
pub(in crate::cli) fn records(
    text: &[u8],
    name: &str,
    topic: Option<&str>,
) -> anyhow::Result<Option<PastedRecords>> {
    let mut decoded = DecodedPaste::default();
    let paste = Paste::parse(Catalogue::current(), text, PasteOptions::default());
    if paste.and_then(|it| it.visit_best(&mut decoded)).is_err() {
        return Ok(None);
    }
    let items = Vec::from_iter(decoded.items.iter().map(|it| (&it.tree, it.header())));
    Ok(PastedRecords::of(&items, name, topic)?)
}

/// A parsed paste with the name of its input.
pub(in crate::cli) struct PasteInput {
    pub name: String,
    pub paste: Paste,
    /// The topic of any record batches.
    pub topic: Option<String>,
    /// Whether notes must not quote the bytes.
    pub is_redacted: bool,
    /// The index of the reading that is printed.
    pub reading: usize,
}

impl PasteInput {
    /// Reads and parses `path`. If it contains only numbers in log lines, prints their
    /// explanations and returns `None`.
    pub(in crate::cli) fn read(
        path: &Path,
        options: PasteOptions,
        json: bool,
        output: &mut Output,
    ) -> anyhow::Result<Option<PasteInput>> {
        let name = name(path);
        progress::pause_status();
        let content = content(path)?;
        progress::working(None);
        match Paste::parse(Catalogue::current(), &content, options) {
            Ok(paste) => {
                Ok(Some(PasteInput { name, paste, topic: None, is_redacted: false, reading: 0 }))
            }
            Err(PasteError::LogNumbers(numbers)) => {
                for number in &numbers {
                    if json {
                        output.json(&number_json(number))?
                    } else {
                        output.line(number_line(number))?
                    }
                }
                Ok(None)
            }
            Err(error) => Err(anyhow::Error::new(error).context(name)),
        }
    }

    /// Decodes the best interpretation and prints notes about the alternatives.
    pub(in crate::cli) fn visit_best(
        &self,
        output: &mut Output,
        handle: &mut ItemHandler<'_>,
    ) -> anyhow::Result<()> {
        let mut printer = NotePrinter { input: self, output, handle };
        let result = self.paste.visit_best(&mut printer);
        result.map_err(|error| self.add_name(error))
    }

    /// Decodes one interpretation.
    pub(in crate::cli) fn visit(
        &self,
        interpretation: &RankedInterpretation,
        output: &mut Output,
        handle: &mut ItemHandler<'_>,
    ) -> anyhow::Result<()> {
        let mut printer = NotePrinter { input: self, output, handle };
        let result = self.paste.visit(interpretation, &mut printer);
        result.map_err(|error| self.add_name(error))
    }

    pub(in crate::cli) fn print_note(&self, note: &PasteNote, output: &mut Output) {
        let (name, text) = (&self.name, &note.text);
        output.note(&match (note.kind, note.position) {
            // A hint is printed next to its item, so it needs no location.
            (NoteKind::Hint, _) => text.clone(),
            (_, Some(position)) => format!("{name}:{position}: {text}"),
            (_, None) => format!("{name}: {text}"),
        });
    }

    /// Prefixes the input name to paste errors, but not to output errors from the handler.
    fn add_name(&self, error: anyhow::Error) -> anyhow::Error {
        if error.is::<PasteError>() { error.context(self.name.clone()) } else { error }
    }
}

/// Prints notes to standard error and forwards items to a handler.
struct NotePrinter<'a, 'h> {
    input: &'a PasteInput,
    output: &'a mut Output,
    handle: &'a mut ItemHandler<'h>,
}

impl PasteVisitor for NotePrinter<'_, '_> {
    type Error = anyhow::Error;

    fn item(&mut self, item: PasteItem) -> anyhow::Result<()> {
        (self.handle)(item, self.output)
    }

    fn chosen_reading(&self) -> usize {
        self.input.reading
    }

    fn topic(&self) -> Option<&str> {
        self.input.topic.as_deref()
    }

    fn note(&mut self, note: PasteNote) {
        self.input.print_note(&note, self.output);
    }

    fn wants_notes(&self) -> bool {
        self.output.wants_notes()
    }

    fn wants_strings(&self) -> bool {
        !self.input.is_redacted
    }
}

fn number_json(number: &ExplainedNumber) -> Json {
    let encodings = number.encodings.iter().map(|(_, bytes)| hex(bytes).to_string());
    json!({
        "type": "number",
        "line": number.position.line,
        "column": number.position.column,
        "role": number.role,
        "value": number.value,
        "bytes": hex(&number.bytes).to_string(),
        "possible_bytes": Json::from_iter(encodings),
        "guess": number.protocol,
        "facts": number.facts,
    })
}
