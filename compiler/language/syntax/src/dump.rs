//! Tokens and trees as text, for `evc dump` and for tests.
//!
//! A tree is an s-expression. A node is written on one line if it fits; otherwise its leading names
//! stay on the line, and its other children follow below, indented by two.

use std::fmt::Write as _;

use evc_base::{FileId, SourceMap, Span};

use crate::ast::*;
use crate::{contextual, lexer};

/// The maximum width of a node that is printed on one line.
const WIDTH: usize = 100;

/// Formats the tokens of `file`, one per line, as `line:column`, kind and text.
pub fn dump_tokens(sources: &SourceMap, file: FileId) -> String {
    let text = &sources.source(file).text;
    let mut out = String::new();
    let (mut tokens, _) = lexer::lex(file, text, 0);
    contextual::reserve_keywords(text, &mut tokens);
    for (start, token, end) in tokens {
        let span = Span::new(file, start, end);
        let position = sources.position(span);
        let sort = token.kind(sources.text(span));
        let slice = sources.text(span).replace('\n', "\\n");
        let place = format!("{}:{}", position.line, position.column);
        // Writing to a string cannot fail.
        let _ = writeln!(out, "{place:<8}{sort:<14}{slice}");
    }
    out
}

/// Formats `program` as s-expressions, one for each declaration.
pub fn dump_ast(program: &Program) -> String {
    let mut nodes = Vec::new();
    if let Some(name) = &program.name {
        nodes.push(list("specification", [name_leaf(name)]));
    }
    nodes.extend(program.items.iter().map(item_node));
    nodes.extend(program.main.iter().map(|e| list("main", [expr_node(e)])));
    nodes.extend(program.properties.iter().map(item_node));
    nodes.iter().map(|node| node.render() + "\n").collect()
}

/// The tree of one expression.
#[cfg(test)]
pub(crate) fn dump_expr(e: &Expr) -> String {
    expr_node(e).render()
}

/// The tree of one type.
#[cfg(test)]
pub(crate) fn dump_type(t: &Type) -> String {
    type_node(t).render()
}

/// A node of an s-expression.
enum Node {
    Leaf(String),
    List(String, Vec<Node>),
}

impl Node {
    /// Formats the node, breaking it into lines where it is too wide.
    fn render(&self) -> String {
        let mut out = String::new();
        self.write_indented(0, &mut out);
        out
    }

    /// Formats the node on one line.
    fn render_flat(&self) -> String {
        match self {
            Self::Leaf(text) => text.clone(),
            Self::List(head, children) => {
                let mut out = format!("({head}");
                for child in children {
                    out.push(' ');
                    out.push_str(&child.render_flat());
                }
                out + ")"
            }
        }
    }

    /// Returns the width of the one-line form, or any number greater than `limit` if it is wider.
    fn flat_width(&self, limit: usize) -> usize {
        match self {
            Self::Leaf(text) => text.chars().count(),
            Self::List(head, children) => {
                let mut width = head.chars().count() + 2;
                for child in children {
                    if width > limit {
                        break;
                    }
                    width += 1 + child.flat_width(limit - width);
                }
                width
            }
        }
    }

    /// Appends the node to `out`. If it is too wide, its children go on their own lines, indented
    /// by two more than `indent`.
    fn write_indented(&self, indent: usize, out: &mut String) {
        match self {
            Self::List(head, children)
                if self.flat_width(WIDTH) + indent.min(WIDTH / 2) > WIDTH =>
            {
                out.push('(');
                out.push_str(head);
                let leading = children.iter().take_while(|c| matches!(c, Self::Leaf(_))).count();
                let (names, rest) = children.split_at(leading);
                for name in names {
                    out.push(' ');
                    out.push_str(&name.render_flat());
                }
                for child in rest {
                    out.push('\n');
                    out.extend(std::iter::repeat_n(' ', indent + 2));
                    child.write_indented(indent + 2, out);
                }
                out.push(')');
            }
            Self::Leaf(_) | Self::List(..) => out.push_str(&self.render_flat()),
        }
    }
}

