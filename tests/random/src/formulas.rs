//! Random formulas over many types, about a protocol so small that their truth is computed here.
//!
//! The judge and the search share the code that lists the values of a type and picks those that a
//! quantifier must try. This oracle uses none of that code. Each construct is written twice, side
//! by side: as evml text and as a Rust function.

mod domain;
mod guards;
mod term;

use std::fmt::Write;

use evc_runtime::rng::Rng;

use self::domain::{DECLARATIONS, INPUTS, RANK_MAX, Ty, UNOBSERVED, Value};
use self::term::{Term, Valuation, Variable};
use crate::protocols::Protocol;

/// The number of claims about a protocol.
const CLAIMS: usize = 12;

/// The maximum number of nested quantifiers over events.
const EVENTS_MAX: usize = 2;

/// The declarations that all claims can use.
const HELPERS: &str = r"import set-has set-size bag-size bag-member sub-bag l_member deq-member
import length nth map-find map-put
parameter a : Loc
parameter b : Loc
input go : Int
class Go = go'base ;;
class Only k = (\slf. \n. if n = k then {n} else {}) o Go ;;
class Above k = (\slf. \n. if n > k then {n} else {}) o Go ;;
let yes n = Yes n ;;
let some p = exists v : 'a. p v ;;
let every p = forall v : 'a. p v ;;
let seen C v = exists e : Event. C observes v @ e ;;
";

/// The start of the configuration; more parameters and the messages follow.
const CONFIGURATION: &str = "boot = false
[locations]
a = '127.0.0.1:7001'
b = '127.0.0.1:7002'
[parameters]
a = 'a'
b = 'b'
";

/// A proposition and its truth.
type Formula = Term<bool>;

/// The values of a class at each event.
type Table = [Vec<Value>; INPUTS.len()];

/// A protocol with random claims, and whether each holds in all complete runs.
pub fn formulas(rng: &mut Rng) -> Protocol {
    let guards = guards::DECLARATIONS;
    let text = format!("{DECLARATIONS}{HELPERS}{guards}let is_77 n = n = {UNOBSERVED} ;;\n");
    let mut writer = Generator { rng, text, names: 0, main_ty: Ty::Int, classes: Vec::new() };
    for ty in Ty::OF_CLASSES {
        writer.declare_class(ty);
    }
    let mut configuration = String::from(CONFIGURATION);
    // Quantifiers try the values that occur in parameters.
    if writer.once_in(2) {
        writer.declare("parameter known : Reply * (Int + Unit) * Entry * (Int * Bool)");
        configuration.push_str("known = '(Yes 1, inl 0, {key := 2; flag := true}, (1, false))'\n");
    }
    let truths = (0..CLAIMS).map(|number| writer.claim(number)).collect();
    for (to, number) in INPUTS {
        let value = Value::Int(number);
        writeln!(configuration, "[[messages]]\nto = '{to}'\nheader = 'go'\nvalue = '{value}'")
            .expect("a string grows");
    }
    Protocol {
        specification: writer.text + "main ((\\slf. \\n. {}) o Go) @ {a; b}\n",
        refined: None,
        configuration,
        options: Vec::new(),
        truths: Some(truths),
        proofs: Vec::new(),
    }
}

struct Generator<'r> {
    rng: &'r mut Rng,
    /// The declarations so far.
    text: String,
    /// The counter for fresh names.
    names: u32,
    /// The type of most variables of the current claim, so that atoms can compare them.
    main_ty: Ty,
    /// A class for each type.
    classes: Vec<(Ty, Term<Table>)>,
}

