//! Fits typed text into a cell. A name is whole wherever it fits, and otherwise has a label. Words are
//! cut last.
//!
//! Invariant: a label is whole or absent. So is a number, and so is an address unless the cell has
//! nothing else. Which facts a cell has depends only on its own text and its [`CellRoom`].

use std::net::{IpAddr, SocketAddr};

use unicode_width::UnicodeWidthStr;
use uuid::fmt::Hyphenated;

use super::{
    MIN_LABEL_WIDTH, Names, SHORT_INFERRED_MARK,
    room::{CellRoom, LEGIBLE_LABEL_WIDTH, MIN_INFO_LABEL_WIDTH, Shape},
    shorten::ID_CHARS,
    words::uuid_at,
};
use crate::output::render::text::{cut_between_facts, cut_to_width};
use crate::protocol::event::{Form, Naming, Piece, Text};

/// Outside a column, a name is shortened to this width before any word is cut.
const MIN_NAME_WIDTH: usize = 12;

impl Names {
    /// Fits escaped `text` into `width` cells.
    pub(crate) fn fit(&self, text: &Text, width: usize) -> String {
        self.cell(std::slice::from_ref(text), CellRoom::new(width))
    }

    /// Escaped `text` with short but legible names if it is wider than `width`, which it may still be.
    pub(crate) fn shorten(&self, text: &Text, width: usize) -> String {
        if text.width() <= width {
            return text.to_string();
        }
        let text = self.identified(text);
        let fitting = Shape::of(&text).fitting(width, LEGIBLE_LABEL_WIDTH);
        self.labelled(&text, fitting.unwrap_or(LEGIBLE_LABEL_WIDTH.max(width / 5)))
    }

    /// Like [`Self::cell`], for forms that say what may stand for their names.
    pub(crate) fn first_fitting(&self, forms: &[Form], room: CellRoom) -> String {
        let fitting = forms.iter().find_map(|form| self.fitted(&form.text, form.naming, room));
        let last = forms.last().map(|form| std::slice::from_ref(&form.text));
        fitting.unwrap_or_else(|| self.cell(last.unwrap_or_default(), room))
    }

    /// The first of the escaped `forms` that fits, or else the start of the last. Each form leaves out
    /// a detail of the one before it.
    pub(crate) fn cell(&self, forms: &[Text], room: CellRoom) -> String {
        if let Some(cell) = forms.iter().find_map(|form| self.fitted(form, Naming::Label, room)) {
            return cell;
        }
        let Some(last) = forms.last().map(|form| self.identified(form)) else {
            return String::new();
        };
        let (shape, width) = (Shape::of(&last), room.width);
        let label_width =
            room.label_width.unwrap_or_else(|| shape.label_width(width, MIN_NAME_WIDTH));
        if shape.width(label_width) <= width {
            return self.filled(&last, label_width, width);
        }
        // A cell that was not measured must not lose the mark or partition after its name.
        let label_width = label_width.min(width - shape.beside_first().min(width / 3));
        let cut = self.cut(&last, width, label_width);
        if cut == "…" { end_of_address(&last, width).unwrap_or(cut) } else { cut }
    }

    /// All of `text`, if it fits with the labels that `naming` allows.
    fn fitted(&self, text: &Text, naming: Naming, room: CellRoom) -> Option<String> {
        let width = room.width;
        if room.label_width.is_none() && text.width() <= width {
            return Some(text.to_string());
        }
        let whole = self.labelled(text, usize::MAX);
        if whole.width() <= width {
            return Some(whole);
        }
        if naming == Naming::Whole {
            return None;
        }
        let text = self.identified(text);
        let shape = Shape::of(&text);
        let label_width = match room.label_width {
            None => shape.fitting(width, LEGIBLE_LABEL_WIDTH)?,
            Some(usual) => {
                let min = if naming == Naming::AnyLabel { MIN_INFO_LABEL_WIDTH } else { usual };
                let widest = shape.fitting(width, min)?;
                let is_steady = naming == Naming::Label || usual >= LEGIBLE_LABEL_WIDTH;
                if is_steady { widest.min(usual) } else { widest }
            }
        };
        Some(self.filled(&text, label_width, width))
    }

