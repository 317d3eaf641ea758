//! The README of the repository is judged like a page of the manual.

use std::path::Path;

use super::command::Evc;
use super::judge::judge;
use super::page::Page;
use crate::command::evc_reading;

fn readme() -> Page {
    Page::read("README.md").unwrap_or_else(|malformed| panic!("{malformed}"))
}

#[test]
fn each_block_is_what_it_says() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("front page");
    let wrong = judge(&readme(), Evc::built(), &folder).wrong;
    let wrong: Vec<String> = wrong.iter().map(ToString::to_string).collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn the_specification_is_formatted_and_has_no_warning() {
    let page = readme();
    let block = page.blocks.iter().find(|block| block.info.starts_with("evml"));
    let text = &block.expect("the README shows a specification").text;
    let checked = evc_reading(text.as_bytes(), &["check", "-"]);
    assert_eq!((checked.status, checked.err.as_str()), (Some(0), ""));
    assert_eq!(&evc_reading(text.as_bytes(), &["fmt", "-"]).out, text);
}