/// Returns the s-expression `(head children…)`.
fn list(head: impl Into<String>, children: impl IntoIterator<Item = Node>) -> Node {
    Node::List(head.into(), children.into_iter().collect())
}

fn name_leaf(name: &Name) -> Node {
    Node::Leaf(name.text.to_string())
}

fn name_leaves(names: &[Name]) -> Vec<Node> {
    names.iter().map(name_leaf).collect()
}

/// Converts a declaration, with its documentation, to an s-expression.
fn item_node(item: &Item) -> Node {
    let node = item_kind_node(&item.kind);
    match &item.doc {
        Some(doc) => list("doc", [Node::Leaf(format!("{doc:?}")), node]),
        None => node,
    }
}

fn item_kind_node(kind: &ItemKind) -> Node {
    match kind {
        ItemKind::Parameter { name, ty: t, constraint } => {
            let constraint = constraint.iter().map(expr_node);
            list("parameter", [name_leaf(name), type_node(t)].into_iter().chain(constraint))
        }
        ItemKind::TypeParameter { vars, name, decider, ty } => {
            type_declaration_node("type-parameter", vars, name, decider.as_ref(), ty)
        }
        ItemKind::TypeConstant { vars, name, decider, ty } => {
            type_declaration_node("type-constant", vars, name, decider.as_ref(), ty)
        }
        ItemKind::SetParameter { name, element } => {
            list("[set]", [name_leaf(name), type_node(element)])
        }
        ItemKind::MapParameter { name, key, value } => {
            list("[map]", [name_leaf(name), type_node(key), type_node(value)])
        }
        ItemKind::Constant { name, args, ty: t, overloads } => {
            let args = list("args", args.iter().map(constant_arg_node));
            let overloads = overloads.iter().map(overloads_node);
            list("constant", [name_leaf(name), args, type_node(t)].into_iter().chain(overloads))
        }
        ItemKind::TypeAlias { vars, name, ty } => {
            type_declaration_node("type", vars, name, None, ty)
        }
        ItemKind::Data { name, constructors } => {
            let cases =
                constructors.iter().map(|(c, t)| list(c.text.as_str(), t.iter().map(type_node)));
            list("data", std::iter::once(name_leaf(name)).chain(cases))
        }
        ItemKind::Variable { names, ty: t } => {
            list("variable", names.iter().map(name_leaf).chain([type_node(t)]))
        }
        ItemKind::Message { direction, fairness, name, header, ty: t } => {
            let header = header.iter().map(expr_node);
            list(
                message_keyword(*direction, *fairness),
                std::iter::once(name_leaf(name)).chain(header).chain([type_node(t)]),
            )
        }
        ItemKind::Import(list_of) => list("import", name_leaves(list_of)),
        ItemKind::ImportType(list_of) => list("import-type", name_leaves(list_of)),
        ItemKind::Export(list_of) => list("export", name_leaves(list_of)),
        ItemKind::Assume(list_of) => list("assume", name_leaves(list_of)),
        ItemKind::Guarantee(list_of) => list("guarantee", name_leaves(list_of)),
        ItemKind::Options(list_of) => list("options", name_leaves(list_of)),
        ItemKind::Include { file, alias, args } => {
            let alias = alias.iter().map(|alias| list("as", [name_leaf(alias)]));
            let parts = [name_leaf(file)].into_iter().chain(alias);
            list("include", parts.chain(args.iter().map(include_arg_node)))
        }
        ItemKind::TypeOf(name) => list("typeof", [name_leaf(name)]),
        ItemKind::Fixity(f) => fixity_node(f),
        ItemKind::Let(b) => binding_node("let", b, []),
        ItemKind::LetRec(b) => binding_node("letrec", b, []),
        ItemKind::Class { single, binding: b } => {
            binding_node(if *single { "class*" } else { "class" }, b, [])
        }
        ItemKind::ClassRec(b) => binding_node("classrec", b, []),
        ItemKind::Enable { action, after, is_deadline, class } => {
            enable_node(action, if *is_deadline { "within" } else { "after" }, after, class)
        }
        ItemKind::Carry { part, from, by } => {
            list("carry", [part, from].into_iter().chain(by).map(expr_node))
        }
        ItemKind::Volatile(states) => list(
            "volatile",
            states.iter().map(|Volatile { class, field }| match field {
                Some(field) => list(".", [name_leaf(class), name_leaf(field)]),
                None => name_leaf(class),
            }),
        ),
        ItemKind::Refines { file, args, steps } => refines_node(file, args, steps),
        ItemKind::AbsType { name, ty: t, bindings } => {
            let bindings = bindings.iter().map(|b| binding_node("let", b, []));
            list("abstype", [name_leaf(name), type_node(t)].into_iter().chain(bindings))
        }
        ItemKind::Process(p) => process_node(p),
        ItemKind::Property(p) => property_node(p),
        ItemKind::Error(_) => list("error", []),
    }
}

