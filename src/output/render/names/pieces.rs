//! Fits a cell that mixes names, facts and words: names are shortened first, and words are cut last.
//!
//! Invariant: a number, a partition's index and a port are whole or absent. So is an address, unless
//! the cell has nothing else.

use std::{
    borrow::Cow,
    net::{IpAddr, SocketAddr},
};

use unicode_width::UnicodeWidthStr;

use super::{MIN_LABEL_WIDTH, Names, SHORT_INFERRED_MARK, shorten::ID_CHARS, words::uuid_at};
use crate::output::render::text::cut_between_facts;
use crate::protocol::event::INFERRED_MARK;

/// A name is shortened to this width before any word is cut.
const MIN_NAME_WIDTH: usize = 12;

/// Nearly all short names of this width have whole words. A name keeps it before an optional detail
/// or another name is shown.
const LEGIBLE_NAME_WIDTH: usize = 20;

/// A part of a cell.
enum Piece<'t> {
    /// The index of a name, and what must stay after it: a partition, a port or a mark.
    Name(usize, String),
    Words(&'t str),
}

impl Names {
    /// Fits escaped `text` into `width` cells.
    pub(crate) fn fit<'t>(&self, text: &'t str, width: usize) -> Cow<'t, str> {
        self.fit_longest(&[text], width)
    }

    /// Fits the first of `forms` that fits once its names are short, or else cuts the last. Each form
    /// leaves out an optional detail of the one before it.
    pub(crate) fn fit_longest<'t>(&self, forms: &[&'t str], width: usize) -> Cow<'t, str> {
        let mut fitted = forms.iter().zip(1..).filter_map(|(form, nth)| {
            let min_name_width =
                if nth < forms.len() { LEGIBLE_NAME_WIDTH } else { MIN_NAME_WIDTH };
            self.with_short_names(form, width, min_name_width)
        });
        if let Some(fitted) = fitted.next() {
            return fitted;
        }
        let text = forms.last().copied().unwrap_or_default();
        match self.pieces(text).as_slice() {
            [Piece::Words(word)] if looks_like_name(word) => self.label_of(word, width),
            pieces => match self.cut(pieces, width) {
                cut if cut == "…" => end_of_address(text, width).unwrap_or(cut).into(),
                cut => cut.into(),
            },
        }
    }

    /// `text` with short but legible names if it is wider than `width`, which it may still be.
    pub(crate) fn shorten<'t>(&self, text: &'t str, width: usize) -> Cow<'t, str> {
        let fitted = self.with_short_names(text, width, LEGIBLE_NAME_WIDTH);
        fitted.unwrap_or_else(|| self.joined(&self.pieces(text), LEGIBLE_NAME_WIDTH).into())
    }

    /// Like [`Self::shorten`], for a title that starts with its subject. If it is cut in any case, a
    /// name may take a fifth of the width.
    pub(crate) fn shorten_title<'t>(&self, text: &'t str, width: usize) -> Cow<'t, str> {
        let fitted = self.with_short_names(text, width, LEGIBLE_NAME_WIDTH);
        let name_width = LEGIBLE_NAME_WIDTH.max(width / 5);
        fitted.unwrap_or_else(|| self.joined(&self.pieces(text), name_width).into())
    }

    /// `text` with the longest names that let it fit; `None` if they would be too short.
    fn with_short_names<'t>(
        &self,
        text: &'t str,
        width: usize,
        min_name_width: usize,
    ) -> Option<Cow<'t, str>> {
        if text.width() <= width {
            return Some(text.into());
        }
        let pieces = self.pieces(text);
        let (mut room, mut n_names, mut widest) = (width, 0, 0);
        for piece in &pieces {
            room = room.checked_sub(match piece {
                Piece::Words(words) => words.width(),
                Piece::Name(idx, suffix) => {
                    (n_names, widest) = (n_names + 1, widest.max(self.text_of(*idx).width()));
                    // Partitions 7 and 37 have the same label for their topic.
                    let is_index = suffix.starts_with('-') && pieces.len() == 1;
                    let n_digits = suffix.bytes().filter(u8::is_ascii_digit).count();
                    suffix.width() + usize::from(is_index && n_digits == 1)
                }
            })?;
        }
        let min_name_width = if n_names > 1 { LEGIBLE_NAME_WIDTH } else { min_name_width };
        let name_widths = (min_name_width.min(widest)..=room.min(widest)).rev();
        let mut texts = name_widths.map(|name_width| self.joined(&pieces, name_width));
        texts.find(|text| text.width() <= width).map(Cow::from)
    }

    /// As many pieces as fit. A name at the start stays, however short it gets.
    fn cut(&self, pieces: &[Piece<'_>], width: usize) -> String {
        let mut out = String::new();
        let mut has_name = false;
        for (nth, piece) in pieces.iter().enumerate() {
            // Room for a separator and an ellipsis, without which that would be part of the name.
            let n_reserved = if nth + 1 < pieces.len() { 2 } else { 0 };
            let room = width.saturating_sub(out.width() + n_reserved);
            match piece {
                Piece::Words(words) if words.width() <= room => out.push_str(words),
                Piece::Words(words) => {
                    // What follows does not fit either, so the words are cut even if they would fit.
                    let words = cut_between_facts(&format!("{words}  "), room + n_reserved);
                    return with_ellipsis(out + words.trim_end_matches('…'), width);
                }
                Piece::Name(idx, suffix) => {
                    let room = room.saturating_sub(suffix.width());
                    let min_width = match nth {
                        0 => 2,
                        _ if has_name => LEGIBLE_NAME_WIDTH,
                        _ => MIN_LABEL_WIDTH,
                    };
                    if room < min_width.min(self.text_of(*idx).width()) {
                        let start = if has_name { "" } else { self.text_of(*idx) };
                        return cut_between_facts(&format!("{out}{start}…"), width);
                    }
                    let label = self.label(*idx, room.min(LEGIBLE_NAME_WIDTH));
                    out.extend([&*label, suffix]);
                    has_name = true;
                }
            }
        }
        out
    }

    fn text_of(&self, idx: usize) -> &str {
        self.names.get(idx).map_or("", |name| &name.text)
    }

    fn joined(&self, pieces: &[Piece<'_>], name_width: usize) -> String {
        let mut out = String::new();
        for piece in pieces {
            match piece {
                Piece::Name(idx, suffix) => out.extend([&*self.label(*idx, name_width), suffix]),
                Piece::Words(words) => out.push_str(words),
            }
        }
        out
    }

    /// Splits `text` at the names in it. Part of a longer word is not a name.
    fn pieces<'t>(&self, text: &'t str) -> Vec<Piece<'t>> {
        let (mut pieces, mut words_at) = (Vec::new(), 0);
        let mut may_start = true;
        for (at, c) in text.char_indices() {
            let rest = text.get(at..).unwrap_or_default();
            if may_start
                && at >= words_at
                && let Some((piece, after)) = self.name_at(rest)
            {
                let words = text.get(words_at..at).filter(|words| !words.is_empty());
                pieces.extend(words.map(Piece::Words).into_iter().chain([piece]));
                words_at = text.len() - after.len();
            }
            may_start = !is_name_char(c);
        }
        pieces.extend(text.get(words_at..).filter(|words| !words.is_empty()).map(Piece::Words));
        pieces
    }

    /// The name that `text` starts with, and the text after it and its suffix.
    fn name_at<'t>(&self, text: &'t str) -> Option<(Piece<'t>, &'t str)> {
        self.starting(text).find_map(|(idx, name)| {
            let (mut suffix, rest) = split_suffix(text.get(name.len()..)?);
            let mut next = rest.chars();
            // A full stop may end the sentence.
            if next.next().is_some_and(|c| is_name_char(c) && (c != '.' || next.next() > Some(' ')))
            {
                return None;
            }
            let unmarked = rest.strip_prefix(INFERRED_MARK);
            suffix.extend(unmarked.map(|_| SHORT_INFERRED_MARK));
            Some((Piece::Name(idx, suffix), unmarked.unwrap_or(rest)))
        })
    }
}

