use std::collections::BTreeSet;

use evc_base::{Code, codes};

use super::{PAGES, UnknownCode, explanation_page, list_codes};
use crate::{Analysis, Memory, analyse, config, lower};

/// Codes that no example can show, each with the reason, which its page also states.
const NOT_SHOWN: &[(Code, &str)] = &[
    (codes::FILE_TOO_LARGE, "the text would have 4 GiB"),
    (codes::FIRST_EVENT_PAST, "it takes two versions"),
    (codes::UPGRADE_REFUSED, "it takes two versions"),
    (codes::RETYPED_SIGNATURE, "it takes two versions"),
    (
        codes::COPIED_COLLECTION,
        "only `evc build` finds it; `tests/text/codegen.rs` checks the page",
    ),
    (codes::PARAMETER_FAULT, "values are computed when a run starts"),
    (codes::NO_CLIENT, "processes are placed when a run starts"),
    (codes::NEEDS_COMPILER, "it depends on what computes the value"),
];

/// The prefix of the info string of a file that other examples may include.
const FILE: &str = "evml file ";

/// The fenced blocks of a page: their info strings and their contents.
fn blocks(page: &'static str) -> Vec<(&'static str, &'static str)> {
    let fenced = page.split("```").skip(1).step_by(2);
    fenced.map(|block| block.split_once('\n').expect("a fence ends its line")).collect()
}

/// Analyses a text together with files that it may include, given by info string.
fn analysed(text: &str, files: &[(&str, &str)]) -> Analysis {
    let mut texts = Memory::default();
    texts.insert("page.evml", text);
    for (name, text) in files {
        texts.insert(*name, *text);
    }
    analyse(&texts, "page.evml").expect("the text is there")
}

/// The codes of all diagnostics of a specification.
fn found_in_specification(text: &str, files: &[(&str, &str)]) -> Vec<Code> {
    let analysis = analysed(text, files);
    let mut found = analysis.diagnostics.clone();
    if found.is_empty() {
        found = match lower(&analysis) {
            Ok(system) => crate::dropped::warn_of_dropped_state(&analysis.hir, &system),
            Err(more) => more,
        };
    }
    found.into_iter().map(|finding| finding.code).collect()
}

/// Lists the codes of all diagnostics of a Rust file.
fn found_in_rust(text: &str) -> Vec<Code> {
    let texts: Memory = [("main.rs", text)].into_iter().collect();
    let analysis = analyse(&texts, "main.rs").expect("the text is there");
    analysis.diagnostics.into_iter().map(|finding| finding.code).collect()
}

/// The codes of all diagnostics of a configuration. The info string `fence` begins with the
/// extension of its name.
fn found_in_configuration(fence: &str, analysis: &Analysis, text: &str) -> Vec<Code> {
    let mut sources = analysis.sources.clone();
    let ending = fence.split(' ').next().unwrap_or_default();
    let found = config::check(&mut sources, &analysis.hir, &format!("page.{ending}"), text);
    found.into_iter().map(|finding| finding.code).collect()
}

/// The codes found in the wrong and in the corrected example of a page; `None` if it has none.
fn found(code: Code, page: &'static str) -> Option<(Vec<Code>, Vec<Code>)> {
    let is_file = |(fence, _): &(&str, &str)| fence.starts_with(FILE);
    let (files, texts): (Vec<_>, Vec<_>) = blocks(page).into_iter().partition(is_file);
    let files: Vec<_> =
        files.iter().map(|(fence, text)| (fence.trim_start_matches(FILE), *text)).collect();
    // Constructs that this version cannot run are ignored, unless the page is about them.
    let checked = |text| {
        let mut found = found_in_specification(text, &files);
        found.retain(|found| *found != codes::NOT_YET || code == codes::NOT_YET);
        found
    };
    match texts[..] {
        [] => None,
        [("evml wrong", wrong), ("evml right", right)] => {
            // The corrected text need not be runnable.
            let right = analysed(right, &files).diagnostics;
            Some((checked(wrong), right.into_iter().map(|finding| finding.code).collect()))
        }
        [("rs wrong", wrong), ("rs right", right)] => {
            Some((found_in_rust(wrong), found_in_rust(right)))
        }
        [
            ("evml specification", specification),
            (of_wrong @ ("toml wrong" | "emlc wrong"), wrong),
            (of_right @ ("toml right" | "emlc right"), right),
        ] => {
            assert_eq!(checked(specification), [], "{code}: the specification");
            let specification = analysed(specification, &[]);
            let wrong = found_in_configuration(of_wrong, &specification, wrong);
            Some((wrong, found_in_configuration(of_right, &specification, right)))
        }
        // Here the correction is in the specification, not in the configuration.
        [
            ("evml specification echo.evml", echo),
            (of_wrong @ "toml wrong", wrong),
            ("evml specification", specification),
            (of_right @ "toml right", right),
        ] => {
            assert_eq!(checked(echo), [], "{code}: the first specification");
            let wrong = found_in_configuration(of_wrong, &analysed(echo, &[]), wrong);
            let specification = analysed(specification, &[("echo.evml", echo)]);
            assert_eq!(specification.diagnostics, [], "{code}: the second specification");
            Some((wrong, found_in_configuration(of_right, &specification, right)))
        }
        ref others => panic!("{code} has other texts: {others:#?}"),
    }
}

