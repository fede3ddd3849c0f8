//! A variable in a list is a gap, and bytes before a gap are no exact body.

use crate::support::{
    program::{decoded_items, kafscope},
    random::Random,
    sweep,
};

const METADATA: &[u8] = b"\0\0\0\x18\0\x03\0\x01\0\0\0\x07\0\x03app\0\0\0\x01\0\x05bills";

const LITERALS: [(&str, &str); 4] = [
    ("frame := []byte{", "}"),
    ("byte[] frame = new byte[] {", "};"),
    ("val frame = byteArrayOf(", ")"),
    ("frame = bytes([", "])"),
];

fn elements() -> Vec<String> {
    METADATA.iter().map(|byte| format!("0x{byte:02x}")).collect()
}

fn a_variable_reads_like_an_ellipsis(n_rounds: usize) {
    let mut random = Random(31);
    let variables = [
        "nameLen",
        "byte(len(name))",
        "(byte) name.length()",
        "*rest",
        "...rest",
        "Self::VERSION",
        "sizes[0]",
    ];
    for _ in 0..n_rounds {
        let (open, close) = LITERALS[random.below(LITERALS.len())];
        let at = 14 + random.below(METADATA.len() - 14);
        let decode = |element: &str| {
            let mut elements = elements();
            elements[at] = element.to_owned();
            let text = format!("{open}{}{close}", elements.join(", "));
            let run = kafscope(&["decode", "--only", "grid"], &text);
            assert!(
                run.stderr.contains(&format!("missing here, before byte {at}")),
                "{text}\n{}",
                run.stderr
            );
            run.stdout
        };
        assert_eq!(decode(variables[random.below(variables.len())]), decode("..."));
    }
}
sweep::property!(a_variable_reads_like_an_ellipsis, quick: 4, slow: 150);

#[test]
fn casts_characters_and_trailing_arguments_are_no_gaps() {
    let list = elements().join(", ");
    for text in [
        format!("new byte[] {{{}}}", list.replace("0x18", "(byte) 0x18").replace("0x62", "'b'")),
        format!("assertDecodes({list}, expected)"),
        format!("Buffer.from([{list}], encoding)"),
        format!("send({list}, flush=True)"),
    ] {
        let run = kafscope(&["decode", "--fail-on", "note"], &text);
        assert_eq!((run.status, run.stderr.as_str()), (0, ""), "{text}");
    }
}

#[test]
fn only_a_size_makes_the_bytes_before_a_gap_whole() {
    let fragment = "val requestTopic = byteArrayOf(0x00, 0x06, 0x6f, 0x72, 0x64, 0x65, 0x72, 0x73, 0, 0, 0, 2, *partitions)";
    assert!(!kafscope(&["decode"], fragment).stderr.contains("matches exactly"));
    let frame = format!("byteArrayOf({}, *next)", elements().join(", "));
    let items = decoded_items(&[], frame);
    assert_eq!(
        (items[0]["api"].as_str(), items[0]["problems"].as_array().map(Vec::len)),
        (Some("Metadata"), Some(0))
    );
}

#[test]
fn pieces_that_fit_their_own_names_stay_apart() {
    let bodies = "listGroupsResponseLoading = []byte{0x00, 0x0e, 0x00, 0x00, 0x00, 0x00}\n\
                  listGroupsResponseUnavailable = []byte{0x00, 0x0f, 0x00, 0x00, 0x00, 0x00}";
    let items = decoded_items(&[], bodies);
    assert_eq!(Vec::from_iter(items.iter().map(|it| &it["value"]["ErrorCode"])), [14, 15]);
    let elements = elements();
    let (header, body) = elements.split_at(17);
    let pieces = format!(
        "metadataRequestHeader = []byte{{{}}}\nmetadataRequestBody = []byte{{{}}}",
        header.join(", "),
        body.join(", ")
    );
    assert_eq!(
        Vec::from_iter(decoded_items(&[], pieces).iter().map(|it| &it["size"])),
        [METADATA.len()]
    );
}