/// Splits off what may directly follow a name: `-37` of a partition, `#2` of a member, `:9092` of a
/// host, or the UUID that makes a client id a member id, which is abbreviated.
fn split_suffix(text: &str) -> (String, &str) {
    let Some(rest) = text.strip_prefix(['-', '#', ':']) else {
        return (String::new(), text);
    };
    if let Some(uuid) = uuid_at(rest) {
        let start = text.get(..=ID_CHARS).unwrap_or_default();
        return (format!("{start}…"), rest.get(uuid.len()..).unwrap_or_default());
    }
    let n_digits = rest.bytes().take_while(u8::is_ascii_digit).count();
    let (suffix, rest) = text.split_at(if n_digits > 0 { 1 + n_digits } else { 0 });
    (suffix.to_owned(), rest)
}

/// The last groups of the address that `text` starts with, because the hosts of a network differ there.
fn end_of_address(text: &str, width: usize) -> Option<String> {
    let address = text.split(' ').next();
    let address =
        address.filter(|it| it.parse::<IpAddr>().is_ok() || it.parse::<SocketAddr>().is_ok())?;
    let mut ends = address.match_indices([':', '.']).filter_map(|(at, _)| address.get(at..));
    ends.find(|end| end.len() < width).map(|end| format!("…{end}"))
}

/// Kafka allows these in topic names.
fn is_name_char(c: char) -> bool {
    c.is_alphanumeric() || ['.', '-', '_'].contains(&c)
}

/// Whether a word is written like most names, and unlike an API, an error code or an address.
fn looks_like_name(word: &str) -> bool {
    word.chars().all(is_name_char)
        && word.contains(char::is_lowercase)
        && !word.chars().all(char::is_alphanumeric)
}

fn with_ellipsis(mut text: String, width: usize) -> String {
    if !text.ends_with('…') && text.width() < width {
        text.push('…');
    }
    text
}
