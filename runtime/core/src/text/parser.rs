//! Parses expressions and resolves their names.
//!
//! A name is resolved to the index of a local variable or to its value, so evaluation needs no
//! lookup, and misspelt names are found even in functions that are never called. Chains of
//! operators with equal precedence are one node, so the parser's recursion limit also bounds the
//! depth of the tree.

use std::sync::Arc;

use super::lexer::{Word, tokenise};
use super::predefined::predefined;
use super::{Position, TextError};
use crate::header::Tok;
use crate::record::Fields;
use crate::stack;
use crate::value::Value;

/// The nesting limits for expressions, on an ordinary stack and on an ample stack.
const DEPTH_MAX: (u32, u32) = (100, 12_000);

/// An expression.
#[derive(Debug)]
pub(super) enum Expr {
    /// A literal, or the value of a resolved name.
    Constant(Value),
    /// The value of a local variable, counted from the outermost.
    Local(usize),
    /// `(a, b)`
    Tuple(Vec<Expr>, Position),
    /// `{f := a; g := b}`, in the order of the text
    Record(Fields, Vec<Expr>, Position),
    /// `a.f.g`, with the position of each field
    Access(Box<Expr>, Vec<(String, Position)>),
    /// `[a; b]`
    List(Vec<Expr>, Position),
    /// `{a; b}`
    Bag(Vec<Expr>, Position),
    /// `{a -> b; c -> d}`, and `{| a; c |}` for `{a -> (); c -> ()}`
    Map(Vec<(Expr, Expr)>, Position),
    /// `\p. body`
    Lambda(Arc<Lambda>),
    /// `f a b`, with the position of `f`
    Apply(Box<Expr>, Vec<Expr>, Position),
    /// `if a then b else if c then d else e`: the conditions with their branches, and the last
    /// branch
    If(Vec<(Expr, Expr)>, Box<Expr>, Position),
    /// `let p = a in b`
    Let(Box<(Pattern, Expr, Expr)>, Position),
    /// `a & b & c`
    And(Vec<Expr>, Position),
    /// `a or b or c`
    Or(Vec<Expr>, Position),
    /// `!`, which is a function
    Not(Position),
    /// `~ a`
    Negate(Box<Expr>, Position),
    /// `a + b - c`, from left to right
    Chain(Box<Expr>, Vec<(Operator, Position, Expr)>),
}

/// A function literal.
#[derive(Debug)]
pub(super) struct Lambda {
    pub(super) pattern: Pattern,
    pub(super) body: Expr,
    pub(super) position: Position,
}

/// The pattern of a function or `let`. Variables are numbered in the order of the text.
#[derive(Debug)]
pub(super) enum Pattern {
    Any,
    Variable,
    Unit,
    Tuple(Vec<Pattern>),
    Record(Vec<(String, Pattern)>),
}

/// An infix operator for arithmetic or comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operator {
    Equal,
    Unequal,
    Less,
    LessEqual,
    Greater,
    GreaterEqual,
    Add,
    Subtract,
    Multiply,
    Divide,
}

/// The infix operators by precedence level, from the lowest to the highest.
const LEVELS: [&[(&str, Operator)]; 3] = [
    &[
        ("=", Operator::Equal),
        ("<>", Operator::Unequal),
        ("<", Operator::Less),
        ("<=", Operator::LessEqual),
        (">", Operator::Greater),
        (">=", Operator::GreaterEqual),
    ],
    &[("+", Operator::Add), ("-", Operator::Subtract)],
    &[("*", Operator::Multiply), ("/", Operator::Divide)],
];

const RESERVED: [&str; 7] = ["if", "then", "else", "let", "in", "fn", "or"];

type Parse<P> = fn(&mut P) -> Result<Expr, TextError>;

type Names<'n> = dyn Fn(&str) -> Option<Value> + 'n;

