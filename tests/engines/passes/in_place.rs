//! Updates in place: the normal form keeps the meaning, the validator accepts the optimiser's
//! results, and it refuses each kind of mistake in them.

#![allow(clippy::indexing_slicing, reason = "a wrong index shall end the test")]

use std::collections::BTreeSet;

use evc_fixtures::corpus::PROGRAM;
use evc_interp::Program;
use evc_ir::place::Selector;
use evc_ir::validated::normalised;
use evc_ir::{Edit, ExprKind, InPlace, Save, Stmt, StmtKind, System, in_place, verify, visit};
use evc_runtime::Loc;
use evc_runtime::rng::Rng;

use super::runs::{Change, History};
use super::subject::Subject;

/// The systems of a text on its way to Rust.
struct Stages {
    subject: Subject,
    usual: System,
    written: System,
    changed: System,
}

impl Stages {
    fn of(text: &str) -> Self {
        let texts = [(PROGRAM.to_owned(), text.to_owned())];
        let subject = Subject::of_texts(text.to_owned(), &texts).expect("it can run");
        let usual = evc_driver::lower(&subject.analysis).expect("it can run");
        let written = normalised(evc_spec::lower_keeping_functions(&subject.analysis, &usual));
        let changed = in_place::with_in_place_updates(&written);
        assert_eq!(verify::check_in_place_updates(&written, &changed), Ok(()), "{text}");
        Self { subject, usual, written, changed }
    }
}

#[test]
#[ignore = "slow"]
fn random_records_are_updated_in_place() {
    let mut edits = BTreeSet::new();
    let mut saves = BTreeSet::new();
    let mut payloads = 0;
    let mut entries = 0;
    let mut residents = 0;
    for seed in 0..30 {
        let rng = &mut Rng::new(seed);
        let text = evc_random::threading(rng);
        let changed = evc_runtime::stack::ample(|| {
            let Stages { subject, usual, written, changed } = Stages::of(&text);
            let params = evc_random::parameters(&usual, rng);
            let [before, after] = [&usual, &written]
                .map(|it| Program::new(it, params.clone(), &subject.analysis.sources).unwrap());
            let history = History::random(&before, Loc::new("n"), rng, &|rng| {
                evc_random::message(&usual, rng)
            });
            let change = Change { before: &usual, after: &written };
            assert_eq!(
                history.run(&after).difference(&history.run(&before), change),
                None,
                "{text}"
            );
            changed
        });
        let targets = changed.procedures.iter().flat_map(|procedure| &procedure.target);
        residents += targets.filter(|target| target.resident.is_some()).count();
        for action in &changed[changed.root].actions {
            visit::each_stmt_with_procedures(&changed, &action.body, &mut |stmt, owner| {
                if let StmtKind::InPlace(write @ InPlace::Write { edit, save, .. }) = &stmt.kind {
                    edits.insert(*edit);
                    saves.insert(*save);
                    let path = write.changed_state_place(&changed, owner).unwrap().path;
                    payloads +=
                        usize::from(path.iter().any(|it| matches!(it, Selector::Payload(_))));
                    entries += usize::from(path.contains(&Selector::Entry));
                }
            });
        }
    }
    assert!(edits.len() >= 5 && saves.len() == 3, "{edits:?} {saves:?}");
    assert!(payloads > 5 && entries > 5 && residents > 2, "{payloads} {entries} {residents}");
}

/// Each statement of this text matters, and each definition reads a field that changes next.
const LEDGER: &str = r"specification ledger
type Office = {acked : (Int, Int) Map; queue : Int List}
data Role = Follower | Leader of Office
type Ledger = {last : Int; log : (Int, Int) Map; role : Role}
input put : Int
output told : Int
let acknowledge (n : Int) (s : Ledger) : Ledger =
  case s.role
  of Leader office => {s with role := Leader {office with acked := map-put n 0 office.acked}}
  of Follower => s ;;
