//! Expected layouts of formatted texts.

use evc_base::FileId;

use super::laws;
use crate::format;

/// Formats a text, checks the properties of `laws` on it, and returns the result.
#[track_caller]
pub(crate) fn layout(text: &str) -> String {
    laws::check(text);
    let formatted = format(FileId(0), text).unwrap();
    for line in formatted.lines() {
        assert!(line.chars().count() <= 100, "{line}");
    }
    formatted
}

#[test]
fn errors_are_returned() {
    let found = format(FileId(0), "let x = ;;").unwrap_err();
    assert!(found.iter().any(evc_base::Diagnostic::is_error));
    assert_eq!(format(FileId(0), "").as_deref(), Ok(""));
    assert_eq!(format(FileId(0), " (* alone *) ").as_deref(), Ok("(* alone *)\n"));
}

#[test]
fn lines_end_as_the_first_one_does() {
    let text = "let  a=1 ;;\n(* one\n   two *)\nlet b = \"x\\\n  \\y\" ;;\n";
    let formatted = format(FileId(0), text).unwrap();
    assert!(formatted.starts_with("let a = 1 ;;\n(* one\n   two *)\n"), "{formatted}");
    for end in ["\r\n", "\r"] {
        let text = text.replace('\n', end);
        let wanted = formatted.replace('\n', end);
        assert_eq!(format(FileId(0), &text).as_ref(), Ok(&wanted), "{end:?}");
        assert_eq!(format(FileId(0), &wanted).as_ref(), Ok(&wanted), "{end:?}");
    }
    let mixed = "let a = 1 ;;\r\nlet b = 2 ;;\n";
    assert_eq!(format(FileId(0), mixed).unwrap(), "let a = 1 ;;\r\nlet b = 2 ;;\r\n");
    let found = format(FileId(0), "let a = 1 ;;\rlet x = ;;").unwrap_err();
    assert_eq!(found.first().map(|found| found.primary.span.start), Some(21));
}

#[test]
fn what_looks_like_a_comment_of_another_language_begins_no_line() {
    let long = "x".repeat(96);
    for text in [format!("let {long} ## y = y ;;"), format!("let f y = {long} ## y ;;")] {
        laws::check(&text);
        let formatted = format(FileId(0), &text).unwrap();
        assert!(formatted.contains(&format!("{long} ##")), "{formatted}");
    }
}
