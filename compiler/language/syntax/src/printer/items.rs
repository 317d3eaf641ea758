//! Converts declarations to documents.

use crate::ast::*;

use super::Printer;
use super::doc::{Doc, align, concat, extra, group, nest, opening, token};
use super::terms::{Tightness, brackets, name, names, parens};

/// A keyword, a blank, and the documents after it.
fn after(word: &str, docs: impl IntoIterator<Item = Doc>) -> Doc {
    group([token(word), Doc::Space].into_iter().chain(docs))
}

/// Type variables before a constructor, in parentheses if there are several.
fn variables(vars: &[Name]) -> Option<Doc> {
    match vars {
        [] => None,
        [var] => Some(name(var)),
        vars => Some(brackets("(", vars.iter().map(name).collect(), ",", ")", true)),
    }
}

/// `volatile X, P.f`
fn volatile(states: &[Volatile]) -> Doc {
    let mut docs = Vec::new();
    for Volatile { class, field } in states {
        if !docs.is_empty() {
            docs.extend([token(","), Doc::Fill]);
        }
        docs.push(name(class));
        docs.extend(field.iter().flat_map(|field| [token("."), name(field)]));
    }
    after("volatile", [nest(2, docs)])
}

impl Printer {
    /// A declaration, followed by `;;` if its syntax requires it.
    pub(super) fn item(&mut self, kind: &ItemKind) -> Doc {
        let doc = self.item_kind(kind);
        let terminated = match kind {
            ItemKind::Let(_)
            | ItemKind::LetRec(_)
            | ItemKind::Class { .. }
            | ItemKind::ClassRec(_)
            | ItemKind::AbsType { .. }
            | ItemKind::Process(_)
            | ItemKind::Enable { .. }
            | ItemKind::Carry { .. }
            | ItemKind::Volatile(_)
            | ItemKind::Refines { .. }
            | ItemKind::Property(_) => true,
            ItemKind::Parameter { .. }
            | ItemKind::TypeParameter { .. }
            | ItemKind::SetParameter { .. }
            | ItemKind::MapParameter { .. }
            | ItemKind::Constant { .. }
            | ItemKind::TypeConstant { .. }
            | ItemKind::TypeAlias { .. }
            | ItemKind::Data { .. }
            | ItemKind::Variable { .. }
            | ItemKind::Message { .. }
            | ItemKind::Import(_)
            | ItemKind::ImportType(_)
            | ItemKind::Export(_)
            | ItemKind::Assume(_)
            | ItemKind::Guarantee(_)
            | ItemKind::Options(_)
            | ItemKind::Include { .. }
            | ItemKind::TypeOf(_)
            | ItemKind::Fixity(_)
            | ItemKind::Error(_) => false,
        };
        if terminated { concat([doc, Doc::Space, token(";;")]) } else { doc }
    }

