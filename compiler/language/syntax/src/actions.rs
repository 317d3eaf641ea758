//! The functions that the grammar's actions call. They construct the syntax tree, and check
//! conditions that a context-free grammar cannot express.
//!
//! A [`Builder`] collects finished declarations one by one, so that a syntax error does not lose
//! those before it.

#![expect(clippy::boxed_local, reason = "the parser moves boxes, whatever an action does with one")]

mod clauses;
pub(crate) mod connectives;
mod records;

use evc_base::{Diagnostic, FileId, Span, codes};
use smol_str::SmolStr;

use crate::ast::*;
use crate::literal;

/// A completely parsed top-level part of a source file, such as a declaration.
pub(crate) struct Part {
    /// Its kind.
    pub(crate) kind: PartKind,
    /// Its source location.
    pub(crate) span: Span,
}

/// The kinds of top-level part in a source file.
pub(crate) enum PartKind {
    /// `specification name`
    Specification(Name),
    /// The text of a documentation comment.
    Doc(String),
    /// A declaration.
    Item(ItemKind),
    /// `main X`
    Main(Expr),
}

/// The part of a binding before its `=`.
pub(crate) struct BindHead {
    fixity: Option<Fixity>,
    target: Pattern,
    args: Vec<Pattern>,
    ty: Option<Type>,
}

/// An element of a bag, or a key of a map with its value.
pub(crate) type Element = (Expr, Option<Expr>);

/// The components of a composition.
pub(crate) struct CompInputs {
    pub(crate) inputs: Vec<Expr>,
    pub(crate) prior: Option<PriorSelf>,
}

/// The `with` clause of a property: the pattern, the class, and the condition on the state.
pub(crate) type With = (Option<Box<Pattern>>, Name, Option<(Box<Pattern>, Box<Expr>)>);

/// Collects the declarations and diagnostics that the parser produces.
pub(crate) struct Builder {
    file: FileId,
    offset: u32,
    /// The parts parsed so far, in order.
    pub(crate) parts: Vec<Part>,
    /// Whether `main` was parsed.
    pub(crate) has_main: bool,
    /// The expression, if the text is a single expression.
    pub(crate) expr: Option<Expr>,
    /// The type, if the text is a single type.
    pub(crate) ty: Option<Type>,
    /// The number of leading diagnostics that are kept even if the current declaration is parsed
    /// again.
    pub(crate) settled: usize,
    /// All diagnostics.
    pub(crate) diagnostics: Vec<Diagnostic>,
}

/// Unboxes values, which the parser moves in boxes.
pub(crate) fn unboxed<T>(boxes: Vec<Box<T>>) -> Vec<T> {
    boxes.into_iter().map(|value| *value).collect()
}

impl Builder {
    /// Creates an empty builder whose spans are shifted by `offset`.
    pub(crate) fn new(file: FileId, offset: u32) -> Self {
        Self {
            file,
            offset,
            parts: Vec::new(),
            has_main: false,
            expr: None,
            ty: None,
            settled: 0,
            diagnostics: Vec::new(),
        }
    }

    /// Returns the span from offset `l` to offset `r` of the parsed text.
    pub(crate) fn span(&self, l: u32, r: u32) -> Span {
        Span::new(self.file, l + self.offset, r.max(l) + self.offset)
    }

    /// Adds a diagnostic that remains even if the current declaration is parsed again.
    pub(crate) fn settle(&mut self, finding: Diagnostic) {
        self.diagnostics.push(finding);
        self.settled = self.diagnostics.len();
    }

    /// Reports a syntax error at `span`, with the hint `help`.
    fn syntax(&mut self, span: Span, message: impl Into<String>, help: &str) {
        self.diagnostics.push(Diagnostic::error(codes::SYNTAX, span, message).help(help));
    }

    /// Adds a finished top-level part. All diagnostics so far concern it or earlier text, so they
    /// are kept permanently.
    pub(crate) fn part(&mut self, l: u32, kind: PartKind, r: u32) {
        let span = self.span(l, r);
        self.parts.push(Part { kind, span });
        self.settled = self.diagnostics.len();
    }

