//! Tokens: places, kinds, comments, literals.

use expect_test::expect;

use super::{errors, expr_errors};
use crate::dump_tokens;

pub(super) fn tokens(text: &str) -> String {
    let mut sources = evc_base::SourceMap::new();
    let file = sources.add("", text);
    dump_tokens(&sources, file)
}

#[test]
fn malformed_literals() {
    expect![[r#"
            EV0004 1:1 `"a`: the string is not closed
              help: close it on the same line
        "#]]
    .assert_eq(&expr_errors("\"a"));
    expect![[r#"
        EV0004 1:5 `\q`: unknown escape sequence
          help: write `\\` for a backslash
        EV0004 1:11 `\u`: unknown escape sequence
          help: write `\\` for a backslash
    "#]]
    .assert_eq(&expr_errors("f \"a\\q\\300\\u12\" `b` "));
    expect![[r#"
        EV0004 1:1 `0w12`: word literals are not part of the language
          help: write a decimal or `0x` integer
    "#]]
    .assert_eq(&expr_errors("0w12"));
    expect![[r#"
            EV0004 1:1 `9223372036854775808`: `9223372036854775808` does not fit into 64 bits
              integers range from ~9223372036854775808 to 9223372036854775807
              help: write a number in this range
        "#]]
    .assert_eq(&expr_errors("9223372036854775808"));
    expect![[r#"
            EV0004 1:1 ``` + x`: the token list is not closed
              help: close it on the same line
        "#]]
    .assert_eq(&expr_errors("`` + x"));
    expect![[r#"
            EV0004 2:17 ``` `: the token list is not closed
              help: close it on the same line
        "#]]
    .assert_eq(&errors("let a = ``b\n c`` ;; let d = `` ;;\nlet e = ``f`` ;;"));
    expect![[""]].assert_eq(&expr_errors("~9223372036854775808"));
}