    fn item_kind(&mut self, kind: &ItemKind) -> Doc {
        match kind {
            ItemKind::Parameter { name, ty, constraint } => {
                self.parameter(name, ty, constraint.as_ref())
            }
            ItemKind::TypeParameter { vars, name, decider, ty } => {
                self.type_declaration("parameter", vars, name, decider.as_ref(), ty)
            }
            ItemKind::TypeConstant { vars, name, decider, ty } => {
                self.type_declaration("constant", vars, name, decider.as_ref(), ty)
            }
            ItemKind::SetParameter { name: n, element } => {
                after("[set]", [self.ascription(name(n), element)])
            }
            ItemKind::MapParameter { name: n, key, value } => {
                let key = self.ascription(name(n), key);
                let value = self.ty(value, Tightness::Plain);
                after("[map]", [key, token(","), Doc::Space, value])
            }
            ItemKind::Constant { name, args, ty, overloads } => {
                self.constant(name, args, ty, overloads.as_ref())
            }
            ItemKind::TypeAlias { vars, name, ty } => self.type_alias(vars, name, ty),
            ItemKind::Data { name, constructors } => self.data(name, constructors),
            ItemKind::Variable { names: list, ty } => {
                after("variable", [self.ascription(names(list), ty)])
            }
            ItemKind::Message { direction, fairness, name, header, ty } => {
                let message = self.message(*direction, name, header.as_ref(), ty);
                match fairness {
                    None => message,
                    Some(Fairness::Weak) => after("fair", [message]),
                    Some(Fairness::Strong) => after("strongly", [after("fair", [message])]),
                }
            }
            ItemKind::Enable { action, after, is_deadline, class } => {
                self.enable(action, if *is_deadline { "within" } else { "after" }, after, class)
            }
            ItemKind::Carry { part, from, by } => self.carry(part, from, by.as_ref()),
            ItemKind::Volatile(states) => volatile(states),
            ItemKind::Import(list) => after("import", [names(list)]),
            ItemKind::ImportType(list) => after("import", [after("type", [names(list)])]),
            ItemKind::Export(list) => after("export", [names(list)]),
            ItemKind::Assume(list) => after("assume", [names(list)]),
            ItemKind::Guarantee(list) => after("guarantee", [names(list)]),
            ItemKind::Options(list) => after("options", [names(list)]),
            ItemKind::Include { file, alias, args } => {
                let file = match Included::of(&file.text) {
                    Included::Standard(block) => concat(["std", "/", &block].map(token)),
                    Included::Name(_) | Included::Path(_) => name(file),
                };
                let alias =
                    alias.iter().flat_map(|it| [Doc::Space, token("as"), Doc::Space, name(it)]);
                let args = self.include_args(args);
                after("include", [file, concat(alias), nest(2, args)])
            }
            ItemKind::Refines { file, args, steps } => self.refines(file, args, steps),
            ItemKind::TypeOf(n) => after("typeof", [token("("), name(n), token(")")]),
            ItemKind::Fixity(fixity) => {
                self.scope.declare(fixity);
                self.fixity(fixity)
            }
            ItemKind::Let(b) => self.definition("let", b),
            ItemKind::LetRec(b) => self.definition("letrec", b),
            ItemKind::Class { single: false, binding } => self.definition("class", binding),
            ItemKind::Class { single: true, binding } => self.definition("class*", binding),
            ItemKind::ClassRec(b) => self.definition("classrec", b),
            ItemKind::AbsType { name, ty, bindings } => self.abstype(name, ty, bindings),
            ItemKind::Process(process) => self.process(process),
            ItemKind::Property(property) => self.property(property),
            ItemKind::Error(_) => concat([]),
        }
    }

    fn parameter(&mut self, n: &Name, ty: &Type, constraint: Option<&Expr>) -> Doc {
        let mut doc = self.ascription(name(n), ty);
        if let Some(e) = constraint {
            let e = self.atom(e);
            doc = concat([doc, nest(2, [Doc::Line, token("|"), Doc::Space, e])]);
        }
        after("parameter", [doc])
    }

    fn type_alias(&mut self, vars: &[Name], n: &Name, ty: &Type) -> Doc {
        let vars = variables(vars).map(|vars| concat([vars, Doc::Space]));
        let ty = nest(2, [Doc::Line, self.ty(ty, Tightness::Whole)]);
        after("type", vars.into_iter().chain([name(n), Doc::Space, opening("="), ty]))
    }

    fn message(&mut self, direction: Direction, n: &Name, header: Option<&Expr>, ty: &Type) -> Doc {
        let word = match direction {
            Direction::Input => "input",
            Direction::Internal => "internal",
            Direction::Output => "output",
            Direction::Action => "action",
        };
        let mut docs = vec![name(n)];
        if let Some(e) = header {
            docs.extend([token(","), Doc::Space, self.atom(e)]);
        }
        let ty = self.ty(ty, Tightness::Whole);
        docs.extend([Doc::Space, token(":"), Doc::Space, ty]);
        after(word, docs)
    }

    fn enable(&mut self, action: &Name, word: &str, paces: &[Expr], class: &Expr) -> Doc {
        let mut head = vec![token("enable"), Doc::Space, name(action), Doc::Space];
        if let Some((least, most)) = paces.split_first() {
            head.extend([token(word), Doc::Space, self.atom(least)]);
            most.iter().for_each(|most| head.extend([token(".."), self.atom(most)]));
            head.push(Doc::Space);
        }
        let class = self.whole(class);
        group([concat(head), opening("from"), nest(2, [Doc::Line, class])])
    }

    /// Each handler begins a line. An empty line before a handler in the source is preserved.
    fn process(&mut self, process: &Process) -> Doc {
        let head = self.head("process", name(&process.name), &process.args);
        let mut docs = vec![group([head, nest(4, [self.body(&process.init)])])];
        for handler in &process.handlers {
            let is_named = matches!(handler.class.kind, ExprKind::Name(_));
            let class = parens(!is_named, self.whole(&handler.class));
            let head = self.head("on", class, &handler.args);
            let handler = group([head, nest(2, [self.body(&handler.body)])]);
            docs.push(nest(2, [Doc::Hard, handler.begin()]));
        }
        concat(docs)
    }

