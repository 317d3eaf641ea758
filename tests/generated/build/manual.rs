//! The whole specifications in the manual as Rust, for the suite `twins`.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use evc_driver::{FewerPasses, Memory};
use evc_fixtures::manual::Kind;

use crate::configured::entries;

/// A whole text on a page.
struct Text {
    /// The name of its file.
    name: String,
    text: String,
}

/// A module and a test for each text with a main class, and a test for each upgrade that a command
/// on its page names.
pub fn text() -> String {
    let folders = ["../../stdlib/doc", "../../stdlib/doc/reference"].map(Path::new);
    let mut paths = folders.map(entries).concat();
    paths.retain(|path| path.extension().is_some_and(|ending| ending == "md"));
    paths.iter().map(|path| page(path)).collect()
}

fn page(path: &Path) -> String {
    let stem = path.file_stem().and_then(|stem| stem.to_str()).expect("names are text");
    let stem = stem.to_lowercase().replace('-', "_");
    let page = std::fs::read_to_string(path).expect("the manual can be read");
    let texts = texts(&page);
    let upgrades = upgrades(&page);
    let number = |name: &str| texts.iter().rposition(|text| text.name == name);
    let upgrades: Vec<_> =
        upgrades.iter().filter_map(|(new, old)| number(new).zip(number(old))).collect();
    let mut out = String::new();
    for (number, Text { name, .. }) in texts.iter().enumerate() {
        // A text may include those above it.
        let known = texts.iter().take(number + 1).map(|it| (it.name.as_str(), it.text.as_str()));
        let known: Vec<_> = known.collect();
        let Some([usual, plain]) = modules(&known, name) else { continue };
        let mut variants = vec![(format!("{stem}{number}"), true, usual)];
        let olds = upgrades.iter().filter(|(new, _)| *new == number).map(|(_, old)| old);
        if olds.clone().next().is_some() {
            variants.push((format!("{stem}{number}_without_passes"), false, plain));
        }
        for (module, has_passes, rust) in variants {
            let tests: String = olds.clone().map(|old| format!(" {stem}{old}")).collect();
            let call = format!("shown!({known:?}, {has_passes}, from{tests});");
            writeln!(out, "pub mod {module} {{\n{rust}\n{call}\n}}")
                .expect("a string takes all text");
        }
    }
    out
}

/// The whole texts of a page, in order.
fn texts(page: &str) -> Vec<Text> {
    let mut texts = Vec::new();
    let mut lines = page.lines();
    while let Some(info) = lines.find_map(|line| line.strip_prefix("```")) {
        let block = lines.by_ref().take_while(|line| *line != "```");
        let text: String = block.flat_map(|line| [line, "\n"]).collect();
        if let Some(Kind::Whole(name)) = Kind::of(info.trim()) {
            texts.push(Text { name: name.unwrap_or_else(|| "shown.evml".to_owned()), text });
        }
    }
    texts
}

/// The new and the old file of each command `evc COMMAND NEW … --from OLD` on a page.
fn upgrades(page: &str) -> BTreeSet<(&str, &str)> {
    let commands = page.lines().filter_map(|line| line.strip_prefix("evc "));
    let files = commands.filter_map(|line| {
        let old = line.split(' ').skip_while(|word| *word != "--from").nth(1);
        line.split(' ').find(|word| word.ends_with(".evml")).zip(old)
    });
    files.collect()
}

/// The modules of a text with and without the optional passes, if it has a main class. The test of
/// the manual reports the errors of texts, so they do not end the build.
fn modules(texts: &[(&str, &str)], name: &str) -> Option<[String; 2]> {
    let mut memory = Memory::default();
    for (name, text) in texts {
        memory.insert(*name, *text);
    }
    let analysis = evc_driver::analyse(&memory, name).expect("the text is there");
    let usual = evc_driver::lower(&analysis).ok()?;
    let FewerPasses { system: plain, .. } = FewerPasses::lower(&analysis, &usual);
    let [usual, plain] = [&usual, &plain].map(|system| {
        let rust = evc_codegen::generate(system, &analysis.sources);
        rust.unwrap_or_else(|found| panic!("{name} of the manual becomes no Rust: {found:#?}"))
    });
    Some([
        usual.in_place(|usual| evc_driver::lower_keeping_functions(&analysis, usual)).module(),
        plain.unsimplified().module(),
    ])
}
