//! The form of the corpus: files of programs, each with what the compiler makes of it.

use std::fmt::Write as _;

/// The path of the program of a case.
pub const PROGRAM: &str = "spec.evml";

/// One program with what the compiler is to make of it.
#[derive(Clone, Debug, PartialEq)]
pub struct Case {
    /// What it is about.
    pub name: String,
    /// The program and what it includes, each with its path.
    pub texts: Vec<(String, String)>,
    /// What the compiler makes of it.
    pub expected: String,
}

/// The cases of a file, after what it says about all of them.
pub fn cases(text: &str) -> (String, Vec<Case>) {
    let mut preamble = String::new();
    let mut cases = Vec::<Case>::new();
    let mut answer = false;
    for line in text.lines() {
        if let Some(name) = line.strip_prefix("==== ") {
            let texts = vec![(PROGRAM.to_owned(), String::new())];
            cases.push(Case { name: name.to_owned(), texts, expected: String::new() });
            answer = false;
            continue;
        }
        let Some(case) = cases.last_mut() else {
            let _ = writeln!(preamble, "{line}");
            continue;
        };
        if let Some(path) = line.strip_prefix("---- file ") {
            case.texts.push((path.to_owned(), String::new()));
        } else if line == "----" {
            answer = true;
        } else if answer {
            let _ = writeln!(case.expected, "{line}");
        } else if let Some((_, text)) = case.texts.last_mut() {
            let _ = writeln!(text, "{line}");
        }
    }
    for case in &mut cases {
        case.expected = case.expected.trim_end().to_owned();
    }
    (preamble, cases)
}
