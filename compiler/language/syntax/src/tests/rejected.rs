//! Common mistakes, and their diagnostics.

use expect_test::expect;

use super::{errors, expr_errors};

#[test]
fn brackets_and_ends() {
    expect![[r#"
            EV0010 1:21 `;`: `{` is not closed
              1:14 opened here
              expected an expression
                 found `;;`
              help: write `}` before `;;`
        "#]]
    .assert_eq(&errors("let f = (1 + {2; 3 ;;\nlet g = 1 ;;"));
    expect![[r#"
            EV0010 1:15 ``: `(` is not closed
              1:9 opened here
              expected `)` or `,`
                 found the end of the text
              help: write `)` before the end of the text
        "#]]
    .assert_eq(&errors("let f = (1 + 2"));
    expect![[r#"
            EV0010 1:6 `]`: unexpected `]`
              expected `)` or `,`
                 found `]`
              help: write `)` or `,` before `]`
        "#]]
    .assert_eq(&expr_errors("(1, 2]"));
    expect![[r#"
            EV0010 1:12 ``: unexpected end of the text
              expected `else`
                 found the end of the text
              help: write `else` at the end
        "#]]
    .assert_eq(&expr_errors("if a then b"));
    expect![[r#"
            EV0010 1:1 ``: unexpected end of the text
              expected an expression
                 found the end of the text
              help: write an expression at the end
        "#]]
    .assert_eq(&expr_errors(""));
    expect![[r#"
        EV0010 1:3 `==`: `==` is not an operator
          help: write `=` for equality
    "#]]
    .assert_eq(&expr_errors("a == b"));
    expect![[r#"
            EV0010 1:10 ``: unexpected end of the text
              expected `in`
                 found the end of the text
              help: write `in` at the end
        "#]]
    .assert_eq(&expr_errors("let x = 1"));
    expect![[r#"
            EV0010 1:4 ``: unexpected end of the text
              expected a type
                 found the end of the text
              help: write a type at the end
        "#]]
    .assert_eq(&expr_errors("x : "));
    expect![[r#"
            EV0010 1:5 `)`: unexpected `)`
              expected the end of the text
                 found `)`
              help: remove `)`
        "#]]
    .assert_eq(&expr_errors("1 2 )"));
}