/// Parses `text` as one expression, and resolves its free names with `names`.
pub(super) fn parse(text: &str, names: &Names<'_>) -> Result<Expr, TextError> {
    let depth_max = stack::limit(DEPTH_MAX.0, DEPTH_MAX.1);
    let words = tokenise(text)?;
    let scope = Vec::new();
    let mut parser = Parser { words, next: 0, names, scope, depth: 0, depth_max };
    let expr = parser.parse_expr()?;
    match parser.peek() {
        (Word::End, _) => Ok(expr),
        _ => Err(parser.expected_error("the end")),
    }
}

struct Parser<'a, 'n> {
    words: Vec<(Word<'a>, Position)>,
    next: usize,
    names: &'n Names<'n>,
    /// The local variables in scope, the outermost first.
    scope: Vec<&'a str>,
    depth: u32,
    depth_max: u32,
}

impl<'a> Parser<'a, '_> {
    fn peek(&self) -> &(Word<'a>, Position) {
        let word = self.words.get(self.next).or_else(|| self.words.last());
        word.expect("there is always a word for the end")
    }

    fn position(&self) -> Position {
        self.peek().1
    }

    /// Creates the error "expected `what`, found …" for the next token.
    fn expected_error(&self, what: &str) -> TextError {
        let (word, position) = self.peek();
        position.error(format!("expected {what}, found {word}"))
    }

    /// Returns whether the next token is the name or symbol `text`.
    fn is_at(&self, text: &str) -> bool {
        matches!(self.peek().0, Word::Name(word) | Word::Symbol(word) if word == text)
    }

    /// Consumes the next token if it is `text`, and returns whether it did.
    fn accept(&mut self, text: &str) -> bool {
        let found = self.is_at(text);
        self.next += usize::from(found);
        found
    }

    fn expect(&mut self, text: &str) -> Result<(), TextError> {
        if self.accept(text) { Ok(()) } else { Err(self.expected_error(&format!("`{text}`"))) }
    }

    /// Runs `parse` one nesting level deeper, or fails if the nesting limit is reached.
    fn parse_nested<T>(
        &mut self,
        parse: impl FnOnce(&mut Self) -> Result<T, TextError>,
    ) -> Result<T, TextError> {
        if self.depth >= self.depth_max {
            return Err(self.position().error("this nests too deep"));
        }
        self.depth += 1;
        let result = parse(self);
        self.depth -= 1;
        result
    }

    fn parse_expr(&mut self) -> Result<Expr, TextError> {
        self.parse_nested(|parser| match parser.open_ended_parser() {
            Some(parse) => parse(parser),
            None => parser.parse_disjunction(),
        })
    }

    /// If the next token starts a lambda, an `if` or a `let`, returns the function that parses it.
    /// These forms extend as far to the right as possible.
    fn open_ended_parser(&self) -> Option<Parse<Self>> {
        match self.peek().0 {
            Word::Symbol("\\") => Some(|parser| parser.parse_lambda(".")),
            Word::Name("fn") => Some(|parser| parser.parse_lambda("=>")),
            Word::Name("if") => Some(Self::parse_if),
            Word::Name("let") => Some(Self::parse_let),
            _ => None,
        }
    }

    /// Parses `\p. body` or `fn p => body`. `arrow` is the token between the pattern and the body.
    fn parse_lambda(&mut self, arrow: &str) -> Result<Expr, TextError> {
        let position = self.position();
        self.next += 1;
        let outside = self.scope.len();
        let pattern = self.parse_pattern(outside)?;
        self.expect(arrow)?;
        let body = self.parse_expr()?;
        self.scope.truncate(outside);
        Ok(Expr::Lambda(Arc::new(Lambda { pattern, body, position })))
    }

    /// Parses `if a then b else c`. A chain of `else if` becomes a single node.
    fn parse_if(&mut self) -> Result<Expr, TextError> {
        let position = self.position();
        let mut cases = Vec::new();
        while self.accept("if") {
            let condition = self.parse_expr()?;
            self.expect("then")?;
            cases.push((condition, self.parse_expr()?));
            self.expect("else")?;
        }
        Ok(Expr::If(cases, Box::new(self.parse_expr()?), position))
    }

