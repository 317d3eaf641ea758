//! Actions, which a process offers between events.

use expect_test::expect;

use super::kit::check_ir;

#[test]
fn an_action_is_offered_from_the_state_between_events() {
    check_ir(
        r"
action vote : Int
class Done = Memory (\l. false, \l.\v.\done. true, vote'base) ;;
enable vote from (\l.\done. if done then {} else {1; p}) o Done ;;
main (\l.\v. {ou'send c v}) o vote'base",
        &expect![[r#"
            machine main where true
              variable Done : Bool = false

              on vote body
                send ou body to c
                Done := true

              offering
                if !(Done)
                  send vote 1 to self
                  send vote p to self

              only vote affects Done
              only vote sends ou
              only offering sends vote
        "#]],
    );
}

#[test]
fn a_memory_that_only_offers_need_is_updated_at_every_event() {
    check_ir(
        r"
action tick : Unit
class Sum = Memory (\l. 0, \l.\n.\sum. sum + n, a'base) ;;
class Last = Prior((\l.\n. {n * n}) o a'base) ;;
enable tick after (p) from (\l.\sum.\last. if 100 / sum > last then {()} else {}) o (Sum, Last) ;;
main (\l.\(). {ou'send c 0}) o tick'base",
        &expect![[r#"
            machine main where true
              variable Sum : Int = 0
              variable last : Int Bag = {}

              on a body
                let part = body * body
                Sum := Sum + body
                last := {part}

              on tick _
                send ou 0 to c

              offering
                for last.2 in last
                  if 100 / Sum > last.2
                    send tick () to self after p

              only a affects Sum
              only a affects last
              only tick sends ou
              only offering sends tick
        "#]],
    );
}

#[test]
fn an_action_is_offered_only_where_its_class_is() {
    check_ir(
        r"
action tick : Unit
class Sum = Memory (\l. 0, \l.\n.\sum. sum + n, a'base) ;;
enable tick from ((\l.\sum. if sum > 0 then {()} else {}) o Sum) @ ls ;;
enable tick from (\l.\sum. if sum < p then {()} else {}) o Sum ;;
main (\l.\(). {ou'send c 0}) o tick'base",
        &expect![[r#"
            machine main where true
              variable Sum : Int = 0

              on a body
                Sum := Sum + body

              on tick _
                send ou 0 to c

              offering
                if ls contains self & Sum > 0
                  send tick () to self
                if Sum < p
                  send tick () to self

              only a affects Sum
              only tick sends ou
              only offering sends tick
        "#]],
    );
}

#[test]
fn a_memory_of_any_data_type_starts_only_where_its_class_is() {
    check_ir(
        r"
data Shape = Line of Shape * Int | Dot of Unit
action tick : Unit
class Drawn = Memory (\l. if 100 / p > 1 then Dot () else Line (Dot (), 1), \l.\n.\old. old, a'base) ;;
enable tick from (\l.\shape.\_. case shape of Dot _ => {()} of Line _ => {}) o (Drawn, Prior(a'base) @ ls) ;;
main (\l.\(). {ou'send c 0}) o tick'base",
        &expect![[r#"
            machine main where true
              variable Drawn : Shape = if ls contains self then if 100 / p > 1 then Dot () else Line (Dot (), 1) else Dot ()
              variable last : Int Bag = {}

              on a body
                if ls contains self
                  last := {body}

              on tick _
                send ou 0 to c

              offering
                if ls contains self
                  for _ in last
                    case Drawn
                    of Line _
                    of Dot _
                      send tick () to self

              nothing affects Drawn
              only a affects last
              only tick sends ou
              only offering sends tick
        "#]],
    );
}
