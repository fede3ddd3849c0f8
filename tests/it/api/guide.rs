//! The test of a client that the guide shows.

#[test]
fn the_heartbeat_is_well_formed() {
    // Your encoder's output, with its size prefix.
    let bytes = b"\0\0\0\x1d\0\x0c\0\0\0\0\0\x01\0\x03app\0\x07billing\0\0\0\x01\0\x01m";
    let request = kafscope::decode_request(bytes);
    assert_eq!(request.problems(), [], "{request}");
    assert_eq!((request.api(), request.version()), (Some("Heartbeat"), Some(0)));
    let group = request.field("GroupId").unwrap().value();
    assert_eq!(group, Some(kafscope::Value::String("billing".into())));
}

#[test]
fn the_guide_shows_that_test() {
    let shown = include_str!("guide.rs").split("\n\n").nth(1).unwrap();
    assert!(include_str!("../../../docs/GUIDE.md").contains(shown), "{shown}");
}
