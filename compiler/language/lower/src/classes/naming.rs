//! Names the parts of a state, so that other versions of a specification can identify them.
//!
//! A part is named by its use: the definition that it belongs to, with the definition's arguments,
//! as in `Count (deposit'base)`. Where this is not enough, the name shows the class expression,
//! too. No name depends on the order of declarations, or on the bodies of functions.

use evc_hir::{self as hir, ClassForm, ExprKind};
use evc_ir::{self as ir, PartName};
use smol_str::{SmolStr, format_smolstr};

use crate::Lowering;
use crate::classes::{Form, NodeId};
use crate::program::value::{Bound, ClassValue, Env, Value};

/// The maximum depth of subexpressions that appear in a name.
const DEPTH_MAX: u32 = 5;

/// The placeholder for a part of an expression that has no name.
const UNNAMED: &str = "_";

impl<'a> Lowering<'a> {
    /// Labels the variable and the groups of the node `id` with the name of `class`.
    pub(crate) fn label_state_parts(&mut self, class: &ClassValue<'a>, id: NodeId) {
        let node = self.scope().get(id);
        let (var, groups) = match &node.form {
            Form::Before(state) => return self.label_state_parts(class, *state),
            Form::State(var, _)
            | Form::Feedback(.., var)
            | Form::Until(.., var)
            | Form::Once(_, var)
            | Form::Prior(_, var) => (Some(*var), &[][..]),
            Form::Delegate(.., group) | Form::Choice(_, group) => {
                (None, std::slice::from_ref(group))
            }
            Form::Recursive(.., groups) => (None, &groups[..]),
            Form::Simulated(.., (group, var)) => (Some(*var), std::slice::from_ref(group)),
            Form::Output(_) if self.scopes.len() == 1 => {
                return self.record_first_event_class(class);
            }
            _ => return,
        };
        // The node of a conditional may be that of its branch.
        if matches!(class, ClassValue::Choice(..)) && !matches!(node.form, Form::Choice(..)) {
            return;
        }
        let name = self.part_name(class);
        let second = |word: &str| PartName {
            short: format_smolstr!("{}, {word}", name.short),
            long: format_smolstr!("{}, {word}", name.long),
        };
        let add = |names: &mut Vec<PartName>, name: PartName| {
            if !names.iter().any(|known| known.short == name.short) {
                names.push(name);
            }
        };
        let scope = self.scope();
        if let Some(var) = var {
            let label = if groups.is_empty() { name.clone() } else { second("opened") };
            add(&mut scope.slot_mut(var).parts, label);
        }
        for (group, label) in groups.iter().zip([name.clone(), second("starters")]) {
            add(&mut scope.group_mut(*group).parts, label);
        }
    }

    /// Records the name and source location of a class that acts at the first event of a process.
    fn record_first_event_class(&mut self, class: &ClassValue<'a>) {
        let name = self.part_name(class).long;
        let span = class.error_span();
        let namesakes = self.firsts.iter().filter(|(other, _)| other.starts_with(name.as_str()));
        if self.firsts.iter().all(|(_, place)| *place != span) {
            let name = match namesakes.count() {
                0 => name,
                earlier => format_smolstr!("{name} #{}", earlier + 1),
            };
            self.firsts.push((name, span));
        }
    }

    /// Returns the short and long names of the part of the state that belongs to `class`.
    pub(crate) fn part_name(&self, class: &ClassValue<'a>) -> PartName {
        let (code, env) = class.code();
        let expression = self.expr_name(code, env, 0);
        let Some(usage) = self.definition_call_name(env, 0) else {
            return PartName { short: expression.as_str().into(), long: expression.into() };
        };
        let long = format_smolstr!("{expression} in {usage}");
        // These forms only combine other classes, whose names say more than the name of the
        // enclosing definition.
        let is_operator = matches!(
            code.kind,
            ExprKind::Until(..)
                | ExprKind::Delegate(..)
                | ExprKind::Form(ClassForm::Once | ClassForm::Prior, _)
        );
        let short = if is_operator && !self.is_whole_definition(env) { expression } else { usage };
        PartName { short: short.into(), long }
    }

