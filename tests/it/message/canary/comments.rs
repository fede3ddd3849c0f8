//! A comment may repeat the secret beside it, in any words.

use super::commands::{assert_revealed, run_each};
use super::{DECODE, Leaks, planting::Damage, sample, search::Search, ways_in::pasted};
use crate::support::{payload::hex, tui_tree::Tui};

#[test]
#[ignore = "slow"]
fn a_comment_beside_a_secret_is_masked() {
    let mut leaks = Leaks::default();
    for planted in sample(Damage::None) {
        let secret = String::from_utf8_lossy(&planted.canary.secret);
        let lines = planted.frames.iter().map(|(_, it)| format!("{}  // is {secret}\n", hex(it)));
        // This message has no secret of its own.
        let other = format!("0000000a001200000000007fffff  // then {secret}\n");
        let text = String::from_iter(lines) + &other;
        let input = pasted(
            text.as_bytes(),
            std::slice::from_ref(&planted),
            ("commented", |text| String::from_utf8_lossy(text).into_owned()),
        );
        assert_revealed(&input, "");
        run_each(&DECODE, &input, &mut leaks);
        for format in ["html", "markdown", "svg"] {
            run_each(&[&format!("export INPUT --format {format}")], &input, &mut leaks);
        }
        let (mut tui, search) = (Tui::pasted(&text, 200, 50), Search::new(&input.canaries));
        let directory = tempfile::tempdir().unwrap();
        let saved = tui.save(&directory.path().join("saved.hex"));
        leaks.note(search.find(saved.as_bytes()), "saved pastes");
        for keys in ["n", "n", "m", "v", "<esc> ;", "<esc> ] b"] {
            leaks.note(search.find(tui.press(keys).text().as_bytes()), keys);
        }
        leaks.note(search.find(tui.run("bookmarks").text().as_bytes()), "the list of comments");
    }
    leaks.assert_none();
}
