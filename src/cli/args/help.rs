//! Arranges the help pages: examples first, then a command's own options, then those that commands
//! share, under headings. `-h` omits the shared options and gives the first clause of the others.

use clap::{Arg, Args, Command, builder::StyledStr};

use super::{
    examples,
    input::InputArgs,
    live::{LiveArgs, WindowArg},
    proxy,
    value_schemas::{self, ValueSchemaArgs},
};

const TEMPLATE_START: &str = "{about-with-newline}\n{usage-heading} {usage}{after-help}\n\n";

/// The commands by what they work on.
const COMMAND_GROUPS: [(&str, &[&str]); 3] = [
    ("Commands for captures and logs", &["check", "list", "show", "records", "stats", "export"]),
    ("Commands for bytes", &["decode", "encode", "diff"]),
    ("Reference", &["layout", "schema", "example", "apis", "error", "site", "completions", "man"]),
];

/// `root` and its commands with their help arranged.
pub(super) fn arrange(root: Command) -> Command {
    let shared = shared_options();
    let arrange_page = |command: Command| {
        let command = examples::attach(command).help_template(page_template(""));
        command.mut_args(|arg| arrange_option(arg, &shared))
    };
    let root = arrange_page(root).mut_subcommands(|it| without_proxy_options(arrange_page(it)));
    value_schemas::hide_where_unused(root)
}

/// Leaves the options of the proxy to the main page. Completions still offer them.
fn without_proxy_options(command: Command) -> Command {
    command.mut_args(|arg| {
        if arg.get_id() == "proxy" {
            let help = arg.get_help().map_or_default(text);
            return arg.long_help(format!("{help}. `kafscope --help` lists its options"));
        }
        if arg.get_help_heading() == Some(proxy::HEADING) { arg.hide_long_help(true) } else { arg }
    })
}

/// `root` for `kafscope --help`, which has one line for each option, the shared ones too.
pub(super) fn main_page(root: Command) -> Command {
    let examples = root.get_after_long_help().map_or_default(text).replace("\n\n", "\n");
    let mut root = root.after_help(examples).mut_args(|arg| {
        let help = arg.get_help().map_or_default(text);
        arg.help(first_clause(&help).to_owned()).hide_short_help(false)
    });
    root.build();
    root.mut_arg("help", |arg| arg.help("Print help; `kafscope man` has each option in full"))
}

/// Replaces clap's flat list of commands with groups. Completions and the manual page omit hidden
/// commands, so they do not use this.
pub(super) fn group_commands(root: Command) -> Command {
    let (header, literal) = (root.get_styles().get_header(), root.get_styles().get_literal());
    let mut list = String::new();
    for (heading, names) in COMMAND_GROUPS {
        list += &format!("{header}{heading}:{header:#}\n");
        for command in names.iter().filter_map(|name| root.find_subcommand(name)) {
            let (name, about) = (command.get_name(), command.get_about().cloned());
            list += &format!("  {literal}{name:<12}{literal:#} {}\n", about.unwrap_or_default());
        }
        list.push('\n');
    }
    root.override_usage("kafscope [OPTIONS] [INPUT]...\n       kafscope COMMAND ...")
        .help_template(page_template(&list))
        .mut_subcommands(|command| command.hide(true))
}

fn page_template(commands: &str) -> String {
    format!("{TEMPLATE_START}{commands}{{all-args}}")
}

/// The id and the heading of each shared option.
fn shared_options() -> Vec<(String, &'static str)> {
    type AddOptions = fn(Command) -> Command;
    let sets: [(&str, AddOptions); 4] = [
        ("Input", InputArgs::augment_args),
        ("Live capture", LiveArgs::augment_args),
        ("Live capture", WindowArg::augment_args),
        ("Values and definitions", ValueSchemaArgs::augment_args),
    ];
    let mut shared = vec![
        ("follow".to_owned(), "Live capture"),
        ("schemas".to_owned(), "Values and definitions"),
        ("color".to_owned(), "Output"),
    ];
    for (heading, add_options) in sets {
        let options = add_options(Command::new(""));
        shared.extend(options.get_arguments().map(|arg| (arg.get_id().to_string(), heading)));
    }
    shared
}

fn arrange_option(arg: Arg, shared: &[(String, &'static str)]) -> Arg {
    if let Some(&(_, heading)) = shared.iter().find(|(id, _)| arg.get_id() == id) {
        let arg = arg.hide_short_help(true);
        return match arg.get_help_heading() {
            Some(_) => arg,
            None => arg.help_heading(heading),
        };
    }
    let Some(help) = arg.get_help().map(text) else {
        return arg;
    };
    let long = arg.get_long_help().map_or(help.clone(), text);
    arg.help(first_clause(&help).to_owned()).long_help(long)
}

/// `help` with its styles. `Display` would scan it for them, which slows every start.
fn text(help: &StyledStr) -> String {
    help.ansi().to_string()
}

/// `help` up to its first full stop, semicolon, example or default.
fn first_clause(help: &str) -> &str {
    let ends = [". ", "; ", ", e.g. ", " [default"].into_iter();
    let end = ends.filter_map(|end| help.find(end)).min();
    end.and_then(|end| help.get(..end)).unwrap_or(help)
}