    /// `word target args =`
    fn head(&mut self, word: &str, target: Doc, args: &[Pattern]) -> Doc {
        let args: Vec<_> = args.iter().flat_map(|arg| [Doc::Fill, self.argument(arg)]).collect();
        concat([token(word), Doc::Space, target, nest(4, args), Doc::Space, opening("=")])
    }

    fn carry(&mut self, part: &Expr, from: &Expr, by: Option<&Expr>) -> Doc {
        let mut docs = vec![token("carry"), Doc::Space, self.whole(part), Doc::Space];
        docs.extend([token("from"), Doc::Space, self.whole(from)]);
        if let Some(function) = by {
            docs.extend([Doc::Space, opening("by"), nest(2, [Doc::Line, self.whole(function)])]);
        }
        group(docs)
    }

    fn type_declaration(
        &mut self,
        word: &str,
        vars: &[Name],
        n: &Name,
        decider: Option<&Name>,
        ty: &Type,
    ) -> Doc {
        let vars = variables(vars).map(|vars| concat([vars, Doc::Space]));
        let mut docs: Vec<_> = vars.into_iter().chain([name(n)]).collect();
        if let Some(decider) = decider {
            docs.extend([token(","), Doc::Space, name(decider)]);
        }
        after(word, [self.ascription(concat(docs), ty)])
    }

    fn constant(
        &mut self,
        n: &Name,
        args: &[ConstantArg],
        ty: &Type,
        overloads: Option<&Overloads>,
    ) -> Doc {
        let mut docs = vec![name(n)];
        if !args.is_empty() {
            let args = args.iter().map(|arg| self.constant_arg(arg)).collect();
            docs.push(brackets("(", args, ";", ")", false));
        }
        let mut doc = self.ascription(concat(docs), ty);
        if let Some(overloads) = overloads {
            let mut docs = vec![Doc::Line, token("with"), Doc::Space];
            docs.extend(variables(&overloads.vars));
            docs.extend([Doc::Space, token("in"), Doc::Space]);
            let choices = overloads.choices.iter().map(|(name, types)| self.choice(name, types));
            docs.push(brackets("{", choices.collect(), ",", "}", false));
            doc = concat([doc, nest(2, docs)]);
        }
        after("constant", [doc])
    }

    fn constant_arg(&mut self, arg: &ConstantArg) -> Doc {
        let mut docs = vec![name(&arg.name)];
        if !arg.args.is_empty() {
            let args = arg.args.iter().map(|arg| self.constant_arg(arg)).collect();
            docs.push(brackets("[", args, ";", "]", false));
        }
        self.ascription(concat(docs), &arg.ty)
    }

    fn choice(&mut self, label: &Option<Name>, types: &[Type]) -> Doc {
        let label = label.iter().flat_map(|n| [name(n), Doc::Space, token(":"), Doc::Space]);
        let label: Vec<_> = label.collect();
        let types = match types {
            [ty] => self.ty(ty, Tightness::Applied),
            types => self.types(types),
        };
        concat(label.into_iter().chain([types]))
    }

    fn data(&mut self, n: &Name, constructors: &[(Name, Option<Type>)]) -> Doc {
        let mut cases = Vec::new();
        for (at, (constructor, ty)) in constructors.iter().enumerate() {
            cases.push(Doc::Line);
            if at > 0 {
                cases.extend([token("|"), Doc::Space]);
            }
            cases.push(name(constructor));
            if let Some(ty) = ty {
                cases.extend([Doc::Space, token("of"), Doc::Space]);
                cases.push(align([self.ty(ty, Tightness::Whole)]));
            }
        }
        after("data", [name(n), Doc::Space, opening("="), nest(2, cases)])
    }

    /// The arguments of an `include`, from `where` on.
    fn include_args(&mut self, args: &[IncludeArg]) -> Vec<Doc> {
        let mut docs = Vec::new();
        for (at, arg) in args.iter().enumerate() {
            let word = if at == 0 { "where" } else { "and" };
            docs.extend([Doc::Line, token(word), Doc::Space]);
            let (lead, n, value) = match arg {
                IncludeArg::Value(n, e) => (None, n, self.atom(e)),
                IncludeArg::Type(n, ty) => (Some("type"), n, self.ty(ty, Tightness::Whole)),
                IncludeArg::Interface(n, e) => (Some("interface"), n, self.atom(e)),
            };
            docs.extend(lead.into_iter().flat_map(|word| [token(word), Doc::Space]));
            docs.extend([name(n), Doc::Space, token("="), Doc::Space, align([value])]);
        }
        docs
    }