fn message_keyword(direction: Direction, fairness: Option<Fairness>) -> &'static str {
    match direction {
        Direction::Action => match fairness {
            None => "action",
            Some(Fairness::Weak) => "fair-action",
            Some(Fairness::Strong) => "strongly-fair-action",
        },
        Direction::Input => "input",
        Direction::Internal => "internal",
        Direction::Output => "output",
    }
}

fn process_node(p: &Process) -> Node {
    let handlers = p.handlers.iter().map(|handler| {
        let args = handler.args.iter().map(pattern_node);
        list(
            "on",
            [expr_node(&handler.class)].into_iter().chain(args).chain([expr_node(&handler.body)]),
        )
    });
    let head = [name_leaf(&p.name)].into_iter().chain(p.args.iter().map(pattern_node));
    list("process", head.chain([expr_node(&p.init)]).chain(handlers))
}

/// Converts each field to `(name value)`, using `value` to convert its value.
fn field_nodes<T>(fields: &[Field<T>], value: fn(&T) -> Node) -> impl Iterator<Item = Node> {
    fields.iter().map(move |field| list(field.name.text.as_str(), [value(&field.value)]))
}

fn clause_node(clause: &Clause) -> Node {
    match clause {
        Clause::Generator(p, source) => list("in", [pattern_node(p), expr_node(source)]),
        Clause::Condition(condition) => expr_node(condition),
    }
}

/// Converts a comprehension to an s-expression: `[e | x in xs]` becomes `(list-of e (in x xs))`.
fn comprehension_node(collected: &Collected, clauses: &[Clause]) -> Node {
    let (word, element) = match collected {
        Collected::List(e) => ("list-of", expr_node(e)),
        Collected::Bag(e) => ("bag-of", expr_node(e)),
        Collected::Set(e) => ("set-of", expr_node(e)),
        Collected::Map(key, value) => ("map-of", list("->", [expr_node(key), expr_node(value)])),
    };
    list(word, [element].into_iter().chain(clauses.iter().map(clause_node)))
}

fn quantifier_keyword(quantifier: Quantifier) -> &'static str {
    match quantifier {
        Quantifier::Forall => "forall",
        Quantifier::Exists => "exists",
    }
}

fn enable_node(action: &Name, word: &'static str, after: &[Expr], class: &Expr) -> Node {
    let after = (!after.is_empty()).then(|| list(word, after.iter().map(expr_node)));
    list("enable", [name_leaf(action)].into_iter().chain(after).chain([expr_node(class)]))
}

fn refines_node(file: &Name, args: &[IncludeArg], steps: &[(Name, Expr)]) -> Node {
    let steps =
        steps.iter().map(|(action, class)| list("from", [name_leaf(action), expr_node(class)]));
    list(
        "refines",
        [name_leaf(file)].into_iter().chain(args.iter().map(include_arg_node)).chain(steps),
    )
}

