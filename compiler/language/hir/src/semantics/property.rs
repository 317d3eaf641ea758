//! The statement of a property (`properties.md` of the manual).

use std::collections::{BTreeMap, BTreeSet};

use super::Semantics;
use super::dependencies::Dependencies;
use super::statement::{Statement, after, conjunction};
use crate::meaning::{Event, Hypothesis, Observation, Value};
use crate::ty::TyId;
use crate::{Expr, ExprKind, Hir, LocalId, Property, PropertyKind};

impl Semantics<'_> {
    /// The lemma of a property declaration.
    pub(super) fn property(&self, property: &Property) -> Statement {
        let name = self.name(property.include, &property.name);
        let mut statement = Statement::new(format!("lemma {name} [{}]", tag(property)));
        for hint in self.hints(property) {
            statement.line(&format!("hint {hint}"));
        }
        let depends = Dependencies::of(self.hir, parts(property)).at_events();
        self.context(&mut statement, &depends, "forall");
        Writer::new(self.hir, property, &depends).write(&mut statement);
        statement
    }

    /// The earlier invariants of the same class, which help to prove a property with a condition.
    fn hints(&self, property: &Property) -> Vec<String> {
        if !matches!(tag(property), "progress2" | "memory") {
            return Vec::new();
        }
        let class = head(&property.class);
        let earlier = self.hir.properties.iter().take_while(|other| other.span != property.span);
        earlier
            .filter(|other| other.kind == PropertyKind::Invariant && head(&other.class) == class)
            .map(|other| self.name(other.include, &other.name))
            .collect()
    }
}

/// The name that identifies the class of a property.
fn head(class: &Expr) -> Option<&ExprKind> {
    Some(&class.spine().0.kind).filter(|kind| **kind != ExprKind::Error)
}

/// The tag of a lemma.
fn tag(property: &Property) -> &'static str {
    let condition = property.with.as_ref().and_then(|with| with.condition.as_ref());
    match property.kind {
        PropertyKind::Progress if condition.is_some() => "progress2",
        kind => kind.keyword(),
    }
}

/// The expressions of a property.
pub(super) fn parts(property: &Property) -> Vec<&Expr> {
    let mut parts: Vec<&Expr> = property.classes().chain([&property.body]).collect();
    parts.extend(&property.assumptions);
    parts.extend(property.binders().filter_map(|binder| binder.nodes));
    if let Some(with) = &property.with {
        parts.push(&with.class);
        parts.extend(with.condition.iter().map(|(_, condition)| condition));
    }
    parts
}

/// Writes the part of a statement below its parameters.
struct Writer<'a> {
    hir: &'a Hir,
    property: &'a Property,
    depends: &'a Dependencies,
    /// The names in the property.
    taken: BTreeSet<String>,
    /// Names for arguments without one in the property.
    named: BTreeMap<LocalId, String>,
}

impl<'a> Writer<'a> {
    fn new(hir: &'a Hir, property: &'a Property, depends: &'a Dependencies) -> Self {
        let taken = words(property);
        let mut writer = Self { hir, property, depends, taken, named: BTreeMap::new() };
        for id in &property.variables {
            if hir[*id].name.starts_with('_') {
                let name = writer.fresh("x");
                writer.taken.insert(name.clone());
                writer.named.insert(*id, name);
            }
        }
        writer
    }

    /// A name that the property does not use, similar to the wanted one.
    fn fresh(&self, wanted: &str) -> String {
        let mut name = wanted.to_owned();
        while self.taken.contains(&name) {
            name.push('\'');
        }
        name
    }

