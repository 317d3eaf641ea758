//! The statement of a property (`properties.md` of the manual).

use std::collections::{BTreeMap, BTreeSet};

use super::Semantics;
use super::dependencies::Dependencies;
use super::statement::{Statement, format_conjunction, prefix_aligned};
use crate::meaning::{Event, Hypothesis, Observation, Value};
use crate::ty::TyId;
use crate::{Expr, ExprKind, Hir, LocalId, Property, PropertyKind};

impl Semantics<'_> {
    /// Returns the lemma that `property` stands for.
    pub(super) fn property_statement(&self, property: &Property) -> Statement {
        let name = self.qualified_name(property.include, &property.name);
        let mut statement = Statement::new(format!("lemma {name} [{}]", lemma_tag(property)));
        for hint in self.hint_names(property) {
            statement.push_lines(&format!("hint {hint}"));
        }
        let depends = Dependencies::from_exprs(self.hir, property_exprs(property)).with_events();
        self.write_context(&mut statement, &depends, "forall");
        Writer::new(self.hir, property, &depends).write_property(&mut statement);
        statement
    }

    /// Returns the names of the earlier invariants of the same class, which help to prove
    /// `property`. Only `memory` and conditional `progress` properties have hints.
    fn hint_names(&self, property: &Property) -> Vec<String> {
        if !matches!(lemma_tag(property), "progress2" | "memory") {
            return Vec::new();
        }
        let class = class_head(&property.class);
        let earlier = self.hir.properties.iter().take_while(|other| other.span != property.span);
        earlier
            .filter(|other| {
                other.kind == PropertyKind::Invariant && class_head(&other.class) == class
            })
            .map(|other| self.qualified_name(other.include, &other.name))
            .collect()
    }
}

/// Returns the head of the application `class`, which identifies the class, or `None` if the head
/// has an error.
fn class_head(class: &Expr) -> Option<&ExprKind> {
    Some(&class.head_and_args().0.kind).filter(|kind| **kind != ExprKind::Error)
}

/// Returns the tag in the title of a lemma: the keyword of `property`, or `progress2` for a
/// `progress` with a condition.
fn lemma_tag(property: &Property) -> &'static str {
    let condition = property.with.as_ref().and_then(|with| with.condition.as_ref());
    match property.kind {
        PropertyKind::Progress if condition.is_some() => "progress2",
        kind => kind.keyword(),
    }
}

/// Returns the classes, body, assumptions, node sets and condition of `property`.
pub(super) fn property_exprs(property: &Property) -> Vec<&Expr> {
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
    /// The names that the property uses, which generated names must avoid.
    taken: BTreeSet<String>,
    /// Generated names for the class arguments that the property leaves unnamed.
    named: BTreeMap<LocalId, String>,
}

impl<'a> Writer<'a> {
    fn new(hir: &'a Hir, property: &'a Property, depends: &'a Dependencies) -> Self {
        let taken = used_names(property);
        let mut writer = Self { hir, property, depends, taken, named: BTreeMap::new() };
        for id in &property.variables {
            if hir[*id].name.starts_with('_') {
                let name = writer.fresh_name("x");
                writer.taken.insert(name.clone());
                writer.named.insert(*id, name);
            }
        }
        writer
    }

    /// Appends `'` to `wanted` until the name is unused in the property, and returns it.
    fn fresh_name(&self, wanted: &str) -> String {
        let mut name = wanted.to_owned();
        while self.taken.contains(&name) {
            name.push('\'');
        }
        name
    }

