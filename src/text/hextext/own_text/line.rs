//! A line as its words. Mail, logs and browsers put text before kafscope's lines and change their
//! spaces, so nothing depends on a column.

/// The digits of an offset in a grid or legend, at least.
const MIN_OFFSET_DIGITS: usize = 4;

/// The hex digits of the shortest message with a size prefix.
const MIN_MESSAGE_DIGITS: usize = 16;

/// The fewest single offsets in a row that could pass for a message.
const MIN_LISTED_OFFSETS: usize = 3;

/// A word and its offset in the text.
pub(super) type Word<'t> = (usize, &'t [u8]);

/// A line without its indentation and quote marks.
pub(super) struct Line<'t> {
    text: &'t [u8],
    start: usize,
    start_column: usize,
}

impl<'t> Line<'t> {
    pub(super) fn all_in(text: &'t [u8]) -> Vec<Line<'t>> {
        let mut end = 0;
        let lines = text.split(|&byte| byte == b'\n').map(|line| {
            let start_column = line.iter().take_while(|byte| b"> \t\r".contains(byte)).count();
            let start = end + start_column;
            end += line.len() + 1;
            Line { text: line.get(start_column..).unwrap_or_default(), start, start_column }
        });
        lines.collect()
    }

    pub(super) fn text(&self) -> &'t [u8] {
        self.text
    }

    /// The offset of its first word.
    pub(super) fn start(&self) -> usize {
        self.start
    }

    /// The column of its first word; 0 if it has none.
    pub(super) fn start_column(&self) -> usize {
        if self.text.is_empty() { 0 } else { self.start_column }
    }

    pub(super) fn words(&self) -> impl Iterator<Item = Word<'t>> + Clone + use<'t> {
        let placed = self
            .text
            .split(u8::is_ascii_whitespace)
            .scan(self.start, |at, word| Some((std::mem::replace(at, *at + word.len() + 1), word)));
        placed.filter(|(_, word)| !word.is_empty())
    }

    /// The index of the first of these consecutive words.
    pub(super) fn position(&self, wanted: &[&str]) -> Option<usize> {
        let words = Vec::from_iter(self.words().map(|(_, word)| word));
        words
            .windows(wanted.len())
            .position(|it| it.iter().copied().eq(wanted.iter().map(|it| it.as_bytes())))
    }

    pub(super) fn has_words(&self, wanted: &[&str]) -> bool {
        self.position(wanted).is_some()
    }

    /// Whether it starts like `buffer 1: 340 bytes, decompressed from`.
    pub(super) fn is_buffer_title(&self) -> bool {
        let mut words = self.words().map(|(_, word)| word).skip_while(|&word| word != b"buffer");
        let number = words.nth(1).and_then(|word| word.strip_suffix(b":"));
        number.is_some_and(|digits| digits.iter().all(u8::is_ascii_digit))
            && words.nth(1).is_some_and(|word| word == b"bytes,")
    }

    /// Whether it has hex that starts like a message. kafscope prints that only in a row of a tree, or
    /// after an offset. Ascending offsets, such as `0008 0018 0041 0046`, are the single bytes of a legend.
    pub(super) fn has_message(&self) -> bool {
        let words = Vec::from_iter(self.words().map(|(_, word)| word));
        let is_message = |run: &[&[u8]]| {
            let has_offset = matches!(run, [first, [_, _], ..] if offset(first).is_some());
            let digits = run.concat();
            !has_offset
                && digits.starts_with(b"00")
                && digits.len() >= MIN_MESSAGE_DIGITS
                && !are_ascending_offsets(run)
        };
        !words.iter().any(|word| word.starts_with(b"[0x") || *word == b"+--")
            && words.split(|word| !word.iter().all(u8::is_ascii_hexdigit)).any(is_message)
    }

    /// Whether it marks the faulty bytes of the line above.
    pub(super) fn ends_with_carets(&self) -> bool {
        self.words().last().is_some_and(|(_, word)| word.iter().all(|&byte| byte == b'^'))
    }

    /// Whether it names sections with their colours, or with ranges such as `frame 0000-0003`. A sentence may
    /// mention a range before some bytes, but unlike a legend with a remark, it lists no single offsets.
    pub(super) fn is_legend(&self) -> bool {
        let words = self.words().map(|(_, word)| word);
        let from_range = Vec::from_iter(words.skip_while(|word| !is_range(word)));
        let has_data = from_range.iter().any(|word| is_data(word));
        self.has_words(&["■"])
            || !from_range.is_empty() && !has_data
            || from_range.windows(MIN_LISTED_OFFSETS).any(are_ascending_offsets)
    }

    /// Whether it may be the rest of a legend that a narrow terminal has wrapped.
    pub(super) fn continues_legend(&self) -> bool {
        self.words().any(|(_, word)| offset(word).is_some())
            && !self.words().any(|(_, word)| is_data(word))
            && !self.has_message()
    }
}

fn is_range(word: &[u8]) -> bool {
    let ends = Vec::from_iter(word.split(|&byte| byte == b'-').map(offset));
    matches!(ends[..], [Some(first), Some(last)] if first < last)
}

fn is_data(word: &[u8]) -> bool {
    word.contains(&b'0') && offset(word).is_none() && !is_range(word)
}

/// A group of eight digits is data, because no legend has offsets that large.
fn are_ascending_offsets(words: &[&[u8]]) -> bool {
    let is_offset = |word: &&[u8]| (MIN_OFFSET_DIGITS..8).contains(&word.len());
    words.iter().all(is_offset) && words.is_sorted_by(|a, b| offset(a) < offset(b))
}

/// The value of an offset such as `0010`.
pub(super) fn offset(word: &[u8]) -> Option<u64> {
    if word.len() < MIN_OFFSET_DIGITS || !word.iter().all(u8::is_ascii_hexdigit) {
        return None;
    }
    u32::from_str_radix(str::from_utf8(word).ok()?, 16).ok().map(u64::from)
}
