//! Reads `config.toml`: the theme, key bindings and columns. `docs/CONFIGURATION.md` has the
//! format.
//!
//! An invalid setting is reported with its line number and ignored; the other settings still apply.

use std::{io::ErrorKind, ops::Range, path::PathBuf};

use toml::de::{DeTable, DeValue};

use super::{
    keys::{Keymap, parse_key},
    list::Columns,
    suggest::unknown_name,
    theme::Theme,
};
use crate::files;
use crate::output::render::TreeColumn;
use crate::platform;

/// The user's settings.
#[derive(Clone, Debug)]
pub struct Config {
    /// `None` to detect the theme from the terminal.
    pub(super) theme: Option<Theme>,
    pub(super) keymap: Keymap,
    pub(super) tree_columns: Vec<TreeColumn>,
    pub(super) exchange_columns: Columns,
    /// One message per invalid setting, with the file name and line.
    pub(super) errors: Vec<String>,
}

impl Default for Config {
    fn default() -> Config {
        Config {
            theme: None,
            keymap: Keymap::default(),
            tree_columns: TreeColumn::ALL.to_vec(),
            exchange_columns: Columns::default(),
            errors: Vec::new(),
        }
    }
}

impl Config {
    /// Loads `kafscope/config.toml` from the user's configuration directory, or the defaults if
    /// there is no such file.
    pub fn load() -> Config {
        let Some(path) = path() else {
            return Config::default();
        };
        let name = path.display().to_string();
        match files::read_text(&path) {
            Ok(text) => Config::read(&name, &text),
            Err(error) if error.kind() == ErrorKind::NotFound => Config::default(),
            Err(error) => {
                Config { errors: vec![format!("cannot read {name}: {error}")], ..Config::default() }
            }
        }
    }

    /// Parses `text`, using the file name `name` in error messages.
    pub fn read(name: &str, text: &str) -> Config {
        let mut config = Config::default();
        let mut report = |span: Option<Range<usize>>, message: String| {
            let before = span.and_then(|span| text.get(..span.start));
            let line = before.map_or(1, |before| before.split('\n').count());
            config.errors.push(format!("{name}, line {line}: {message}"));
        };
        let table = match DeTable::parse(text) {
            Ok(table) => table.into_inner(),
            Err(error) => {
                report(error.span(), error.message().to_owned());
                return config;
            }
        };
        let mut settings = Settings::default();
        for (key, value) in &table {
            let at = value.span();
            match (key.get_ref().as_ref(), value.get_ref()) {
                ("theme", DeValue::String(text)) => match theme(text) {
                    Ok(theme) => settings.theme = theme,
                    Err(message) => report(Some(at), message),
                },
                ("theme", _) => report(Some(at), "theme must be a string".to_owned()),
                ("keys", DeValue::Table(keys)) => {
                    for (action, keys) in keys {
                        if let Err(message) = settings.bind(action.get_ref(), keys.get_ref()) {
                            report(Some(action.span()), message);
                        }
                    }
                }
                ("columns", DeValue::Table(columns)) => {
                    for (pane, names) in columns {
                        if let Err(message) = settings.set_columns(pane.get_ref(), names.get_ref())
                        {
                            report(Some(pane.span()), message);
                        }
                    }
                }
                (name @ ("keys" | "columns"), _) => {
                    report(Some(at), format!("{name} must be a table: [{name}]"));
                }
                (other, _) => {
                    let message =
                        unknown_name("setting", other, ["theme", "keys", "columns"].into_iter());
                    report(Some(key.span()), message);
                }
            }
        }
        settings.keymap.release_taken_defaults();
        if let Some(conflict) = settings.keymap.find_conflict() {
            report(None, conflict);
            settings.keymap = Keymap::default();
        }
        config.theme = settings.theme;
        config.keymap = settings.keymap;
        config.tree_columns = settings.tree_columns.unwrap_or(config.tree_columns);
        let exchange_columns = settings.exchange_columns;
        config.exchange_columns = exchange_columns.unwrap_or(config.exchange_columns);
        config
    }
}

/// The settings parsed so far.
#[derive(Default)]
struct Settings {
    theme: Option<Theme>,
    keymap: Keymap,
    tree_columns: Option<Vec<TreeColumn>>,
    exchange_columns: Option<Columns>,
}

