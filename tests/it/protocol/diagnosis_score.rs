//! Scores the diagnosis on the bugs of real encoders. Run it with `--nocapture` to see the score, and
//! the rival readings of each miss with their costs.

use std::{ops::Range, sync::LazyLock};

use kafscope::{
    decode::{DecodeAs, Framing, Subject},
    fuzzing::readings,
    schema::ApiKey,
};
use regex::Regex;

use crate::support::{
    encoder_bugs::{Bug, bugs},
    program::kafscope,
};

#[derive(Debug, Default)]
struct Score {
    n_bugs: usize,
    /// The tree has the values of the twin that were sent, and no others.
    n_recovered: usize,
    n_confident: usize,
    /// Confident, although the tree has a value that nobody sent.
    n_overconfident: usize,
}

#[test]
fn the_values_of_real_bugs_are_recovered() {
    let (mut all, mut set_aside) = (Score::default(), Score::default());
    for bug in bugs().iter().filter(|bug| !bug.other_values) {
        let [tree, twin] = [&bug.input, &bug.correct].map(|frames| last_tree(bug, frames));
        let (shown, correct) = (values(&tree), values(&twin));
        let has = |rows: &[Row], row: &Row| {
            rows.iter().any(|it| (&it.name, &it.value) == (&row.name, &row.value))
        };
        let is_known = |row: &&Row| twin.contains(&format!("+-- {}", row.name));
        let is_invented = shown.iter().filter(is_known).any(|row| !has(&correct, row));
        let is_lost = correct.iter().any(|row| !has(&shown, row) && is_sent(bug, row));
        let is_whole =
            tree.split(' ').next() == twin.split(' ').next() && !tree.contains("+-- undecoded");
        let is_recovered = is_whole && !is_invented && !is_lost;
        let is_confident = tree.contains("[diagnosis]") && !tree.contains("possibly ");
        for score in [&mut all].into_iter().chain(bug.is_set_aside.then_some(&mut set_aside)) {
            score.n_bugs += 1;
            score.n_recovered += usize::from(is_recovered);
            score.n_confident += usize::from(is_confident);
            score.n_overconfident += usize::from(is_confident && is_invented);
        }
        if !is_recovered {
            println!("{}, in {} at {:#06x}:", bug.name, bug.field, bug.offset);
            rivals(bug).iter().for_each(|(cost, faults)| println!("{cost:>7.1}  {faults}"));
        }
    }
    println!("all: {all:?}\nset aside: {set_aside:?}");
    assert!(all.n_recovered >= 145 && all.n_confident >= 111, "{all:?}");
    assert!(all.n_overconfident <= 1 && set_aside.n_recovered >= 46, "{all:?}, {set_aside:?}");
}

/// A leaf of a printed tree.
struct Row {
    name: String,
    value: String,
    /// `None` in decompressed data.
    span: Option<Range<usize>>,
}

/// The first reading of the last of `frames`, even if `decode` would rather show the strict tree.
fn last_tree(bug: &Bug, frames: &[String]) -> String {
    static ROOT: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"(?m)^\w.*\[0x\w+, \d+B\].*\n\+-- ").unwrap());
    let args = ["decode", "--only", "tree", "--reading", "1"]
        .into_iter()
        .chain(bug.args.iter().map(String::as_str));
    let text = kafscope(&Vec::from_iter(args), frames.join("\n\n")).stdout;
    ROOT.find_iter(&text).nth(frames.len() - 1).map_or("", |root| &text[root.start()..]).to_owned()
}

/// The rows of `tree` without defaults, and without those that only describe an encoding.
fn values(tree: &str) -> Vec<Row> {
    const STRUCTURAL: &str = "size length tagged_fields tag crc batch_length message_size magic version \
                              compressed count records_count correlation_id present";
    const DEFAULTS: &str =
        "0 -1 null \"\" false empty -2147483648 00000000-0000-0000-0000-000000000000";
    static LEAF: LazyLock<Regex> = LazyLock::new(|| {
        let field = r"(?m)^[| ]*\+-- (\w+)\S* +(?:u?int\d+|u?var\w+|bool|uuid|\w*string|bytes)";
        Regex::new(&format!(r#"{field} += ("[^"]*"|[^ ,]+).*?\[(\d*):?0x(\w+), (\d+)B\]"#)).unwrap()
    });
    let rows = LEAF.captures_iter(tree).map(|found| {
        let (_, [name, value, buffer, at, len]) = found.extract();
        let at = usize::from_str_radix(at, 16).unwrap();
        let span = buffer.is_empty().then(|| at..at + len.parse::<usize>().unwrap());
        Row { name: name.to_owned(), value: value.to_owned(), span }
    });
    let is_among = |words: &str, word: &str| words.split(' ').any(|it| it == word);
    rows.filter(|row| !is_among(STRUCTURAL, &row.name) && !is_among(DEFAULTS, &row.value)).collect()
}

/// Whether the faulty frame has the bytes of the twin's `row` as often as the twin.
fn is_sent(bug: &Bug, row: &Row) -> bool {
    let [frame, twin] =
        [bug.frames(), bug.correct_frames()].map(|mut frames| frames.pop().unwrap());
    row.span.clone().is_none_or(|span| {
        let bytes = &twin[span.start.max(span.end.saturating_sub(4))..span.end];
        let count = |frame: &[u8]| frame.windows(bytes.len()).filter(|it| *it == bytes).count();
        count(&frame) >= count(&twin)
    })
}

fn rivals(bug: &Bug) -> Vec<(f64, String)> {
    let frames = bug.frames();
    let (claim, request) = match frames.as_slice() {
        [request, _] => {
            let [key, version] =
                [4, 6].map(|at| i16::from_be_bytes([request[at], request[at + 1]]));
            (DecodeAs::Responses { api: ApiKey(key), version }, request.as_slice())
        }
        _ => (DecodeAs::Requests, &[][..]),
    };
    readings(Subject::Message(claim, Framing::Sized), request, frames.last().unwrap())
}