    /// Stores the result when the text is a single expression.
    pub(crate) fn whole_expr(&mut self, e: Box<Expr>) {
        self.expr = Some(*e);
    }

    /// Stores the result when the text is a single type.
    pub(crate) fn whole_type(&mut self, t: Box<Type>) {
        self.ty = Some(*t);
    }

    /// Records the header `specification name`.
    pub(crate) fn specification(&mut self, l: u32, name: Name, r: u32) {
        self.part(l, PartKind::Specification(name), r);
    }

    /// Records a documentation comment.
    pub(crate) fn doc(&mut self, l: u32, text: &str, r: u32) {
        self.part(l, PartKind::Doc(text.to_owned()), r);
    }

    /// Records a finished declaration.
    pub(crate) fn item(&mut self, l: u32, kind: Box<ItemKind>, r: u32) {
        self.part(l, PartKind::Item(*kind), r);
    }

    /// Records the declaration `main e`.
    pub(crate) fn main(&mut self, l: u32, e: Box<Expr>, r: u32) {
        self.has_main = true;
        self.part(l, PartKind::Main(*e), r);
    }

    // ---- names and literals

    /// Builds a name with the span from `l` to `r`.
    pub(crate) fn name(&self, l: u32, text: &str, r: u32) -> Name {
        Name { text: text.into(), span: self.span(l, r) }
    }

    /// Builds the name `m'base` from its alternative syntax `m::base`.
    pub(crate) fn member(&self, l: u32, text: &str, r: u32) -> Name {
        Name { text: text.replace("::", "'").into(), span: self.span(l, r) }
    }

    /// Parses a decimal or hexadecimal integer with an optional sign. Reports an error and returns
    /// 0 if it does not fit into 64 bits.
    fn integer(&mut self, l: u32, text: &str, r: u32) -> i64 {
        let (sign, digits) = match text.strip_prefix(['~', '-']) {
            Some(digits) => ("-", digits),
            None => ("", text),
        };
        let (radix, digits) = match digits.strip_prefix("0x") {
            Some(digits) => (16, digits),
            None => (10, digits),
        };
        i64::from_str_radix(&format!("{sign}{digits}"), radix).unwrap_or_else(|_| {
            let span = self.span(l, r);
            let message = format!("`{text}` does not fit into 64 bits");
            let range = "integers range from ~9223372036854775808 to 9223372036854775807";
            let error = Diagnostic::error(codes::MALFORMED_LITERAL, span, message);
            self.diagnostics.push(error.note(range).help("write a number in this range"));
            0
        })
    }

    /// Builds an integer literal from its source `text`.
    pub(crate) fn int(&mut self, l: u32, text: &str, r: u32) -> Literal {
        Literal::Int(self.integer(l, text, r))
    }

    /// Builds a string literal from `text`, resolving its escapes.
    pub(crate) fn string(&self, text: &str) -> Literal {
        Literal::Str(literal::value(text))
    }

    /// Builds a token literal from `text`, resolving its escapes.
    pub(crate) fn atom(&self, text: &str) -> Literal {
        Literal::Token(literal::value(text))
    }

    /// Builds a token list literal by splitting `text` at white space.
    pub(crate) fn atoms(&self, text: &str) -> Literal {
        Literal::TokenList(literal::words(text))
    }

    /// Builds the expression for a token list literal whose tokens are separated by white space in
    /// `text`.
    pub(crate) fn token_list(&self, l: u32, text: &str, r: u32) -> Box<Expr> {
        self.expr(l, ExprKind::Lit(self.atoms(text)), r)
    }

    /// Builds the expression for a token list literal with one token for each of `texts`.
    pub(crate) fn tokens(&self, l: u32, texts: Vec<&str>, r: u32) -> Box<Expr> {
        let tokens = texts.into_iter().map(literal::value).collect();
        self.expr(l, ExprKind::Lit(Literal::TokenList(tokens)), r)
    }

    // ---- declarations

