//! The manual inside the program: its pages, their sections, and a search in them.

use std::cmp::Reverse;
use std::path::Path;

use evc_base::{joined, similar};
use include_dir::{Dir, DirEntry, include_dir};

static FILES: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/$EVC_MANUAL");

/// The name of the page that lists the others.
pub const CONTENTS: &str = "manual";

/// The number of sections that a search lists.
const HITS_MAX: usize = 12;

/// The number of characters of a section that a search shows.
const EXCERPT_MAX: usize = 94;

/// A heading, with the text up to the next one.
struct Section {
    /// The name of the page: that of its file, without folder and ending.
    page: &'static str,
    /// The number of `#` before the heading.
    level: usize,
    heading: &'static str,
    /// The lines after the heading, without the notes for tests.
    lines: Vec<&'static str>,
}

impl Section {
    /// The name of the heading in links.
    fn anchor(&self) -> String {
        let kept = self.heading.chars().filter(|c| c.is_alphanumeric() || " -_".contains(*c));
        kept.collect::<String>().to_lowercase().replace(' ', "-")
    }

    fn text(&self) -> String {
        let lines: String = self.lines.iter().map(|line| format!("{line}\n")).collect();
        format!("{} {}\n{lines}", "#".repeat(self.level), self.heading)
    }

    /// How well the section fits some words in lower case; `None` if it lacks one of them.
    fn score(&self, words: &[String]) -> Option<usize> {
        let heading = self.heading.to_lowercase();
        let text = self.lines.join(" ").to_lowercase();
        let weight = |word: &str| 20 * occurrences(word, &heading) + occurrences(word, &text);
        let weights = words.iter().map(|word| Some(weight(word)).filter(|weight| *weight > 0));
        Some(weights.sum::<Option<usize>>()? + 5 * weight(&words.join(" ")))
    }

    /// The command that shows the section, and the part of a line with a word in lower case.
    fn hit(&self, word: &str) -> String {
        let has_word = |text: &&str| occurrences(word, &text.to_lowercase()) > 0;
        let is_prose = |line: &&str| line.starts_with(char::is_alphabetic) && line.contains(' ');
        let mut lines = self.lines.iter().copied().filter(is_prose);
        let line = lines.clone().find(has_word).or_else(|| lines.next()).unwrap_or(self.heading);
        let sentence = line.split_inclusive(". ").find(has_word).unwrap_or(line).trim();
        let mut excerpt: String = sentence.chars().take(EXCERPT_MAX).collect();
        if excerpt.len() < sentence.len() {
            excerpt.push('…');
        }
        let anchor = if self.level == 1 { String::new() } else { format!("#{}", self.anchor()) };
        format!("evc doc {}{anchor}\n    {excerpt}\n", self.page)
    }
}

/// The text of a page, or of a section with its subsections. A name is `verify` or
/// `verify#liveness`, or the target of a link such as `reference/verify.md#liveness`.
pub fn show(name: &str) -> Option<String> {
    let (path, anchor) = name.split_once('#').unwrap_or((name, ""));
    let page = page_name(Path::new(path))?;
    let all = sections(&FILES);
    let is_wanted = |section: &Section| anchor.is_empty() || section.anchor() == anchor;
    let of_page = all.iter().filter(|section| section.page == page);
    let mut rest = of_page.skip_while(|section| !is_wanted(section));
    let first = rest.next()?;
    let inner = rest.take_while(|section| section.level > first.level);
    let text: String = [first].into_iter().chain(inner).map(Section::text).collect();
    Some(format!("{}\n", text.trim_end()))
}

/// Lists the sections that contain all of some words, the best first; `None` if there is none.
pub fn search(words: &[String]) -> Option<String> {
    let words = words.iter().flat_map(|word| word.split_whitespace());
    let words: Vec<String> = words.map(str::to_lowercase).collect();
    let first = words.first()?;
    let all = sections(&FILES);
    let scored = all.iter().filter_map(|section| Some((section.score(&words)?, section)));
    let mut hits: Vec<_> = scored.collect();
    hits.sort_by_key(|(score, section)| (Reverse(*score), section.page));
    let mut text: String = hits.iter().take(HITS_MAX).map(|(_, it)| it.hit(first)).collect();
    if hits.len() > HITS_MAX {
        text += &format!("… and {} more; another word narrows them\n", hits.len() - HITS_MAX);
    }
    (!hits.is_empty()).then_some(text)
}

/// A hint for a name that is nearly that of a page or a section.
pub fn hint(name: &str) -> Option<String> {
    let page = page_name(Path::new(name.split('#').next()?))?;
    let all = sections(&FILES);
    let inner = all.iter().filter(|section| section.page == page && section.level > 1);
    let anchors: Vec<String> = inner.map(|section| format!("`{}`", section.anchor())).collect();
    if !anchors.is_empty() {
        return Some(format!("the page `{page}` has the sections {}", joined(&anchors)));
    }
    let similar = similar(page, all.iter().map(|section| section.page))?;
    Some(format!("did you mean the page `{similar}`?"))
}

/// How many words of a text begin with a word, so that `lease` finds `leases`, but not `release`.
fn occurrences(word: &str, text: &str) -> usize {
    let is_start = |(at, _): &(usize, &str)| !text[..*at].ends_with(char::is_alphanumeric);
    text.match_indices(word).filter(is_start).count()
}

fn page_name(path: &Path) -> Option<&str> {
    let name = path.file_name()?.to_str()?.trim_end_matches(".md");
    Some(if name == "README" { CONTENTS } else { name })
}

/// The sections of all pages in a folder.
fn sections(folder: &'static Dir<'static>) -> Vec<Section> {
    let of_entry = |entry: &'static DirEntry<'static>| match entry {
        DirEntry::Dir(inner) => sections(inner),
        DirEntry::File(file) if file.path().extension().is_some_and(|it| it == "md") => {
            let page = page_name(file.path()).expect("a page has a name");
            split(page, file.contents_utf8().expect("a page is text"))
        }
        DirEntry::File(_) => Vec::new(),
    };
    folder.entries().iter().flat_map(of_entry).collect()
}

/// The sections of one page.
fn split(page: &'static str, text: &'static str) -> Vec<Section> {
    let mut sections: Vec<Section> = Vec::new();
    let mut is_code = false;
    let mut is_note = false;
    for line in text.lines() {
        is_note |= !is_code && line.starts_with("<!--");
        if is_note {
            is_note = !line.ends_with("-->");
            continue;
        }
        is_code ^= line.starts_with("```");
        let heading = line.trim_start_matches('#');
        match line.len() - heading.len() {
            level @ 1.. if !is_code => {
                sections.push(Section { page, level, heading: heading.trim(), lines: Vec::new() });
            }
            _ => sections.last_mut().expect("a page begins with its title").lines.push(line),
        }
    }
    sections
}