impl Generator<'_> {
    fn once_in(&mut self, times: u64) -> bool {
        self.rng.below(times) == 0
    }

    fn pick<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.rng.below(all.len() as u64) as usize]
    }

    fn name(&mut self, kind: &str) -> String {
        self.names += 1;
        format!("{kind}{}", self.names)
    }

    fn declare(&mut self, declaration: &str) {
        self.text.extend([declaration, "\n"]);
    }

    /// Declares a class that produces random literals of a type at each event.
    fn declare_class(&mut self, ty: Ty) {
        let rarity = self.pick(&[1, 2, 2, 4, 4, 8]);
        let table: Table =
            INPUTS.map(|_| ty.literals().into_iter().filter(|_| self.once_in(rarity)).collect());
        let cases = INPUTS.iter().zip(&table).map(|((_, number), values)| {
            let values: Vec<_> = values.iter().map(Value::to_string).collect();
            format!("if n = {} then {{{}}} else ", Value::Int(*number), values.join("; "))
        });
        let cases: String = cases.collect();
        let name = self.name("C");
        self.declare(&format!("class {name} = (\\slf. \\n. {cases}({{}} : {ty} Bag)) o Go ;;"));
        self.classes.push((ty, Term::new(name, move |_| table.clone())));
    }

    /// Declares a claim, and returns whether it holds in both orders of the events at `a`.
    fn claim(&mut self, number: usize) -> bool {
        self.main_ty = if self.once_in(3) { Ty::Int } else { self.pick(&Ty::OF_CLASSES) };
        let depth = 2 + self.rng.below(4);
        let formula = self.quantified(depth, &[]);
        self.declare(&format!("let c{number} : Prop = {} ;;\nguarantee c{number}", formula.text));
        (0..2).all(|first| formula.eval(&Valuation { first, values: Vec::new() }))
    }

    /// A type other than `Event`.
    fn ty(&mut self) -> Ty {
        match self.rng.below(8) {
            0 => self.pick(&Ty::OF_CLASSES),
            1 => self.pick(&[Ty::Int, Ty::Int, Ty::Bool]),
            _ => self.main_ty,
        }
    }

    fn class(&mut self, ty: Ty, scope: &[Variable]) -> Term<Table> {
        match (ty, self.rng.below(4)) {
            (Ty::Int, 0) => Term::new("Go".into(), |_| INPUTS.map(|(_, n)| vec![Value::Int(n)])),
            (Ty::Int, 1) => self.term(ty, scope).map("(Only $1)", |key| {
                INPUTS.map(|(_, n)| if key.int() == n { vec![key] } else { Vec::new() })
            }),
            (Ty::Int, 2) if self.once_in(2) => self.term(ty, scope).map("(Above $1)", |least| {
                INPUTS.map(|(_, n)| if n > least.int() { vec![Value::Int(n)] } else { Vec::new() })
            }),
            _ => self.classes.iter().find(|(of, _)| *of == ty).expect("it has one").1.clone(),
        }
    }

    fn atom(&mut self, scope: &[Variable]) -> Formula {
        let ty = self.ty();
        if ty == Ty::Int && self.once_in(4) {
            let number = self.annotated(ty, scope);
            return self.guard(number, scope);
        }
        let event = self.variable(Ty::Event, scope);
        let other = self.variable(Ty::Event, scope);
        match (self.rng.below(10), event, other) {
            (0, Some(one), Some(other)) if one.text != other.text => {
                Term::new(format!("({} before {})", one.text, other.text), move |env| {
                    one.eval(env).event() == env.first && other.eval(env).event() == 1 - env.first
                })
            }
            (0..5, Some(event), _) => {
                let class = self.class(ty, scope);
                let value = self.term(ty, scope);
                let text = format!("({} observes {} @ {})", class.text, value.text, event.text);
                Term::new(text, move |env| {
                    class.eval(env)[event.eval(env).event()].contains(&value.eval(env))
                })
            }
            (0..3, ..) => {
                let class = self.class(ty, scope);
                let value = self.term(ty, scope);
                Term::new(format!("(seen {} {})", class.text, value.text), move |env| {
                    class.eval(env).concat().contains(&value.eval(env))
                })
            }
            _ => self.condition(ty, scope).map("(true /\\ $1)", |truth| truth),
        }
    }

    fn formula(&mut self, depth: u64, scope: &[Variable]) -> Formula {
        let Some(below) = depth.checked_sub(1) else { return self.atom(scope) };
        let part = |this: &mut Self| {
            let depth = if this.once_in(2) { 0 } else { below };
            this.formula(depth, scope)
        };
        match self.rng.below(23) {
            0..3 => part(self).zip(part(self), "($1 /\\ $2)", |one, other| one && other),
            3 | 4 => part(self).zip(part(self), "($1 \\/ $2)", |one, other| one || other),
            5..8 => part(self).zip(part(self), "($1 => $2)", |one, other| !one || other),
            8 => part(self).zip(part(self), "($1 <=> $2)", |one, other| one == other),
            9 | 10 => self.formula(below, scope).map("(not $1)", |truth| !truth),
            11 => {
                let ty = self.ty();
                let condition = self.condition(ty, scope);
                let one = part(self);
                let other = part(self);
                let text = format!("(if {} then {} else {})", condition.text, one.text, other.text);
                Term::new(text, move |env| {
                    if condition.eval(env) { &one } else { &other }.eval(env)
                })
            }
            12 => self.local(below, scope),
            13 => self.predicate(below, scope),
            14 => self.bounded(below, scope),
            15 => self.matched(below, scope),
            16 => self.quorum(below, scope),
            _ => self.quantified(depth, scope),
        }
    }

    /// The name of a new variable, and a scope with it.
    fn extended(&mut self, scope: &[Variable], ty: Ty) -> (String, Vec<Variable>) {
        let name = self.name("v");
        (name.clone(), [scope, &[Variable { name, ty }]].concat())
    }

    /// A quantifier over a type, written out or with a generic helper.
    fn quantified(&mut self, depth: u64, scope: &[Variable]) -> Formula {
        let events = scope.iter().filter(|variable| variable.ty == Ty::Event).count();
        let ty = match self.ty() {
            _ if events < EVENTS_MAX && self.once_in(3 + events as u64) => Ty::Event,
            _ if scope.len() - events >= RANK_MAX => return self.formula(depth - 1, scope),
            Ty::Int if self.once_in(4) => Ty::Nat,
            ty => ty,
        };
        let (name, inner) = self.extended(scope, ty);
        let is_universal = self.once_in(2);
        let mut body = self.formula(depth - 1, &inner);
        // A typical guard, from which evc takes the values of the variable.
        let guard = match ty.widened() {
            Ty::Int if self.once_in(3) => {
                let at = scope.len();
                let text = if ty == Ty::Nat { format!("({name} : Int)") } else { name.clone() };
                Some(self.guard(Term::new(text, move |env| env.values[at]), scope))
            }
            _ => self.once_in(3).then(|| self.atom(&inner)),
        };
        if let Some(guard) = guard {
            body = if is_universal {
                guard.zip(body, "($1 => $2)", |guard, body| !guard || body)
            } else {
                guard.zip(body, "($1 /\\ $2)", |guard, body| guard && body)
            };
        }
        let (quantifier, helper) =
            if is_universal { ("forall", "every") } else { ("exists", "some") };
        let nested = body.text.strip_prefix(&format!("({quantifier} ")).filter(|rest| {
            rest.split_once(' ').is_some_and(|(_, rest)| rest.starts_with(&format!(": {ty}.")))
        });
        let text = match nested {
            Some(rest) if self.once_in(2) => format!("({quantifier} {name} {rest}"),
            _ if self.once_in(8) => format!("({helper} (\\({name} : {ty}). {}))", body.text),
            _ => format!("({quantifier} {name} : {ty}. {})", body.text),
        };
        let domain = ty.domain();
        Term::new(text, move |env| {
            let mut truths = domain.iter().map(|value| body.eval(&env.with(*value)));
            if is_universal { truths.all(|truth| truth) } else { truths.any(|truth| truth) }
        })
    }

    /// A quantifier over a list of two terms.
    fn bounded(&mut self, depth: u64, scope: &[Variable]) -> Formula {
        let ty = self.ty();
        let list = self.annotated(ty, scope).zip(self.term(ty, scope), "[$1; $2]", |a, b| [a, b]);
        let (name, inner) = self.extended(scope, ty);
        let body = self.formula(depth, &inner);
        let quantifier = self.pick(&["forall", "exists"]);
        let text = format!("({quantifier} {name} in {} : {})", list.text, body.text);
        Term::new(text, move |env| {
            let [one, other] = list.eval(env).map(|value| body.eval(&env.with(value)));
            if quantifier == "forall" { one && other } else { one || other }
        })
    }

    /// A formula that binds a local variable.
    fn local(&mut self, depth: u64, scope: &[Variable]) -> Formula {
        let ty = self.ty();
        let value = self.term(ty, scope);
        let (name, inner) = self.extended(scope, ty);
        let body = self.formula(depth, &inner);
        let text = match self.rng.below(3) {
            0 => format!("(let {name} : {ty} = {} in {})", value.text, body.text),
            1 => format!("((\\({name} : {ty}). {}) {})", body.text, value.text),
            _ => format!("(case ({} : {ty}) of {name} => {})", value.text, body.text),
        };
        Term::new(text, move |env| body.eval(&env.with(value.eval(env))))
    }

    /// A `case` whose pattern binds the number in a value.
    fn matched(&mut self, depth: u64, scope: &[Variable]) -> Formula {
        let (name, inner) = self.extended(scope, Ty::Int);
        let (ty, pattern) = match self.ty() {
            Ty::Reply => (Ty::Reply, format!("Yes {name}")),
            Ty::Pair => (Ty::Pair, format!("({name}, true)")),
            Ty::Entry => (Ty::Entry, format!("{{key := {name}; flag := true}}")),
            _ => (Ty::Option, format!("inl {name}")),
        };
        let subject = self.annotated(ty, scope);
        let body = self.formula(depth, &inner);
        let other = self.atom(scope);
        let text =
            format!("(case {} of {pattern} => {} of _ => {})", subject.text, body.text, other.text);
        Term::new(text, move |env| match subject.eval(env) {
            Value::Reply(Some(number))
            | Value::Option(Some(number))
            | Value::Pair(number, true)
            | Value::Entry(number, true) => body.eval(&env.with(Value::Int(number))),
            _ => other.eval(env),
        })
    }

    /// A call of a new predicate whose parameters are the variables in scope.
    fn predicate(&mut self, depth: u64, scope: &[Variable]) -> Formula {
        let body = self.formula(depth, scope);
        let name = self.name("p");
        let parameters: String =
            scope.iter().map(|it| format!(" ({} : {})", it.name, it.ty)).collect();
        let arguments: String = scope.iter().map(|it| format!(" {}", it.name)).collect();
        self.declare(&format!("let {name}{parameters} = {} ;;", body.text));
        body.map(&format!("({name}{arguments})"), |truth| truth)
    }
}
