//! The checker of generated HTML rejects what it should.

use crate::support::html_checker::elements;

#[test]
fn rejects_invalid_markup() {
    assert_eq!(elements("<p class=\"a\">x &lt; y</p>")[0].text, "x < y");
    for wrong in [
        "<p>",
        "<p></b>",
        "<p><b></p></b>",
        "<p id=\"a\"></p><p id=\"a\"></p>",
        "<a href=\"#a\"></a>",
        "<p onclick=\"x\"></p>",
        "<p class=a></p>",
        "<p>\u{202e}</p>",
        "<p>&nbsp;</p>",
        "<img/>",
    ] {
        let result = std::panic::catch_unwind(|| elements(wrong));
        assert!(result.is_err(), "{wrong}");
    }
}
