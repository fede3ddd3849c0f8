//! A topic that is fetched by id gets the name under which its consumers commit.

use crate::support::program::kafscope;

const CAPTURE: &str = "tests/data/topic-ids/midstream.pcap.gz";
const ID: &str = "ROFnlWVnTaeORgWhFqj3kg";

#[test]
fn tables_mark_the_name() {
    for command in ["list", "records"] {
        let table = kafscope(&[command, CAPTURE], "").stdout;
        assert!(table.contains("orders1 (inferred)") && !table.contains(ID), "{command}");
    }
}

#[test]
#[ignore = "slow"]
fn the_name_selects_what_the_id_does_and_data_formats_keep_the_id() {
    for [command, format] in [
        ["list", "--json"],
        ["records", "--json"],
        ["records", "--csv"],
        ["export", "--format=csv"],
    ] {
        let produced = |topic| {
            kafscope(
                &[command, CAPTURE, format, "--filter", "api == 'Produce'", "--topic", topic],
                "",
            )
            .stdout
        };
        let by_id = produced(ID);
        assert!(by_id.contains(ID) && !by_id.contains("orders1"), "{command} {format}");
        assert!(produced("orders1") == by_id, "{command} {format}");
    }
}
