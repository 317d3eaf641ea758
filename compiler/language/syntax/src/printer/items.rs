//! Converts declarations to documents.

use crate::ast::*;

use super::Printer;
use super::doc::{Doc, align, body_opening_token, concat, group, nest, optional_token, token};
use super::terms::{Tightness, bracketed_list, name_doc, names_doc, parenthesise_if};

/// Formats the keyword `word`, followed by a space and `docs`.
fn keyword_group(word: &str, docs: impl IntoIterator<Item = Doc>) -> Doc {
    group([token(word), Doc::Space].into_iter().chain(docs))
}

/// Formats the type variables before a type constructor, in parentheses if there are several.
fn type_variables_doc(vars: &[Name]) -> Option<Doc> {
    match vars {
        [] => None,
        [var] => Some(name_doc(var)),
        vars => Some(bracketed_list("(", vars.iter().map(name_doc).collect(), ",", ")", true)),
    }
}

/// Formats the declaration `volatile X, P.f`.
fn volatile_doc(states: &[Volatile]) -> Doc {
    let mut docs = Vec::new();
    for Volatile { class, field } in states {
        if !docs.is_empty() {
            docs.extend([token(","), Doc::Fill]);
        }
        docs.push(name_doc(class));
        docs.extend(field.iter().flat_map(|field| [token("."), name_doc(field)]));
    }
    keyword_group("volatile", [nest(2, docs)])
}

