//! Splits names into words, and ranks each word by how well it tells its name from the others.

use std::{cmp::Reverse, collections::BTreeSet, ops::Range};

use foldhash::HashMap;
use uuid::{Uuid, fmt::Hyphenated};

/// The length of a topic id, or of a member id of KIP-848, in base64.
const BASE64_ID_LEN: usize = 22;

/// A shorter word, such as `v2` or `eu`, does not make a name recognisable.
const MIN_PLAIN_LEN: usize = 3;

/// From this length, a mix of letters and digits is a hash even if it has vowels.
const MIN_HASH_LEN: usize = 8;

/// Java's clients put these before a group or transactional id. They say nothing, however rare.
const CLIENT_ID_PREFIXES: [&str; 2] = ["consumer", "producer"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WordKind {
    /// A word that a person chose, such as `payments`.
    Plain,
    /// A number, or a short word such as `v2`. It is whole or absent.
    Short,
    /// A UUID or a hash, of which the start is enough.
    Generated,
}

/// How much a short name needs a word.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Need {
    Optional,
    /// Most names that start like this one continue differently.
    Distinctive,
    /// The last word at which similar names part.
    Telling,
    /// It is cut rather than dropped.
    Essential,
}

#[derive(Clone, Debug)]
pub(super) struct Word {
    /// Without separators, except at the start and end of the name.
    pub(super) range: Range<usize>,
    pub(super) kind: WordKind,
    pub(super) need: Need,
    /// Whether most names of the kind have it.
    pub(super) is_common: bool,
    /// The number of the part between two dots, such as `eu-west-1`, or else of the word.
    segment: usize,
    /// Words of the same need are dropped in ascending order of this, and equals together.
    pub(super) rank: usize,
}

/// The words of each of `names`, which are all the names of one kind, without duplicates.
pub(super) fn ranked_words(names: &[&str]) -> Vec<Vec<Word>> {
    let mut all = Vec::from_iter(names.iter().map(|name| split(name)));
    let texts = names.iter().zip(&all);
    let texts = Vec::from_iter(texts.map(|(name, words)| texts_of(name, words)));
    let mut n_uses: HashMap<&str, usize> = HashMap::default();
    for text in texts.iter().flat_map(BTreeSet::from_iter) {
        *n_uses.entry(text).or_default() += 1;
    }
    for ((words, texts), mut forks) in all.iter_mut().zip(&texts).zip(forks(&texts)) {
        let mut n_uses =
            Vec::from_iter(texts.iter().map(|text| n_uses.get(text).map_or(0, |n| *n)));
        if let ([first, ..], [n, ..]) = (texts.as_slice(), n_uses.as_mut_slice())
            && CLIENT_ID_PREFIXES.contains(first)
        {
            *n = names.len() + 1;
            forks.retain(|fork| fork.word_idx > 0);
        }
        let has_suffix = matches!(texts.as_slice(), [.., before, _] if is_version(before));
        rank(words, &n_uses, &forks, names.len(), has_suffix);
    }
    all
}

fn is_version(word: &str) -> bool {
    word.strip_prefix('v').is_some_and(|number| number.parse::<u8>().is_ok())
}

fn texts_of<'n>(name: &'n str, words: &[Word]) -> Vec<&'n str> {
    Vec::from_iter(words.iter().filter_map(|word| name.get(word.range.clone())))
}

/// A position at which the names that start alike continue with different words. The position after
/// the last word of a name counts too.
#[derive(Clone, Copy)]
struct Fork {
    word_idx: usize,
    /// Whether at most half of those names have this one's word.
    is_minority: bool,
}

/// The forks of each name, apart from those at which more than four in five names go its way.
fn forks(names: &[Vec<&str>]) -> Vec<Vec<Fork>> {
    let mut sorted = Vec::from_iter(names.iter().zip(0_usize..));
    sorted.sort_unstable();
    let mut forks = vec![Vec::new(); names.len()];
    let mut pending = vec![(sorted.as_slice(), 0)];
    while let Some((family, depth)) = pending.pop() {
        for branch in family.chunk_by(|(a, _), (b, _)| a.get(depth) == b.get(depth)) {
            if 5 * branch.len() <= 4 * family.len() {
                let fork = Fork { word_idx: depth, is_minority: 2 * branch.len() <= family.len() };
                for &(_, name_idx) in branch {
                    forks.get_mut(name_idx).into_iter().for_each(|own| own.push(fork));
                }
            }
            if matches!(branch, [(words, _), _, ..] if depth < words.len()) {
                pending.push((branch, depth + 1));
            }
        }
    }
    forks
}

