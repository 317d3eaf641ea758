//! Renaming: gives the things in a random specification names that generated Rust uses itself.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use evc_runtime::rng::Rng;

/// The identifiers that the generator of Rust writes. A test derives them from its source.
const GENERATED: &str = include_str!("renaming/generated.txt");

/// The keywords of Rust, its primitive types and crates, and its prelude.
const RUST: &str = "abstract as async await become box break const continue crate do dyn else enum \
    extern false final fn for gen if impl in let loop macro match mod move mut override priv pub \
    ref return self static struct super trait true try type typeof union unsafe unsized use \
    virtual where while yield bool char i64 str u8 u32 usize core std drop AsRef Box Clone Copy \
    Default Drop Eq Err Extend Fn FnMut FnOnce From Into IntoIterator Iterator None Ok Option Ord \
    PartialEq PartialOrd Result Self Send Sized Some String Sync ToOwned ToString Vec";

/// The names that random specifications declare, without their numbers.
const NUMBERED: &str = "Class f helper in more out seen v w";

/// The other names that they declare.
const DECLARED: &str = "Again Second Server \
    Ballot Entry Item Post Role Shape Shelf Stamp Store Tree Verdict Wide \
    Coordinates Inventory Sequence \
    Denied Dot Follower Fork Granted Held Leader Leaf Learner Line Queued Sought Vacant \
    accepted entries epoch height items log other post promised spare term trail \
    act go shown c f item ls note p proof q ticket \
    cap kilo saying tag \
    alter filled first heaviest prefix reversed-onto summary";

/// The beginnings of the names that come with a constructor or an abstract type.
const PREFIXES: [&str; 5] = ["is_", "get_", "abs_", "rep_", ""];

/// The number of names that several things share, such as a message and a record.
const SHARED: usize = 6;

/// A random specification with other names for its classes, types, constructors, fields, messages,
/// parameters, functions and locals.
///
/// Each new name ends in underscores, which generated Rust leaves out. So the names are distinct
/// and not reserved in evml, whatever they are in Rust.
pub fn renamed(text: &str, rng: &mut Rng) -> String {
    let all: Vec<&str> = GENERATED.lines().chain(RUST.split_whitespace()).collect();
    let types: Vec<&str> = all.iter().copied().filter(|name| is_capitalised(name)).collect();
    let shared: Vec<&str> = (0..SHARED).map(|_| one_of(&all, rng)).collect();
    let mut uses: BTreeMap<String, usize> = BTreeMap::new();
    let mut new_name = |old: &str| {
        let pool = match rng.below(4) {
            0 => &shared,
            1 | 2 if is_capitalised(old) => &types,
            _ => &all,
        };
        let (first, rest) = one_of(pool, rng).split_at(1);
        let first = if is_capitalised(old) { first.to_uppercase() } else { first.to_lowercase() };
        let count = uses.entry(format!("{first}{rest}")).or_default();
        *count += 1;
        format!("{first}{rest}{}", "_".repeat(*count))
    };
    let mut names = BTreeMap::new();
    let ends_word = |sign: char| !sign.is_ascii_alphanumeric() && !"_-".contains(sign);
    let pieces = text.split_inclusive(ends_word).map(|piece| {
        let word = piece.trim_end_matches(ends_word);
        let mut stems = PREFIXES.iter().filter_map(|prefix| word.strip_prefix(prefix));
        let Some(old) = stems.find(|stem| is_declared(stem)) else { return piece.to_owned() };
        let new = names.entry(old).or_insert_with(|| new_name(old));
        format!("{}{new}{}", &word[..word.len() - old.len()], &piece[word.len()..])
    });
    pieces.collect()
}

fn is_declared(word: &str) -> bool {
    let stem = word.trim_end_matches(|sign: char| sign.is_ascii_digit());
    let names = if stem == word { DECLARED } else { NUMBERED };
    names.split(' ').any(|name| name == stem)
}

fn is_capitalised(name: &str) -> bool {
    name.starts_with(char::is_uppercase)
}

fn one_of<'n>(names: &[&'n str], rng: &mut Rng) -> &'n str {
    names[rng.below(names.len() as u64) as usize]
}
