//! Signing locations and signed messages.

use expect_test::{Expect, expect};

use super::{RIGHT, SPECIFICATION, rendered};

/// A public key that the compiler accepts.
const KEY: &str = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";

/// The initial message, marked as signed.
const SIGNED: &str =
    "[[messages]]\nto = \"n1\"\nheader = \"choose\"\nvalue = \"()\"\nsigned = true\n";

/// Compares the diagnostics for a specification that checks the signature of the message.
#[track_caller]
fn check(lines: &str, expect: Expect) {
    let specification = SPECIFICATION.replace("choose'base", "choose'verify");
    expect.assert_eq(&rendered(&specification, &format!("{RIGHT}{lines}")));
}

#[test]
fn clients_that_have_a_key_sign() {
    check(&format!("{SIGNED}[signers]\nn1 = \"{KEY}\"\nclient = \"{KEY}\""), expect![[""]]);
    // A simulation needs no keys.
    check(SIGNED, expect![[""]]);
}

#[test]
fn keys_that_are_none() {
    check(
        "[signers]\nn1 = \"secret\"\nn3 = \"\"\nn2 = 4\n",
        expect![[r#"
        error[EV0412]: the key of `n1` cannot be read
           ┌─ c.toml:11:6
           │
        11 │ n1 = "secret"
           │      ^^^^^^^^ not a public key in 64 hexadecimal digits
           │
           = help: `evc keys` makes keys and prints this table

        error[EV0402]: unknown location `n3`
           ┌─ c.toml:12:1
           │
        12 │ n3 = ""
           │ ^^ no location has this name
           │
           = help: did you mean `n1`?

        error[EV0412]: the key of `n2` cannot be read
           ┌─ c.toml:13:6
           │
        13 │ n2 = 4
           │      ^ not a public key in 64 hexadecimal digits
           │
           = help: `evc keys` makes keys and prints this table

    "#]],
    );
    check(
        "[signers]\nn1 = 1\n[tls]\nkeys = \"k\"\n",
        expect![[r#"
            error[EV0412]: the key of `n1` cannot be read
               ┌─ c.toml:11:6
               │
            11 │ n1 = 1
               │      ^ not a public key in 64 hexadecimal digits
               │
               = help: `evc keys` makes keys and prints this table

            error[EV0401]: unknown key `keys` in `[tls]`
               ┌─ c.toml:13:1
               │
            13 │ keys = "k"
               │ ^^^^ unknown
               │
               = help: did you mean `key`?

        "#]],
    );
}

#[test]
fn signers_of_the_wrong_form() {
    expect![[r#"
        error[EV0401]: `keys` has the wrong form
          ┌─ c.toml:1:8
          │
        1 │ keys = 7
          │        ^ this is a number
          │
          = expected a path in quotes
               found a number
          = help: write it as in `keys = "keys/{name}.key"`

        error[EV0401]: `signers` has the wrong form
          ┌─ c.toml:2:11
          │
        2 │ signers = 8
          │           ^ this is a number
          │
          = expected a table
               found a number
          = help: write `[signers]` on a line of its own

    "#]]
    .assert_eq(&rendered(SPECIFICATION, &format!("keys = 7\nsigners = 8\n{RIGHT}")));
}

#[test]
fn signatures_that_are_of_no_use() {
    check(
        &format!("{SIGNED}[signers]\nn1 = \"{KEY}\""),
        expect![[r#"
        error[EV0412]: no location could have signed this message
           ┌─ c.toml:14:1
           │
        14 │ signed = true
           │ ^^^^^^ no external location is in `[signers]`
           │
           = help: make a key for the client that sends it, with `evc keys`, or leave out `signed`

    "#]],
    );
    expect![[r#"
        error[EV0412]: no class checks whether this message is signed
           ┌─ c.toml:14:1
           │
        14 │ signed = true
           │ ^^^^^^ this has no effect
           │
           = help: use the message's `'verify` in the specification, or leave out `signed`

    "#]]
    .assert_eq(&rendered(SPECIFICATION, &format!("{RIGHT}{SIGNED}")));
    check(
        &SIGNED.replace("true", "1"),
        expect![[r#"
            error[EV0401]: `signed` has the wrong form
               ┌─ c.toml:14:10
               │
            14 │ signed = 1
               │          ^ this is a number
               │
               = expected `true` or `false`
                    found a number
               = help: write `signed = true` or `signed = false`

        "#]],
    );
}