    /// `text` with labels, except for the names that can then be whole within `width`.
    fn filled(&self, text: &Text, label_width: usize, width: usize) -> String {
        let parts = Vec::from_iter(text.pieces().map(|piece| self.shown(piece, label_width)));
        let mut spare = width.saturating_sub(parts.iter().map(|part| part.width()).sum());
        let mut cell = String::new();
        for (piece, part) in text.pieces().zip(parts) {
            let whole = self.shown(piece, usize::MAX);
            let growth = whole.width().saturating_sub(part.width());
            if piece.0.is_name() && growth <= spare {
                spare -= growth;
                cell += &whole;
            } else {
                cell += &part;
            }
        }
        cell
    }

    /// `text` with the values that are names, or lists of names, as such. They lose their quotes,
    /// between which a label would look like the bytes on the wire.
    fn identified(&self, text: &Text) -> Text {
        text.with_values(|value| {
            let bare = value.trim_matches('"');
            let listed = || bare.split(',').map(|part| self.name(part)).collect::<Option<Vec<_>>>();
            let names = self.name(bare).or_else(|| Some(Text::joined(",", listed()?)));
            names.unwrap_or_else(|| value.into())
        })
    }

    /// `value` if it is a name in the capture, or a member id: a client id and a UUID.
    fn name(&self, value: &str) -> Option<Text> {
        if self.index_of(value).is_some() {
            return Some(Text::name(value));
        }
        let (start, end) = value.split_at_checked(value.len().checked_sub(Hyphenated::LENGTH)?)?;
        let client_id = start.strip_suffix('-').filter(|id| self.index_of(id).is_some())?;
        Some(Text::name(client_id) + format!("-{:.ID_CHARS$}…", uuid_at(end)?))
    }

    fn labelled(&self, text: &Text, label_width: usize) -> String {
        text.pieces().map(|piece| self.shown(piece, label_width)).collect()
    }

    fn shown(&self, (piece, text): (Piece, &str), label_width: usize) -> String {
        // A host is absent if it would leave too little of its client id.
        let beside =
            |host: u8| label_width.checked_sub(host.into()).filter(|&it| it >= MIN_LABEL_WIDTH);
        match piece {
            Piece::Words | Piece::Value | Piece::Data => text.to_owned(),
            Piece::Name => self.label_of(text, label_width).into_owned(),
            Piece::InferredName => {
                self.label_of(text, label_width).into_owned() + SHORT_INFERRED_MARK
            }
            Piece::InferredMark => String::new(),
            Piece::SharedId(host) => {
                self.label_of(text, beside(host).unwrap_or(label_width)).into_owned()
            }
            Piece::Host(host) => beside(host).map_or_default(|_| text.to_owned()),
        }
    }

    /// As many pieces as fit. A name at the start stays, however short it gets.
    fn cut(&self, text: &Text, width: usize, label_width: usize) -> String {
        if Shape::of(text).width(label_width) <= width {
            return self.labelled(text, label_width);
        }
        let (mut cell, mut room) = (String::new(), width);
        for (piece, part) in text.pieces() {
            let reserved = match piece {
                Piece::Words | Piece::Value | Piece::Data => part.width(),
                Piece::Name => part.width().min(label_width),
                Piece::InferredName => part.width().min(label_width) + SHORT_INFERRED_MARK.len(),
                Piece::SharedId(host) => (part.width() + usize::from(host)).min(label_width),
                Piece::InferredMark | Piece::Host(_) => 0,
            };
            match (room.checked_sub(reserved), piece) {
                // One cell stays free for the ellipsis.
                (Some(left @ 1..), _) => {
                    (cell, room) = (cell + &self.shown((piece, part), label_width), left);
                }
                (_, Piece::Words) => return cell + &cut_between_facts(&format!("{part} "), room),
                (_, Piece::Data) => return cell + &cut_to_width(part, room),
                _ if cell.is_empty() => return self.label_of(part, width).into_owned(),
                _ => return cell + "…",
            }
        }
        cell
    }
}

/// The last groups of the address that `text` starts with, because the hosts of a network differ there.
fn end_of_address(text: &str, width: usize) -> Option<String> {
    let address = text.split(' ').next();
    let address =
        address.filter(|it| it.parse::<IpAddr>().is_ok() || it.parse::<SocketAddr>().is_ok())?;
    let mut ends = address.match_indices([':', '.']).filter_map(|(at, _)| address.get(at..));
    ends.find(|end| end.len() < width).map(|end| format!("…{end}"))
}
