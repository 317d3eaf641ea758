//! The passes that avoid building and copying collections.

use expect_test::expect;

use crate::tests::kit::*;

const HISTORY: &str = "
machine small where true
  variable seen : (Int, Int) Map = map-empty()
  variable both : {last : Int; all : (Int, Int) Map} = {last := 0; all := map-empty()}
";

#[test]
fn a_changed_map_is_stored_before_it_is_read() {
    let system = machines(&format!(
        "{HISTORY}
  on ask (a, b)
    let more = map-put(a, b, seen)
    send out map-size(more) to self
    seen := more

  on tick n
    let more = map-put(n, n, both.all)
    send out map-size(more) to self
    both := {{last := n; all := more}}
"
    ));
    check_pass(
        EARLY_UPDATES,
        system,
        &expect![[r#"
        machine small where true
          variable seen : (Int, Int) Map = map-empty()
          variable both : {last : Int; all : (Int, Int) Map} = {last := 0; all := map-empty()}

          on ask (a, b)
            seen := map-put(a, b, seen)
            send out map-size(after seen) to self

          on tick n
            both := {last := n; all := map-put(n, n, both.all)}
            send out map-size((after both).all) to self
    "#]],
    );
}

#[test]
fn an_update_stays_that_may_fault_or_needs_a_later_value() {
    let system = machines(&format!(
        "{HISTORY}
  on note n
    let more = map-put(n, n, both.all)
    send out map-size(more) to self
    both := {{last := n + 1; all := more}}

  on tick n
    let more = map-put(n, n, both.all)
    let size = map-size(more)
    both := {{last := size; all := more}}
"
    ));
    let before = shown(&system);
    let mut after = system;
    EARLY_UPDATES.run(&mut after);
    assert_eq!(shown(&after), before);
}

#[test]
fn a_collection_is_built_in_the_only_branch_that_reads_it() {
    let system = actions(
        r"
            on ask (a, b)
              let one = [a; b]
              let both = [b; a]
              let faulty = [a / b]
              if a > 0
                send out length(both) to self
                if b > 0
                  send out length(one ++ faulty) to self
              else
                send note length(both) to self
        ",
    );
    check_pass(
        LATE_DEFINITIONS,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            let both = [b; a]
            let faulty = [a / b]
            if a > 0
              send out length(both) to self
              if b > 0
                let one = [a; b]
                send out length(one ++ faulty) to self
            else
              send note length(both) to self
    "#]],
    );
}

#[test]
fn a_concatenation_is_not_built_to_be_tested_and_sent() {
    let system = actions(
        r"
            on ask (a, b)
              let some = [a; b]
              let others = [b; a]
              let all = some ++ others
              if !(null all)
                count := length(some) + length(others)
              for n in all
                send out n to self
        ",
    );
    check_pass(
        LOOPS,
        system,
        &expect![[r#"
            machine small where true
              variable count : Int = 0
              variable ring : (epoch : Int, voted : Bool) = (1, false)

              on ask (a, b)
                let some = [a; b]
                let others = [b; a]
                if !(null some & null others)
                  count := length(some) + length(others)
                for n in some
                  send out n to self
                for n.2 in others
                  send out n.2 to self
        "#]],
    );
}
