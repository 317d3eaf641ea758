//! The manual inside the program: its pages, their sections, and a search in them.

use std::cmp::Reverse;
use std::path::Path;

use evc_base::{closest_name, join_with_and};
use include_dir::{Dir, DirEntry, include_dir};

static FILES: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/$EVC_MANUAL");

/// The name of the page that lists the others.
pub const CONTENTS: &str = "manual";

/// The name of the page whose table explains the words of evc.
const GLOSSARY: &str = "glossary";

/// The number of sections that a search lists.
const HITS_MAX: usize = 12;

/// The number of characters of a section that a search shows.
const EXCERPT_MAX: usize = 94;

/// A heading, with the text up to the next one.
struct Section {
    /// The name of the page, which is its file name without directory and extension.
    page: &'static str,
    /// The number of `#` before the heading.
    level: usize,
    heading: &'static str,
    /// The lines after the heading, without the notes for tests.
    lines: Vec<&'static str>,
}

impl Section {
    /// Returns the link anchor for the heading. For example, `Mixed runs` becomes `mixed-runs`.
    fn anchor(&self) -> String {
        let kept = self.heading.chars().filter(|c| c.is_alphanumeric() || " -_".contains(*c));
        kept.collect::<String>().to_lowercase().replace(' ', "-")
    }

    fn to_markdown(&self) -> String {
        let lines: String = self.lines.iter().map(|line| format!("{line}\n")).collect();
        format!("{} {}\n{lines}", "#".repeat(self.level), self.heading)
    }

    /// Scores how well the section matches the lower-case `words`. Returns `None` if one of the
    /// words is missing.
    fn search_score(&self, words: &[String]) -> Option<usize> {
        let heading = self.heading.to_lowercase();
        let text = self.lines.join(" ").to_lowercase();
        let weight = |word: &str| {
            20 * count_prefix_matches(word, &heading) + count_prefix_matches(word, &text)
        };
        let weights = words.iter().map(|word| Some(weight(word)).filter(|weight| *weight > 0));
        Some(weights.sum::<Option<usize>>()? + 5 * weight(&words.join(" ")))
    }

    /// Formats the section as a search result: the `evc doc` command that shows it, and an excerpt
    /// with the lower-case `word`.
    fn format_search_hit(&self, word: &str) -> String {
        let has_word = |text: &&str| count_prefix_matches(word, &text.to_lowercase()) > 0;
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

/// Returns the text of the page `name`, or of a section with its subsections. `name` has the form
/// `verify` or `verify#liveness`, or is a link target such as `reference/verify.md#liveness`.
pub fn page_text(name: &str) -> Option<String> {
    let (path, anchor) = name.split_once('#').unwrap_or((name, ""));
    let page = page_name(Path::new(path))?;
    let all = all_sections(&FILES);
    let is_wanted = |section: &Section| anchor.is_empty() || section.anchor() == anchor;
    let of_page = all.iter().filter(|section| section.page == page);
    let mut rest = of_page.skip_while(|section| !is_wanted(section));
    let first = rest.next()?;
    let inner = rest.take_while(|section| section.level > first.level);
    let text: String = [first].into_iter().chain(inner).map(Section::to_markdown).collect();
    Some(format!("{}\n", text.trim_end()))
}

/// Lists the sections that contain all of `words`, best match first. Returns `None` if there is no
/// such section.
pub fn search(words: &[String]) -> Option<String> {
    let words = words.iter().flat_map(|word| word.split_whitespace());
    let words: Vec<String> = words.map(str::to_lowercase).collect();
    let first = words.first()?;
    let all = all_sections(&FILES);
    let scored = all.iter().filter_map(|section| Some((section.search_score(&words)?, section)));
    let mut hits: Vec<_> = scored.collect();
    hits.sort_by_key(|(score, section)| (Reverse(*score), section.page));
    let mut text = glossary_hits(&all, &words.join(" "));
    text.extend(hits.iter().take(HITS_MAX).map(|(_, it)| it.format_search_hit(first)));
    if hits.len() > HITS_MAX {
        text += &format!("… and {} more; add a word to narrow the search\n", hits.len() - HITS_MAX);
    }
    (!hits.is_empty()).then_some(text)
}

/// Whether the glossary explains `phrase`, or gives it as the usual term for one of its words.
pub fn is_in_glossary(phrase: &str) -> bool {
    !glossary_hits(&all_sections(&FILES), &phrase.to_lowercase()).is_empty()
}

/// Lists the entries of the glossary that explain a phrase in lower case, or give it in bold as the
/// usual term. So `ttl` finds the row `| lifetime | the **TTL** of a key |`.
fn glossary_hits(all: &[Section], phrase: &str) -> String {
    let bold = format!("**{phrase}**");
    let mut text = String::new();
    for line in all.iter().filter(|it| it.page == GLOSSARY).flat_map(|it| &it.lines) {
        let cells: Vec<&str> = line.split('|').map(str::trim).collect();
        if let ["", word, meaning, ""] = cells[..]
            && word != "term"
            && (word == phrase || meaning.to_lowercase().contains(&bold))
        {
            text += &format!("evc doc {GLOSSARY}\n    {word}: {}\n", meaning.replace("**", ""));
        }
    }
    text
}

/// Returns a hint for a `name` that matches nothing: the sections of its page, or else a page with
/// a similar name.
pub fn hint_for_unknown_name(name: &str) -> Option<String> {
    let page = page_name(Path::new(name.split('#').next()?))?;
    let all = all_sections(&FILES);
    let inner = all.iter().filter(|section| section.page == page && section.level > 1);
    let anchors: Vec<String> = inner.map(|section| format!("`{}`", section.anchor())).collect();
    if !anchors.is_empty() {
        return Some(format!("the page `{page}` has the sections {}", join_with_and(&anchors)));
    }
    let similar = closest_name(page, all.iter().map(|section| section.page))?;
    Some(format!("did you mean the page `{similar}`?"))
}

/// Counts the words in `text` that begin with `word`, so that `lease` finds `leases`, but not
/// `release`.
fn count_prefix_matches(word: &str, text: &str) -> usize {
    let is_start = |(at, _): &(usize, &str)| !text[..*at].ends_with(char::is_alphanumeric);
    text.match_indices(word).filter(is_start).count()
}

fn page_name(path: &Path) -> Option<&str> {
    let name = path.file_name()?.to_str()?.trim_end_matches(".md");
    Some(if name == "README" { CONTENTS } else { name })
}

/// The sections of all pages in a folder.
fn all_sections(folder: &'static Dir<'static>) -> Vec<Section> {
    let of_entry = |entry: &'static DirEntry<'static>| match entry {
        DirEntry::Dir(inner) => all_sections(inner),
        DirEntry::File(file) if file.path().extension().is_some_and(|it| it == "md") => {
            let page = page_name(file.path()).expect("a page has a name");
            split_into_sections(page, file.contents_utf8().expect("a page is text"))
        }
        DirEntry::File(_) => Vec::new(),
    };
    folder.entries().iter().flat_map(of_entry).collect()
}

/// Splits the Markdown `text` of `page` at its headings, and drops HTML comments.
fn split_into_sections(page: &'static str, text: &'static str) -> Vec<Section> {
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
