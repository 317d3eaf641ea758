//! Systems that violate exactly one rule: a text, with a change to the system if the text form
//! cannot express the violation.

use super::kit::*;
use evc_ir::expr::{Binary, Expr, ExprKind, Pat, Shape, Unary};
use evc_ir::system::{
    GroupId, Local, LocalId, MachineId, MessageId, Stmt, StmtKind, System, Trigger, VarId,
};
use evc_ir::ty::Ty;
use evc_ir::verify::verify;

/// All violations of a system, which must have some.
fn violations(system: &System) -> String {
    let violations = verify(system).expect_err("it breaks a rule");
    violations.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

/// The violations of an action for `ask` with this body.
fn of_body(body: &str) -> String {
    let lines: Vec<_> = body.lines().map(|line| format!("  {line}")).collect();
    let text = format!("on ask (a, b)\n{}", lines.join("\n"));
    violations(&actions(&text)).replace("small on ask: ", "")
}

/// The violations of a system whose machine has one action, after a change.
fn changed(change: impl FnOnce(&mut System)) -> String {
    let mut system = actions(
        r"
        on ask (a, b)
          let c = a + b
          send out c to self
        on tick _
          count := 1
        ",
    );
    assert_eq!(verify(&system), Ok(()));
    change(&mut system);
    violations(&system).replace("small on ask: ", "")
}

/// The statements of this action.
fn body(system: &mut System) -> &mut Vec<Stmt> {
    &mut system.machines[0].actions[0].body
}

/// The value of its definition.
fn value(system: &mut System) -> &mut Expr {
    match &mut body(system)[0].kind {
        StmtKind::Let(_, value) => value,
        other => panic!("{other:?}"),
    }
}

#[test]
fn ids_name_entries() {
    assert_eq!(changed(|s| s.root = MachineId(7)), "system: no root machine");
    let set = |s: &mut System| {
        let value = Expr::new(ExprKind::Int(0), Ty::Int, s.params[0].span);
        body(s)[0].kind = StmtKind::Set(VarId(7), value);
        body(s).truncate(1);
    };
    assert_eq!(changed(set), "VarId(7) names no variable");
    let send = |s: &mut System| match &mut body(s)[1].kind {
        StmtKind::Send { message, .. } => *message = MessageId(7),
        other => panic!("{other:?}"),
    };
    assert_eq!(changed(send), "MessageId(7) names no message");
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
    let step = |s: &mut System| {
        body(s)[0].kind = StmtKind::Step { group: GroupId(7), message: None, into: None };
        body(s).truncate(1);
    };
    assert_eq!(changed(step), "a step of no group");
}

type Change = fn(&mut System);

#[test]
fn names_are_unique() {
    let cases: [(Change, &str); 6] = [
        (|s| s.params[1].name = "limit".into(), "system: two parameters of one name"),
        (|s| s.messages[1].name = "ask".into(), "system: two messages of one name"),
        (|s| s.types.push(s.types[0].clone()), "system: two types of one name"),
        (|s| s.machines.push(s.machines[0].clone()), "system: two machines of one name"),
        (
            |s| s.machines[0].vars[1].name = "count".into(),
            "small variable count: a second variable of that name",
        ),
        (
            |s| {
                let group = evc_ir::Group { name: "g".into(), parts: vec![], machines: vec![] };
                s.machines[0].groups = vec![group.clone(), group];
            },
            "small parts: two groups of one name",
        ),
    ];
    for (change, problem) in cases {
        assert_eq!(changed(change), problem);
    }
    let double = |s: &mut System| s.machines[0].actions[1].trigger = Trigger::Receive(MessageId(0));
    let text = changed(double);
    assert!(text.contains("a second action"), "{text}");
    let functions = "function f(x : Int) : Int = x\nmachine small where true";
    let mut system = machines(functions);
    system.functions.push(system.functions[0].clone());
    assert_eq!(violations(&system), "system: two functions of one name");
}

#[test]
fn expressions_have_the_types_of_their_forms() {
    let span = evc_base::Span::new(evc_base::FileId(0), 0, 0);
    let of = |kind, ty| Expr::new(kind, ty, span);
    let int = || Box::new(of(ExprKind::Int(1), Ty::Int));
    let truth = || Box::new(of(ExprKind::Bool(true), Ty::Bool));
    let wrong = |kind: ExprKind, ty: Ty| {
        changed(|s| {
            *value(s) = of(kind, ty);
            body(s).truncate(1);
            s.machines[0].actions[0].locals.truncate(2);
            let StmtKind::Let(pat, _) = &mut body(s)[0].kind else { panic!() };
            *pat = Pat::Wild;
        })
    };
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
            ExprKind::Message(MessageId(3), truth(), false),
            Ty::Msg,
            "an expression of type Bool where Int is needed",
        ),
    ];
    for (kind, ty, problem) in cases {
        assert_eq!(wrong(kind, ty), problem);
    }
    assert_eq!(of_body("let _ = uid = uid"), "a comparison of functions");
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
    let twice = |s: &mut System| {
        let first = body(s)[0].clone();
        body(s).insert(1, first);
    };
    assert_eq!(changed(twice), "a local is bound twice");
    let in_both_branches = |s: &mut System| {
        let all = std::mem::take(body(s));
        let span = s.params[0].span;
        let condition = Expr::new(ExprKind::Bool(true), Ty::Bool, span);
        body(s).push(Stmt { kind: StmtKind::If(condition, all.clone(), all), span });
    };
    assert_eq!(changed(in_both_branches), "a local is bound twice");
    let hidden = |s: &mut System| {
        let first = body(s).remove(0);
        let span = s.params[0].span;
        let condition = Expr::new(ExprKind::Bool(true), Ty::Bool, span);
        body(s).insert(0, Stmt { kind: StmtKind::If(condition, vec![first], vec![]), span });
    };
    assert_eq!(changed(hidden), "`c` is not bound");
}