#[test]
fn every_code_has_its_page_and_every_page_its_code() {
    let of_pages = PAGES.iter().map(|(code, _)| code);
    assert!(of_pages.eq(codes::ALL.iter().map(|(code, _)| code)));
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("explain");
    let files = std::fs::read_dir(folder).expect("the pages can be listed");
    let files = files.map(|file| file.expect("the pages can be listed").file_name());
    let files: BTreeSet<_> = files.map(|name| name.to_string_lossy().into_owned()).collect();
    let wanted: BTreeSet<_> = PAGES.iter().map(|(code, _)| format!("{code}.md")).collect();
    assert_eq!(files, wanted);
}

#[test]
fn a_page_begins_with_its_code_and_its_meaning() {
    for ((code, meaning), (_, page)) in codes::ALL.iter().zip(PAGES) {
        let prose = page.strip_prefix(&format!("# {code}: {meaning}\n\n"));
        let prose = prose.unwrap_or_else(|| panic!("{code} has another title"));
        let prose = prose.split("\n\n").next().unwrap_or_default();
        let sentences = prose.matches(['.', ':']).count();
        assert!(sentences >= 2, "{code} explains too little: {prose}");
    }
}

#[test]
fn wrong_texts_give_the_code_of_their_page_and_right_ones_nothing() {
    let mut failed = Vec::new();
    for (code, page) in PAGES {
        let exempt = NOT_SHOWN.iter().any(|(other, _)| other == code);
        let Some((wrong, right)) = found(*code, page) else {
            assert!(exempt, "{code} has no texts");
            continue;
        };
        let is_shown = !wrong.is_empty() && wrong.iter().all(|found| found == code);
        if is_shown == exempt || !right.is_empty() {
            failed.push(format!("{code}: wrong gives {wrong:?}, right gives {right:?}"));
        }
    }
    assert!(failed.is_empty(), "\n{}", failed.join("\n"));
}

#[test]
fn a_code_is_found_however_it_is_written() {
    let wanted = explanation_page("EV0101").expect("there is such a code");
    assert!(wanted.starts_with("# EV0101: "));
    for written in ["ev0101", "Ev101", "101", "0101", " EV0101\n"] {
        assert_eq!(explanation_page(written), Ok(wanted), "{written:?}");
    }
}

#[test]
fn an_unknown_code_is_answered_with_the_nearest() {
    let unknown = |written: &str| explanation_page(written).expect_err("there is no such code");
    let nearest = |written| unknown(written).nearest;
    assert_eq!(nearest("EV0100"), Some(codes::UNKNOWN_NAME));
    assert_eq!(nearest("0"), Some(codes::UNKNOWN_CHARACTER));
    assert_eq!(nearest("EV9999"), codes::ALL.last().map(|(code, _)| *code));
    assert_eq!(nearest("99999999999999999999999"), codes::ALL.last().map(|(code, _)| *code));
    for written in ["", "EV", "name", "EV01O1", "+101", "-1", "eé", "EVEV0101", "\u{1b}[2J"] {
        assert_eq!(nearest(written), None, "{written:?}");
    }
    let UnknownCode { written, .. } = unknown("E0308");
    assert_eq!(written, "E0308");
}

#[test]
fn the_answer_to_an_unknown_code_says_how_to_go_on() {
    let unknown = explanation_page("EV0100").expect_err("there is no such code");
    assert_eq!(unknown.to_string(), "there is no diagnostic code `EV0100`");
    assert_eq!(unknown.help(), "the nearest code is EV0101; `evc explain` lists all codes");
    let unknown = explanation_page("\u{7}bell").expect_err("there is no such code");
    assert_eq!(unknown.to_string(), "there is no diagnostic code `\\u{7}bell`");
    assert_eq!(unknown.help(), "a code is written as in `EV0101`; `evc explain` lists all codes");
}

#[test]
fn the_list_has_one_line_for_each_code() {
    let list = list_codes();
    assert_eq!(list.lines().count(), codes::ALL.len());
    assert_eq!(list.lines().next(), Some("EV0001  an unexpected character"));
}
