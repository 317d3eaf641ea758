//! The language as a corpus: programs that are accepted, each with the types it has, and programs
//! that are rejected or warned of, each with all that is said about it.
//!
//! A file in a folder of `language` holds the cases of a topic. A case is a line `==== NAME`, a
//! program, further texts that it includes under lines `---- file NAME.evml`, and under a line
//! `----` what the compiler makes of it; for programs that run, what every engine does.
//! `UPDATE_EXPECT=1 cargo test --test text language::` writes the last part anew.

mod engines;
mod sharing;

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use evc_base::codes::{self, Code};
use evc_base::{Diagnostic, FileId, Label, SourceMap};
use evc_driver::{Analysis, Memory};
use evc_fixtures::corpus::{self, Case, PROGRAM, cases};

fn analyse(case: &Case) -> Analysis {
    let mut texts = Memory::default();
    for (path, text) in &case.texts {
        texts.insert(path, text);
    }
    evc_driver::analyse(&texts, PROGRAM).expect("the program is there")
}

/// Findings with every place and word of theirs, without the source around them.
fn render(sources: &SourceMap, main: FileId, findings: &[Diagnostic]) -> String {
    let mut out = String::new();
    let place = |label: &Label| {
        let at = sources.position(label.span);
        let file = match label.span.file {
            file if file == main => String::new(),
            file => format!("{}:", sources.source(file).name),
        };
        let covered = sources.text(label.span).lines().next().unwrap_or("");
        format!("  {file}{}:{} `{covered}` {}", at.line, at.column, label.text)
    };
    for finding in findings {
        let severity = finding.severity.name();
        let code = finding.code;
        let _ = writeln!(out, "{severity}[{code}]: {}", finding.message);
        for label in std::iter::once(&finding.primary).chain(&finding.labels) {
            let _ = writeln!(out, "{}", place(label).trim_end());
        }
        for note in &finding.notes {
            let _ = writeln!(out, "  = {note}");
        }
        if let Some(help) = &finding.help {
            let _ = writeln!(out, "  help: {help}");
        }
    }
    out.trim_end().to_owned()
}

/// The files of a folder of the corpus, in order.
fn files(folder: &str) -> Vec<PathBuf> {
    corpus::files(Path::new("language").join(folder))
}

/// Runs every case of a folder through `answer`, and returns how many there are.
#[track_caller]
fn check(folder: &str, answer: impl Fn(&Case) -> String) -> usize {
    corpus::check(Path::new("language").join(folder), answer)
}

fn cases_of(text: &str) -> Vec<Case> {
    cases(text).1
}

/// What is expected of an accepted program: its types, after all warnings.
fn types(case: &Case) -> String {
    let analysis = analyse(case);
    let findings = render(&analysis.sources, analysis.file, &analysis.diagnostics);
    let types = evc_driver::dump::types(&analysis);
    format!("{findings}\n{types}").trim().to_owned()
}

/// What is expected of a rejected program: everything that is said about it.
fn findings(case: &Case) -> String {
    let analysis = analyse(case);
    render(&analysis.sources, analysis.file, &analysis.diagnostics)
}

#[test]
fn accepted_programs_have_these_types() {
    let count = check("accepted", types);
    assert!(count >= 100, "the corpus has {count} accepted programs");
}

#[test]
fn rejected_programs_are_answered_with_these_findings() {
    let count = check("rejected", findings);
    assert!(count >= 150, "the corpus has {count} rejected programs");
}

#[test]
#[ignore = "slow"]
fn every_engine_gives_these_results_and_faults() {
    let count = check("faulting", |case| engines::outcomes(&analyse(case)));
    assert!(count >= 12, "the corpus has {count} programs that fault");
}

#[test]
fn the_passes_keep_these_results_and_faults() {
    let count = check("passes", |case| engines::outcomes(&analyse(case)));
    assert!(count >= 25, "the corpus has {count} programs for the passes");
}

#[test]
fn programs_that_only_the_interpreter_runs_have_these_results() {
    let count = check("interpreted", |case| engines::outcomes(&analyse(case)));
    assert!(count >= 2, "the corpus has {count} programs for the interpreter");
}

#[test]
#[ignore = "slow"]
fn the_engines_agree_on_random_programs_that_share_classes() {
    let mut sending = 0;
    for seed in 0..150 {
        let text = sharing::program(seed);
        // The output of a test is shown only if it fails.
        println!("==== seed {seed}\n{text}----");
        let texts = vec![(PROGRAM.to_owned(), text)];
        let case = Case { name: format!("seed {seed}"), texts, ..Case::default() };
        sending += usize::from(engines::outcomes(&analyse(&case)).contains('@'));
    }
    assert!(sending > 100, "only {sending} programs send something");
}

#[test]
#[ignore = "slow"]
fn no_accepted_program_has_an_error_and_every_rejected_one_has_a_finding() {
    for (folder, wanted) in [("accepted", false), ("rejected", true)] {
        for path in files(folder) {
            for case in cases_of(&evc_tests::read(&path)) {
                let analysis = analyse(&case);
                let found = !analysis.diagnostics.is_empty();
                let fits = if wanted { found } else { analysis.has_no_errors() };
                assert!(fits, "{}: {}", path.display(), case.name);
            }
        }
    }
}

#[test]
fn every_finding_names_a_fix_and_begins_with_a_small_letter() {
    for path in files("rejected") {
        for case in cases_of(&evc_tests::read(&path)) {
            for finding in analyse(&case).diagnostics {
                let help = finding.help.as_deref().unwrap_or_default();
                let texts = [&*finding.message, help];
                let fine = |text: &&str| {
                    !text.is_empty()
                        && !text.ends_with('.')
                        && !text.starts_with(char::is_uppercase)
                };
                assert!(texts.iter().all(fine), "{}: {}", path.display(), case.name);
            }
        }
    }
}

/// The codes that no text of the corpus can have: of texts larger than memory, of constructs that
/// cannot be compiled, of which there are none, of programs that are to be run, of what only
/// lowering finds, of upgrades, and of Rust files. The tests of `evc explain` check the last ones.
const OUTSIDE: &[Code] = &[
    codes::FILE_TOO_LARGE,
    codes::MALFORMED_RUST,
    codes::NOT_ONE_SPECIFICATION,
    codes::BAD_MACRO_CALL,
    codes::NOT_YET,
    codes::NO_MAIN,
    codes::CANNOT_RUN,
    codes::SIGNS_FOR_ANOTHER,
    codes::BAD_CARRY,
    codes::FIRST_EVENT_PAST,
    codes::UPGRADE_REFUSED,
    codes::DROPPED_STATE,
    codes::COPIED_COLLECTION,
    codes::RETYPED_SIGNATURE,
];

#[test]
fn every_code_about_a_text_occurs() {
    let mut found = BTreeSet::new();
    for path in files("rejected") {
        for case in cases_of(&evc_tests::read(&path)) {
            found.extend(analyse(&case).diagnostics.iter().map(|finding| finding.code));
        }
    }
    let about_text = |code: &Code| *code < codes::CONFIG_SYNTAX && !OUTSIDE.contains(code);
    let codes = codes::ALL.iter().map(|(code, _)| *code).filter(about_text);
    let missing = codes.filter(|code| !found.contains(code)).map(|code| code.to_string());
    assert_eq!(missing.collect::<Vec<_>>(), Vec::<String>::new());
}
