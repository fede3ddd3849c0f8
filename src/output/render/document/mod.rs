//! Documents for sharing: exchanges and messages as HTML, SVG or Markdown.

pub mod html;
pub mod markdown;
mod section;
pub mod svg;

pub use section::{Fact, MessageSection, exchange_facts, exchange_title, message_facts};