    /// Writes the quantifiers, hypotheses and conclusion of the property to `statement`.
    fn write_property(&self, statement: &mut Statement) {
        let Some(hypotheses) = self.property.hypotheses() else {
            return self.write_about_states(statement);
        };
        statement.push_lines(&format!("forall {} : Event.", self.event_names(&hypotheses)));
        self.write_variables(statement);
        let (inputs, values): (Vec<&Observation<'_>>, Vec<_>) = top_level_observations(&hypotheses)
            .partition(|observation| observation.value == Value::Input);
        for group in [values, inputs] {
            let Some(first) = group.first() else { continue };
            let names: Vec<_> = group.iter().map(|it| self.value_name(it.value)).collect();
            statement.push_lines(&format!(
                "forall {} : {}.",
                names.join(" "),
                self.format_value_type(first)
            ));
        }
        let texts = [self.format_assumptions(), self.format_hypotheses(&hypotheses)].concat();
        statement.push_implication(
            &texts,
            &self.with_pattern_bindings(&hypotheses, &self.property.text.body),
        );
    }

    /// Writes a line `forall x : T.` for each variable in the class's arguments.
    fn write_variables(&self, statement: &mut Statement) {
        for id in &self.property.variables {
            let ty = self.format_type(self.hir[*id].scheme.ty);
            statement.push_lines(&format!("forall {} : {ty}.", self.variable_name(*id)));
        }
    }

    /// The statement of a convergence or a global invariant, which is about times and locations
    /// instead of events.
    fn write_about_states(&self, statement: &mut Statement) {
        let property = self.property;
        let [t1, t2, l1, l2, v1, v2] =
            ["t1", "t2", "l1", "l2", "v1", "v2"].map(|name| self.fresh_name(name));
        self.write_variables(statement);
        let mut hypotheses = self.format_assumptions();
        if property.kind.is_convergence() {
            statement.push_lines(&format!("exists {t1} : Time. forall {t2} : Time."));
            hypotheses.push(format!("{t1} <= {t2}"));
        } else {
            statement.push_lines(&format!("forall {t2} : Time."));
        }
        if property.kind.is_on_all() {
            return self.write_binders(statement, hypotheses, &t2);
        }
        let mut class = self.format_expr(&property.class);
        if property.nodes.is_some() {
            class = format!("({class} @ {})", property.text.nodes);
        }
        let has = |value: &str, loc: &str| format!("{class} has {value} at {loc} and {t2}");
        let ty = self.format_type(property.first.ty);
        let mut bindings = vec![(property.text.first.as_str(), v1.clone())];
        if property.second.is_some() {
            statement.push_lines(&format!("forall {l1} {l2} : Loc."));
            statement.push_lines(&format!("forall {v1} {v2} : {ty}."));
            hypotheses.extend([format!("{l1} <> {l2}"), has(&v1, &l1), has(&v2, &l2)]);
            bindings.push((property.text.second.as_str(), v2));
        } else {
            statement.push_lines(&format!("forall {l1} : Loc."));
            statement.push_lines(&format!("forall {v1} : {ty}."));
            hypotheses.push(has(&v1, &l1));
        }
        statement.push_implication(&hypotheses, &with_let_bindings(&bindings, &property.text.body));
    }

    /// Writes the rest of the statement of a property whose head has `all`. The binders range over
    /// the values at `time`.
    fn write_binders(&self, statement: &mut Statement, mut hypotheses: Vec<String>, time: &str) {
        let mut bindings = Vec::new();
        for (binder, number) in self.property.binders().zip(1..) {
            let value = self.fresh_name(&format!("v{number}"));
            statement
                .push_lines(&format!("forall {value} : {}.", self.format_type(binder.pattern.ty)));
            let mut class = self.format_expr(binder.class);
            if binder.nodes.is_some() {
                class = format!("({class} @ {})", binder.nodes_text);
            }
            hypotheses.push(match binder.undelivered {
                Some(_) => format!("{value} has the undelivered messages of {class} at {time}"),
                None => format!("{value} maps each location to a value of {class} at {time}"),
            });
            bindings.push((binder.pattern_text, value));
        }
        statement
            .push_implication(&hypotheses, &with_let_bindings(&bindings, &self.property.text.body));
    }

    /// Formats the hypotheses that come first: the property's assumptions, and that its class
    /// parameters are single-valued.
    fn format_assumptions(&self) -> Vec<String> {
        let assumed = self.property.assumptions.iter().map(|expr| self.format_expr(expr));
        let single = self.property.single_valued.iter();
        let single = single.filter(|class| self.depends.includes_parameter(class));
        let single =
            single.map(|class| format!("{} is single-valued in es", self.format_expr(class)));
        assumed.chain(single).collect()
    }

    /// Formats `hypotheses`: first each `exists`, then the order of the events as one conjunction,
    /// then the remaining hypotheses.
    fn format_hypotheses(&self, hypotheses: &[Hypothesis<'_>]) -> Vec<String> {
        let mut texts = Vec::new();
        let mut order = Vec::new();
        let mut others = Vec::new();
        let before = |a, b| format!("{} l-before {}", self.event_name(a), self.event_name(b));
        for hypothesis in hypotheses {
            match *hypothesis {
                Hypothesis::Happens(_) => {}
                Hypothesis::Exists(ref inner) => texts.push(self.format_exists(inner)),
                Hypothesis::Before(a, b) => order.push((a, before(a, b))),
                Hypothesis::BeforeOrSame(a, b) => {
                    let same = format!("{} = {}", self.event_name(a), self.event_name(b));
                    order.push((a, format!("({} \\/ {same})", before(a, b))));
                }
                Hypothesis::Observes(Observation { class, value, event, is_before, .. }) => {
                    let pred = if is_before { "pred " } else { "" };
                    let observes =
                        format!("{} observes {}", self.format_expr(class), self.value_name(value));
                    others.push(format!("{observes} @ {pred}{}", self.event_name(event)));
                }
                Hypothesis::Holds(_) => {
                    let condition =
                        self.with_pattern_bindings(hypotheses, &self.property.text.condition);
                    others.push(format!("{})", prefix_aligned("(", &condition)));
                }
            }
        }
        order.sort();
        let order = order.into_iter().map(|(_, text)| text);
        texts.extend(order.reduce(|a, b| format!("{a} /\\ {b}")));
        [texts, others].concat()
    }

    /// Formats an `exists` over the events and values that `hypotheses` introduce, with their
    /// conjunction as its body.
    fn format_exists(&self, hypotheses: &[Hypothesis<'_>]) -> String {
        let values: String = top_level_observations(hypotheses)
            .map(|it| {
                format!("exists {} : {}. ", self.value_name(it.value), self.format_value_type(it))
            })
            .collect();
        let body = prefix_aligned("   ", &format_conjunction(&self.format_hypotheses(hypotheses)));
        format!("({values}exists {} : Event.\n{body})", self.event_names(hypotheses))
    }

    /// Prefixes `body` with a line `let pattern = value in` for each observation in `hypotheses`.
    fn with_pattern_bindings(&self, hypotheses: &[Hypothesis<'_>], body: &str) -> String {
        let text = &self.property.text;
        let binding = |observation: &Observation<'_>| {
            let pattern = match observation.value {
                Value::First => &text.first,
                Value::Second => &text.second,
                Value::Input => &text.input,
                Value::State => &text.state,
            };
            (pattern.as_str(), self.value_name(observation.value))
        };
        with_let_bindings(
            &top_level_observations(hypotheses).map(binding).collect::<Vec<_>>(),
            body,
        )
    }

    /// Returns the names of the events that `hypotheses` introduce, separated by spaces.
    fn event_names(&self, hypotheses: &[Hypothesis<'_>]) -> String {
        let names = hypotheses.iter().filter_map(|hypothesis| match hypothesis {
            Hypothesis::Happens(event) => Some(self.event_name(*event)),
            _ => None,
        });
        names.collect::<Vec<_>>().join(" ")
    }

    fn event_name(&self, event: Event) -> String {
        self.fresh_name(match event {
            Event::First => "e1",
            Event::Between => "e",
            Event::Second => "e2",
        })
    }

    fn value_name(&self, value: Value) -> String {
        self.fresh_name(match value {
            Value::First => "v1",
            Value::Second => "v2",
            Value::Input => "a",
            Value::State => "s",
        })
    }

    fn format_value_type(&self, observation: &Observation<'_>) -> String {
        self.format_type(self.hir.value_type(observation.class))
    }

    fn format_type(&self, ty: TyId) -> String {
        self.hir.types.show(ty)
    }

    fn variable_name(&self, id: LocalId) -> String {
        let declared = || self.hir[id].name.to_string();
        self.named.get(&id).cloned().unwrap_or_else(declared)
    }

    /// Formats `expr`, which is a named class or proposition applied to variables, as in
    /// `(Counter x)`.
    fn format_expr(&self, expr: &Expr) -> String {
        let (head, args) = expr.head_and_args();
        let mut out = match &head.kind {
            ExprKind::Local(id, _) => self.variable_name(*id),
            ExprKind::Global(id, _) => self.hir[*id].name.to_string(),
            ExprKind::Param(id) => self.hir[*id].name.to_string(),
            ExprKind::Constant(id, _) => self.hir[*id].name.to_string(),
            ExprKind::Component(id, component) => {
                format!("{}{}", self.hir[*id].name, component.suffix())
            }
            ExprKind::Unit => "()".to_owned(),
            ExprKind::Tuple(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.format_expr(part)).collect();
                format!("({})", parts.join(", "))
            }
            ExprKind::Record(parts) if let Some(record) = self.hir.types.as_record(head.ty) => {
                let field = |(field, part)| format!("{field} := {}", self.format_expr(part));
                let fields: Vec<_> = record.fields.iter().zip(parts).map(field).collect();
                format!("{{{}}}", fields.join("; "))
            }
            // A property refers to its classes by name, and an assumption to its proposition.
            _ => "_".to_owned(),
        };
        for arg in args {
            out.push(' ');
            out.push_str(&self.format_expr(arg));
        }
        if expr.head_and_args().1.is_empty() { out } else { format!("({out})") }
    }
}

/// Returns the observations in `hypotheses`, except those inside an `exists`.
fn top_level_observations<'a, 'h>(
    hypotheses: &'a [Hypothesis<'h>],
) -> impl Iterator<Item = &'a Observation<'h>> {
    hypotheses.iter().filter_map(|hypothesis| match hypothesis {
        Hypothesis::Observes(observation) => Some(observation),
        _ => None,
    })
}

/// Prefixes `body` with a line `let pattern = value in` for each of `bindings`.
fn with_let_bindings(bindings: &[(&str, String)], body: &str) -> String {
    let mut out = String::new();
    for (pattern, value) in bindings {
        out.push_str(&format!(
            "let {} = {value} in\n",
            prefix_aligned("    ", pattern).trim_start()
        ));
    }
    out + body
}

/// Returns all words that occur in the source text of `property`.
fn used_names(property: &Property) -> BTreeSet<String> {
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