    fn refines(&mut self, file: &Name, args: &[IncludeArg], steps: &[(Name, Expr)]) -> Doc {
        let mut docs = self.include_args(args);
        for (at, (action, class)) in steps.iter().enumerate() {
            let word = if at == 0 { "with" } else { "and" };
            docs.extend([Doc::Line, token(word), Doc::Space, name(action), Doc::Space]);
            docs.extend([token("from"), Doc::Space, align([self.whole(class)])]);
        }
        after("refines", [name(file), nest(2, docs)])
    }

    fn abstype(&mut self, n: &Name, ty: &Type, bindings: &[Binding]) -> Doc {
        let ty = self.ty(ty, Tightness::Whole);
        let mut docs = Vec::new();
        for (at, binding) in bindings.iter().enumerate() {
            let word = if at == 0 { "with" } else { "and" };
            docs.extend([Doc::Line, self.definition(word, binding)]);
        }
        after("abstype", [name(n), Doc::Space, token("="), Doc::Space, ty, nest(2, docs)])
    }

    /// `infix 4 op`
    pub(super) fn fixity(&mut self, fixity: &Fixity) -> Doc {
        let word = if fixity.right { "infixr" } else { "infix" };
        let precedence = extra(&fixity.precedence.to_string());
        concat([token(word), Doc::Space, precedence, Doc::Space, name(&fixity.operator)])
    }

    fn property(&mut self, p: &Property) -> Doc {
        let word = p.kind.keyword();
        let between = match p.kind {
            PropertyKind::Ordering | PropertyKind::Progress | PropertyKind::Memory => "then",
            PropertyKind::Invariant
            | PropertyKind::PairInvariant
            | PropertyKind::MapInvariant
            | PropertyKind::MapConvergence
            | PropertyKind::Condition
            | PropertyKind::Consistency
            | PropertyKind::Convergence => "and",
        };
        let mut head = vec![Doc::Fill, token("on"), Doc::Space];
        if p.kind.is_on_all() {
            head.extend([token("all"), Doc::Space, self.argument(&p.first)]);
        } else {
            head.push(self.pattern(&p.first, Tightness::Whole));
        }
        if let Some(second) = &p.second {
            head.extend([Doc::Fill, token(between), Doc::Space]);
            head.push(self.pattern(second, Tightness::Whole));
        }
        head.extend([Doc::Fill, token("in"), Doc::Space, name(&p.class)]);
        for arg in &p.args {
            head.extend([Doc::Space, self.argument(arg)]);
        }
        if let Some(nodes) = &p.nodes {
            head.extend([Doc::Space, token("@"), Doc::Space, self.atom(nodes)]);
        }
        for binder in &p.further {
            head.extend([Doc::Fill, token("and"), Doc::Space, token("all"), Doc::Space]);
            head.push(self.argument(&binder.pattern));
            head.extend([Doc::Space, token("in"), Doc::Space, name(&binder.class)]);
            if let Some(nodes) = &binder.nodes {
                head.extend([Doc::Space, token("@"), Doc::Space, self.atom(nodes)]);
            }
        }
        // Operators that a condition or body declares are local to it, so no scope is needed.
        if let Some(with) = &p.with {
            head.extend([Doc::Fill, token("with"), Doc::Space]);
            if let Some(pattern) = &with.pattern {
                head.push(self.pattern(pattern, Tightness::Whole));
                head.extend([Doc::Space, token("in"), Doc::Space]);
            }
            head.push(name(&with.class));
            if let Some((state, condition)) = &with.condition {
                head.extend([Doc::Fill, token("and"), Doc::Space, token("condition")]);
                head.extend([Doc::Space, self.state_pattern(state), token("."), Doc::Space]);
                head.push(align([self.whole(condition)]));
            }
        }
        let body = self.whole(&p.body);
        let head = concat([token(word), Doc::Space, name(&p.name), nest(4, head)]);
        group([head, Doc::Space, opening("=="), nest(2, [Doc::Line, body])])
    }

    /// The pattern of a condition, in parentheses unless it is a tuple, which has its own.
    fn state_pattern(&mut self, state: &Pattern) -> Doc {
        let pattern = self.pattern(state, Tightness::Whole);
        match state.kind {
            PatternKind::Tuple(_) => pattern,
            _ => concat([token("("), pattern, token(")")]),
        }
    }
}