    fn parse_let(&mut self) -> Result<Expr, TextError> {
        let position = self.position();
        self.next += 1;
        // The variables are in scope only after `in`, but precede the value in the text.
        let outside = self.scope.len();
        let pattern = self.parse_pattern(outside)?;
        let bound = self.scope.split_off(outside);
        self.expect("=")?;
        let value = self.parse_expr()?;
        self.expect("in")?;
        self.scope.extend(bound);
        let body = self.parse_expr()?;
        self.scope.truncate(outside);
        Ok(Expr::Let(Box::new((pattern, value, body)), position))
    }

    /// Parses a pattern, and adds its variables to the scope. `first` is the scope index of the
    /// first variable of the outermost pattern, for detecting duplicates.
    fn parse_pattern(&mut self, first: usize) -> Result<Pattern, TextError> {
        match self.peek().0 {
            Word::Symbol("_") => {
                self.next += 1;
                Ok(Pattern::Any)
            }
            Word::Symbol("(") => {
                self.next += 1;
                self.parse_nested(|parser| parser.parse_tuple_pattern(first))
            }
            Word::Symbol("{") => {
                self.next += 1;
                self.parse_nested(|parser| parser.parse_record_pattern(first))
            }
            Word::Name(name) if !RESERVED.contains(&name) => {
                if self.scope.iter().skip(first).any(|other| *other == name) {
                    let message = format!("`{name}` is bound twice in one pattern");
                    return Err(self.position().error(message));
                }
                self.next += 1;
                self.scope.push(name);
                Ok(Pattern::Variable)
            }
            _ => Err(self.expected_error("a pattern")),
        }
    }

    /// Parses the rest of a unit, parenthesised or tuple pattern, after its opening parenthesis.
    fn parse_tuple_pattern(&mut self, first: usize) -> Result<Pattern, TextError> {
        if self.accept(")") {
            return Ok(Pattern::Unit);
        }
        let pattern = self.parse_pattern(first)?;
        if self.accept(")") {
            return Ok(pattern);
        }
        let mut patterns = vec![pattern];
        while !self.accept(")") {
            if !self.accept(",") {
                return Err(self.expected_error("`,` or `)`"));
            }
            patterns.push(self.parse_pattern(first)?);
        }
        Ok(Pattern::Tuple(patterns))
    }

    /// Parses the rest of a record pattern, after its opening brace.
    fn parse_record_pattern(&mut self, first: usize) -> Result<Pattern, TextError> {
        let mut fields = Vec::new();
        loop {
            let field = self.peek_field_name()?;
            // Without `:=`, the name of the field is also the pattern.
            if matches!(self.words.get(self.next + 1), Some((Word::Symbol(":="), _))) {
                self.next += 2;
            }
            fields.push((field.to_owned(), self.parse_pattern(first)?));
            if self.accept("}") {
                return Ok(Pattern::Record(fields));
            }
            if !self.accept(";") {
                return Err(self.expected_error("`;` or `}`"));
            }
        }
    }

