//! Adds the examples in `examples.txt` to the help of each command.
//!
//! A section starts with `[COMMAND]`. Each example is a `#` comment followed by its command lines.

use clap::Command;

const EXAMPLES: &str = include_str!("examples.txt");

/// The number of a command's examples that `-h` shows.
const BRIEF_EXAMPLES: usize = 3;

/// `command` with its examples.
pub(super) fn attach(command: Command) -> Command {
    let heading = format!("[{}]", command.get_name());
    let lines = EXAMPLES.lines().skip_while(|line| *line != heading).skip(1);
    let style = *command.get_styles().get_header();
    let mut long = format!("{style}Examples:{style:#}");
    let (mut brief, mut n_examples) = (long.clone(), 0);
    for line in lines.take_while(|line| !line.is_empty()) {
        let is_comment = line.starts_with('#');
        n_examples += usize::from(is_comment);
        if is_comment && n_examples > 1 {
            long.push('\n');
        }
        long += &format!("\n  {line}");
        if !is_comment && n_examples <= BRIEF_EXAMPLES {
            brief += &format!("\n  {line}");
        }
    }
    command.after_help(brief).after_long_help(long)
}
