//! Runs the commands in `tests/cli/*.trycmd`, the README and the guide, and compares their output.

#[test]
fn commands_match_their_transcripts() {
    trycmd::TestCases::new()
        .env("NO_COLOR", "1")
        .env("LC_ALL", "C.UTF-8")
        .case("tests/cli/*.trycmd")
        .case("README.md")
        .case("docs/GUIDE.md");
}
