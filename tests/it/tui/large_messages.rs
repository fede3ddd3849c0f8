//! Whatever leads into a deferred batch opens it.

use kafscope::internals::tui::Msg;
use ratatui::crossterm::event::{KeyCode, KeyEvent};

use crate::support::{
    full_fetch::{add_full_fetch, full_fetch},
    tui_tree::Tui,
};

fn response() -> Tui {
    let mut tui = Tui::open(&full_fetch("needle"), 120, 50);
    tui.press("<enter>");
    tui
}

#[test]
fn a_batch_opens_when_it_is_unfolded() {
    let mut tui = response();
    tui.run("path Responses[0].Partitions[0]").press("h");
    tui.run("path Responses[0].Partitions[4]");
    assert!(tui.line("PartitionData[4]").contains("2000 records"), "{}", tui.text());
    tui.run("path Responses[0].Partitions[4].Records").press("l j j j");
    assert!(tui.line("RecordBatch[1]").contains("offsets 200-399"), "{}", tui.text());
    tui.lacks("base_offset");
    tui.press("l");
    tui.assert_selected("RecordBatch[1]");
    tui.press("j");
    assert!(tui.line("base_offset").contains("= 200"), "{}", tui.text());
}

#[test]
#[ignore = "slow"]
fn a_search_and_a_path_reach_the_last_record_with_its_fields() {
    let mut tui = response();
    tui.session.enter("/", "needle");
    // The last of 30 compressed batches.
    assert!(tui.line("\"needle\"").contains("[30:0x"), "{}", tui.text());
    tui.assert_selected("= \"needle\"");
    let mut tui = response();
    tui.run("path Responses[0].Partitions[5].Records[9].records[199].value.id");
    tui.assert_selected("number ");
    assert!(tui.line("+-- id ").contains("= 199"), "{}", tui.text());
}

#[test]
#[ignore = "slow"]
fn a_text_search_steps_through_deferred_batches() {
    let mut tui = response();
    tui.session.enter("/", r#""id":199"#);
    tui.find("1 of 60 here");
    tui.press("n n");
    tui.find("3 of 60 here");
    tui.press("N");
    tui.find("2 of 60 here");
}

#[test]
#[ignore = "slow"]
fn a_field_search_steps_through_deferred_batches() {
    let mut tui = response();
    tui.session.enter("/", ".base_offset");
    tui.press("n n n");
    assert!(tui.line("base_offset  ").contains("= "), "{}", tui.text());
    tui.assert_selected("= 600");
    tui.press("N");
    tui.assert_selected("= 400");
}

#[test]
fn the_grid_and_the_keys_for_buffers_open_batches() {
    let mut tui = response();
    tui.press("D");
    tui.find("decompressed 30 of 30");
    let mut tui = response();
    tui.run("0x4000");
    tui.find("› offset ");
}

#[test]
fn a_record_of_the_last_partition_leads_to_its_bytes() {
    let mut tui = Tui::open(&full_fetch("needle"), 120, 50);
    tui.press("2 G <enter>");
    tui.assert_selected("Record[199]");
    tui.find("\"needle\"");
}

#[test]
#[ignore = "slow"]
fn unfolding_all_stays_within_the_budget_and_says_so() {
    let mut tui = response();
    tui.press("*");
    tui.find("only the batches from the cursor on are unfolded");
    tui.press("G");
    assert!(tui.line("RecordBatch[9]").contains("+-▸"), "{}", tui.text());
    tui.press("*");
    tui.lacks("RecordBatch[");
}

#[test]
fn the_tree_of_the_other_side_is_marked_until_the_selected_one_is_decoded() {
    let mut tui = Tui::open(&full_fetch("needle"), 120, 50);
    let effect = tui.session.app.update(Msg::Key(KeyEvent::from(KeyCode::Char('r'))));
    tui.find("request: decoding ... (still showing response 1)");
    tui.session.carry(effect);
    tui.find("request: FetchRequest");
}

#[test]
#[ignore = "slow"]
fn a_comparison_names_the_batches_that_it_does_not_open() {
    let mut traffic = full_fetch("needle");
    add_full_fetch(&mut traffic, "needle", 1_800_000_000_000);
    let mut tui = Tui::open(&traffic, 200, 50);
    tui.press("X j X G");
    tui.find("base_offset 1800                          other bytes");
    tui.find("exchange 2: ≥");
    tui.find("Enter lists the differences in this batch");
}

#[test]
#[ignore = "slow"]
fn a_comparison_lists_the_fields_of_a_late_batch_when_it_is_opened() {
    let mut traffic = full_fetch("needle");
    add_full_fetch(&mut traffic, "thread", 1_800_000_000_000);
    let mut tui = Tui::open(&traffic, 200, 50);
    // The third X makes the second message the active one, which must not swap the columns.
    tui.press("X j X X G <enter>").find("Partitions[5].Records[9].");
    tui.press("G").find(r#""needle" (varint len=6) -> "thread""#);
}
