//! Text output on a terminal: it fits the width, and is red only for errors.

use crate::support::{program::kafscope, pty::Terminal};

/// The rows of a command's output on a terminal, and whether the terminal had to wrap any.
fn on_terminal(args: &str, columns: u16) -> (Vec<String>, bool) {
    let line = format!("kafscope {args}; echo; echo status $?");
    let terminal = Terminal::shell(&line, columns, 1000);
    let screen = terminal.wait_for("\nstatus 0");
    // The emulator joins the rows of a line that it has wrapped.
    let rows: Vec<String> = screen.lines().map(str::to_owned).collect();
    let is_wrapped = rows.iter().any(|row| row.chars().count() > columns.into());
    (rows, is_wrapped)
}

#[test]
#[ignore = "slow"]
fn output_fits_the_terminal() {
    for args in [
        "show samples/topics.pcap 7 --provenance",
        "decode samples/control-batch.hex",
        "decode samples/wrong-size.txt",
        "layout Produce --request",
        "diff Produce 8 9",
        "diff samples/topics.pcap 7 9",
        "check samples/malformed.pcap",
        "error 3",
    ] {
        for columns in [50, 80, 120] {
            let (rows, is_wrapped) = on_terminal(&format!("{args} 2>/dev/null"), columns);
            assert!(!is_wrapped && rows.len() > 5, "{args}\n{}", rows.join("\n"));
        }
    }
}

#[test]
fn every_field_keeps_its_name_value_and_range_on_one_line() {
    let args = "example Produce --request --only tree";
    let piped = kafscope(&args.split(' ').collect::<Vec<_>>(), "").stdout;
    let (rows, _) = on_terminal(args, 80);
    assert!(piped.lines().any(|line| line.len() > 120));
    assert_eq!(rows.len(), piped.lines().count() + 2);
    for (full, fitted) in piped.lines().zip(&rows) {
        let mut words = full.trim_start_matches(['|', '+', '-', ' ']).split(' ');
        let range = &full[full.find("[0x").unwrap()..=full.find("B]").unwrap() + 1];
        let start_of_name: String = words.next().unwrap().chars().take(9).collect();
        assert!(fitted.contains(&start_of_name), "{fitted}");
        assert!(fitted.ends_with(range), "{fitted}");
        if let Some((_, value)) = full.split_once(" = ") {
            let start: String = value.chars().take_while(|c| *c != ' ').take(8).collect();
            assert!(fitted.contains(&format!(" = {start}")), "{fitted}");
        }
    }
}

#[test]
fn the_meaning_goes_before_the_type_and_wide_keeps_both() {
    let size_row = |flags: &str, columns| {
        let args = format!("decode 0000000e002a000200000000000000020100 {flags}");
        on_terminal(&args, columns).0.swap_remove(2)
    };
    let has = |row: String| ["int32", "number of bytes"].map(|text| row.contains(text));
    assert_eq!(has(size_row("", 160)), [true, true]);
    assert_eq!(has(size_row("", 90)), [true, false]);
    assert_eq!(has(size_row("", 69)), [false, false]);
    assert_eq!(has(size_row("--wide", 70)), [true, true]);
}

#[test]
fn healthy_output_has_no_red() {
    for args in ["layout DeleteGroups", "diff Produce 13 8"] {
        let args: Vec<&str> = args.split(' ').chain(["--color", "always"]).collect();
        let text = kafscope(&args, "").stdout;
        assert!(text.contains("\x1b[32m"));
        assert!(!text.contains("\x1b[31m") && !text.contains("\x1b[91m"));
    }
}
