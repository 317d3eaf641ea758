use std::sync::Arc;

use evc_runtime::{Header, Loc, Value};
use expect_test::expect;

use super::render_steps;
use crate::palette::Palette;
use crate::sequence::tests::{Run, at, locs, lost};
use crate::sequence::{Chart, Scene, Violated, render_text};
use evc_deployment::history::{Deed, Journal};

/// A run with every kind of step.
fn chart() -> Chart {
    let [n1, n2] = locs(["n1", "n2"]);
    let mut run = Run::default();
    run.event("n1", None, "evc boot", Value::Unit).event("n2", None, "evc boot", Value::Unit);
    run.event("n1", None, "begin", Value::Int(7))
        .send("n1", "vote ballot", Value::Int(7))
        .send("n2", "vote ballot", Value::Int(7))
        .send("n2", "vote hint", Value::Unit);
    run.receive(2, 1).send("client", "chosen", Value::list((0..40).map(Value::Int)));
    run.receive(2, 0).send("n1", "tick", Value::Unit);
    run.event("n2", None, "begin", Value::Int(8));
    let state = |seen: Vec<i64>, done| {
        let seen = Value::list(seen.into_iter().map(Value::Int));
        vec![("Seen".to_owned(), seen), ("Round.done".to_owned(), Value::Bool(done))]
    };
    let states = vec![(n1, state(vec![], false)), (n2, state(vec![], false))];
    let mut journal = Journal::new(states, Arc::default());
    for loc in [n1, n2, n1] {
        journal.enter(loc, state(vec![], false), None);
    }
    journal.enter(n2, state(vec![7], true), None);
    journal.enter(n1, state((0..20).collect(), false), None);
    journal.begin_anew(n2, state(vec![], false));
    journal.enter(n2, state(vec![8], false), None);
    let events = vec![(3, "e1".to_owned()), (5, "e2".to_owned())];
    let scene = Scene {
        spec: "vote",
        schedule: "shortest",
        seed: None,
        nodes: &[n1, n2],
        external: &[Loc::new("client")],
        incidents: Some(&[lost(3, 2, 2), at(5, Deed::Crash(n2)), at(5, Deed::Recovery(n2))]),
        journal: Some(&journal),
        headers: &["begin", "vote ballot", "vote hint", "chosen"]
            .map(|own| Header::new(own.split(' '))),
        violated: Some(&Violated { title: "violates guarantee agreement".to_owned(), events }),
    };
    Chart::new(&run.trace(1), &scene)
}

#[test]
fn each_step_is_told_with_what_it_changed() {
    expect![[r#"
        2  n1 receives begin 7; sends ballot 7 to n1, n2; sends hint to n2
           hint to n2 is lost
        3  n2 receives ballot 7 from n1  ← `e1` in the claim
              Seen: [] → [7]
              Round.done: false → true
              sends chosen [0; 1; 2; 3; 4; 5; 6; 7; 8; 9; 10; 11; 12; 13; 14; 15; 16; 17; 18; 19; 20; 21; 22; 23; 24; 25; 26; 27; 28; 29; 30; 31; 32; 33; 34; 35; 36; 37; 38; 39] to client
        4  n1 receives ballot 7 from itself; sends tick (after 100 ms) to n1
              Seen: [] → [0; 1; 2; 3; 4; 5; 6; 7; 8; 9; 10; 11; 12; 13; 14; 15; 16; 17; 18; 19]
           n2 crashed
           n2 recovered
        5  n2 receives begin 8  ← `e2` in the claim
              Seen: [] → [8]
    "#]]
    .assert_eq(&render_steps(&chart(), &Palette::PLAIN));
}

#[test]
fn charts_name_the_claim_and_mark_its_events() {
    expect![[r#"
        vote: shortest schedule, 6 events
        violates guarantee agreement

                  n1                n2                                          client
        boot       ●                 ●                                             ┊
                begin 7              │                                             ┊
           2  o───>│                 │                                             ┊
                   ├─ hint (lost) ─× │                                             ┊
        e1 3       ├─── ballot 7 ───>│                                             ┊
                   │                 │ chosen [0; 1; 2; 3; 4; 5; 6; 7; …; 37; 38; 39]
                   │                 ├────────────────────────────────────────────>┊
                   ├──╮              │                                             ┊
           4       │<─╯ ballot 7     │                                             ┊
                   │ tick (after 100 ms, to itself, pending)                       ┊
                   ├┄┄               │                                             ┊
                   │                 ╳ crashed                                     ┊
                   │                 ● recovered                                   ┊
        e2 5       │   o─ begin 8 ──>│                                             ┊
                  n1                n2                                          client
    "#]]
    .assert_eq(&render_text(&chart(), Some(80)));
}

#[test]
fn colours_change_nothing_else() {
    let coloured = render_steps(&chart(), &Palette::COLOURED);
    assert!(coloured.contains("\u{1b}["));
    assert_eq!(
        anstream::adapter::strip_str(&coloured).to_string(),
        render_steps(&chart(), &Palette::PLAIN)
    );
    for width in [None, Some(80), Some(60), Some(20)] {
        let coloured = crate::sequence::render_coloured_text(&chart(), width, &Palette::COLOURED);
        let plain = anstream::adapter::strip_str(&coloured).to_string();
        assert_eq!(plain, render_text(&chart(), width));
    }
}
