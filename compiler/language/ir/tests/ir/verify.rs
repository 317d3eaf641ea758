//! The verifier, on a lowered system that each test damages so that it violates one rule.

use std::sync::LazyLock;

use evc_ir::verify::verify;
use evc_ir::{
    Action, Binary, Expr, ExprKind, GroupId, Header, Local, LocalId, MachineId, MessageId, Pat,
    Shape, Stmt, StmtKind, System, Trigger, Ty, Unary, VarId,
};
use evc_lower::Passes;

use crate::kit::{body, expr, int, lowered, shown, stmt, truth};

/// The first action of its system is `let c = a + b` and two sends of `c`.
const TEXT: &str = r"
data Shape = Point of Unit | Line of Int * Int
action tick : Int
input draw : Shape
letrec down n = if n < 1 then 0 else down (n - 1) ;;
class Ring = Memory (\_. (1, false), \_. \n. \(epoch, voted). (epoch + n, !voted), note'base) ;;
class Sender key = (\_. \n. \last. {tell (n + last + key)}) o (note'base, Noted) ;;
class Yielder key = (\_. \n. {n + key}) o note'base ;;
enable tick from Noted ;;
main Ask (\a. \b. let c = a + b in {tell c; tell c})
  || ((\_. \_. \n. \(epoch, _). {tell (down n + epoch)}) o (tick'base, Noted, Ring))
  || (note'base >>= Sender)
  || ((\_. \n. {tell n}) o (note'base >>= Yielder))";

static SYSTEM: LazyLock<System> = LazyLock::new(|| lowered(TEXT, &Passes::ALL));

const NOTED: VarId = VarId(0);
const ASK: MessageId = MessageId(0);
const OUT: MessageId = MessageId(3);
const TICK: MessageId = MessageId(4);
const SENDER: usize = 1;
const YIELDER: usize = 2;
const SENDERS: GroupId = GroupId(0);
const YIELDERS: GroupId = GroupId(1);

/// The violations after a change. Those in the first action have no place.
fn changed(change: impl FnOnce(&mut System)) -> String {
    let mut system = SYSTEM.clone();
    // The output of a test is shown only if it fails.
    println!("{}", shown(&system));
    change(&mut system);
    let violations = verify(&system).err().into_iter().flatten();
    let lines: Vec<_> = violations.map(|violation| violation.to_string()).collect();
    lines.join("\n").replace("small on ask: ", "")
}

/// The violations if the first action has these statements.
fn of_body(stmts: &[Stmt]) -> String {
    changed(|s| *body(s) = stmts.to_vec())
}

fn here() -> Expr {
    expr(ExprKind::SelfLoc, Ty::Loc)
}

fn after() -> Expr {
    expr(ExprKind::After(NOTED), Ty::Int)
}

fn equal(value: Expr) -> Expr {
    expr(ExprKind::Binary(Binary::Equal, value.clone().into(), value.into()), Ty::Bool)
}

fn empty_list() -> Expr {
    expr(ExprKind::List(vec![]), Ty::List(Ty::Int.into()))
}

fn evaluate(value: Expr) -> Stmt {
    stmt(StmtKind::Let(Pat::Wild, value))
}

fn update() -> Stmt {
    stmt(StmtKind::Set(NOTED, int(0)))
}

fn branch(yes: &[Stmt], no: &[Stmt]) -> Stmt {
    stmt(StmtKind::If(truth(true), yes.to_vec(), no.to_vec()))
}

fn send(message: MessageId, body: Expr) -> Stmt {
    stmt(StmtKind::Send { delay: None, to: here(), message, body, signed: false })
}

fn perform() -> Stmt {
    let message = expr(ExprKind::Message(OUT, int(1).into(), false), Ty::Msg);
    stmt(StmtKind::Perform(expr(ExprKind::Tuple(vec![int(0), here(), message]), Ty::instruction())))
}

fn step(group: GroupId) -> Stmt {
    stmt(StmtKind::Step { group, message: None, into: None })
}

fn offer(system: &mut System) -> &mut Action {
    system.machines[0].actions.iter_mut().find(|action| action.trigger == Trigger::Offer).unwrap()
}

/// The value of the definition of `c`.
fn value(system: &mut System) -> &mut Expr {
    match &mut body(system)[0].kind {
        StmtKind::Let(_, value) => value,
        other => panic!("{other:?}"),
    }
}

#[test]
fn ids_name_entries() {
    assert_eq!(changed(|s| s.root = MachineId(7)), "system: no root machine");
    assert_eq!(of_body(&[stmt(StmtKind::Set(VarId(7), int(0)))]), "VarId(7) names no variable");
    assert_eq!(of_body(&[send(MessageId(7), int(0))]), "MessageId(7) names no message");
    let cases = [
        (ExprKind::Local(LocalId(7)), "LocalId(7) names no local"),
        (ExprKind::When(VarId(7)), "VarId(7) names no variable"),
        (ExprKind::After(VarId(7)), "VarId(7) names no variable"),
        (ExprKind::Param(evc_ir::ParamId(7)), "ParamId(7) names no parameter"),
        (ExprKind::Invoke(evc_ir::FunctionId(7), vec![]), "FunctionId(7) names no function"),
        (ExprKind::Childless(GroupId(7)), "a test of no group"),
    ];
    for (kind, problem) in cases {
        assert_eq!(changed(|s| value(s).kind = kind), problem);
    }
    let trigger = changed(|s| s.machines[0].actions[0].trigger = Trigger::Receive(MessageId(7)));
    assert_eq!(trigger, "small on Receive(MessageId(7)): MessageId(7) names no message");
    assert_eq!(of_body(&[step(GroupId(7))]), "a step of no group");
}

type Change = fn(&mut System);

#[test]
fn names_are_unique() {
    let cases: [(Change, &str); 7] = [
        (|s| s.functions.push(s.functions[0].clone()), "system: two functions of one name"),
        (|s| s.params[1].name = "limit".into(), "system: two parameters of one name"),
        (|s| s.messages[1].name = "ask".into(), "system: two messages of one name"),
        (|s| s.types.push(s.types[0].clone()), "system: two types of one name"),
        (|s| s.machines.push(s.machines[0].clone()), "system: two machines of one name"),
        (
            |s| s.machines[0].vars[1].name = "Noted".into(),
            "small variable Noted: a second variable of that name",
        ),
        (
            |s| s.machines[0].groups[1].name = s.machines[0].groups[0].name.clone(),
            "small parts: two groups of one name",
        ),
    ];
    for (change, problem) in cases {
        assert_eq!(changed(change), problem);
    }
    let double = |s: &mut System| s.machines[0].actions[1].trigger = Trigger::Receive(MessageId(0));
    let text = changed(double);
    assert!(text.contains("a second action"), "{text}");
}

#[test]
fn expressions_have_the_types_of_their_forms() {
    let int = || Box::new(int(1));
    let truth = || Box::new(truth(true));
    let int_list = || Ty::List(Ty::Int.into());
    let binary = |op, a, b| ExprKind::Binary(op, a, b);
    let cases = [
        (ExprKind::Unit, Ty::Int, "a result of type Unit where Int is"),
        (ExprKind::Tuple(vec![*int()]), Ty::Int, "a tuple of another type"),
        (ExprKind::List(vec![]), Ty::Bag(Ty::Int.into()), "a list or bag of another type"),
        (
            ExprKind::List(vec![*truth()]),
            int_list(),
            "an expression of type Bool where Int is needed",
        ),
        (ExprKind::Inl(int()), Ty::Int, "an injection of another type"),
        (
            ExprKind::Data("Square".into(), int()),
            Ty::Named("Shape".into()),
            "Square is no constructor of Shape",
        ),
        (
            ExprKind::Data("Point".into(), int()),
            Ty::Named("Form".into()),
            "an undeclared type Form",
        ),
        (
            binary(Binary::Add, int(), truth()),
            Ty::Int,
            "an expression of type Bool where Int is needed",
        ),
        (binary(Binary::Add, int(), int()), Ty::Bool, "a result of type Int where Bool is"),
        (binary(Binary::Append, int(), int()), Ty::Int, "an operator of another result type"),
        (ExprKind::Unary(Unary::IsLeft, int()), Ty::Bool, "IsLeft of a value of type Int"),
        (
            ExprKind::Primitive(evc_ir::Primitive::Length, vec![*int()]),
            Ty::Int,
            "length of other types",
        ),
        (ExprKind::Call(int(), int()), Ty::Int, "an application of something that is no function"),
        (ExprKind::Lambda(Pat::Wild, int()), Ty::Int, "a function of another type"),
        (ExprKind::Each(Pat::Wild, int(), int()), int_list(), "a loop over what has no elements"),
        (
            ExprKind::Message(OUT, truth(), false),
            Ty::Msg,
            "an expression of type Bool where Int is needed",
        ),
    ];
    for (kind, ty, problem) in cases {
        assert_eq!(of_body(&[evaluate(expr(kind, ty))]), problem);
    }
    let uid = expr(ExprKind::Param(evc_ir::ParamId(1)), SYSTEM.params[1].ty.clone());
    assert_eq!(of_body(&[evaluate(equal(uid))]), "a comparison of functions");
}

#[test]
fn patterns_match_the_types_of_what_they_take_apart() {
    let rebound = |pat: Pat| {
        move |s: &mut System| {
            let StmtKind::Let(own, _) = &mut body(s)[0].kind else { panic!() };
            *own = pat;
            body(s).truncate(1);
        }
    };
    let text = changed(rebound(Pat::Tuple(vec![Pat::Wild])));
    assert_eq!(text, "a tuple pattern for a value of type Int");
    let other = |s: &mut System| {
        s.machines[0].actions[0].locals.push(Local { name: "t".into(), ty: Ty::Tok });
        rebound(Pat::Local(LocalId(3)))(s);
    };
    assert_eq!(changed(other), "a pattern binds `t` of type Tok to a value of Int");
}

#[test]
fn locals_are_bound_once_before_they_are_read() {
    assert_eq!(changed(|s| body(s).reverse()), "`c` is not bound");
    let define = || SYSTEM.machines[0].actions[0].body[0].clone();
    assert_eq!(of_body(&[define(), define()]), "a local is bound twice");
    assert_eq!(of_body(&[branch(&[define()], &[define()])]), "a local is bound twice");
    assert_eq!(changed(|s| body(s)[0] = branch(&[define()], &[])), "`c` is not bound");
}

#[test]
fn placements_and_initial_values_read_what_there_is() {
    let noted = || expr(ExprKind::When(NOTED), Ty::Int);
    let found = changed(|s| s.machines[0].placement = equal(noted()));
    assert_eq!(found, "small placement: a state is read where there is none");
    let found = changed(|s| s.machines[0].placement.kind = ExprKind::First);
    assert_eq!(found, "small placement: something about an event where there is none");
    let found = changed(|s| s.machines[0].vars[0].init = Some(noted()));
    assert_eq!(found, "small variable Noted: a state is read where there is none");
    let located = |ty| expr(ExprKind::Let(Pat::Wild, here().into(), int(0).into()), ty);
    let found = changed(|s| s.functions[0].body = located(Ty::Int));
    assert_eq!(found, "down: a location outside any machine");
    let header = Header::Computed(located(Ty::List(Ty::Tok.into())));
    let found = changed(|s| s.messages[0].header = header);
    assert_eq!(found, "the header of ask: a location outside any machine");
}

#[test]
fn variables_are_set_once_and_not_after_they_are_read_after() {
    let twice = "a variable is set twice";
    assert_eq!(of_body(&[update(), update()]), twice);
    assert_eq!(of_body(&[branch(&[], &[update()]), update()]), twice);
    let choice = ExprKind::If(truth(true).into(), after().into(), int(0).into());
    let arms =
        vec![(Shape::Nil, vec![send(OUT, after())]), (Shape::Cons(Pat::Wild, Pat::Wild), vec![])];
    for read in [
        send(OUT, after()),
        evaluate(expr(choice, Ty::Int)),
        stmt(StmtKind::Case(empty_list(), arms)),
    ] {
        assert_eq!(of_body(&[read, update()]), "a variable is set after it is read after");
    }
    assert_eq!(of_body(&[branch(&[update()], &[update()])]), "");
    let found = changed(|s| s.machines[SENDER].actions[0].body = vec![update()]);
    assert_eq!(found, "Sender on note: an argument is set");
}

#[test]
fn actions_are_not_sent_but_inputs_may_be() {
    let pair = expr(ExprKind::Tuple(vec![int(1), int(2)]), SYSTEM[ASK].ty.clone());
    assert_eq!(of_body(&[send(ASK, pair)]), "");
    assert_eq!(of_body(&[send(TICK, int(1))]), "an action is sent");
}

#[test]
fn offers_are_actions_of_the_process_itself() {
    let wrong = |stmt| changed(|s| offer(s).body = vec![stmt]).replace("small on offering: ", "");
    let tick =
        |to, signed| stmt(StmtKind::Send { delay: None, to, message: TICK, body: int(1), signed });
    let client = expr(ExprKind::Param(evc_ir::ParamId(2)), Ty::Loc);
    for stmt in [
        send(OUT, int(1)),
        tick(here(), true),
        tick(client, false),
        perform(),
        branch(&[update()], &[]),
        stmt(StmtKind::Stop),
    ] {
        assert_eq!(wrong(stmt), "more than offering actions to itself");
    }
    for test in [ExprKind::Authentic, ExprKind::Childless(SENDERS)] {
        let found = wrong(evaluate(expr(test, Ty::Bool)));
        assert_eq!(found, "something about an event where there is none");
    }
    assert_eq!(wrong(send(TICK, after())), "the state after an event, before it");
    let found = changed(|s| s.machines[SENDER].actions = vec![offer(s).clone()]);
    assert_eq!(found, "Sender on offering: an offer of a machine that is spawned");
}

#[test]
fn loops_change_nothing() {
    for change in [update(), step(SENDERS), branch(&[stmt(StmtKind::Stop)], &[])] {
        let found = of_body(&[stmt(StmtKind::For(Pat::Wild, empty_list(), vec![change]))]);
        assert_eq!(found, "a loop sets a variable, steps a group or halts the machine");
    }
}

#[test]
fn a_choice_has_an_arm_for_each_shape_in_order() {
    let problem = "a choice by shape without an arm for each shape, in order";
    let sum = || expr(ExprKind::Inl(int(1).into()), Ty::Sum(Ty::Int.into(), Ty::Bool.into()));
    let unit = || expr(ExprKind::Unit, Ty::Unit);
    let point = || expr(ExprKind::Data("Point".into(), unit().into()), Ty::Named("Shape".into()));
    let data = |name: &str| Shape::Data(name.into(), Pat::Wild);
    for (value, shapes) in [
        (sum(), vec![Shape::Inr(Pat::Wild), Shape::Inl(Pat::Wild)]),
        (sum(), vec![Shape::Inl(Pat::Wild)]),
        (empty_list(), vec![Shape::Cons(Pat::Wild, Pat::Wild), Shape::Nil]),
        (empty_list(), vec![Shape::Nil, Shape::Inl(Pat::Wild)]),
        (point(), vec![data("Point")]),
        (point(), vec![data("Line"), data("Point")]),
    ] {
        let arms = shapes.into_iter().map(|shape| (shape, vec![])).collect();
        assert_eq!(of_body(&[stmt(StmtKind::Case(value, arms))]), problem);
    }
    let choice = ExprKind::Case(empty_list().into(), vec![(Shape::Nil, int(1))]);
    assert_eq!(of_body(&[evaluate(expr(choice, Ty::Int))]), problem);
}

#[test]
fn machines_that_yield_and_machines_that_send() {
    assert_eq!(of_body(&[step(YIELDERS)]), "machines yield something else than the one around");
    for sending in [send(OUT, int(1)), perform()] {
        let found = changed(|s| s.machines[YIELDER].actions[0].body = vec![sending]);
        assert_eq!(found, "Yielder on note: a machine that yields sends a message");
    }
    assert_eq!(of_body(&[stmt(StmtKind::Yield(int(1)))]), "a machine that sends yields a value");
    let found = changed(|s| s.machines[0].groups[0].machines.push(MachineId(YIELDER as u32)));
    assert_eq!(found, "small group Sender: its machines are none, or yield different things");
    let found = changed(|s| {
        s.machines[0].actions.clear();
        s.machines[0].yields = Some(Ty::Int);
    });
    assert_eq!(found, "system: the root machine yields something");
    let found = changed(|s| {
        s.machines[0].actions.clear();
        s.machines[0].vars[0].init = None;
    });
    assert_eq!(found, "system: the root machine has arguments");
}

#[test]
fn spawned_machines_get_their_arguments_and_their_group() {
    let machine = MachineId(SENDER as u32);
    let spawn = |group, args| of_body(&[stmt(StmtKind::Spawn { group, machine, at: None, args })]);
    assert_eq!(spawn(SENDERS, vec![]), "a spawn with more or fewer arguments than it needs");
    assert_eq!(spawn(YIELDERS, vec![int(1)]), "a spawn of a machine that is not of its group");
}

#[test]
fn guards_and_keys() {
    let found = changed(|s| s.machines[0].actions[0].guard = Some(equal(after())));
    assert_eq!(found, "the state after an event, before it");
    let key = |var, value| changed(|s| s.machines[SENDER].actions[0].key = vec![(var, value)]);
    let sum = expr(ExprKind::Binary(Binary::Add, int(1).into(), int(1).into()), Ty::Int);
    let state = expr(ExprKind::When(VarId(1)), Ty::Int);
    assert_eq!(key(VarId(1), int(1)), "Sender on note: a key that is no argument");
    assert_eq!(key(VarId(0), sum), "Sender on note: a key that may fault");
    assert_eq!(key(VarId(0), state), "Sender on note: a key that reads the state");
}

#[test]
fn fields_are_a_name_for_each_component() {
    let problem = "its fields are not one name for each component";
    for fields in [vec!["epoch"], vec!["epoch", "epoch"], vec!["a", "b", "c"]] {
        let fields = fields.into_iter().map(Into::into).collect();
        let text = changed(|s| s.machines[0].vars[1].fields = fields);
        assert_eq!(text, format!("small variable Ring: {problem}"));
    }
    let text = changed(|s| s.machines[0].vars[0].fields = vec!["only".into()]);
    assert_eq!(text, format!("small variable Noted: {problem}"));
}