fn type_declaration_node(
    head: &str,
    vars: &[Name],
    name: &Name,
    decider: Option<&Name>,
    t: &Type,
) -> Node {
    let vars = (!vars.is_empty()).then(|| list("vars", name_leaves(vars)));
    let decider = decider.map(name_leaf);
    list(head, vars.into_iter().chain([name_leaf(name)]).chain(decider).chain([type_node(t)]))
}

fn constant_arg_node(arg: &ConstantArg) -> Node {
    let inner =
        (!arg.args.is_empty()).then(|| list("args", arg.args.iter().map(constant_arg_node)));
    list(arg.name.text.as_str(), inner.into_iter().chain([type_node(&arg.ty)]))
}

fn overloads_node(overloads: &Overloads) -> Node {
    let choices = overloads.choices.iter().map(|(name, types)| {
        let name = name.iter().map(name_leaf);
        list("choice", name.chain(types.iter().map(type_node)))
    });
    list("with", std::iter::once(list("vars", name_leaves(&overloads.vars))).chain(choices))
}

fn include_arg_node(arg: &IncludeArg) -> Node {
    match arg {
        IncludeArg::Value(name, e) => list("=", [name_leaf(name), expr_node(e)]),
        IncludeArg::Type(name, t) => list("type", [name_leaf(name), type_node(t)]),
        IncludeArg::Interface(name, e) => list("interface", [name_leaf(name), expr_node(e)]),
    }
}

fn fixity_node(f: &Fixity) -> Node {
    let word = if f.right { "infixr" } else { "infix" };
    list(word, [Node::Leaf(f.precedence.to_string()), name_leaf(&f.operator)])
}

/// Converts the binding `b` to an s-expression with the given `head`, followed by the nodes of
/// `body`.
fn binding_node<const N: usize>(head: &str, b: &Binding, body: [Node; N]) -> Node {
    let fixity = b.fixity.iter().map(fixity_node);
    let shown = std::iter::once(pattern_node(&b.target)).chain(b.args.iter().map(pattern_node));
    let annotation = b.ty.iter().map(|t| list(":", [type_node(t)]));
    let bound = std::iter::once(expr_node(&b.body));
    list(head, fixity.chain(shown).chain(annotation).chain(bound).chain(body))
}

fn property_node(p: &Property) -> Node {
    let on = if p.kind.is_on_all() { "on-all" } else { "on" };
    let on = list(on, std::iter::once(&p.first).chain(&p.second).map(pattern_node));
    let observed =
        list("in", std::iter::once(name_leaf(&p.class)).chain(p.args.iter().map(pattern_node)));
    let with = p.with.iter().map(|with| {
        let condition =
            with.condition.iter().map(|(s, e)| list("condition", [pattern_node(s), expr_node(e)]));
        let input = with.pattern.iter().map(pattern_node);
        list("with", input.chain([name_leaf(&with.class)]).chain(condition))
    });
    let nodes = p.nodes.iter().map(|nodes| list("@", [expr_node(nodes)]));
    let further = p.further.iter().map(|binder| {
        let nodes = binder.nodes.iter().map(|nodes| list("@", [expr_node(nodes)]));
        list(
            "and-all",
            [pattern_node(&binder.pattern), name_leaf(&binder.class)].into_iter().chain(nodes),
        )
    });
    let head =
        [name_leaf(&p.name), on, observed].into_iter().chain(nodes).chain(further).chain(with);
    list(p.kind.keyword(), head.chain([expr_node(&p.body)]))
}

fn pattern_node(p: &Pattern) -> Node {
    match &p.kind {
        PatternKind::Wild => Node::Leaf("_".into()),
        PatternKind::Var(name) => name_leaf(name),
        PatternKind::Lit(l) => literal_node(l),
        PatternKind::Unit => Node::Leaf("()".into()),
        PatternKind::Tuple(parts) => list("tuple", parts.iter().map(pattern_node)),
        PatternKind::List(parts) => list("list", parts.iter().map(pattern_node)),
        PatternKind::Record(entries) => list("record", field_nodes(entries, pattern_node)),
        PatternKind::Cons(a, b) => list(".", [pattern_node(a), pattern_node(b)]),
        PatternKind::Constructor(name, inner) => list(name.text.as_str(), [pattern_node(inner)]),
        PatternKind::Ascribe(inner, t) => list(":", [pattern_node(inner), type_node(t)]),
    }
}