/// Sets the need and rank of the words of one of `n_names` names.
fn rank(words: &mut [Word], n_uses: &[usize], forks: &[Fork], n_names: usize, has_suffix: bool) {
    let last_idx = words.len().saturating_sub(1);
    let is_inner_word = |&idx: &usize| {
        idx < last_idx && words.get(idx).is_some_and(|it| it.kind == WordKind::Plain)
    };
    let inner_word = forks.iter().map(|fork| fork.word_idx).rfind(is_inner_word);
    let forks = Vec::from_iter(forks.iter().filter(|it| it.is_minority).map(|it| it.word_idx));
    let inner_fork = inner_word.or(forks.iter().copied().rfind(|&idx| idx < last_idx));
    let n_uses = |idx: usize| n_uses.get(idx).copied().unwrap_or(0);
    let plain = words.iter().enumerate().filter(|(_, word)| word.kind == WordKind::Plain);
    let is_at_fork = |idx: usize| (forks.contains(&idx), forks.contains(&(idx + 1)));
    let rarest_idx = plain
        .max_by_key(|&(idx, word)| (Reverse(n_uses(idx)), is_at_fork(idx), word.range.len()))
        .map_or(0, |(idx, _)| idx);
    for (idx, word) in words.iter_mut().enumerate() {
        // The end of a name is a version, an instance or a suffix as in `v2.dlq`, or sets it apart
        // from longer names.
        let is_telling_end = idx == last_idx
            && (forks.last() >= Some(&last_idx)
                || word.kind == WordKind::Short
                || word.kind == WordKind::Plain && (n_names == 1 || has_suffix));
        word.is_common = 2 * n_uses(idx) > n_names;
        word.need = match forks.contains(&idx) {
            _ if idx == rarest_idx || is_telling_end => Need::Essential,
            // A last word such as `retry` does not say what the name is about.
            _ if Some(idx) == inner_fork && rarest_idx == last_idx => Need::Essential,
            _ if Some(idx) == inner_fork => Need::Telling,
            true => Need::Distinctive,
            false => Need::Optional,
        };
    }
    // Ids go first, then the commonest words. Of equals, those around the rarest stay together.
    let mut order = Vec::from_iter(words.iter_mut().enumerate());
    order.sort_by_key(|(idx, word)| {
        Reverse((word.kind == WordKind::Generated, n_uses(*idx), idx.abs_diff(rarest_idx)))
    });
    let together = order.chunk_by_mut(|(a, first), (b, second)| {
        first.segment == second.segment && n_uses(*a) == n_uses(*b)
    });
    for (rank, words) in together.enumerate() {
        words.iter_mut().for_each(|(_, word)| word.rank = rank);
    }
}

/// Splits at separators, before the capitals of CamelCase, and before the number that ends a word.
fn split(name: &str) -> Vec<Word> {
    let mut words = Vec::new();
    let mut push = |range: Range<usize>, kind| {
        let n_dots = name.get(..range.start).unwrap_or_default().matches('.').count();
        let segment = if name.contains('.') { n_dots } else { words.len() };
        words.push(Word { range, kind, need: Need::Optional, is_common: false, segment, rank: 0 });
    };
    if is_base64_id(name) || !name.contains(char::is_alphanumeric) {
        push(0..name.len(), WordKind::Generated);
        return words;
    }
    let (mut at, mut follows_hash) = (0, false);
    while let Some(skipped) = name.get(at..).and_then(|rest| rest.find(char::is_alphanumeric)) {
        at += skipped;
        let rest = name.get(at..).unwrap_or_default();
        let run = rest.split(|c: char| !c.is_alphanumeric()).next().unwrap_or_default();
        let (len, kind) = match uuid_at(rest) {
            Some(uuid) => (uuid.len(), WordKind::Generated),
            None if is_hash(run, follows_hash) => (run.len(), WordKind::Generated),
            None => first_word(run),
        };
        push(at..at + len, kind);
        (at, follows_hash) = (at + len, kind == WordKind::Generated);
    }
    words.first_mut().into_iter().for_each(|first| first.range.start = 0);
    words.last_mut().into_iter().for_each(|last| last.range.end = name.len());
    words
}

/// The UUID that `text` starts with.
pub(super) fn uuid_at(text: &str) -> Option<&str> {
    text.get(..Hyphenated::LENGTH).filter(|start| Uuid::try_parse(start).is_ok())
}

/// The last character of 16 bytes in base64 has only two bits. Few names have so many capitals.
pub(super) fn is_base64_id(name: &str) -> bool {
    name.len() == BASE64_ID_LEN
        && name.ends_with(['A', 'Q', 'g', 'w'])
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
        && name.bytes().filter(u8::is_ascii_uppercase).count() > 4
}

/// Whether letters and digits alternate as in `7d9f8b6c5d` and `m8trv`, but not in `s3sink`. The two
/// hashes in the name of a Kubernetes pod may lack digits, but never have a vowel.
fn is_hash(run: &str, follows_hash: bool) -> bool {
    let n_runs = run.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit()).count();
    let has_vowel = run.contains(['a', 'e', 'i', 'o', 'u']);
    let is_hex = run.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_in_pod_hash = |byte: u8| b"bcdfghjklmnpqrstvwxz2456789".contains(&byte);
    match run.len() {
        ..5 => false,
        len if (follows_hash || len >= MIN_HASH_LEN) && run.bytes().all(is_in_pod_hash) => true,
        5..MIN_HASH_LEN => n_runs > 2 && (!has_vowel || is_hex),
        _ => n_runs > 1 && is_hex || n_runs > 3 && !run.contains(char::is_uppercase),
    }
}

/// The length and kind of the first word in a run of letters and digits.
fn first_word(run: &str) -> (usize, WordKind) {
    let pairs = run.chars().zip(run.char_indices().skip(1));
    let mut starts = pairs.filter(|&(before, (at, c))| {
        c.is_uppercase() && !before.is_uppercase()
            || c.is_ascii_digit() && before.is_alphabetic() && at >= MIN_PLAIN_LEN
    });
    let len = starts.next().map_or(run.len(), |(_, (at, _))| at);
    let n_letters = run.get(..len).unwrap_or(run).chars().filter(|c| c.is_alphabetic()).count();
    (len, if n_letters >= MIN_PLAIN_LEN { WordKind::Plain } else { WordKind::Short })
}