    /// Builds a message declaration, such as `input m : T`.
    pub(crate) fn message(
        &self,
        direction: Direction,
        fairness: Option<Fairness>,
        name: Name,
        header: Option<Box<Expr>>,
        ty: Box<Type>,
    ) -> Box<ItemKind> {
        let header = header.map(|header| *header);
        Box::new(ItemKind::Message { direction, fairness, name, header, ty: *ty })
    }

    /// Builds the declaration of an infix `operator`. Reports an error if the `written` precedence
    /// is not between 0 and 9.
    pub(crate) fn fixity(
        &mut self,
        right: bool,
        written: Option<(u32, &str, u32)>,
        operator: Name,
    ) -> Box<Fixity> {
        let precedence = written.map_or(0, |(l, text, r)| {
            let precedence = self.integer(l, text, r);
            if !(0..=9).contains(&precedence) {
                let span = self.span(l, r);
                let message = format!("`{text}` is not a precedence");
                let error = Diagnostic::error(codes::BAD_FIXITY, span, message);
                self.diagnostics.push(
                    error.expected("a number from 0 to 9", format!("`{text}`")).help(
                        "write one digit: an operator with a higher precedence binds more tightly",
                    ),
                );
            }
            precedence
        });
        Box::new(Fixity { right, precedence, operator })
    }

    /// Builds the part of a binding before its `=`, and checks that its patterns are irrefutable.
    pub(crate) fn head(
        &mut self,
        fixity: Option<Box<Fixity>>,
        target: Box<Pattern>,
        args: Vec<Pattern>,
        ty: Option<Box<Type>>,
    ) -> Box<BindHead> {
        self.irrefutable(&target);
        for arg in &args {
            self.irrefutable(arg);
        }
        let fixity = fixity.map(|fixity| *fixity);
        let ty = ty.map(|ty| *ty);
        Box::new(BindHead { fixity, target: *target, args, ty })
    }

    /// Builds a binding from its `head` and its `body`.
    pub(crate) fn binding(
        &mut self,
        l: u32,
        head: Box<BindHead>,
        body: Box<Expr>,
        r: u32,
    ) -> Box<Binding> {
        let BindHead { fixity, target, args, ty } = *head;
        Box::new(Binding { fixity, target, args, ty, body: *body, span: self.span(l, r) })
    }

    /// Reports an error if the `letrec` binding has no parameter.
    fn check_recursive(&mut self, binding: &Binding) {
        if binding.args.is_empty() {
            self.syntax(
                binding.target.span,
                "`letrec` defines a function, but there is no parameter",
                "write `let` for a value",
            );
        }
    }

    /// Builds a `letrec` declaration, and checks that it defines a function.
    pub(crate) fn letrec(&mut self, binding: Binding) -> ItemKind {
        self.check_recursive(&binding);
        ItemKind::LetRec(binding)
    }

    /// Builds a `classrec` declaration, and checks that it has exactly one parameter.
    pub(crate) fn classrec(&mut self, binding: Binding) -> ItemKind {
        if binding.args.len() != 1 || binding.fixity.is_some() {
            self.syntax(
                binding.target.span,
                "a `classrec` takes exactly one parameter",
                "write `classrec F p = X || Y >>= F`; `p` may be a tuple",
            );
        }
        ItemKind::ClassRec(binding)
    }

    /// Builds a `process` declaration, and checks that its parameters are irrefutable patterns.
    pub(crate) fn process(
        &mut self,
        name: Name,
        args: Vec<Pattern>,
        init: Box<Expr>,
        handlers: Vec<Handler>,
    ) -> Box<ItemKind> {
        for arg in &args {
            self.irrefutable(arg);
        }
        Box::new(ItemKind::Process(Process { name, args, init: *init, handlers }))
    }

    /// Builds the handler `on class args = body`, and checks that `args` are irrefutable patterns.
    pub(crate) fn handler(
        &mut self,
        l: u32,
        class: Box<Expr>,
        args: Vec<Pattern>,
        body: Box<Expr>,
        r: u32,
    ) -> Box<Handler> {
        for arg in &args {
            self.irrefutable(arg);
        }
        Box::new(Handler { class: *class, args, body: *body, span: self.span(l, r) })
    }

