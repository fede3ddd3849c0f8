//! Names from release 0.1.0 that have since been moved or renamed.

pub use super::SvgImage as Picture;
use crate::output::render::MessageSection;

impl Picture {
    #[deprecated(note = "renamed to `note`")]
    #[doc(hidden)]
    pub fn remark(&mut self, sentence: &str) {
        self.note(sentence)
    }

    #[deprecated(note = "renamed to `message`")]
    #[doc(hidden)]
    pub fn sheet(&mut self, section: &MessageSection<'_>) {
        self.message(section)
    }
}