impl Printer {
    /// Formats a declaration, followed by `;;` if its syntax requires it.
    pub(super) fn item_doc(&mut self, kind: &ItemKind) -> Doc {
        let doc = self.unterminated_item_doc(kind);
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

    /// Formats a declaration without its `;;`.
    fn unterminated_item_doc(&mut self, kind: &ItemKind) -> Doc {
        match kind {
            ItemKind::Parameter { name, ty, constraint } => {
                self.parameter_doc(name, ty, constraint.as_ref())
            }
            ItemKind::TypeParameter { vars, name, decider, ty } => {
                self.type_declaration_doc("parameter", vars, name, decider.as_ref(), ty)
            }
            ItemKind::TypeConstant { vars, name, decider, ty } => {
                self.type_declaration_doc("constant", vars, name, decider.as_ref(), ty)
            }
            ItemKind::SetParameter { name: n, element } => {
                keyword_group("[set]", [self.ascription_doc(name_doc(n), element)])
            }
            ItemKind::MapParameter { name: n, key, value } => {
                let key = self.ascription_doc(name_doc(n), key);
                let value = self.type_doc(value, Tightness::Plain);
                keyword_group("[map]", [key, token(","), Doc::Space, value])
            }
            ItemKind::Constant { name, args, ty, overloads } => {
                self.constant_doc(name, args, ty, overloads.as_ref())
            }
            ItemKind::TypeAlias { vars, name, ty } => self.type_alias_doc(vars, name, ty),
            ItemKind::Data { name, constructors } => self.data_doc(name, constructors),
            ItemKind::Variable { names: list, ty } => {
                keyword_group("variable", [self.ascription_doc(names_doc(list), ty)])
            }
            ItemKind::Message { direction, fairness, name, header, ty } => {
                let message = self.message_doc(*direction, name, header.as_ref(), ty);
                match fairness {
                    None => message,
                    Some(Fairness::Weak) => keyword_group("fair", [message]),
                    Some(Fairness::Strong) => {
                        keyword_group("strongly", [keyword_group("fair", [message])])
                    }
                }
            }
            ItemKind::Enable { action, after, is_deadline, class } => {
                self.enable_doc(action, if *is_deadline { "within" } else { "after" }, after, class)
            }
            ItemKind::Carry { part, from, by } => self.carry_doc(part, from, by.as_ref()),
            ItemKind::Volatile(states) => volatile_doc(states),
            ItemKind::Import(list) => keyword_group("import", [names_doc(list)]),
            ItemKind::ImportType(list) => {
                keyword_group("import", [keyword_group("type", [names_doc(list)])])
            }
            ItemKind::Export(list) => keyword_group("export", [names_doc(list)]),
            ItemKind::Assume(list) => keyword_group("assume", [names_doc(list)]),
            ItemKind::Guarantee(list) => keyword_group("guarantee", [names_doc(list)]),
            ItemKind::Options(list) => keyword_group("options", [names_doc(list)]),
            ItemKind::Include { file, alias, args } => {
                let file = match Included::parse(&file.text) {
                    Included::Standard(block) => concat(["std", "/", &block].map(token)),
                    Included::Name(_) | Included::Path(_) => name_doc(file),
                };
                let alias =
                    alias.iter().flat_map(|it| [Doc::Space, token("as"), Doc::Space, name_doc(it)]);
                let args = self.include_arg_docs(args);
                keyword_group("include", [file, concat(alias), nest(2, args)])
            }
            ItemKind::Refines { file, args, steps } => self.refines_doc(file, args, steps),
            ItemKind::TypeOf(n) => keyword_group("typeof", [token("("), name_doc(n), token(")")]),
            ItemKind::Fixity(fixity) => {
                self.scope.declare(fixity);
                self.fixity_doc(fixity)
            }
            ItemKind::Let(b) => self.definition_doc("let", b),
            ItemKind::LetRec(b) => self.definition_doc("letrec", b),
            ItemKind::Class { single: false, binding } => self.definition_doc("class", binding),
            ItemKind::Class { single: true, binding } => self.definition_doc("class*", binding),
            ItemKind::ClassRec(b) => self.definition_doc("classrec", b),
            ItemKind::AbsType { name, ty, bindings } => self.abstype_doc(name, ty, bindings),
            ItemKind::Process(process) => self.process_doc(process),
            ItemKind::Property(property) => self.property_doc(property),
            ItemKind::Error(_) => concat([]),
        }
    }

    /// Formats `parameter n : ty | constraint`.
    fn parameter_doc(&mut self, n: &Name, ty: &Type, constraint: Option<&Expr>) -> Doc {
        let mut doc = self.ascription_doc(name_doc(n), ty);
        if let Some(e) = constraint {
            let e = self.atom_doc(e);
            doc = concat([doc, nest(2, [Doc::Line, token("|"), Doc::Space, e])]);
        }
        keyword_group("parameter", [doc])
    }

    fn type_alias_doc(&mut self, vars: &[Name], n: &Name, ty: &Type) -> Doc {
        let vars = type_variables_doc(vars).map(|vars| concat([vars, Doc::Space]));
        let ty = nest(2, [Doc::Line, self.type_doc(ty, Tightness::Whole)]);
        keyword_group(
            "type",
            vars.into_iter().chain([name_doc(n), Doc::Space, body_opening_token("="), ty]),
        )
    }

    /// Formats a message declaration such as `input n, header : ty`.
    fn message_doc(
        &mut self,
        direction: Direction,
        n: &Name,
        header: Option<&Expr>,
        ty: &Type,
    ) -> Doc {
        let word = match direction {
            Direction::Input => "input",
            Direction::Internal => "internal",
            Direction::Output => "output",
            Direction::Action => "action",
        };
        let mut docs = vec![name_doc(n)];
        if let Some(e) = header {
            docs.extend([token(","), Doc::Space, self.atom_doc(e)]);
        }
        let ty = self.type_doc(ty, Tightness::Whole);
        docs.extend([Doc::Space, token(":"), Doc::Space, ty]);
        keyword_group(word, docs)
    }

    /// Formats `enable action after t..u from class`. `word` is `after` or `within`, and `paces`
    /// are the delays.
    fn enable_doc(&mut self, action: &Name, word: &str, paces: &[Expr], class: &Expr) -> Doc {
        let mut head = vec![token("enable"), Doc::Space, name_doc(action), Doc::Space];
        if let Some((least, most)) = paces.split_first() {
            head.extend([token(word), Doc::Space, self.atom_doc(least)]);
            for most in most {
                head.extend([token(".."), self.atom_doc(most)]);
            }
            head.push(Doc::Space);
        }
        let class = self.whole_expr_doc(class);
        group([concat(head), body_opening_token("from"), nest(2, [Doc::Line, class])])
    }

    /// Formats a `process` declaration, with each handler on a new line. An empty line before a
    /// handler in the source is preserved.
    fn process_doc(&mut self, process: &Process) -> Doc {
        let head = self.definition_head_doc("process", name_doc(&process.name), &process.args);
        let mut docs = vec![group([head, nest(4, [self.body_doc(&process.init)])])];
        for handler in &process.handlers {
            let is_named = matches!(handler.class.kind, ExprKind::Name(_));
            let class = parenthesise_if(!is_named, self.whole_expr_doc(&handler.class));
            let head = self.definition_head_doc("on", class, &handler.args);
            let handler = group([head, nest(2, [self.body_doc(&handler.body)])]);
            docs.push(nest(2, [Doc::Hard, handler.starting_declaration()]));
        }
        concat(docs)
    }

    /// Formats the head of a process or handler, `word target args =`.
    fn definition_head_doc(&mut self, word: &str, target: Doc, args: &[Pattern]) -> Doc {
        let args: Vec<_> =
            args.iter().flat_map(|arg| [Doc::Fill, self.argument_doc(arg)]).collect();
        concat([
            token(word),
            Doc::Space,
            target,
            nest(4, args),
            Doc::Space,
            body_opening_token("="),
        ])
    }

    fn carry_doc(&mut self, part: &Expr, from: &Expr, by: Option<&Expr>) -> Doc {
        let mut docs = vec![token("carry"), Doc::Space, self.whole_expr_doc(part), Doc::Space];
        docs.extend([token("from"), Doc::Space, self.whole_expr_doc(from)]);
        if let Some(function) = by {
            docs.extend([
                Doc::Space,
                body_opening_token("by"),
                nest(2, [Doc::Line, self.whole_expr_doc(function)]),
            ]);
        }
        group(docs)
    }

    /// Formats a type parameter or type constant, such as `parameter T, d : Type * T Deq`.
    fn type_declaration_doc(
        &mut self,
        word: &str,
        vars: &[Name],
        n: &Name,
        decider: Option<&Name>,
        ty: &Type,
    ) -> Doc {
        let vars = type_variables_doc(vars).map(|vars| concat([vars, Doc::Space]));
        let mut docs: Vec<_> = vars.into_iter().chain([name_doc(n)]).collect();
        if let Some(decider) = decider {
            docs.extend([token(","), Doc::Space, name_doc(decider)]);
        }
        keyword_group(word, [self.ascription_doc(concat(docs), ty)])
    }

    /// Formats a `constant` declaration with its arguments and overloads.
    fn constant_doc(
        &mut self,
        n: &Name,
        args: &[ConstantArg],
        ty: &Type,
        overloads: Option<&Overloads>,
    ) -> Doc {
        let mut docs = vec![name_doc(n)];
        if !args.is_empty() {
            let args = args.iter().map(|arg| self.constant_arg_doc(arg)).collect();
            docs.push(bracketed_list("(", args, ";", ")", false));
        }
        let mut doc = self.ascription_doc(concat(docs), ty);
        if let Some(overloads) = overloads {
            let mut docs = vec![Doc::Line, token("with"), Doc::Space];
            docs.extend(type_variables_doc(&overloads.vars));
            docs.extend([Doc::Space, token("in"), Doc::Space]);
            let choices =
                overloads.choices.iter().map(|(name, types)| self.overload_choice_doc(name, types));
            docs.push(bracketed_list("{", choices.collect(), ",", "}", false));
            doc = concat([doc, nest(2, docs)]);
        }
        keyword_group("constant", [doc])
    }

    fn constant_arg_doc(&mut self, arg: &ConstantArg) -> Doc {
        let mut docs = vec![name_doc(&arg.name)];
        if !arg.args.is_empty() {
            let args = arg.args.iter().map(|arg| self.constant_arg_doc(arg)).collect();
            docs.push(bracketed_list("[", args, ";", "]", false));
        }
        self.ascription_doc(concat(docs), &arg.ty)
    }

    /// Formats one alternative of an overloaded constant, as `label : types`.
    fn overload_choice_doc(&mut self, label: &Option<Name>, types: &[Type]) -> Doc {
        let label = label.iter().flat_map(|n| [name_doc(n), Doc::Space, token(":"), Doc::Space]);
        let label: Vec<_> = label.collect();
        let types = match types {
            [ty] => self.type_doc(ty, Tightness::Applied),
            types => self.type_list_doc(types),
        };
        concat(label.into_iter().chain([types]))
    }

    /// Formats `data n = C1 of T1 | C2`.
    fn data_doc(&mut self, n: &Name, constructors: &[(Name, Option<Type>)]) -> Doc {
        let mut cases = Vec::new();
        for (at, (constructor, ty)) in constructors.iter().enumerate() {
            cases.push(Doc::Line);
            if at > 0 {
                cases.extend([token("|"), Doc::Space]);
            }
            cases.push(name_doc(constructor));
            if let Some(ty) = ty {
                cases.extend([Doc::Space, token("of"), Doc::Space]);
                cases.push(align([self.type_doc(ty, Tightness::Whole)]));
            }
        }
        keyword_group("data", [name_doc(n), Doc::Space, body_opening_token("="), nest(2, cases)])
    }

    /// Formats the arguments of an `include` or `refines`, starting with `where`.
    fn include_arg_docs(&mut self, args: &[IncludeArg]) -> Vec<Doc> {
        let mut docs = Vec::new();
        for (at, arg) in args.iter().enumerate() {
            let word = if at == 0 { "where" } else { "and" };
            docs.extend([Doc::Line, token(word), Doc::Space]);
            let (lead, n, value) = match arg {
                IncludeArg::Value(n, e) => (None, n, self.atom_doc(e)),
                IncludeArg::Type(n, ty) => (Some("type"), n, self.type_doc(ty, Tightness::Whole)),
                IncludeArg::Interface(n, e) => (Some("interface"), n, self.atom_doc(e)),
            };
            docs.extend(lead.into_iter().flat_map(|word| [token(word), Doc::Space]));
            docs.extend([name_doc(n), Doc::Space, token("="), Doc::Space, align([value])]);
        }
        docs
    }

    fn refines_doc(&mut self, file: &Name, args: &[IncludeArg], steps: &[(Name, Expr)]) -> Doc {
        let mut docs = self.include_arg_docs(args);
        for (at, (action, class)) in steps.iter().enumerate() {
            let word = if at == 0 { "with" } else { "and" };
            docs.extend([Doc::Line, token(word), Doc::Space, name_doc(action), Doc::Space]);
            docs.extend([token("from"), Doc::Space, align([self.whole_expr_doc(class)])]);
        }
        keyword_group("refines", [name_doc(file), nest(2, docs)])
    }

    fn abstype_doc(&mut self, n: &Name, ty: &Type, bindings: &[Binding]) -> Doc {
        let ty = self.type_doc(ty, Tightness::Whole);
        let mut docs = Vec::new();
        for (at, binding) in bindings.iter().enumerate() {
            let word = if at == 0 { "with" } else { "and" };
            docs.extend([Doc::Line, self.definition_doc(word, binding)]);
        }
        keyword_group(
            "abstype",
            [name_doc(n), Doc::Space, token("="), Doc::Space, ty, nest(2, docs)],
        )
    }

    /// Formats an operator declaration such as `infix 4 op`.
    pub(super) fn fixity_doc(&mut self, fixity: &Fixity) -> Doc {
        let word = if fixity.right { "infixr" } else { "infix" };
        let precedence = optional_token(&fixity.precedence.to_string());
        concat([token(word), Doc::Space, precedence, Doc::Space, name_doc(&fixity.operator)])
    }

    /// Formats a property declaration, such as `invariant name on x in X == body`.
    fn property_doc(&mut self, p: &Property) -> Doc {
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
            head.extend([token("all"), Doc::Space, self.argument_doc(&p.first)]);
        } else {
            head.push(self.pattern_doc(&p.first, Tightness::Whole));
        }
        if let Some(second) = &p.second {
            head.extend([Doc::Fill, token(between), Doc::Space]);
            head.push(self.pattern_doc(second, Tightness::Whole));
        }
        head.extend([Doc::Fill, token("in"), Doc::Space, name_doc(&p.class)]);
        for arg in &p.args {
            head.extend([Doc::Space, self.argument_doc(arg)]);
        }
        if let Some(nodes) = &p.nodes {
            head.extend([Doc::Space, token("@"), Doc::Space, self.atom_doc(nodes)]);
        }
        for binder in &p.further {
            head.extend([Doc::Fill, token("and"), Doc::Space, token("all"), Doc::Space]);
            head.push(self.argument_doc(&binder.pattern));
            head.extend([Doc::Space, token("in"), Doc::Space, name_doc(&binder.class)]);
            if let Some(nodes) = &binder.nodes {
                head.extend([Doc::Space, token("@"), Doc::Space, self.atom_doc(nodes)]);
            }
        }
        // Operators that a condition or body declares are local to it, so no scope is needed.
        if let Some(with) = &p.with {
            head.extend([Doc::Fill, token("with"), Doc::Space]);
            if let Some(pattern) = &with.pattern {
                head.push(self.pattern_doc(pattern, Tightness::Whole));
                head.extend([Doc::Space, token("in"), Doc::Space]);
            }
            head.push(name_doc(&with.class));
            if let Some((state, condition)) = &with.condition {
                head.extend([Doc::Fill, token("and"), Doc::Space, token("condition")]);
                head.extend([Doc::Space, self.state_pattern_doc(state), token("."), Doc::Space]);
                head.push(align([self.whole_expr_doc(condition)]));
            }
        }
        let body = self.whole_expr_doc(&p.body);
        let head = concat([token(word), Doc::Space, name_doc(&p.name), nest(4, head)]);
        group([head, Doc::Space, body_opening_token("=="), nest(2, [Doc::Line, body])])
    }

    /// Formats the pattern of a `condition` in parentheses. A tuple already has its own.
    fn state_pattern_doc(&mut self, state: &Pattern) -> Doc {
        let pattern = self.pattern_doc(state, Tightness::Whole);
        match state.kind {
            PatternKind::Tuple(_) => pattern,
            _ => concat([token("("), pattern, token(")")]),
        }
    }
}
