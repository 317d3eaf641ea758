//! Whether the blocks of a page are what they say.
//!
//! A text is compiled with as many empty lines before it as stand above it on the page, so that a
//! finding names the very line of the page.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use evc_base::Diagnostic;
use evc_driver::{Analysis, Memory, dump};
use evc_ir::System;
use evc_runtime::Value;
use evc_tests::{Spec, root};

use super::command::{Evc, words};
use super::page::{Block, Page, Wrong};
use super::world::{self, PLACES};
use crate::solver::has_solver;
use evc_fixtures::manual::Kind;

/// `evc-build` includes these pages, so that rustdoc compiles and runs their blocks `rust`.
const PAGES_WITH_DOCTESTS: [&str; 2] = ["README.md", "stdlib/doc/reference/rust.md"];

/// What came of judging a page.
#[derive(Default)]
pub struct Judgement {
    /// What is wrong.
    pub wrong: Vec<Wrong>,
    /// How the lines of the page would read if its outputs were right.
    pub lines: Vec<String>,
}

/// Judges every block of a page. Commands run in `folder`, which is made anew.
pub fn judge(page: &Page, evc: &Evc, folder: &Path) -> Judgement {
    if folder.exists() {
        std::fs::remove_dir_all(folder).expect("what an earlier test has made can be removed");
    }
    std::fs::create_dir_all(folder).expect("the folder for tests can be written");
    let folder = folder.to_owned();
    let files = BTreeMap::new();
    let mut judge = Judge { page, evc, folder, files, wrong: Vec::new(), edits: Vec::new() };
    for (index, block) in page.blocks.iter().enumerate() {
        judge.block(block, page.blocks.get(index + 1));
    }
    judge.follow();
    judge.mentions();
    judge.finish()
}

/// A change of the page: lines from, lines up to, new text.
type Edit = (usize, usize, String);

struct Judge<'a> {
    page: &'a Page,
    evc: &'a Evc,
    folder: PathBuf,
    /// The files that the page has shown so far.
    files: BTreeMap<String, String>,
    wrong: Vec<Wrong>,
    edits: Vec<Edit>,
}