#[test]
fn placements_and_initial_values_read_what_there_is() {
    let text = "machine main where count > 0\n  variable count : Int = 0";
    assert_eq!(violations(&machines(text)), "main placement: a state is read where there is none");
    let text = "machine main where first\n  variable a : Int = b\n  variable b : Int = a";
    let problems = "main placement: something about an event where there is none
main variable a: a state is read where there is none";
    assert_eq!(violations(&machines(text)), problems);
    let text = "function f(x : Int) : Loc = self\nmachine main where true";
    assert_eq!(violations(&machines(text)), "f: a location outside any machine");
    let text = "output late (if self = self then [`a`] else []) : Int\nmachine main where true";
    assert_eq!(violations(&machines(text)), "the header of late: a location outside any machine");
}

#[test]
fn variables_are_set_once_and_not_after_they_are_read_after() {
    let twice = "a variable is set twice";
    assert_eq!(of_body("count := 0\ncount := 1"), twice);
    assert_eq!(of_body("if true\nelse\n  count := 0\ncount := 1"), twice);
    let late = "a variable is set after it is read after";
    assert_eq!(of_body("send out (after count) to self\ncount := 1"), late);
    assert_eq!(of_body("let c = (if a > 0 then after count else 0)\ncount := c"), late);
    let arms = "case (inl a : Int + Bool)\nof inl _\n  send out (after count) to self\nof inr _\n";
    assert_eq!(of_body(&format!("{arms}count := 1")), late);
    let fine = "on ask _\n  if true\n    count := 0\n  else\n    count := 1";
    assert_eq!(verify(&actions(fine)), Ok(()));
    let argument =
        "machine main where true\nmachine child (a : Int) where true\n  on ask _\n    a := 1";
    assert_eq!(violations(&machines(argument)), "child on ask: an argument is set");
}

#[test]
fn actions_are_not_sent_but_inputs_may_be() {
    assert_eq!(verify(&actions("on ask (a, b)\n  send ask (a, b) to self")), Ok(()));
    assert_eq!(of_body("send tick a to self"), "an action is sent");
}

#[test]
fn offers_are_actions_of_the_process_itself() {
    let wrong = |text: &str| {
        let lines: Vec<_> = text.lines().map(|line| format!("  {line}")).collect();
        let text = format!("offering\n{}", lines.join("\n"));
        violations(&actions(&text)).replace("small on offering: ", "")
    };
    for stmt in [
        "send out 1 to self",
        "sign tick 1 to self",
        "for l in {self}\n  send tick 1 to l",
        "perform (0, self, message out 1)",
        "if first\n  count := 1",
        "stop",
    ] {
        assert_eq!(wrong(stmt), "more than offering actions to itself", "{stmt}");
    }
    let nothing = "something about an event where there is none";
    assert_eq!(wrong("if authentic\n  send tick 1 to self"), nothing);
    assert_eq!(wrong("send tick (after count) to self"), "the state after an event, before it");
    let text = "machine main where true\n  group children of child\n  \
                offering when childless children\n    send tick 1 to self\n\
                machine child where true";
    assert_eq!(violations(&machines(text)), format!("main on offering: {nothing}"));
    let spawned = "machine main where true\nmachine child where true\n  offering";
    let problem = "child on offering: an offer of a machine that is spawned";
    assert_eq!(violations(&machines(spawned)), problem);
}