    /// Builds a property declaration, and checks that its patterns are irrefutable.
    pub(crate) fn property(
        &mut self,
        kind: PropertyKind,
        name: Name,
        first: Box<Pattern>,
        second: Option<Box<Pattern>>,
        observed: Box<(Name, Vec<Pattern>)>,
        with: Option<With>,
        body: Box<Expr>,
    ) -> Box<ItemKind> {
        let (class, args) = *observed;
        let first = *first;
        let second = second.map(|second| *second);
        let with = with.map(|(pattern, class, condition)| PropertyWith {
            pattern: pattern.map(|pattern| *pattern),
            class,
            condition: condition.map(|(state, condition)| (*state, *condition)),
        });
        let state = with.iter().flat_map(|w| w.condition.iter().map(|(p, _)| p));
        let input = with.iter().flat_map(|w| w.pattern.iter());
        for pattern in std::iter::once(&first).chain(&second).chain(&args).chain(input).chain(state)
        {
            self.irrefutable(pattern);
        }
        let body = *body;
        let further = Vec::new();
        let property =
            Property { kind, name, first, second, class, args, nodes: None, further, with, body };
        Box::new(ItemKind::Property(property))
    }

    /// Builds an invariant, a convergence or a condition. `written` is the kind of its keyword,
    /// which the head may refine: `invariant i on all m` is a [`PropertyKind::MapInvariant`].
    #[allow(
        clippy::boxed_local,
        clippy::vec_box,
        reason = "the parser keeps large values in boxes"
    )]
    pub(crate) fn about_states(
        &mut self,
        written: PropertyKind,
        name: Name,
        first: Box<Pattern>,
        second: Option<Box<Pattern>>,
        observed: Box<(Name, Vec<Pattern>)>,
        nodes: Option<Box<Expr>>,
        further: Vec<Box<Binder>>,
        body: Box<Expr>,
    ) -> Box<ItemKind> {
        let head = first.span;
        let (first, is_on_all) = match second {
            Some(_) => (first, false),
            None => without_all(first),
        };
        let kind = match written {
            PropertyKind::Invariant if is_on_all => PropertyKind::MapInvariant,
            PropertyKind::Invariant if second.is_some() => PropertyKind::PairInvariant,
            PropertyKind::Convergence if is_on_all => PropertyKind::MapConvergence,
            _ => written,
        };
        let keyword = kind.keyword();
        if !is_on_all && (kind == PropertyKind::Condition || !further.is_empty()) {
            let title = format!("this {keyword} needs the values of all nodes");
            let help = format!(
                "write `{keyword} {} on all x in X'state`, and `and all y in Y'state` for each \
                 further class",
                name.text
            );
            self.diagnostics.push(Diagnostic::error(codes::SYNTAX, head, title).help(help));
        } else if !kind.is_global()
            && let Some(nodes) = &nodes
        {
            let title = format!("this {keyword} cannot name its nodes");
            let help = if kind == PropertyKind::Invariant {
                "write `on a and b` for any two of these nodes, or `on all m` for the map of their \
                 values"
            } else {
                "write `on all m` for the map of the values of these nodes"
            };
            self.diagnostics.push(Diagnostic::error(codes::SYNTAX, nodes.span, title).help(help));
        }
        if kind.is_on_all() && (kind != PropertyKind::MapInvariant || !further.is_empty()) {
            self.reject_class_arguments(&observed.1);
        }
        // Even after an error above, give the property the form that later phases expect for its
        // kind.
        let second = if kind.is_on_all() { None } else { second };
        let mut item = self.property(kind, name, first, second, observed, None, body);
        let ItemKind::Property(property) = &mut *item else { unreachable!("it is a property") };
        property.nodes = if kind.is_global() { nodes.map(|nodes| *nodes) } else { None };
        if kind.is_on_all() {
            property.further = further.into_iter().map(|binder| *binder).collect();
        }
        item
    }

    /// Builds the binder `all y in Y @ nodes` that follows an `and` in the head of a property.
    #[allow(clippy::boxed_local, reason = "the parser keeps large values in boxes")]
    pub(crate) fn binder(
        &mut self,
        pattern: Box<Pattern>,
        observed: Box<(Name, Vec<Pattern>)>,
        nodes: Option<Box<Expr>>,
    ) -> Box<Binder> {
        let (pattern, is_on_all) = without_all(pattern);
        let (class, args) = *observed;
        if !is_on_all {
            let title = "a further class needs `all`";
            let help = "write `on all x in X'state and all y in Y'state`, for the maps from the \
                        nodes to their values";
            self.diagnostics.push(Diagnostic::error(codes::SYNTAX, pattern.span, title).help(help));
        }
        self.irrefutable(&pattern);
        self.reject_class_arguments(&args);
        Box::new(Binder { pattern: *pattern, class, nodes: nodes.map(|nodes| *nodes) })
    }

    /// Reports an error if there are `args`, for a property head that cannot quantify over the
    /// arguments of its class.
    fn reject_class_arguments(&mut self, args: &[Pattern]) {
        if let Some(first) = args.first() {
            let title = "a class cannot have arguments in this kind of property";
            let help = "name the class with its arguments, as in `class First = Votes 1 ;;`";
            self.diagnostics.push(Diagnostic::error(codes::SYNTAX, first.span, title).help(help));
        }
    }

    /// Builds one declared argument of a `constant`.
    pub(crate) fn constant_arg(
        &self,
        name: Name,
        args: Option<Vec<ConstantArg>>,
        ty: Box<Type>,
    ) -> Box<ConstantArg> {
        Box::new(ConstantArg { name, args: args.unwrap_or_default(), ty: *ty })
    }

    // ---- patterns and types

    /// Builds a pattern with the span from `l` to `r`.
    pub(crate) fn pattern(&self, l: u32, kind: PatternKind, r: u32) -> Box<Pattern> {
        Box::new(Pattern { kind, span: self.span(l, r) })
    }

    /// Builds the pattern that binds the variable `name`.
    pub(crate) fn var(&self, name: Name) -> Box<Pattern> {
        Box::new(Pattern { span: name.span, kind: PatternKind::Var(name) })
    }

    /// Reports that `struct` patterns are not supported, and returns a wildcard in their place.
    pub(crate) fn struct_pattern(&mut self, l: u32, r: u32) -> Box<Pattern> {
        let span = self.span(l, r);
        let message = "`struct` patterns are not part of the language";
        let error = Diagnostic::error(codes::ILLEGAL_PATTERN, span, message);
        self.diagnostics
            .push(error.help("take the value apart with a tuple pattern, as in `(a, b)`"));
        self.pattern(l, PatternKind::Wild, r)
    }

    /// Checks that the pattern of a `case` arm binds no variable twice, and returns it. All forms
    /// of pattern are allowed there.
    pub(crate) fn case_pattern(&mut self, pattern: Pattern) -> Pattern {
        let mut names = Vec::new();
        self.distinct(&pattern, &mut names);
        pattern
    }

    /// Checks that a pattern outside `case` matches every value and binds no variable twice.
    fn irrefutable(&mut self, pattern: &Pattern) {
        self.always_matches(pattern);
        self.distinct(pattern, &mut Vec::new());
    }

    /// Reports each part of `pattern` that can fail to match, such as a literal or a constructor.
    fn always_matches(&mut self, pattern: &Pattern) {
        let what = match &pattern.kind {
            PatternKind::Wild | PatternKind::Var(_) | PatternKind::Unit => return,
            PatternKind::Tuple(parts) => {
                return parts.iter().for_each(|part| self.always_matches(part));
            }
            PatternKind::Record(fields) => {
                return fields.iter().for_each(|field| self.always_matches(&field.value));
            }
            PatternKind::Ascribe(inner, _) => return self.always_matches(inner),
            PatternKind::Lit(_) => "a literal",
            PatternKind::List(_) => "a list",
            PatternKind::Cons(..) => "a list",
            PatternKind::Constructor(..) => "a constructor",
        };
        let message = format!("{what} cannot be matched here");
        let error = Diagnostic::error(codes::ILLEGAL_PATTERN, pattern.span, message)
            .expected("a variable, `_`, `()`, or a tuple or record of these", what)
            .help("bind a variable and take it apart with `case`");
        self.diagnostics.push(error);
    }

    /// Reports each variable of `pattern` that is already in `names`, and adds the variables to
    /// `names`.
    fn distinct(&mut self, pattern: &Pattern, names: &mut Vec<Name>) {
        match &pattern.kind {
            // These names are constructors; `none` is one where it is imported.
            PatternKind::Var(name) if matches!(&*name.text, "true" | "false" | "nil" | "none") => {}
            PatternKind::Var(name) => {
                let first = names.iter().find(|earlier| earlier.text == name.text);
                if let Some(first) = first {
                    let message = format!("`{}` is bound twice in one pattern", name.text);
                    let error = Diagnostic::error(codes::DUPLICATE_VARIABLE, name.span, message);
                    self.diagnostics.push(
                        error
                            .label(first.span, "first bound here")
                            .help("give one of the two another name, or write `_`"),
                    );
                }
                names.push(name.clone());
            }
            PatternKind::Wild | PatternKind::Lit(_) | PatternKind::Unit => {}
            PatternKind::Tuple(parts) | PatternKind::List(parts) => {
                for part in parts {
                    self.distinct(part, names);
                }
            }
            PatternKind::Record(fields) => {
                for field in fields {
                    self.distinct(&field.value, names);
                }
            }
            PatternKind::Cons(head, tail) => {
                self.distinct(head, names);
                self.distinct(tail, names);
            }
            PatternKind::Constructor(_, inner) | PatternKind::Ascribe(inner, _) => {
                self.distinct(inner, names);
            }
        }
    }

    /// Builds a type with the span from `l` to `r`.
    pub(crate) fn ty(&self, l: u32, kind: TypeKind, r: u32) -> Box<Type> {
        Box::new(Type { kind, span: self.span(l, r) })
    }

    /// Reports `{e}` where a type is expected, and returns `Top`. The grammar accepts this form
    /// only to give a clear error message.
    pub(crate) fn brace_type(&mut self, l: u32, r: u32) -> Box<Type> {
        let span = self.span(l, r);
        let help = "write `{f : T; g : U}` for a record, or `{x : T | P}` for a subset";
        self.syntax(span, "an expression in braces is not a type", help);
        let name = Name { text: SmolStr::new_static("Top"), span };
        Box::new(Type { kind: TypeKind::Constructor(name, Vec::new()), span })
    }

    // ---- expressions

    /// Builds an expression with the span from `l` to `r`.
    pub(crate) fn expr(&self, l: u32, kind: ExprKind, r: u32) -> Box<Expr> {
        Box::new(Expr { kind, span: self.span(l, r) })
    }

    /// Builds the bag `{a; b}` or the map `{a -> x; b -> y}`. Reports an error if the two forms are
    /// mixed.
    pub(crate) fn braces(&mut self, l: u32, entries: Vec<Element>, r: u32) -> Box<Expr> {
        let alone = entries.iter().find(|(_, value)| value.is_none()).map(|(key, _)| key.span);
        let is_map = entries.iter().any(|(_, value)| value.is_some());
        let kind = match alone {
            Some(alone) if is_map => {
                let message = "this key of a map has no value";
                self.syntax(alone, message, "write `->` and a value after the key");
                ExprKind::Error
            }
            None if is_map => {
                let bound = |(key, value): Element| Some((key, value?));
                ExprKind::Map(entries.into_iter().filter_map(bound).collect())
            }
            _ => ExprKind::Bag(entries.into_iter().map(|(element, _)| element).collect()),
        };
        self.expr(l, kind, r)
    }

    /// Extends the span of `inner` to include its parentheses.
    pub(crate) fn grouped(&self, l: u32, mut inner: Box<Expr>, r: u32) -> Box<Expr> {
        inner.span = self.span(l, r);
        inner
    }

    /// Builds the expression that refers to `name`.
    pub(crate) fn value(&self, name: Name) -> Box<Expr> {
        Box::new(Expr { span: name.span, kind: ExprKind::Name(name) })
    }

    /// Builds an ungrouped sequence of operands and operators. Even a single element stays a run
    /// until it is grouped, so that an operator in parentheses is not mistaken for an infix one.
    pub(crate) fn run(&self, l: u32, elements: Vec<Expr>, r: u32) -> Box<Expr> {
        self.expr(l, ExprKind::Run(elements), r)
    }

    /// Builds `\pattern. body`, and checks that the pattern is irrefutable.
    pub(crate) fn lambda(
        &mut self,
        l: u32,
        pattern: Box<Pattern>,
        body: Box<Expr>,
        r: u32,
    ) -> Box<Expr> {
        self.irrefutable(&pattern);
        self.expr(l, ExprKind::Lambda(*pattern, body), r)
    }

    /// Builds `x >> p >> y`, and checks that `p` is irrefutable.
    pub(crate) fn delegate(
        &mut self,
        l: u32,
        x: Box<Expr>,
        p: Box<Pattern>,
        y: Box<Expr>,
        r: u32,
    ) -> Box<Expr> {
        self.irrefutable(&p);
        self.expr(l, ExprKind::Delegate(x, *p, y), r)
    }

    /// Builds a local definition such as `let binding in body`.
    pub(crate) fn local(
        &mut self,
        l: u32,
        kind: LetKind,
        binding: Box<Binding>,
        body: Box<Expr>,
        r: u32,
    ) -> Box<Expr> {
        if kind == LetKind::LetRec {
            self.check_recursive(&binding);
        }
        self.expr(l, ExprKind::Let(kind, binding, body), r)
    }

    /// Builds a composition such as `f o (X, Y)`.
    pub(crate) fn compose(
        &self,
        l: u32,
        function: Box<Expr>,
        composition: Composition,
        CompInputs { inputs, prior }: CompInputs,
        r: u32,
    ) -> Box<Expr> {
        self.expr(l, ExprKind::Compose { function, composition, inputs, prior }, r)
    }

    /// Builds the component `Prior(self)` of a composition, with its optional default.
    pub(crate) fn prior_self(&self, l: u32, default: Option<Box<Expr>>, r: u32) -> PriorSelf {
        PriorSelf { default, span: self.span(l, r) }
    }

    /// Builds `State (…)` or `Memory (…)` from `args`, which must be an initial value followed by
    /// pairs of a transition and its class.
    pub(crate) fn state(&mut self, l: u32, kind: StateKind, args: Vec<Expr>, r: u32) -> Box<Expr> {
        let word = match kind {
            StateKind::State => "State",
            StateKind::Memory => "Memory",
        };
        let given = args.len();
        if given < 3 || given.is_multiple_of(2) {
            let message = format!("`{word}` cannot take {given} arguments");
            let error = Diagnostic::error(codes::SYNTAX, self.span(l, r), message)
                .expected("3, 5, 7 or more arguments: an odd number", given.to_string())
                .help(format!("write `{word} (initial, transition, class, …)`"));
            self.diagnostics.push(error);
            return self.expr(l, ExprKind::Error, r);
        }
        let mut args = args.into_iter();
        let Some(init) = args.next() else { return self.expr(l, ExprKind::Error, r) };
        let mut transitions = Vec::new();
        while let (Some(transition), Some(class)) = (args.next(), args.next()) {
            transitions.push((transition, class));
        }
        self.expr(l, ExprKind::State { kind, init: Box::new(init), transitions }, r)
    }
}

/// Returns `(m, true)` for the pattern `all m`, and `(pattern, false)` otherwise. No property could
/// have such a pattern for another reason, so `all` need not be reserved.
fn without_all(pattern: Box<Pattern>) -> (Box<Pattern>, bool) {
    match pattern.kind {
        PatternKind::Constructor(word, inner) if word.text == "all" => (inner, true),
        _ => (pattern, false),
    }
}