impl Judge<'_> {
    fn wrong(&mut self, line: usize, what: impl Into<String>) {
        self.wrong.push(Wrong { path: self.page.path.clone(), line, what: what.into() });
    }

    fn block(&mut self, block: &Block, next: Option<&Block>) {
        let Some(kind) = Kind::of(&block.info) else {
            return self.wrong(block.line, format!("no kind of block is called `{}`", block.info));
        };
        let takes_directives = matches!(
            kind,
            Kind::Whole(None) | Kind::Fragment | Kind::Expr(_) | Kind::Laws | Kind::Sees
        );
        let has_context = !block.before.is_empty();
        if has_context && !takes_directives {
            self.wrong(block.line, "a context belongs to evml without a name");
        } else if has_context != (kind == Kind::Fragment)
            && matches!(kind, Kind::Whole(_) | Kind::Fragment)
        {
            self.wrong(block.line, "`evml fragment` has a context, and `evml` has none");
        }
        match kind {
            Kind::Whole(name) => {
                self.sound(block);
                if let Some(name) = name {
                    self.save(name, &block.text);
                }
            }
            Kind::Fragment => self.sound(block),
            Kind::Expr(ty) => self.expr(block, &ty),
            Kind::Laws => self.laws(block),
            Kind::Sees => self.sees(block, next),
            Kind::Toml(name) | Kind::Proof(name) => self.save(name, &block.text),
            Kind::Shell => self.shell(block, next),
            Kind::Output | Kind::Excerpt | Kind::Seen => {}
            Kind::Manifest => self.manifest(block),
            Kind::File(path) => self.copy(block, &path),
            Kind::Rust if !PAGES_WITH_DOCTESTS.contains(&self.page.path.as_str()) => {
                self.wrong(block.line, "no documentation test compiles the Rust of this page");
            }
            Kind::Notation if block.text.lines().any(is_command) => {
                self.wrong(block.line, "commands belong into a block `sh`");
            }
            Kind::Rust | Kind::Notation | Kind::Settings => {}
        }
    }

    fn save(&mut self, name: String, text: &str) {
        std::fs::write(self.folder.join(&name), text).expect("the folder for tests can be written");
        self.files.insert(name, text.to_owned());
    }

    /// A block has the text of a file of the repository.
    fn copy(&mut self, block: &Block, path: &str) {
        match std::fs::read_to_string(root().join(path)) {
            Ok(text) => {
                self.compare(block, &text);
                self.save(path.rsplit('/').next().unwrap_or(path).to_owned(), &text);
            }
            Err(error) => self.wrong(block.line, format!("cannot read `{path}`: {}", error.kind())),
        }
    }

    /// Packages of this repository are where a manifest says.
    fn manifest(&mut self, block: &Block) {
        for (number, line) in block.text.lines().enumerate() {
            let path = line.split_once("\"../evc/").and_then(|(_, rest)| rest.split('"').next());
            let manifest = path.map(|path| root().join(path).join("Cargo.toml"));
            if manifest.is_some_and(|manifest| !manifest.exists()) {
                self.wrong(block.line + number + 1, "there is no such package");
            }
        }
    }

    /// Compiles a text that stands on this line of the page.
    fn compile(&self, line: usize, before: &str, rest: &str) -> Compiled {
        let padding = "\n".repeat(line.saturating_sub(before.matches('\n').count()));
        let mut texts = Memory::default();
        for (name, text) in &self.files {
            texts.insert(format!("{}/{name}", self.page.folder()), text.as_str());
        }
        let path = &self.page.path;
        texts.insert(path.as_str(), format!("{padding}{before}{rest}"));
        Compiled::new(&texts, path)
    }

    /// A text must have no errors.
    fn sound(&mut self, block: &Block) {
        let compiled = self.compile(block.line, &block.before, &block.text);
        self.report(block, &compiled);
    }

    /// The specification of a text that must have a main class and no errors.
    fn runnable(&mut self, block: &Block, compiled: Compiled) -> Option<Spec> {
        self.report(block, &compiled);
        Some(Spec { system: compiled.system?, analysis: compiled.analysis })
    }

    /// Reports the errors of a text; true if there are none.
    fn report(&mut self, block: &Block, compiled: &Compiled) -> bool {
        let errors: Vec<_> =
            compiled.found.iter().filter(|found| found.is_error()).cloned().collect();
        for error in &errors {
            let at = compiled.analysis.sources.position(error.primary.span);
            let is_here = compiled.analysis.file == error.primary.span.file;
            let line = if is_here { at.line as usize } else { block.line };
            let notes: String =
                error.notes.iter().map(|note| format!("; {}", note.trim())).collect();
            let help = error.help.as_deref().unwrap_or("no help");
            let what = format!("[{}] {}{notes} ({help})", error.code, error.message);
            self.wrong(line, what);
        }
        errors.is_empty()
    }

    /// Compares a block of text with what it should be.
    fn compare(&mut self, block: &Block, right: &str) {
        let right = format!("{}\n", right.trim_end());
        if block.text != right {
            self.wrong(block.line, format!("this should read\n{}", right.trim_end()));
            let count = block.text.matches('\n').count();
            self.edits.push((block.line + 1, block.line + count, right));
        }
    }

    fn expr(&mut self, block: &Block, ty: &str) {
        let Block { line, before, text, .. } = block;
        let before = format!("{before}let it = (\n");
        let compiled = self.compile(*line, &before, &format!("{text}) ;;\n"));
        if !self.report(block, &compiled) {
            return;
        }
        let types = dump::types(&compiled.analysis);
        let found = types.lines().rev().find_map(|line| line.strip_prefix("it : "));
        if found != Some(ty) {
            self.wrong(*line, format!("the type is `{}`", found.unwrap_or("none")));
        }
    }

    /// Each line is an expression, and evaluating all of them at a message gives only `true`.
    fn laws(&mut self, block: &Block) {
        let before = format!(
            "specification laws {PLACES} input law : Unit output held : Int * Bool {} \
             main ((\\slf. \\(). {{\n",
            block.before.trim_end()
        );
        let count = block.text.lines().count();
        let mut inside = String::new();
        for (number, line) in block.text.lines().enumerate() {
            let end = if number + 1 == count { "" } else { ";" };
            inside.push_str(&format!("held'send there ({number}, ({line})){end}\n"));
        }
        let compiled =
            self.compile(block.line, &before, &format!("{inside}}}) o (law'base)) @ {{here}}\n"));
        let Some(spec) = self.runnable(block, compiled) else { return };
        let held = match world::sent(&spec, &[("law", "()")]) {
            Ok(sent) => sent.concat(),
            Err(fault) => return self.wrong(block.line, fault),
        };
        for (number, line) in block.text.lines().enumerate() {
            let is_true = Value::tuple([Value::Int(number as i64), Value::Bool(true)]);
            if !held.contains(&is_true) {
                self.wrong(block.line + number + 1, format!("this does not hold: {line}"));
            }
        }
    }

    /// The class `X` sees at each message what the next block says.
    fn sees(&mut self, block: &Block, next: Option<&Block>) {
        let Some(next) = next.filter(|next| next.info == "text seen") else {
            return self.wrong(block.line, "no block `text seen` says what `X` sees");
        };
        let Block { line, before, text, .. } = block;
        let before = format!("specification classes {PLACES} {} {before}", world::MESSAGES);
        let compiled = self.compile(*line, &before, text);
        if !self.report(block, &compiled) {
            return;
        }
        let types = dump::types(&compiled.analysis);
        let ty =
            types.lines().rev().find_map(|line| line.strip_prefix("X : ")?.strip_suffix(" Class"));
        let Some(ty) = ty else { return self.wrong(*line, "there is no class `X`") };
        let before = format!("{before} output seen : {ty}\n");
        let main = "main ((\\slf. \\x. {seen'send there x}) o (X)) @ {here}\n";
        let compiled = self.compile(*line, &before, &format!("{text}{main}"));
        let Some(spec) = self.runnable(block, compiled) else { return };
        let Some(messages) = next.text.lines().map(world::message).collect::<Option<Vec<_>>>()
        else {
            return self.wrong(next.line, "each line is a header, a body, and a bag of values");
        };
        match world::sent(&spec, &messages) {
            Ok(sent) => {
                let lines = messages.iter().zip(&sent);
                let right: String = lines
                    .map(|((header, body), values)| world::seen_line(header, body, values))
                    .collect();
                self.compare(next, &right);
            }
            Err(error) => self.wrong(next.line, error),
        }
    }

    /// Runs the commands of a block, unless it says why not. They print the next block if that is
    /// an output, and otherwise no error.
    fn shell(&mut self, block: &Block, next: Option<&Block>) {
        let runs = !block.is_excused && (!block.text.contains("evc prove ") || has_solver());
        let output = next.filter(|next| next.info == "text");
        let mut printed = String::new();
        for (number, line) in block.text.lines().enumerate() {
            let at = block.line + number + 1;
            let words = words(line);
            let words: Vec<&str> = words.iter().map(String::as_str).collect();
            let Some((&"evc", arguments)) = words.split_first() else {
                if !block.is_excused {
                    self.wrong(at, "this test runs only evc: say why in a directive `not run:`");
                }
                continue;
            };
            if let Some(refusal) = self.evc.refuses(arguments) {
                self.wrong(at, refusal);
            } else if runs {
                printed.push_str(&match (arguments, output) {
                    (["repl", ..], Some(it)) => {
                        self.evc.converse(&self.folder, arguments, &it.text)
                    }
                    _ => self.evc.run(&self.folder, arguments),
                });
            }
        }
        if let Some(excerpt) = next.filter(|next| Kind::of(&next.info) == Some(Kind::Excerpt))
            && !has_excerpt(&printed, &excerpt.text)
        {
            self.wrong(excerpt.line, format!("these lines are not in\n{}", printed.trim_end()));
        }
        match output {
            Some(output) if runs => self.compare(output, &printed),
            _ => {
                let errors = printed.lines().filter(|line| line.starts_with("error"));
                for error in errors {
                    self.wrong(block.line, error);
                }
            }
        }
    }

    /// Each command in running text has only options that exist.
    fn mentions(&mut self) {
        let mut is_code = false;
        for (number, line) in self.page.lines.iter().enumerate() {
            is_code ^= line.starts_with("```");
            if is_code || line.contains("```") {
                continue;
            }
            // Two backquotes enclose a header, such as that of a restart.
            let texts = line.split("``").step_by(2);
            let spans = texts.flat_map(|text| text.split('`').skip(1).step_by(2));
            for command in spans.filter_map(|span| span.strip_prefix("evc ")) {
                let words = command.split([' ', '[', ']']).take_while(|word| *word != "--");
                if let Some(refusal) = self.evc.refuses(&words.collect::<Vec<_>>()) {
                    self.wrong(number + 1, refusal);
                }
            }
        }
    }

    /// A block that belongs to the one before it must have the right one before it, and a
    /// configuration must be used.
    fn follow(&mut self) {
        let mut before = "";
        for block in &self.page.blocks {
            let is_stray = match Kind::of(&block.info) {
                Some(Kind::Output | Kind::Excerpt) => before != "sh",
                Some(Kind::Seen) => before != "evml sees",
                _ => false,
            };
            if is_stray {
                self.wrong(block.line, "the block before it does not print this");
            }
            before = &block.info;
            let Some(Kind::Toml(name)) = Kind::of(&block.info) else { continue };
            // Commands find the configuration that has the name of their specification.
            let found = name.replace(".toml", ".evml");
            let uses = |other: &&Block| {
                let names = other.text.contains(&name) || other.text.contains(&found);
                other.info == "sh" && names
            };
            if !self.page.blocks.iter().any(|other| uses(&other)) {
                self.wrong(block.line, format!("nothing on this page runs with `{name}`"));
            }
        }
    }

    fn finish(mut self) -> Judgement {
        self.wrong.sort_by_key(|wrong| wrong.line);
        self.edits.sort();
        let mut lines = self.page.lines.clone();
        for (from, to, text) in self.edits.iter().rev() {
            let new = text.lines().map(str::to_owned);
            lines.splice(from - 1..*to, new);
        }
        Judgement { wrong: self.wrong, lines }
    }
}

