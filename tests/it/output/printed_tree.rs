//! Printed trees at every width: the depth of each row, and the descriptions of a layout.

use kafscope::internals::{
    decode::{Framing, request},
    encode::example_frame,
    model::{Truncation, Wording},
    render::{Palette, object_tree},
    schema::{ApiKey, Catalogue, Direction},
    tree::{Builder, Tree},
};

use crate::support::{program::kafscope, pty::Terminal};

fn example(api: &str, version: i16) -> Tree {
    let (catalogue, api) = (Catalogue::current(), ApiKey::parse(api).unwrap());
    let plan = catalogue.api_plan(api, Direction::Request, version).unwrap();
    let frame = example_frame(catalogue, plan).unwrap();
    Builder::build(frame, |bytes, sink| request(catalogue, Framing::Sized, bytes, sink)).0
}

fn print(tree: &Tree, wording: Wording, truncation: Truncation) -> String {
    let mut text = String::new();
    object_tree(&mut text, tree, wording, truncation, Palette::Plain).unwrap();
    if let Truncation::Fit(width) = truncation {
        assert!(text.lines().all(|line| line.chars().count() <= width), "{width}\n{text}");
    }
    text
}

/// The depth of each row below the root, as a reader finds it: the number before its name, or else
/// one more than that of the nearest row above it whose joint is further left.
fn depths(text: &str) -> Vec<usize> {
    let mut joints = Vec::new();
    let depth = |line: &str| {
        if let Some(numbered) = line.trim_start().strip_prefix('(') {
            return numbered.split_once(") ")?.0.parse().ok();
        }
        let x = line.find("+-- ")?;
        joints.retain(|&outer| outer < x);
        joints.push(x);
        Some(joints.len())
    };
    text.lines().filter_map(depth).collect()
}

#[test]
#[ignore = "slow"]
fn the_depth_of_every_row_can_be_read_at_every_width() {
    for tree in [example("Produce", 13), example("Fetch", 12), example("JoinGroup", 9)] {
        let expected = depths(&print(&tree, Wording::Counted, Truncation::Wide));
        assert_eq!(expected.len(), tree.len() - 1);
        for width in 20..=250 {
            let text = print(&tree, Wording::Counted, Truncation::Fit(width));
            assert_eq!(depths(&text), expected, "{width}\n{text}");
        }
    }
}

#[test]
fn json_in_a_compressed_batch_is_indented_in_full_at_80_columns() {
    let args = "show samples/cluster.pcap.zst 36 --response --only tree";
    let piped = kafscope(&Vec::from_iter(args.split(' ')), "").stdout;
    let terminal = Terminal::shell(&format!("kafscope {args}; echo status $?"), 80, 200);
    let screen = terminal.wait_for("\nstatus 0");
    assert!(depths(&piped).contains(&12));
    assert_eq!(depths(&screen), depths(&piped), "{screen}");
    assert_eq!(screen.matches("+-- ").count(), piped.matches("+-- ").count(), "{screen}");
}

#[test]
#[ignore = "slow"]
fn a_layout_has_every_description_in_full_at_every_width() {
    let unwrapped = |text: &str| text.replace([' ', '|', '\n'], "");
    for tree in [example("DeleteTopics", 6), example("Produce", 13)] {
        let wide = print(&tree, Wording::Sample, Truncation::Wide);
        let descriptions =
            Vec::from_iter(wide.lines().map(|line| unwrapped(line.split_once("B]").unwrap().1)));
        assert!(descriptions.concat().len() > 200);
        for width in 20..=250 {
            let text = print(&tree, Wording::Sample, Truncation::Fit(width));
            let joined = unwrapped(&text);
            let found_in_order =
                descriptions.iter().try_fold(joined.as_str(), |rest, description| {
                    Some(rest.split_once(description.as_str())?.1)
                });
            assert!(found_in_order.is_some(), "{width}\n{text}");
        }
    }
}