    /// Returns the next token, which must be a field name, without consuming it.
    fn peek_field_name(&self) -> Result<&'a str, TextError> {
        match self.peek().0 {
            Word::Name(field) => Ok(field),
            _ => Err(self.expected_error("the name of a field")),
        }
    }

    fn parse_disjunction(&mut self) -> Result<Expr, TextError> {
        let position = self.position();
        let operands = self.parse_operands("or", Self::parse_conjunction)?;
        Ok(single_or_combined(operands, |operands| Expr::Or(operands, position)))
    }

    fn parse_conjunction(&mut self) -> Result<Expr, TextError> {
        let position = self.position();
        let operands = self.parse_operands("&", |parser| parser.parse_operator_chain(0))?;
        Ok(single_or_combined(operands, |operands| Expr::And(operands, position)))
    }

    /// Parses a list of operands separated by the Boolean `operator`, each with `operand`. The last
    /// may be a lambda, an `if` or a `let`.
    fn parse_operands(
        &mut self,
        operator: &str,
        operand: Parse<Self>,
    ) -> Result<Vec<Expr>, TextError> {
        let mut operands = vec![operand(self)?];
        while self.accept(operator) {
            if self.open_ended_parser().is_some() {
                operands.push(self.parse_expr()?);
                break;
            }
            operands.push(operand(self)?);
        }
        Ok(operands)
    }

    /// Parses an expression whose infix operators have the precedence `level` or higher.
    fn parse_operator_chain(&mut self, level: usize) -> Result<Expr, TextError> {
        let Some(operators) = LEVELS.get(level) else { return self.parse_application() };
        let first = self.parse_operator_chain(level + 1)?;
        let mut rest = Vec::new();
        while let Some((_, operator)) = operators.iter().find(|(text, _)| self.is_at(text)) {
            let position = self.position();
            self.next += 1;
            rest.push((*operator, position, self.parse_operator_chain(level + 1)?));
        }
        Ok(if rest.is_empty() { first } else { Expr::Chain(Box::new(first), rest) })
    }

    /// Parses a function application such as `f a b`, a single operand, or a negative integer.
    fn parse_application(&mut self) -> Result<Expr, TextError> {
        let position = self.position();
        let is_number = matches!(self.words.get(self.next + 1), Some((Word::Int(_), _)));
        if is_number && self.is_at("-") {
            return self.parse_negation();
        }
        let function =
            self.parse_argument()?.ok_or_else(|| self.expected_error("an expression"))?;
        let mut arguments = Vec::new();
        while let Some(argument) = self.parse_argument()? {
            arguments.push(argument);
        }
        if arguments.is_empty() {
            return Ok(function);
        }
        Ok(Expr::Apply(Box::new(function), arguments, position))
    }

    /// Parses an atom followed by any field accesses, which is the syntax of a function argument.
    /// Returns `None` if no atom starts here.
    fn parse_argument(&mut self) -> Result<Option<Expr>, TextError> {
        let Some(atom) = self.parse_atom()? else { return Ok(None) };
        let mut path = Vec::new();
        while self.accept(".") {
            path.push((self.peek_field_name()?.to_owned(), self.position()));
            self.next += 1;
        }
        Ok(Some(if path.is_empty() { atom } else { Expr::Access(Box::new(atom), path) }))
    }

    /// Parses a literal, a name or an expression in brackets. Returns `None` if none starts here.
    fn parse_atom(&mut self) -> Result<Option<Expr>, TextError> {
        let (word, position) = self.peek().clone();
        let expr = match word {
            Word::Name(name) if RESERVED.contains(&name) => return Ok(None),
            Word::Loc(name, position) => self.resolve_location(&name, position)?,
            Word::Name(name) => self.resolve_name(name, position)?,
            Word::Int(magnitude) => Expr::Constant(Value::Int(
                i64::try_from(magnitude).map_err(|_| position.error(TOO_LARGE))?,
            )),
            Word::Real(digits) => Expr::Constant(Value::Real(digits.into())),
            Word::Tok(text) => Expr::Constant(Value::Tok(Tok::new(&text))),
            Word::Toks(texts) => {
                Expr::Constant(Value::list(texts.iter().map(|text| Value::Tok(Tok::new(text)))))
            }
            Word::Str(text) => Expr::Constant(Value::Str(text.into())),
            Word::Digest(digest) => Expr::Constant(Value::Digest(digest)),
            Word::Symbol("!") => Expr::Not(position),
            Word::Symbol("~") => return self.parse_negation().map(Some),
            Word::Symbol("(") => return self.parse_parenthesised().map(Some),
            Word::Symbol("[") => {
                return self
                    .parse_elements("]")
                    .map(|elements| Some(Expr::List(elements, position)));
            }
            Word::Symbol("{") => return self.parse_braces().map(Some),
            Word::Symbol(_) | Word::End => return Ok(None),
        };
        self.next += 1;
        Ok(Some(expr))
    }

    /// Resolves `name` to a local variable, a name that the caller provides, or a predefined value,
    /// in that order.
    fn resolve_name(&self, name: &str, position: Position) -> Result<Expr, TextError> {
        if let Some(local) = self.scope.iter().rposition(|bound| *bound == name) {
            return Ok(Expr::Local(local));
        }
        let constant = || (self.names)(&format!("{name} ()"));
        let value = match (self.names)(name).or_else(|| predefined(name)) {
            Some(Value::Function(_)) if let Some(data @ Value::Data(..)) = constant() => data,
            Some(value) => value,
            None => return Err(position.error(format!("unknown name `{name}`"))),
        };
        Ok(Expr::Constant(value))
    }

    /// Resolves the `name` in `LOC(name)` to a location.
    fn resolve_location(&self, name: &str, position: Position) -> Result<Expr, TextError> {
        let names = self.names;
        let loc = names(&format!("LOC({name})")).or_else(|| names(name));
        let loc = loc.filter(|value| matches!(value, Value::Loc(_)));
        let unknown = || position.error(format!("unknown location `{name}`"));
        loc.map(Expr::Constant).ok_or_else(unknown)
    }

    /// Parses a minus sign and its operand. A negated integer literal becomes a constant.
    fn parse_negation(&mut self) -> Result<Expr, TextError> {
        let position = self.position();
        self.next += 1;
        // The sign is read as a part of the literal, so that the least integer can be written.
        if let Word::Int(magnitude) = self.peek().0 {
            self.next += 1;
            return 0_i64
                .checked_sub_unsigned(magnitude)
                .map(|integer| Expr::Constant(Value::Int(integer)))
                .ok_or_else(|| position.error(TOO_LARGE));
        }
        let operand = self
            .parse_nested(Self::parse_argument)?
            .ok_or_else(|| self.expected_error("an integer"))?;
        Ok(Expr::Negate(Box::new(operand), position))
    }

    /// Parses `()`, an operator function such as `(op +)`, an expression in parentheses, or a
    /// tuple.
    fn parse_parenthesised(&mut self) -> Result<Expr, TextError> {
        let position = self.position();
        self.next += 1;
        if self.accept(")") {
            return Ok(Expr::Constant(Value::Unit));
        }
        if let Some(operator) = self.parse_named_operator() {
            return Ok(self.operator_function(operator, position));
        }
        let mut components = vec![self.parse_expr()?];
        while !self.accept(")") {
            if !self.accept(",") {
                return Err(self.expected_error("`,` or `)`"));
            }
            components.push(self.parse_expr()?);
        }
        Ok(single_or_combined(components, |components| Expr::Tuple(components, position)))
    }

    /// Parses the rest of an operator function such as `(op =)`, after its opening parenthesis.
    /// Returns `None` if something else follows.
    fn parse_named_operator(&mut self) -> Option<Operator> {
        let word = |further: usize| match self.words.get(self.next + further) {
            Some((Word::Name(text) | Word::Symbol(text), _)) => Some(*text),
            _ => None,
        };
        if word(0) != Some("op") || word(2) != Some(")") {
            return None;
        }
        let named = word(1)?;
        let mut operators = LEVELS.iter().copied().flatten();
        let operator = operators.find(|(text, _)| *text == named).map(|(_, operator)| *operator)?;
        self.next += 3;
        Some(operator)
    }

    /// Builds the curried function for `operator`. For example, `+` becomes `\a. \b. a + b`.
    fn operator_function(&self, operator: Operator, position: Position) -> Expr {
        let first = self.scope.len();
        let right = (operator, position, Expr::Local(first + 1));
        let body = Expr::Chain(Box::new(Expr::Local(first)), vec![right]);
        let lambda =
            |body| Expr::Lambda(Arc::new(Lambda { pattern: Pattern::Variable, body, position }));
        lambda(lambda(body))
    }

    /// Parses a bag, a map, a set or a record, all of which begin with `{`.
    fn parse_braces(&mut self) -> Result<Expr, TextError> {
        let position = self.position();
        let is = |parser: &Self, further: usize, text: &str| {
            let word = parser.words.get(parser.next + further);
            word.is_some_and(|(word, _)| *word == Word::Symbol(text))
        };
        if is(self, 1, "->") {
            self.next += 2;
            self.expect("}")?;
            return Ok(Expr::Map(Vec::new(), position));
        }
        // A record is recognised by looking ahead for `:=`. The fields before it may be bare names,
        // as in `{a; b := 1}`.
        let mut after_field = 2;
        let is_name =
            |at: usize| matches!(self.words.get(self.next + at), Some((Word::Name(_), _)));
        while is(self, after_field, ";") && is_name(after_field - 1) {
            after_field += 2;
        }
        if is(self, after_field, ":=") && is_name(after_field - 1) {
            return self.parse_record();
        }
        if is(self, 1, "|") {
            self.next += 1;
            let keys = self.parse_elements("|")?;
            self.expect("}")?;
            let bound = |key| (key, Expr::Constant(Value::Unit));
            return Ok(Expr::Map(keys.into_iter().map(bound).collect(), position));
        }
        self.next += 1;
        if self.accept("}") {
            return Ok(Expr::Bag(Vec::new(), position));
        }
        let first = self.parse_expr()?;
        if !self.accept("->") {
            return self
                .parse_remaining_elements(vec![first], "}")
                .map(|elements| Expr::Bag(elements, position));
        }
        let mut entries = vec![(first, self.parse_expr()?)];
        while !self.accept("}") {
            if !self.accept(";") {
                return Err(self.expected_error("`;` or `}`"));
            }
            let key = self.parse_expr()?;
            self.expect("->")?;
            entries.push((key, self.parse_expr()?));
        }
        Ok(Expr::Map(entries, position))
    }

    /// Parses a record such as `{a; b := 1}`, in which `a` abbreviates `a := a`.
    fn parse_record(&mut self) -> Result<Expr, TextError> {
        let position = self.position();
        let mut fields = Vec::new();
        let mut values = Vec::new();
        self.next += 1;
        loop {
            let field = self.peek_field_name()?;
            let place = self.position();
            if fields.contains(&field) {
                return Err(place.error(format!("the field `{field}` is written twice")));
            }
            fields.push(field);
            self.next += 1;
            values.push(if self.accept(":=") {
                self.parse_expr()?
            } else {
                self.resolve_name(field, place)?
            });
            if self.accept("}") {
                return Ok(Expr::Record(Fields::new(fields), values, position));
            }
            if !self.accept(";") {
                return Err(self.expected_error("`;` or `}`"));
            }
        }
    }

    /// Skips the opening bracket, and parses expressions separated by `;` up to the token `close`.
    fn parse_elements(&mut self, close: &str) -> Result<Vec<Expr>, TextError> {
        self.next += 1;
        if self.accept(close) {
            return Ok(Vec::new());
        }
        let first = self.parse_expr()?;
        self.parse_remaining_elements(vec![first], close)
    }

    /// Parses the remaining elements up to `close`, and appends them to `elements`.
    fn parse_remaining_elements(
        &mut self,
        mut elements: Vec<Expr>,
        close: &str,
    ) -> Result<Vec<Expr>, TextError> {
        while !self.accept(close) {
            if !self.accept(";") {
                return Err(self.expected_error(&format!("`;` or `{close}`")));
            }
            elements.push(self.parse_expr()?);
        }
        Ok(elements)
    }
}

const TOO_LARGE: &str = "expected an integer of 64 bits";

/// Returns the only expression in `exprs`, or combines several with `many`.
fn single_or_combined(mut exprs: Vec<Expr>, many: impl FnOnce(Vec<Expr>) -> Expr) -> Expr {
    match exprs.pop() {
        Some(only) if exprs.is_empty() => only,
        last => {
            exprs.extend(last);
            many(exprs)
        }
    }
}
