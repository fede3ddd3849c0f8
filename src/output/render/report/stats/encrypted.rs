//! Reports TLS connections that could not be decrypted, as text and JSON.

use std::fmt::{self, Write};

use serde_json::{Value as Json, json};

use super::{
    Glyphs, RowLimit,
    cells::{address_column, bytes, number, number_column, text, text_column},
    text_table::{Fit, write_table},
};
use crate::analysis::model::escape_str;
use crate::analysis::stats::Encrypted;
use crate::output::render::text::Palette;
use crate::protocol::event::counted;
use crate::source::session::DecryptionFailure;

/// Writes a table of the connections, if there are any.
pub fn encrypted_text(
    out: &mut impl Write,
    encrypted: &[Encrypted],
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
) -> fmt::Result {
    if encrypted.is_empty() {
        return Ok(());
    }
    let bold = palette.title();
    writeln!(out, "{bold}TLS, not decrypted{bold:#}")?;
    let columns = [
        number_column("conn", "conn", 0),
        address_column("client", 0),
        address_column("server", 0),
        text_column("host", 21, 0),
        text_column("version", 7, 0),
        text_column("suite", 21, 0),
        number_column("client B", "client B", 0),
        number_column("server B", "server B", 0),
    ];
    let shown = row_limit.of(encrypted.len());
    let rows = encrypted.iter().take(shown).map(|connection| {
        let (version, suite) = connection.chosen.unzip();
        let host = connection.server_name.as_deref();
        vec![
            number(connection.connection),
            text(connection.client.to_string()),
            text(connection.server.to_string()),
            text(host.map_or_default(escape_str)),
            text(version.map_or_default(|it| it.to_string())),
            text(suite.map_or_default(|it| it.to_string())),
            bytes(connection.client_bytes),
            bytes(connection.server_bytes),
        ]
    });
    write_table(out, &columns, rows, Fit::UNLIMITED, palette)?;
    if encrypted.len() > shown {
        writeln!(out, "  {}", glyphs.and_more(encrypted.len() - shown))?;
    }
    // A key log cannot help with these.
    let refusal = DecryptionFailure::NoClientHello;
    match encrypted.iter().filter(|connection| connection.refusal == Some(refusal)).count() {
        0 => Ok(()),
        n => writeln!(out, "  {}: {refusal}", counted(n, "connection")),
    }
}

/// The JSON line of one connection.
pub fn encrypted_json(connection: &Encrypted) -> Json {
    let (version, suite) = connection.chosen.unzip();
    json!({
        "type": "stats",
        "by": "encrypted",
        "connection": connection.connection,
        "client": connection.client.to_string(),
        "server": connection.server.to_string(),
        "server_name": connection.server_name,
        "version": version.map(|version| version.to_string()),
        "suite": suite.map(|suite| suite.to_string()),
        "client_bytes": connection.client_bytes,
        "server_bytes": connection.server_bytes,
        "reason": connection.refusal.map(|refusal| refusal.to_string()),
    })
}