/// Whether a text has the lines of an excerpt one after the other, however they are indented.
fn has_excerpt(text: &str, excerpt: &str) -> bool {
    let lines: Vec<&str> = text.lines().map(str::trim_start).collect();
    let wanted: Vec<&str> = excerpt.lines().map(str::trim_start).collect();
    !wanted.is_empty() && lines.windows(wanted.len()).any(|window| window == wanted)
}

/// Whether a line starts a program that the manual uses.
fn is_command(line: &str) -> bool {
    let programs = ["evc ", "cargo ", "curl ", "npm ", "python3 ", "$ "];
    programs.iter().any(|program| line.starts_with(program))
}

/// A text as far as it compiles.
struct Compiled {
    analysis: Analysis,
    /// What was found, by lowering too.
    found: Vec<Diagnostic>,
    /// Its message automata, if it has a main class and no errors.
    system: Option<System>,
}

impl Compiled {
    fn new(texts: &Memory, path: &str) -> Self {
        let analysis = evc_driver::analyse(texts, path).expect("the text is there");
        let mut found = analysis.diagnostics.clone();
        let mut system = None;
        if analysis.has_no_errors() && analysis.program.main.is_some() {
            match evc_driver::lower(&analysis) {
                Ok(lowered) => system = Some(lowered),
                Err(more) => found.extend(more),
            }
        }
        Self { analysis, found, system }
    }
}