    fn write(&self, statement: &mut Statement) {
        let Some(hypotheses) = self.property.hypotheses() else {
            return self.write_about_states(statement);
        };
        statement.line(&format!("forall {} : Event.", self.events(&hypotheses)));
        self.write_variables(statement);
        let (inputs, values): (Vec<&Observation<'_>>, Vec<_>) =
            observations(&hypotheses).partition(|observation| observation.value == Value::Input);
        for group in [values, inputs] {
            let Some(first) = group.first() else { continue };
            let names: Vec<_> = group.iter().map(|it| self.value(it.value)).collect();
            statement.line(&format!("forall {} : {}.", names.join(" "), self.value_type(first)));
        }
        let texts = [self.assumed(), self.hypotheses(&hypotheses)].concat();
        statement.implication(&texts, &self.matched(&hypotheses, &self.property.text.body));
    }

    fn write_variables(&self, statement: &mut Statement) {
        for id in &self.property.variables {
            let ty = self.show(self.hir[*id].scheme.ty);
            statement.line(&format!("forall {} : {ty}.", self.variable(*id)));
        }
    }

    /// The statement of a convergence or a global invariant, which is about times and locations
    /// instead of events.
    fn write_about_states(&self, statement: &mut Statement) {
        let property = self.property;
        let [t1, t2, l1, l2, v1, v2] =
            ["t1", "t2", "l1", "l2", "v1", "v2"].map(|name| self.fresh(name));
        self.write_variables(statement);
        let mut hypotheses = self.assumed();
        if property.kind.is_convergence() {
            statement.line(&format!("exists {t1} : Time. forall {t2} : Time."));
            hypotheses.push(format!("{t1} <= {t2}"));
        } else {
            statement.line(&format!("forall {t2} : Time."));
        }
        if property.kind.is_on_all() {
            return self.write_binders(statement, hypotheses, &t2);
        }
        let mut class = self.expr(&property.class);
        if property.nodes.is_some() {
            class = format!("({class} @ {})", property.text.nodes);
        }
        let has = |value: &str, loc: &str| format!("{class} has {value} at {loc} and {t2}");
        let ty = self.show(property.first.ty);
        let mut bindings = vec![(property.text.first.as_str(), v1.clone())];
        if property.second.is_some() {
            statement.line(&format!("forall {l1} {l2} : Loc."));
            statement.line(&format!("forall {v1} {v2} : {ty}."));
            hypotheses.extend([format!("{l1} <> {l2}"), has(&v1, &l1), has(&v2, &l2)]);
            bindings.push((property.text.second.as_str(), v2));
        } else {
            statement.line(&format!("forall {l1} : Loc."));
            statement.line(&format!("forall {v1} : {ty}."));
            hypotheses.push(has(&v1, &l1));
        }
        statement.implication(&hypotheses, &bound(&bindings, &property.text.body));
    }

    /// Writes the rest of a statement whose head has `all`, for the values at a `time`.
    fn write_binders(&self, statement: &mut Statement, mut hypotheses: Vec<String>, time: &str) {
        let mut bindings = Vec::new();
        for (binder, number) in self.property.binders().zip(1..) {
            let value = self.fresh(&format!("v{number}"));
            statement.line(&format!("forall {value} : {}.", self.show(binder.pattern.ty)));
            let mut class = self.expr(binder.class);
            if binder.nodes.is_some() {
                class = format!("({class} @ {})", binder.nodes_text);
            }
            hypotheses.push(match binder.undelivered {
                Some(_) => format!("{value} has the undelivered messages of {class} at {time}"),
                None => format!("{value} maps each location to a value of {class} at {time}"),
            });
            bindings.push((binder.pattern_text, value));
        }
        statement.implication(&hypotheses, &bound(&bindings, &self.property.text.body));
    }

    /// The first hypotheses.
    fn assumed(&self) -> Vec<String> {
        let assumed = self.property.assumptions.iter().map(|expr| self.expr(expr));
        let single = self.property.single_valued.iter();
        let single = single.filter(|class| self.depends.includes(class));
        let single = single.map(|class| format!("{} is single-valued in es", self.expr(class)));
        assumed.chain(single).collect()
    }

    /// The texts of some hypotheses: first each `exists`, then the order of the events as one
    /// conjunction, then the others.
    fn hypotheses(&self, hypotheses: &[Hypothesis<'_>]) -> Vec<String> {
        let mut texts = Vec::new();
        let mut order = Vec::new();
        let mut others = Vec::new();
        let before = |a, b| format!("{} l-before {}", self.event(a), self.event(b));
        for hypothesis in hypotheses {
            match *hypothesis {
                Hypothesis::Happens(_) => {}
                Hypothesis::Exists(ref inner) => texts.push(self.exists(inner)),
                Hypothesis::Before(a, b) => order.push((a, before(a, b))),
                Hypothesis::BeforeOrSame(a, b) => {
                    let same = format!("{} = {}", self.event(a), self.event(b));
                    order.push((a, format!("({} \\/ {same})", before(a, b))));
                }
                Hypothesis::Observes(Observation { class, value, event, is_before, .. }) => {
                    let pred = if is_before { "pred " } else { "" };
                    let observes = format!("{} observes {}", self.expr(class), self.value(value));
                    others.push(format!("{observes} @ {pred}{}", self.event(event)));
                }
                Hypothesis::Holds(_) => {
                    let condition = self.matched(hypotheses, &self.property.text.condition);
                    others.push(format!("{})", after("(", &condition)));
                }
            }
        }
        order.sort();
        let order = order.into_iter().map(|(_, text)| text);
        texts.extend(order.reduce(|a, b| format!("{a} /\\ {b}")));
        [texts, others].concat()
    }

    /// The text that says that some events and values satisfy these hypotheses.
    fn exists(&self, hypotheses: &[Hypothesis<'_>]) -> String {
        let values: String = observations(hypotheses)
            .map(|it| format!("exists {} : {}. ", self.value(it.value), self.value_type(it)))
            .collect();
        let body = after("   ", &conjunction(&self.hypotheses(hypotheses)));
        format!("({values}exists {} : Event.\n{body})", self.events(hypotheses))
    }

    /// A text inside the bindings of the patterns of some hypotheses.
    fn matched(&self, hypotheses: &[Hypothesis<'_>], body: &str) -> String {
        let text = &self.property.text;
        let binding = |observation: &Observation<'_>| {
            let pattern = match observation.value {
                Value::First => &text.first,
                Value::Second => &text.second,
                Value::Input => &text.input,
                Value::State => &text.state,
            };
            (pattern.as_str(), self.value(observation.value))
        };
        bound(&observations(hypotheses).map(binding).collect::<Vec<_>>(), body)
    }

    /// The names of the events that some hypotheses introduce.
    fn events(&self, hypotheses: &[Hypothesis<'_>]) -> String {
        let names = hypotheses.iter().filter_map(|hypothesis| match hypothesis {
            Hypothesis::Happens(event) => Some(self.event(*event)),
            _ => None,
        });
        names.collect::<Vec<_>>().join(" ")
    }

    fn event(&self, event: Event) -> String {
        self.fresh(match event {
            Event::First => "e1",
            Event::Between => "e",
            Event::Second => "e2",
        })
    }

    fn value(&self, value: Value) -> String {
        self.fresh(match value {
            Value::First => "v1",
            Value::Second => "v2",
            Value::Input => "a",
            Value::State => "s",
        })
    }

    fn value_type(&self, observation: &Observation<'_>) -> String {
        self.show(self.hir.value_type(observation.class))
    }

    fn show(&self, ty: TyId) -> String {
        self.hir.types.show(ty)
    }

    fn variable(&self, id: LocalId) -> String {
        let declared = || self.hir[id].name.to_string();
        self.named.get(&id).cloned().unwrap_or_else(declared)
    }

    /// A class or proposition named by an identifier, applied to variables.
    fn expr(&self, expr: &Expr) -> String {
        let (head, args) = expr.spine();
        let mut out = match &head.kind {
            ExprKind::Local(id, _) => self.variable(*id),
            ExprKind::Global(id, _) => self.hir[*id].name.to_string(),
            ExprKind::Param(id) => self.hir[*id].name.to_string(),
            ExprKind::Constant(id, _) => self.hir[*id].name.to_string(),
            ExprKind::Component(id, component) => {
                format!("{}{}", self.hir[*id].name, component.suffix())
            }
            ExprKind::Unit => "()".to_owned(),
            ExprKind::Tuple(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.expr(part)).collect();
                format!("({})", parts.join(", "))
            }
            ExprKind::Record(parts) if let Some(record) = self.hir.types.record(head.ty) => {
                let field = |(field, part)| format!("{field} := {}", self.expr(part));
                let fields: Vec<_> = record.fields.iter().zip(parts).map(field).collect();
                format!("{{{}}}", fields.join("; "))
            }
            // A property refers to its classes by name, and an assumption to its proposition.
            _ => "_".to_owned(),
        };
        for arg in args {
            out.push(' ');
            out.push_str(&self.expr(arg));
        }
        if expr.spine().1.is_empty() { out } else { format!("({out})") }
    }
}

/// The observations among some hypotheses, without those inside an `exists`.
fn observations<'a, 'h>(
    hypotheses: &'a [Hypothesis<'h>],
) -> impl Iterator<Item = &'a Observation<'h>> {
    hypotheses.iter().filter_map(|hypothesis| match hypothesis {
        Hypothesis::Observes(observation) => Some(observation),
        _ => None,
    })
}

/// A text inside the bindings of patterns to values.
fn bound(bindings: &[(&str, String)], body: &str) -> String {
    let mut out = String::new();
    for (pattern, value) in bindings {
        out.push_str(&format!("let {} = {value} in\n", after("    ", pattern).trim_start()));
    }
    out + body
}

/// All names in the texts of a property.
fn words(property: &Property) -> BTreeSet<String> {
    let text = &property.text;
    let parts = [
        &text.first,
        &text.second,
        &text.class,
        &text.nodes,
        &text.input,
        &text.with,
        &text.state,
        &text.condition,
        &text.body,
    ];
    let is_part = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '\'' | '-');
    let further = property.further.iter().map(|binder| &binder.text);
    let further = further.flat_map(|text| [&text.pattern, &text.class, &text.nodes]);
    let words = parts.into_iter().chain(further).flat_map(|part| part.split(move |c| !is_part(c)));
    words.filter(|word| !word.is_empty()).map(str::to_owned).collect()
}