let store (n : Int) (s : Ledger) : Ledger = {s with last := n; log := map-put n n s.log} ;;
let step (slf : Loc) (n : Int) (s : Ledger) =
  let t = store n (acknowledge n s) in
  (t, {told'send slf (map-size t.log - map-size s.log); told'send slf (t.last + 1)}) ;;
let first = {last := 0; log := map-empty; role := Leader {acked := map-empty; queue := []}} ;;
process Server = \slf. first
  on put slf n s = step slf n s ;;
main Server
";

/// A text that changes an entry, and passes it to a resident parameter.
const SLOTS: &str = r"specification slots
type Slot = {last : Int; queue : Int List}
type Table = {slots : (Int, Slot) Map}
input put : Int
output shown : Table
let set_slot (n : Int) (slot : Slot) (s : Table) : Table =
  {s with slots := if slot.last = 0 then map-remove n s.slots else map-put n slot s.slots} ;;
let note (n : Int) (s : Table) : Table =
  case map-find 1 s.slots of some slot => set_slot 1 {slot with last := n} s of none => s ;;
process Server = \slf. {slots := {1 -> {last := 1; queue := []}}}
  on put slf n s = (note n s, {shown'send slf s}) ;;
main Server
";

/// A text that cuts a list at both ends, in a branch that also gives a result.
const QUEUE: &str = r"specification queue
type Queue = {served : Int; items : Int List}
input put : Int
output told : Int
let step (slf : Loc) (n : Int) (s : Queue) =
  let (s, count) = if n < 0 then (s, 0) else ({s with items := take n (drop 1 s.items)}, n) in
  (s, {told'send slf (count + length s.items)}) ;;
process Server = \slf. {served := 0; items := [1; 2; 3]}
  on put slf n s = step slf n s ;;
main Server
";

/// A change of the statements from some position to the end of their block, if it applies there.
type Mistake = fn(&[Stmt]) -> Option<Vec<Stmt>>;

/// All blocks that differ from one by one mistake.
fn mutants(block: &[Stmt], mistake: Mistake) -> Vec<Vec<Stmt>> {
    let mut found = Vec::new();
    for (at, stmt) in block.iter().enumerate() {
        found.extend(mistake(&block[at..]).map(|rest| [&block[..at], &rest].concat()));
        for (branch, inner) in visit::blocks(stmt).into_iter().enumerate() {
            for mutant in mutants(inner, mistake) {
                let copy = found.push_mut(block.to_vec());
                *visit::blocks_mut(&mut copy[at])[branch] = mutant;
            }
        }
    }
    found
}

/// The number of places in the procedures of a text at which a mistake applies. The validator
/// must refuse it at each.
fn refusals(text: &str, mistake: Mistake) -> usize {
    let Stages { written, changed, .. } = Stages::of(text);
    let mut count = 0;
    for (index, procedure) in changed.procedures.iter().enumerate() {
        for body in mutants(&procedure.body, mistake) {
            let mut wrong = changed.clone();
            wrong.procedures[index].body = body;
            assert_eq!(verify::verify(&wrong), Ok(()), "the mistake is well typed");
            assert!(
                verify::check_in_place_updates(&written, &wrong).is_err(),
                "{}",
                evc_ir::text::print_system(&wrong)
            );
            count += 1;
        }
    }
    count
}

fn swapped(stmts: &[Stmt], applies: fn(&StmtKind, &StmtKind) -> bool) -> Option<Vec<Stmt>> {
    let [first, second, rest @ ..] = stmts else { return None };
    applies(&first.kind, &second.kind).then(|| [&[second.clone(), first.clone()], rest].concat())
}

#[test]
fn a_read_of_an_overwritten_place_is_refused() {
    let late = |stmts: &[Stmt]| {
        swapped(stmts, |a, b| matches!((a, b), (StmtKind::Let(..), StmtKind::InPlace(_))))
    };
    assert_eq!(refusals(LEDGER, late), 1);
}

#[test]
fn sends_in_another_order_are_refused() {
    let early = |stmts: &[Stmt]| {
        swapped(stmts, |a, b| matches!((a, b), (StmtKind::Send { .. }, StmtKind::Send { .. })))
    };
    assert_eq!(refusals(LEDGER, early), 1);
}

#[test]
fn a_missing_write_or_send_is_refused() {
    let dropped = |stmts: &[Stmt]| {
        matches!(stmts[0].kind, StmtKind::InPlace(_) | StmtKind::Send { .. })
            .then(|| stmts[1..].to_vec())
    };
    assert_eq!(refusals(LEDGER, dropped), 8);
    assert_eq!(refusals(SLOTS, dropped), 4);
}

#[test]
fn another_cut_of_a_list_is_refused() {
    let exchanged = |stmts: &[Stmt]| {
        let mut stmts = stmts.to_vec();
        let StmtKind::InPlace(InPlace::Write { edit, .. }) = &mut stmts[0].kind else {
            return None;
        };
        *edit = if *edit == Edit::Take { Edit::Drop } else { Edit::Take };
        Some(stmts)
    };
    assert_eq!(refusals(QUEUE, exchanged), 2);
    let early = |stmts: &[Stmt]| {
        let is_write = |kind: &StmtKind| matches!(kind, StmtKind::InPlace(InPlace::Write { .. }));
        let [first, second, ..] = stmts else { return None };
        swapped(stmts, |_, _| true).filter(|_| is_write(&first.kind) && is_write(&second.kind))
    };
    assert_eq!(refusals(QUEUE, early), 1);
}

#[test]
fn a_branch_that_gives_its_local_no_value_is_refused() {
    let dropped = |stmts: &[Stmt]| {
        matches!(stmts[0].kind, StmtKind::InPlace(InPlace::Initialise { .. }))
            .then(|| stmts[1..].to_vec())
    };
    assert_eq!(refusals(QUEUE, dropped), 2);
}

#[test]
fn a_write_without_its_save_is_refused() {
    let unsaved = |stmts: &[Stmt]| {
        let mut stmts = stmts.to_vec();
        let StmtKind::InPlace(InPlace::Write { save, .. }) = &mut stmts[0].kind else {
            return None;
        };
        *save = Save::Needless;
        Some(stmts)
    };
    assert_eq!(refusals(LEDGER, unsaved), 3);
}

#[test]
fn a_write_in_the_arm_of_another_constructor_is_refused() {
    let everywhere = |stmts: &[Stmt]| {
        let StmtKind::Case(_, arms) = &stmts[0].kind else { return None };
        Some(arms.iter().flat_map(|(_, arm)| arm.clone()).collect())
    };
    assert_eq!(refusals(LEDGER, everywhere), 1);
    assert_eq!(refusals(SLOTS, everywhere), 1);
}

#[test]
fn a_change_at_another_key_is_refused() {
    let shifted = |stmts: &[Stmt]| {
        let mut wrong = stmts.to_vec();
        visit::each_in_stmt_mut(&mut wrong[0], &mut |part| {
            if part.kind == ExprKind::Int(1) {
                part.kind = ExprKind::Int(2);
            }
        });
        (wrong != stmts).then_some(wrong)
    };
    assert_eq!(refusals(SLOTS, shifted), 4);
}

#[test]
fn a_write_that_its_procedure_does_not_declare_is_refused() {
    let Stages { written, changed, .. } = Stages::of(LEDGER);
    assert_eq!(changed.procedures.len(), 3);
    for index in 0..changed.procedures.len() {
        let mut wrong = changed.clone();
        wrong.procedures[index].target.as_mut().unwrap().writes.pop_last();
        assert!(verify::check_in_place_updates(&written, &wrong).is_err());
    }
}