fn type_node(t: &Type) -> Node {
    match &t.kind {
        TypeKind::Var(name) => name_leaf(name),
        TypeKind::Constructor(name, args) if args.is_empty() => name_leaf(name),
        TypeKind::Constructor(name, args) => list(name.text.as_str(), args.iter().map(type_node)),
        TypeKind::Product(parts) => list("*", parts.iter().map(type_node)),
        TypeKind::Record(entries) => list("record", field_nodes(entries, type_node)),
        TypeKind::Sum(a, b) => list("+", [type_node(a), type_node(b)]),
        TypeKind::Arrow(a, b) => list("->", [type_node(a), type_node(b)]),
        TypeKind::DependentArrow(name, a, b) => {
            list("->", [name_leaf(name), type_node(a), type_node(b)])
        }
        TypeKind::Subset(name, base, e) => {
            list("subset", [name_leaf(name), type_node(base), expr_node(e)])
        }
    }
}

fn literal_node(l: &Literal) -> Node {
    Node::Leaf(match l {
        Literal::Int(n) => n.to_string(),
        Literal::Real(text) => text.to_string(),
        Literal::Str(text) => format!("{text:?}"),
        Literal::Token(text) => format!("`{text}`"),
        Literal::TokenList(tokens) => format!("``{}``", tokens.join(" ")),
    })
}

/// Converts `e` to an s-expression: `a + f x` becomes `(+ a (apply f x))`.
fn expr_node(e: &Expr) -> Node {
    match &e.kind {
        ExprKind::Name(name) => name_leaf(name),
        ExprKind::Op(name) => list("op", [name_leaf(name)]),
        ExprKind::Lit(l) => literal_node(l),
        ExprKind::TypeArg(t) => list("::", [type_node(t)]),
        ExprKind::Unit => Node::Leaf("()".into()),
        ExprKind::Null => Node::Leaf("Null".into()),
        ExprKind::Error => list("error", []),
        ExprKind::Tuple(parts) => list("tuple", parts.iter().map(expr_node)),
        ExprKind::List(parts) => list("list", parts.iter().map(expr_node)),
        ExprKind::Bag(parts) => list("bag", parts.iter().map(expr_node)),
        ExprKind::Map(entries) => list(
            "map",
            entries.iter().map(|(key, value)| list("->", [expr_node(key), expr_node(value)])),
        ),
        ExprKind::Set(parts) => list("set", parts.iter().map(expr_node)),
        ExprKind::Run(parts) => list("run", parts.iter().map(expr_node)),
        ExprKind::Negate(e) => list("~", [expr_node(e)]),
        ExprKind::ToBag(e) => list("/~", [expr_node(e)]),
        ExprKind::ToInt(e) => list("#", [expr_node(e)]),
        ExprKind::Apply(f, x) => apply_node(f, x),
        ExprKind::Infix(a, name, b) => list(name.text.as_str(), [expr_node(a), expr_node(b)]),
        ExprKind::Row(first, rest) => {
            let rest = rest.iter().map(|(name, e)| list(name.text.as_str(), [expr_node(e)]));
            list("row", [expr_node(first)].into_iter().chain(rest))
        }
        ExprKind::Connective(c, a, b) => list(connective_symbol(*c), [expr_node(a), expr_node(b)]),
        ExprKind::Quantified { quantifier: q, names, ty: t, body } => list(
            quantifier_keyword(*q),
            names.iter().map(name_leaf).chain([type_node(t), expr_node(body)]),
        ),
        ExprKind::Bounded(q, clauses, body) => {
            list(quantifier_keyword(*q), clauses.iter().map(clause_node).chain([expr_node(body)]))
        }
        ExprKind::Comprehension(collected, clauses) => comprehension_node(collected, clauses),
        ExprKind::Record(entries) => list("record", field_nodes(entries, expr_node)),
        ExprKind::Update(e, entries) => {
            list("with", [expr_node(e)].into_iter().chain(field_nodes(entries, expr_node)))
        }
        ExprKind::Access(e, name) => list("field", [expr_node(e), name_leaf(name)]),
        ExprKind::Observes(c, v, e) => list("observes", [expr_node(c), expr_node(v), expr_node(e)]),
        ExprKind::Ascribe(e, t) => list(":", [expr_node(e), type_node(t)]),
        ExprKind::Lambda(p, body) => list("\\", [pattern_node(p), expr_node(body)]),
        ExprKind::If(a, b, c) => list("if", [expr_node(a), expr_node(b), expr_node(c)]),
        ExprKind::Let(kind, b, body) => binding_node(let_keyword(*kind), b, [expr_node(body)]),
        ExprKind::Case(e, arms) => {
            let arms = arms.iter().map(|(p, e)| list("of", [pattern_node(p), expr_node(e)]));
            list("case", std::iter::once(expr_node(e)).chain(arms))
        }
        ExprKind::Compose { function, composition, inputs, prior } => {
            compose_node(function, *composition, inputs, prior.as_ref())
        }
        ExprKind::State { kind, init, transitions } => {
            let word = match kind {
                StateKind::State => "State",
                StateKind::Memory => "Memory",
            };
            let pairs = transitions.iter().map(|(t, x)| list("on", [expr_node(t), expr_node(x)]));
            list(word, std::iter::once(expr_node(init)).chain(pairs))
        }
        ExprKind::Form(form, x) => list(class_form_name(*form), [expr_node(x)]),
        ExprKind::Local(x, l, h) => list("Local", [expr_node(x), expr_node(l), expr_node(h)]),
        ExprKind::Delegate(x, p, y) => list(">>", [expr_node(x), pattern_node(p), expr_node(y)]),
        ExprKind::Any(e) => list("any", [expr_node(e)]),
        ExprKind::Msg(h, e) => list("MSG", [expr_node(h), expr_node(e)]),
        ExprKind::Wait(t, e) => list("wait", [expr_node(t), expr_node(e)]),
    }
}

