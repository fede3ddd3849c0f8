//! Reports TLS connections that could not be decrypted, as text and JSON.

use std::fmt::{self, Write};

use serde_json::{Value as Json, json};

use super::{
    Glyphs, RowLimit, bytes,
    text_table::{Align, TextTable},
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
    let mut rows = TextTable::new(vec![
        ("conn", Align::Right),
        ("client", Align::Left),
        ("server", Align::Left),
        ("host", Align::Left),
        ("version", Align::Left),
        ("suite", Align::Left),
        ("client B", Align::Right),
        ("server B", Align::Right),
    ]);
    let shown = row_limit.of(encrypted.len());
    for connection in encrypted.iter().take(shown) {
        let (version, suite) = connection.chosen.unzip();
        rows.push(vec![
            connection.connection.to_string(),
            connection.client.to_string(),
            connection.server.to_string(),
            connection
                .server_name
                .as_deref()
                .map(|name| escape_str(name).to_string())
                .unwrap_or_default(),
            version
                .map(|version| version.to_string())
                .unwrap_or_default(),
            suite.map(|suite| suite.to_string()).unwrap_or_default(),
            bytes(connection.client_bytes),
            bytes(connection.server_bytes),
        ]);
    }
    rows.write(out, palette)?;
    if encrypted.len() > shown {
        writeln!(out, "  {}", glyphs.and_more(encrypted.len() - shown))?;
    }
    // A key log cannot help with these.
    let refusal = DecryptionFailure::NoClientHello;
    match encrypted
        .iter()
        .filter(|connection| connection.refusal == Some(refusal))
        .count()
    {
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
