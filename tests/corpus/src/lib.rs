//! Files of test cases: texts, each with what the compiler makes of it.
//!
//! ```text
//! The topic of the file.
//!
//! ---- prelude
//! Lines that the text of each case begins with.
//!
//! ==== kind: the name of a case
//! #### A comment.
//! The text.
//! ---- file other.evml
//! A file that the text includes.
//! ---- type
//! A further argument of the check, here with the name `type`.
//! ----
//! The expected output.
//! ```
//!
//! Only the name, the text and the output are required. The kind selects a check, in folders that
//! have several. `UPDATE_EXPECT=1` makes [`check`] rewrite the outputs. This crate has no
//! dependencies, so that the unit tests of each phase can use it.

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

/// The path of the program of a case.
pub const PROGRAM: &str = "spec.evml";

/// One program with what the compiler is to make of it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Case {
    /// What it is about.
    pub name: String,
    /// The lines of its comment.
    pub comment: String,
    /// The program and what it includes, each with its path.
    pub texts: Vec<(String, String)>,
    /// The further arguments of the check, each with its name.
    pub arguments: Vec<(String, String)>,
    /// What the compiler makes of it.
    pub expected: String,
}

impl Case {
    /// The part of the name before the colon.
    pub fn kind(&self) -> &str {
        self.name.split_once(": ").expect("the name begins with a kind").0
    }

    /// The program, without its last line break.
    pub fn text(&self) -> &str {
        section(&self.texts, PROGRAM)
    }

    /// An argument, without its last line break.
    pub fn argument(&self, name: &str) -> &str {
        section(&self.arguments, name)
    }
}

fn section<'a>(sections: &'a [(String, String)], name: &str) -> &'a str {
    let found = sections.iter().find(|(own, _)| own == name);
    let (_, text) = found.unwrap_or_else(|| panic!("the case needs a line `---- {name}`"));
    text.strip_suffix('\n').unwrap_or(text)
}

impl fmt::Display for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "==== {}\n{}", self.name, self.comment)?;
        for (path, text) in &self.texts {
            if path != PROGRAM {
                writeln!(f, "---- file {path}")?;
            }
            f.write_str(text)?;
        }
        for (name, text) in &self.arguments {
            write!(f, "---- {name}\n{text}")?;
        }
        writeln!(f, "----")?;
        self.expected.lines().try_for_each(|line| writeln!(f, "{line}"))
    }
}

/// The preamble of a file, and its cases without the prelude.
pub fn cases(text: &str) -> (String, Vec<Case>) {
    let mut preamble = String::new();
    let mut cases = Vec::<Case>::new();
    let mut is_output = false;
    for line in text.lines() {
        if let Some(name) = line.strip_prefix("==== ") {
            let texts = vec![(PROGRAM.to_owned(), String::new())];
            cases.push(Case { name: name.to_owned(), texts, ..Case::default() });
            is_output = false;
            continue;
        }
        let Some(case) = cases.last_mut() else {
            preamble.extend([line, "\n"]);
            continue;
        };
        if is_output {
            case.expected.extend([line, "\n"]);
        } else if line == "----" {
            is_output = true;
        } else if let Some(path) = line.strip_prefix("---- file ") {
            case.texts.push((path.to_owned(), String::new()));
        } else if let Some(name) = line.strip_prefix("---- ") {
            case.arguments.push((name.to_owned(), String::new()));
        } else if line.starts_with("####") {
            case.comment.extend([line, "\n"]);
        } else if let Some((_, text)) = case.arguments.last_mut().or(case.texts.last_mut()) {
            text.extend([line, "\n"]);
        }
    }
    for case in &mut cases {
        case.expected = case.expected.trim_end().to_owned();
    }
    (preamble, cases)
}

/// The text of a file of cases.
fn print(preamble: &str, cases: &[Case]) -> String {
    let cases: Vec<_> = cases.iter().map(Case::to_string).collect();
    format!("{preamble}{}", cases.join("\n"))
}

/// A case whose program begins with the prelude of its file.
fn with_prelude(preamble: &str, mut case: Case) -> Case {
    if let Some((_, prelude)) = preamble.split_once("---- prelude\n") {
        let (_, program) = case.texts.first_mut().expect("a case has a program");
        *program = format!("{}\n{program}", prelude.trim_end());
    }
    case
}

/// The files of a folder, in order.
pub fn files(folder: impl AsRef<Path>) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).expect("the folder of cases is there");
    let mut files: Vec<_> = entries.map(|entry| entry.expect("an entry").path()).collect();
    files.sort();
    files
}

/// Compares `output` with the expected output for every case of a folder, and returns the number of
/// cases. Cargo runs a test in the folder of its package, where a relative path begins.
///
/// # Panics
/// With all cases that have another output, or for which `output` panics.
#[track_caller]
pub fn check(folder: impl AsRef<Path>, output: impl Fn(&Case) -> String) -> usize {
    let updates = std::env::var_os("UPDATE_EXPECT").is_some();
    let mut count = 0;
    let mut failures = Vec::new();
    for path in files(folder) {
        let file = path.display();
        let text = std::fs::read_to_string(&path).expect("the cases can be read");
        let (preamble, mut cases) = cases(&text);
        assert!(!cases.is_empty(), "{file} has no case");
        count += cases.len();
        for case in &mut cases {
            let whole = with_prelude(&preamble, case.clone());
            match catch_unwind(AssertUnwindSafe(|| output(&whole))) {
                Ok(found) if found.trim_end() == case.expected => {}
                Ok(found) if updates => case.expected = found.trim_end().to_owned(),
                Ok(found) => failures.push(format!("{file}:\n{case}---- found\n{found}")),
                Err(_) => failures.push(format!("{file}: a panic in the case `{}`", case.name)),
            }
        }
        let printed = print(&preamble, &cases);
        if printed != text {
            assert!(updates, "{file} has an unusual layout: run the test with `UPDATE_EXPECT=1`");
            std::fs::write(&path, printed).expect("the cases can be written");
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n\n"));
    count
}