fn compose_node(
    f: &Expr,
    composition: Composition,
    inputs: &[Expr],
    prior: Option<&PriorSelf>,
) -> Node {
    let word = match composition {
        Composition::Simple => "o",
        Composition::General => "O",
    };
    let prior =
        prior.map(|p| list("Prior-self", p.default.iter().map(|default| expr_node(default))));
    list(word, std::iter::once(expr_node(f)).chain(inputs.iter().map(expr_node)).chain(prior))
}

/// Converts the application of `f` to `x` to one node, even if it is nested: `f x y` becomes
/// `(apply f x y)`.
fn apply_node(f: &Expr, x: &Expr) -> Node {
    let mut function = f;
    let mut args = vec![x];
    while let ExprKind::Apply(f, x) = &function.kind {
        function = f;
        args.push(x);
    }
    args.push(function);
    list("apply", args.into_iter().rev().map(expr_node))
}

fn connective_symbol(connective: Connective) -> &'static str {
    match connective {
        Connective::And => "&",
        Connective::Or => "or",
        Connective::Conj => "/\\",
        Connective::Disj => "\\/",
        Connective::Implies => "=>",
        Connective::Iff => "<=>",
    }
}

fn let_keyword(kind: LetKind) -> &'static str {
    match kind {
        LetKind::Let => "let-in",
        LetKind::LetRec => "letrec-in",
        LetKind::Class => "class-in",
        LetKind::Where => "where",
    }
}

fn class_form_name(form: ClassForm) -> &'static str {
    match form {
        ClassForm::Prior => "Prior",
        ClassForm::Once => "Once",
        ClassForm::Output => "Output",
        ClassForm::OnLoc => "OnLoc",
        ClassForm::Skip => "Skip",
    }
}