impl Settings {
    /// Applies one entry of `[keys]`.
    fn bind(&mut self, action: &str, keys: &DeValue<'_>) -> Result<(), String> {
        let keys = strings(keys)?;
        let keys: Result<_, _> = keys.iter().map(|key| parse_key(key)).collect();
        self.keymap.bind(action, keys?)
    }

    /// Applies one entry of `[columns]`.
    fn set_columns(&mut self, pane: &str, names: &DeValue<'_>) -> Result<(), String> {
        match pane {
            "tree" => self.tree_columns = Some(parse_tree_columns(&strings(names)?)?),
            "exchanges" => {
                let columns = Columns::parse(&strings(names)?, &Columns::default())?;
                self.exchange_columns = Some(columns);
            }
            other => {
                return Err(format!("cannot set columns for {other}; expected tree or exchanges"));
            }
        }
        Ok(())
    }
}

fn path() -> Option<PathBuf> {
    Some(platform::config_dir()?.join("kafscope").join("config.toml"))
}

fn theme(text: &str) -> Result<Option<Theme>, String> {
    match text {
        "auto" => Ok(None),
        name => Theme::parse(name).map(Some),
    }
}

fn parse_tree_columns(names: &[String]) -> Result<Vec<TreeColumn>, String> {
    if names.is_empty() {
        return Err("at least one column is required".to_owned());
    }
    names
        .iter()
        .map(|name| {
            let found = TreeColumn::ALL.into_iter().find(|column| column.name() == name);
            let names = TreeColumn::ALL.into_iter().map(TreeColumn::name);
            found.ok_or_else(|| unknown_name("column", name, names))
        })
        .collect()
}

/// Accepts a string or an array of strings.
fn strings(value: &DeValue<'_>) -> Result<Vec<String>, String> {
    let text = |value: &DeValue<'_>| match value {
        DeValue::String(text) => Ok(text.to_string()),
        _ => Err("expected a quoted string".to_owned()),
    };
    match value {
        DeValue::Array(values) => values.iter().map(|value| text(value.get_ref())).collect(),
        value => Ok(vec![text(value)?]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_theme_keys_and_columns() {
        let text = "theme = 'light'\n[keys]\nquit = 'ctrl-q'\nnext-pane = ['tab', 'f6']\n\
                    [columns]\ntree = ['place', 'name', 'value']\n";
        let config = Config::read("config.toml", text);
        assert_eq!(config.errors, Vec::<String>::new());
        assert_eq!(config.theme, Some(Theme::Light));
        assert_eq!(config.tree_columns, [TreeColumn::Place, TreeColumn::Name, TreeColumn::Value]);
    }

    #[test]
    fn invalid_settings_are_reported_by_line_and_skipped() {
        let text = "thema = 1\ntheme = 'drak'\n[keys]\nquit = 'qq'\nquitt = 'q'\nzoom = 'Z'\n\
                    [columns]\ntree = ['names']\ngrid = []\n";
        let config = Config::read("c", text);
        let expected = [
            "c, line 1: unknown setting \"thema\"; did you mean theme?",
            "c, line 2: unknown theme \"drak\"; did you mean dark?",
            "c, line 4: ",
            "c, line 5: unknown action \"quitt\"; did you mean quit?",
            "c, line 8: unknown column \"names\"; did you mean name?",
            "c, line 9: ",
        ];
        // Sort into file order, which the parsed tables do not preserve.
        let mut errors = config.errors.clone();
        errors.sort();
        assert_eq!(errors.len(), expected.len(), "{errors:?}");
        for (error, start) in errors.iter().zip(expected) {
            assert!(error.starts_with(start), "{error}");
        }
        assert_eq!(config.tree_columns, TreeColumn::ALL);
        let broken = Config::read("c", "theme = 'dark'\n[keys\n");
        assert_eq!(broken.errors.len(), 1);
        assert!(broken.errors[0].starts_with("c, line 2: "), "{broken:?}");
    }

    #[test]
    fn conflicting_bindings_are_rejected() {
        let config = Config::read("c", "[keys]\nzoom = 'q'\n");
        assert_eq!(config.errors.len(), 1);
        assert!(config.errors[0].contains('q'), "{config:?}");
    }
}
