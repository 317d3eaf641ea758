//! Configurations in the format of EventML's tools.

mod form;

use std::fmt::Write;

use expect_test::{Expect, expect};

use super::specification;
use crate::config::{read, read_messages};
use crate::render::{Format, render};

const SPECIFICATION: &str = "specification s
parameter nodes : Loc Bag
parameter sink : Loc
parameter limit : Int
input tick : Int
output tock : Int
main ((\\slf.\\n. {tock'send sink (n + limit)}) o tick'base) @ nodes";

/// A configuration that EventML's tools accept.
const EXAMPLE: &str = "%locations workers
 w1 : 127.0.0.1 9001
 w2 : 127.0.0.1 9002
%locations external users
 u1 : localhost 9100
%connections
 users -> workers
%parameters
 nodes : {LOC(w1);LOC(w2)}
 sink  : LOC(u1)
 limit : 10
%messages
 w1 : (``tick``, Int, 4)
";

/// The contents of a configuration, and its diagnostics.
fn shown(specification_text: &str, text: &str) -> String {
    let analysis = specification(specification_text);
    let mut sources = analysis.sources.clone();
    let (configuration, found) = read(&mut sources, &analysis.hir, "c.emlc", text);
    for finding in &found {
        assert!(finding.help.is_some(), "every finding says what to write: {}", finding.message);
    }
    let mut shown = render(&sources, &found, Format::Human, false);
    if found.iter().any(evc_base::Diagnostic::is_error) {
        return shown;
    }
    let mut line = |text: String| writeln!(shown, "{text}").expect("a string takes all");
    line(format!("boot {}", configuration.boot));
    for location in &configuration.places.locations {
        line(format!("{} {}", location.name, location.address));
    }
    for group in &configuration.places.groups {
        let external = if group.external { "external " } else { "" };
        let members: Vec<_> = group.members.iter().map(|member| &*member.text).collect();
        line(format!("{external}{}: {}", group.name.text, members.join(" ")));
    }
    for connection in &configuration.places.connections {
        line(format!("{} -> {}", connection.from.text, connection.to.text));
    }
    let hir = &configuration.hir;
    for (id, ty) in &configuration.types {
        line(format!("{} is {}", hir[*id].name, hir.types.show(*ty)));
    }
    for (id, value) in &configuration.parameters {
        line(format!("{} = {}", hir[*id].name, value.text.as_str()));
    }
    for message in &configuration.messages {
        let to = message.to.as_deref().unwrap_or("anyone");
        let content = match &message.message {
            Some((id, value)) => format!("{} {}", hir[*id].name, value.text.as_str()),
            None => "nothing".to_owned(),
        };
        line(format!("{to} <- {content}"));
    }
    shown
}

#[track_caller]
pub(super) fn contents(text: &str) -> String {
    shown(SPECIFICATION, text)
}

/// The contents of the example with one line replaced.
#[track_caller]
pub(super) fn contents_instead(line: &str, by: &str) -> String {
    assert_eq!(EXAMPLE.matches(line).count(), 1, "{line}");
    contents(&EXAMPLE.replace(line, by))
}

/// The contents of a configuration that sets the parameter `p` of the given type.
#[track_caller]
pub(super) fn value(ty: &str, value: &str) -> String {
    let specification = format!("import map parameter q : Int parameter p : {ty}");
    let text = format!("%locations g\n a : h 1\n b : h 2\n%parameters\n q : 1\n p : {value}\n");
    let shown = shown(&specification, &text);
    let values = shown.split_once("q = 1\n").map_or(shown.as_str(), |(_, values)| values);
    values.to_owned()
}

#[test]
fn the_example() {
    expect![[r#"
        boot false
        w1 127.0.0.1:9001
        w2 127.0.0.1:9002
        u1 localhost:9100
        workers: w1 w2
        external users: u1
        users -> workers
        nodes = {LOC(w1);LOC(w2)}
        sink = LOC(u1)
        limit = 10
        w1 <- tick 4
    "#]]
    .assert_eq(&contents(EXAMPLE));
}

#[test]
fn comments_and_what_follows_the_end() {
    expect![["
            boot false
            w1 127.0.0.1:9001
            w2 127.0.0.1:9002
            u1 localhost:9100
            workers: w1 w2
            external users: u1
            users -> workers
            nodes = {LOC(w1);              \x20
               LOC( w2 )     \x20
             }
            sink = LOC(u1)
            limit = 10
            w1 <- tick 4
        "]]
    .assert_eq(&contents_instead(
        " nodes : {LOC(w1);LOC(w2)}\n",
        " nodes : {LOC(w1); %% the first }\n   LOC( w2 ) %% é\n }\n",
    ));
    expect![[r#"
        boot false
        w1 127.0.0.1:9001
        w2 127.0.0.1:9002
        u1 localhost:9100
        workers: w1 w2
        external users: u1
        users -> workers
        nodes = {LOC(w1);LOC(w2)}
        sink = LOC(u1)
        limit = 10
        w1 <- tick 4
    "#]]
    .assert_eq(&contents(&format!("%% before\n{EXAMPLE}%databases\n db : ??? (\n")));
    expect![[r#"
        boot false
        w1 127.0.0.1:9001
        w2 127.0.0.1:9002
        u1 localhost:9100
        workers: w1 w2
        external users: u1
        users -> workers
        nodes = {LOC(w1);LOC(w2)}
        sink = LOC(u1)
        limit = 10
        w1 <- tick 4
    "#]]
    .assert_eq(&contents(&format!("{EXAMPLE}%tobroadcast whatever")));
    expect![[r#"
        boot false
        w1 127.0.0.1:9001
        w2 127.0.0.1:9002
        u1 localhost:9100
        workers: w1 w2
        external users: u1
        users -> workers
        nodes = {LOC(w1);LOC(w2)}
        sink = LOC(u1)
        limit = 10
        w1 <- tick 4
    "#]]
    .assert_eq(&contents(&EXAMPLE.replace('\n', "\r\n")));
}

#[test]
fn a_location_is_meant_even_where_another_thing_has_its_name() {
    let specification = "parameter a : Loc parameter b : Loc parameter f : Loc -> Loc -> Bool";
    let text = "%locations g a : h 1 b : h 2\n%parameters\n a : LOC(b)\n b : LOC(a)\n \
                f : \\a.\\b. a = LOC(b)\n";
    expect![[r#"
        boot false
        a h:1
        b h:2
        g: a b
        a = LOC(b)
        b = LOC(a)
        f = \a.\b. a = LOC(b)
    "#]]
    .assert_eq(&shown(specification, text));
}

/// The contents of a configuration that sets the type parameters of a specification.
#[track_caller]
pub(super) fn types(given: &str) -> String {
    let specification = "data Shape = Dot of Unit | Line of Int
        parameter T, same : Type * T Deq
        parameter U : Type
        parameter x : T -> U
        input m : T * U";
    let text = format!("%locations g\n n : h 1\n%parameters\n{given}\n");
    shown(specification, &text)
}

#[test]
fn classes_and_types_that_take_types_are_given_by_specifications() {
    let specification = "specification part
        parameter 'a T : Type
        parameter X : Int Class
        [set] S : Int";
    let check_part = |text: &str, expect: Expect| expect.assert_eq(&shown(specification, text));
    check_part(
        "%locations g n : h 1 %parameters X : 1",
        expect![[r#"
        error[EV0409]: the parameter `T` cannot be given by a configuration
          ┌─ c.emlc:1:22
          │
        1 │ %locations g n : h 1 %parameters X : 1
          │                      ^^^^^^^^^^^ a type parameter that takes type arguments
          │
          = help: write a specification with `include part where T = …`, and run that specification

        error[EV0409]: the parameter `X` cannot be given by a configuration
          ┌─ c.emlc:1:34
          │
        1 │ %locations g n : h 1 %parameters X : 1
          │                                  ^ its type contains an event class
          │
          = help: write a specification with `include part where X = …`, and run that specification

    "#]],
    );
}

#[test]
fn implementations_may_be_left_out() {
    let specification = "[set] S : Int [map] M : Loc, Int";
    expect![[r#"
        boot false
        n h:1
        g: n
        S = ordered-set
        M = ordered-map
    "#]]
    .assert_eq(&shown(specification, "%locations g n : h 1 %parameters"));
}

/// The contents of a message file for the example.
#[track_caller]
pub(super) fn messages(text: &str) -> String {
    let analysis = specification(SPECIFICATION);
    let mut sources = analysis.sources.clone();
    let (configuration, found) = read(&mut sources, &analysis.hir, "c.emlc", EXAMPLE);
    assert_eq!(found, []);
    let (messages, found) = read_messages(&mut sources, &configuration, "m.emlc", text);
    let mut shown = render(&sources, &found, Format::Human, false);
    for message in &messages {
        let value = message.message.as_ref().map(|(_, value)| value.text.as_str());
        writeln!(shown, "{:?} <- {value:?}", message.to).expect("a string takes all");
    }
    shown
}