    /// Lists the classes, processes and constants that the specification defines, with their names
    /// and source locations.
    pub(crate) fn list_definitions(&self) -> Vec<ir::Definition> {
        let definitions = self.hir.defs.iter().skip(self.hir.library).filter_map(|def| {
            let (body, arguments) = def.body.strip_lambdas();
            let kind = match def.kind {
                hir::DefKind::ProcessState => ir::DefinitionKind::Process,
                hir::DefKind::Class | hir::DefKind::Single => ir::DefinitionKind::Class,
                hir::DefKind::Let if arguments == 0 => ir::DefinitionKind::Value,
                _ => return None,
            };
            Some(ir::Definition { span: body.span, name: def.declared_name().into(), kind })
        });
        definitions.collect()
    }

    /// Returns the name of the definition that `env` belongs to, or `main`. It names the class of a
    /// machine.
    pub(crate) fn class_name(&self, env: &Env<'a>) -> SmolStr {
        env.owner.map_or_else(|| "main".into(), |id| self.def_name(id).into())
    }

    /// Returns the name of the definition `id`, prefixed with the name of its include if it has
    /// one.
    fn def_name(&self, id: hir::DefId) -> String {
        let def = &self.hir[id];
        if def.kind != hir::DefKind::Main
            && let Some(include) = def.include
        {
            self.qualified_name(include, def.declared_name())
        } else {
            def.declared_name().to_owned()
        }
    }

    /// Returns `name` as the including specification writes it: `x` from the include `lib` becomes
    /// `lib_x`.
    pub(crate) fn qualified_name(&self, include: hir::IncludeId, name: &str) -> String {
        format!("{}_{name}", self.hir[include].name)
    }

    /// Returns the name of the definition that `env` belongs to, followed by the arguments that can
    /// be named, as in `Count (deposit'base)`.
    fn definition_call_name(&self, env: &Env<'a>, depth: u32) -> Option<String> {
        let id = env.owner?;
        let env = env.caller.as_deref().unwrap_or(env);
        let mut usage = self.def_name(id);
        let mut code = &self.hir[id].body;
        while let ExprKind::Lambda(pat, body) = &code.kind {
            pat.for_each_variable(&mut |local| {
                if let Some(Bound::Value(value)) = env.lookup_local(local)
                    && let Some(name) = self.value_name(value, depth + 1)
                {
                    usage = format!("{usage} {}", parenthesise_argument(name));
                }
            });
            code = body;
        }
        Some(usage)
    }

    /// Returns whether the class with the environment `env` is the whole body of its definition,
    /// rather than a subexpression.
    fn is_whole_definition(&self, env: &Env<'a>) -> bool {
        let Some(id) = env.owner else { return false };
        let mut code = &self.hir[id].body;
        while let ExprKind::Lambda(_, body) | ExprKind::Let(.., body) = &code.kind {
            code = body;
        }
        env.made_at == Some(code.span)
    }

    /// Returns a name for `value`, if it is a class, a top-level function, a parameter or a simple
    /// literal.
    fn value_name(&self, value: &Value<'a>, depth: u32) -> Option<String> {
        if depth > DEPTH_MAX {
            return None;
        }
        match value {
            Value::Class(class) => match class.code() {
                (_, env) if self.is_whole_definition(env) => self.definition_call_name(env, depth),
                (code, env) => Some(self.expr_name(code, env, depth)),
            },
            Value::Closure(closure) => {
                let id = closure.env.owner?;
                std::ptr::eq(closure.code, &self.hir[id].body).then(|| self.def_name(id))
            }
            Value::Dynamic(expr) => match &expr.kind {
                ir::ExprKind::Param(id) => Some(self.hir[hir::ParamId(id.0)].name.to_string()),
                ir::ExprKind::Int(number) => Some(number.to_string().replace('-', "~")),
                ir::ExprKind::Bool(truth) => Some(truth.to_string()),
                ir::ExprKind::Tok(token) => Some(format!("`{}`", sanitise_literal(token))),
                ir::ExprKind::Str(text) => Some(format!("\"{}\"", sanitise_literal(text))),
                _ => None,
            },
            Value::Tuple(_) | Value::Record(..) | Value::List(_) | Value::Operator(..) => None,
        }
    }