#[test]
fn loops_change_nothing() {
    let problem = "a loop sets a variable, steps a group or halts the machine";
    assert_eq!(of_body("for x in {a}\n  count := x"), problem);
    assert_eq!(of_body("for x in {a}\n  if x > 0\n    stop"), problem);
}

#[test]
fn a_choice_has_an_arm_for_each_shape_in_order() {
    let problem = "a choice by shape without an arm for each shape, in order";
    for body in [
        "case (inl a : Int + Bool)\nof inr _\nof inl _",
        "case (inl a : Int + Bool)\nof inl _",
        "case [a]\nof x . _\nof []",
        "case Point ()\nof Point _",
        "case Point ()\nof Line _\nof Point _",
        "let _ = case [a] of [] => 1",
    ] {
        assert_eq!(of_body(body), problem, "{body}");
    }
    let mut system = actions("on ask (a, _)\n  case [a]\n  of []\n  of _ . _");
    let StmtKind::Case(_, arms) = &mut body(&mut system)[0].kind else { panic!() };
    arms[1].0 = Shape::Inl(Pat::Wild);
    assert!(violations(&system).ends_with(problem));
}

/// A machine with a group of children of this kind, and a statement that it runs.
fn family(child: &str, stmt: &str) -> String {
    let text = format!(
        "machine main where true\n  group children of child\n  on ask (a, b)\n    {stmt}\n\n{child}"
    );
    violations(&machines(&text))
}

#[test]
fn machines_that_yield_and_machines_that_send() {
    let sender = "machine child where true\n  on ask (a, _)\n    send out a to self";
    let yielder = "machine child yields Int where true\n  on ask (a, _)\n    yield a";
    let problem = "main on ask: machines yield something else than the one around";
    assert_eq!(family(yielder, "step children"), problem);
    let both = "machine child yields Int where true\n  on ask (a, _)\n    send out a to self";
    let problem = "child on ask: a machine that yields sends a message";
    assert_eq!(family(both, "let x = step children"), problem);
    let instructs = both.replace("send out a to self", "perform (0, self, message out a)");
    assert_eq!(family(&instructs, "let x = step children"), problem);
    let problem = "main on ask: a machine that sends yields a value";
    assert_eq!(family(sender, "yield a"), problem);
    let mixed = format!("{sender}\n{}", yielder.replace("child", "other-child"));
    let text = "machine main where true\n  group all of child, other-child\n";
    let problem = "main group all: its machines are none, or yield different things";
    assert_eq!(violations(&machines(&format!("{text}{mixed}"))), problem);
    let stranger = "machine child where true\nmachine stranger where true";
    let problem = "main on ask: a spawn of a machine that is not of its group";
    assert_eq!(family(stranger, "spawn stranger () in children"), problem);
    let yields = "machine main yields Int where true";
    assert_eq!(violations(&machines(yields)), "system: the root machine yields something");
    let argued = "machine main (a : Int) where true";
    assert_eq!(violations(&machines(argued)), "system: the root machine has arguments");
}

#[test]
fn spawned_machines_get_their_arguments() {
    let text = "machine main where true\n  group children of child\n  on ask (a, _)\n    \
                spawn child (a) in children\nmachine child (a : Int) where true";
    let mut system = machines(text);
    let StmtKind::Spawn { args, .. } = &mut body(&mut system)[0].kind else { panic!() };
    args.clear();
    let problem = "main on ask: a spawn with more or fewer arguments than it needs";
    assert_eq!(violations(&system), problem);
}

#[test]
fn guards_and_keys() {
    let wrong = |text: &str| violations(&actions(text));
    let late = "the state after an event, before it";
    assert_eq!(wrong("on sum _ when after count > 0"), format!("small on sum: {late}"));
    let key = |key: &str| {
        let text = format!(
            "machine main where true\nmachine child (k : Int) where true\n  \
             variable v : Int = 0\n  on ask (a, _) only if {key}\n    stop"
        );
        violations(&machines(&text)).replace("child on ask: ", "")
    };
    assert_eq!(key("v = a"), "a key that is no argument");
    assert_eq!(key("k = a + 1"), "a key that may fault");
    assert_eq!(key("k = v"), "a key that reads the state");
}

#[test]
fn fields_are_a_name_for_each_component() {
    let problem = "its fields are not one name for each component";
    for fields in [vec!["epoch"], vec!["epoch", "epoch"], vec!["a", "b", "c"]] {
        let fields = fields.into_iter().map(Into::into).collect();
        let text = changed(|s| s.machines[0].vars[1].fields = fields);
        assert_eq!(text, format!("small variable ring: {problem}"));
    }
    let text = changed(|s| s.machines[0].vars[0].fields = vec!["only".into()]);
    assert_eq!(text, format!("small variable count: {problem}"));
}