    /// Formats `expr` as a name. Only class combinators, applications, names and integers are
    /// shown, and anything else becomes `_`.
    fn expr_name(&self, expr: &'a hir::Expr, env: &Env<'a>, depth: u32) -> String {
        if depth > DEPTH_MAX {
            return UNNAMED.to_owned();
        }
        let name = |part: &'a hir::Expr| self.expr_name(part, env, depth + 1);
        let list = |parts: &mut dyn Iterator<Item = &'a hir::Expr>| {
            parts.map(name).collect::<Vec<_>>().join(", ")
        };
        let infix = |a, operator, b| {
            format!(
                "{} {operator} {}",
                parenthesise_operand(name(a)),
                parenthesise_operand(name(b))
            )
        };
        match &expr.kind {
            ExprKind::Local(id, _) => match env.lookup_local(*id) {
                Some(Bound::Value(value @ Value::Class(_))) => self.value_name(value, depth + 1),
                _ => None,
            }
            .unwrap_or_else(|| self.hir[*id].name.to_string()),
            ExprKind::Global(id, _) => self.def_name(*id),
            ExprKind::Param(id) => self.hir[*id].name.to_string(),
            ExprKind::Int(number) => number.to_string(),
            ExprKind::Component(id, component) => {
                let message = &self.hir[*id];
                let qualified =
                    message.include.map(|include| self.qualified_name(include, &message.name));
                qualified.unwrap_or_else(|| message.name.to_string()) + component.suffix()
            }
            ExprKind::Apply(function, operand) => {
                format!(
                    "{} {}",
                    self.expr_name(function, env, depth),
                    parenthesise_argument(name(operand))
                )
            }
            ExprKind::State(_, _, transitions, reset) => {
                let inputs = transitions.iter().map(|(_, input)| input);
                let restart = reset.iter().filter(|it| it.counts_in_layout).map(|it| &it.restart);
                format!("State({})", list(&mut inputs.chain(restart)))
            }
            ExprKind::Compose(function, inputs, _) | ExprKind::ComposeBags(function, inputs) => {
                format!("{} o ({})", parenthesise_operand(name(function)), list(&mut inputs.iter()))
            }
            ExprKind::Parallel(a, b) => infix(a, "||", b),
            ExprKind::At(a, b) => infix(a, "@", b),
            ExprKind::Delegate(a, b) => infix(a, ">>=", b),
            ExprKind::Until(a, b) => infix(a, "until", b),
            ExprKind::Default(a, b) => infix(a, "?", b),
            ExprKind::Otherwise(a, b) => infix(a, "??", b),
            ExprKind::Form(form, inner) => format!("{}({})", form_name(*form), name(inner)),
            ExprKind::Simulated(class, loc, _) => format!("Local({}, {})", name(class), name(loc)),
            _ => UNNAMED.to_owned(),
        }
    }
}

fn form_name(form: ClassForm) -> &'static str {
    match form {
        ClassForm::Output => "Output",
        ClassForm::Once => "Once",
        ClassForm::Prior => "Prior",
        ClassForm::Skip => "Skip",
        ClassForm::OnLoc => "OnLoc",
    }
}

/// Puts `name` in parentheses for use as an argument, if it contains a space or a `'`.
fn parenthesise_argument(name: String) -> String {
    if name.contains([' ', '\'']) { format!("({name})") } else { name }
}

/// Puts `name` in parentheses for use as an operand of a combinator, if it contains a space.
fn parenthesise_operand(name: String) -> String {
    if name.contains(' ') { format!("({name})") } else { name }
}

/// Replaces by `_` the characters of `text` that could be mistaken for the syntax of a part's name.
/// Letters, digits and `-/'` are kept.
fn sanitise_literal(text: &str) -> String {
    text.replace(|c: char| !c.is_alphanumeric() && !"-/'".contains(c), UNNAMED)
}
