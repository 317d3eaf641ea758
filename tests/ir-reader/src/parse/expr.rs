//! Parses expressions, from the loosest operator to the tightest.

use evc_base::Span;
use smol_str::SmolStr;

use super::{Parsed, Parser};
use crate::token::Token;
use crate::tree::{Fold, Kind, Node, Pat, Shape, ShapeKind};
use evc_ir::expr::{Binary, ExprKind, FoldKind, Reason, Unary};
use evc_ir::text::context::Form;
use evc_ir::text::names;
use evc_ir::ty::Ty;

/// The keywords that are operands on their own.
const WORDS: [&str; 6] = ["self", "first", "authentic", "true", "false", "hole"];

impl Parser<'_> {
    /// Any expression.
    pub(super) fn expr(&mut self) -> Parsed<Node> {
        self.deeper(|own| {
            let start = own.here();
            let word = own.peek();
            let kind = match word {
                Token::Word("let") => own.let_in()?,
                Token::Word("if") => own.if_then()?,
                Token::Word("case") => own.case_of()?,
                Token::Word("each") => own.each()?,
                Token::Word("fold") => own.fold(FoldKind::Forward)?,
                Token::Word("walk") => own.fold(FoldKind::Writing)?,
                Token::Word("foldback") => own.fold(FoldKind::Backward)?,
                Token::Word("fn") => {
                    own.advance();
                    let pat = own.pat()?;
                    own.expect("=>")?;
                    Kind::Lambda(pat, own.expr()?.into())
                }
                _ => return own.or(),
            };
            own.node(kind, start)
        })
    }

    fn let_in(&mut self) -> Parsed<Kind> {
        self.advance();
        let pat = self.pat()?;
        self.expect("=")?;
        let value = self.expr()?;
        self.expect("in")?;
        Ok(Kind::Let(pat, value.into(), self.expr()?.into()))
    }

    fn if_then(&mut self) -> Parsed<Kind> {
        self.advance();
        let condition = self.expr()?;
        self.expect("then")?;
        let yes = self.expr()?;
        self.expect("else")?;
        Ok(Kind::Form(Form::If, vec![condition, yes, self.expr()?]))
    }

    fn case_of(&mut self) -> Parsed<Kind> {
        self.advance();
        let value = self.or()?;
        let mut arms = Vec::new();
        while self.eat("of") {
            let shape = self.shape()?;
            self.expect("=>")?;
            arms.push((shape, self.or()?));
        }
        if arms.is_empty() {
            return self.expected("`of`");
        }
        Ok(Kind::Case(value.into(), arms))
    }

    fn each(&mut self) -> Parsed<Kind> {
        self.advance();
        let pat = self.pat()?;
        self.expect("in")?;
        let source = self.or()?;
        self.expect("=>")?;
        Ok(Kind::Each(pat, source.into(), self.expr()?.into()))
    }

    fn fold(&mut self, kind: FoldKind) -> Parsed<Kind> {
        self.advance();
        let state = self.pat()?;
        self.expect("=")?;
        let start = self.or()?;
        self.expect("for")?;
        let element = self.pat()?;
        let tail = match kind {
            FoldKind::Backward => {
                self.expect(".")?;
                self.pat()?
            }
            FoldKind::Forward | FoldKind::Writing => Pat::Wild,
        };
        self.expect("in")?;
        let list = self.or()?;
        self.expect("=>")?;
        let step = self.expr()?;
        Ok(Kind::Fold(Fold { kind, state, start, element, tail, list, step }.into()))
    }

    /// A pattern for one alternative of a type.
    pub(super) fn shape(&mut self) -> Parsed<Shape> {
        let start = self.here();
        let kind = if self.eat("inl") {
            ShapeKind::Inl(self.pat()?)
        } else if self.eat("inr") {
            ShapeKind::Inr(self.pat()?)
        } else if self.eat("[") {
            self.expect("]")?;
            ShapeKind::Nil
        } else {
            match self.pat()? {
                Pat::Local(name) if !self.is(".") => ShapeKind::Data(name, self.pat()?),
                head => {
                    self.expect(".")?;
                    ShapeKind::Cons(head, self.pat()?)
                }
            }
        };
        Ok(Shape { kind, span: self.since(start) })
    }

    /// Parses operands with right-associative operators.
    fn right(
        &mut self,
        operand: fn(&mut Self) -> Parsed<Node>,
        operators: &[(&str, Form)],
    ) -> Parsed<Node> {
        let mut operands = vec![(self.here(), operand(self)?)];
        let mut between = Vec::new();
        while let Some((_, form)) = operators.iter().find(|(text, _)| self.is(text)) {
            self.advance();
            between.push(form.clone());
            operands.push((self.here(), operand(self)?));
        }
        let Some((_, mut right)) = operands.pop() else { return self.expected("an expression") };
        while let (Some(form), Some((start, left))) = (between.pop(), operands.pop()) {
            right = self.node(Kind::Form(form, vec![left, right]), start)?;
        }
        Ok(right)
    }

    /// Parses operands with left-associative operators.
    fn left(
        &mut self,
        operand: fn(&mut Self) -> Parsed<Node>,
        operators: &[Binary],
        once: bool,
    ) -> Parsed<Node> {
        let start = self.here();
        let mut left = operand(self)?;
        while let Some(op) = operators.iter().find(|op| self.is(op.symbol())) {
            self.advance();
            let right = operand(self)?;
            left = self.node(Kind::Form(Form::Binary(*op), vec![left, right]), start)?;
            if once {
                break;
            }
        }
        Ok(left)
    }

    /// An expression without a leading keyword, as in the arm of a match.
    fn or(&mut self) -> Parsed<Node> {
        self.right(Self::and, &[("or", Form::Or)])
    }

    fn and(&mut self) -> Parsed<Node> {
        self.right(Self::comparison, &[("&", Form::And)])
    }

    fn comparison(&mut self) -> Parsed<Node> {
        let operators = [
            Binary::Less,
            Binary::Greater,
            Binary::AtMost,
            Binary::AtLeast,
            Binary::Equal,
            Binary::Unequal,
            Binary::Contains,
        ];
        self.left(Self::operand, &operators, true)
    }

    /// An operand of a comparison.
    pub(super) fn operand(&mut self) -> Parsed<Node> {
        let operators = [Binary::Cons, Binary::Append].map(|op| (op.symbol(), Form::Binary(op)));
        self.right(Self::sum, &operators)
    }

    fn sum(&mut self) -> Parsed<Node> {
        self.left(Self::product, &[Binary::Add, Binary::Subtract], false)
    }

    fn product(&mut self) -> Parsed<Node> {
        self.left(Self::application, &[Binary::Multiply, Binary::Divide], false)
    }

    fn application(&mut self) -> Parsed<Node> {
        let start = self.here();
        let is_name = matches!(self.peek(), Token::Word(_) | Token::Quoted(_));
        let mut head = self.prefix()?;
        while self.begins_atom() {
            let argument = self.atom()?;
            let kind = match head.kind {
                Kind::Name(name) if is_name => Kind::Applied(name, argument.into()),
                _ => Kind::Form(Form::Call, vec![head, argument]),
            };
            head = self.node(kind, start)?;
        }
        Ok(head)
    }

    fn begins_atom(&self) -> bool {
        match self.peek() {
            Token::Word(word) => WORDS.contains(&word) || !names::is_reserved(word),
            Token::Quoted(_) | Token::Int(_) | Token::Real(_) | Token::Str(_) | Token::Tok(_) => {
                true
            }
            Token::Symbol(text) => matches!(text, "(" | "[" | "{"),
            Token::Header(_) | Token::Unclosed | Token::End => false,
        }
    }

    /// A prefix operator with its argument, or an atom.
    fn prefix(&mut self) -> Parsed<Node> {
        let start = self.here();
        let (Token::Word(word) | Token::Symbol(word)) = self.peek() else { return self.atom() };
        let form = match word {
            "inl" => Form::Inl,
            "inr" => Form::Inr,
            "isl" => Form::Unary(Unary::IsLeft),
            "null" => Form::Unary(Unary::IsEmpty),
            "bag-elements" => Form::Unary(Unary::ToList),
            "!" => Form::Unary(Unary::Not),
            "~" => Form::Unary(Unary::Negate),
            "fault" => Form::Raised,
            "message" | "signed" => {
                self.advance();
                let name = self.unique("the name of a message")?;
                let body = self.atom()?;
                return self.node(Kind::Message(name, body.into(), word == "signed"), start);
            }
            "after" | "lazy" | "childless" | "parameter" | "valueless" | "wrong" => {
                self.advance();
                let name = self.name("a name")?;
                let kind = match word {
                    "after" => Kind::After(name),
                    "lazy" => Kind::Lazy(name),
                    "childless" => Kind::Childless(name),
                    "parameter" => Kind::Param(name),
                    "valueless" => Kind::Form(Form::Fault(Reason::NoValue(name.text)), Vec::new()),
                    _ => Kind::Form(Form::Fault(Reason::WrongConstructor(name.text)), Vec::new()),
                };
                return self.node(kind, start);
            }
            _ => return self.atom(),
        };
        self.advance();
        let part = self.atom()?;
        self.node(Kind::Form(form, vec![part]), start)
    }

    /// An atom: an expression that needs no parentheses.
    pub(super) fn atom(&mut self) -> Parsed<Node> {
        let start = self.here();
        let mut atom = self.whole_atom()?;
        // The dot of a cons has blanks around it.
        while self.is(".") && self.since(start).end == self.here().start {
            self.advance();
            let field = self.name("a field")?;
            atom = self.node(Kind::Field(atom.into(), field), start)?;
        }
        Ok(atom)
    }

    /// The fields of a record, after its opening brace.
    fn record(&mut self, start: Span) -> Parsed<Node> {
        let field = |own: &mut Self| {
            let name = own.name("a field")?;
            own.expect(":=")?;
            Ok((name.text, own.expr()?))
        };
        let fields = self.bracket("}", |own| own.several(";", field))?;
        let (names, values): (Vec<_>, Vec<_>) = fields.into_iter().unzip();
        self.node(Kind::Form(Form::Record(names.into()), values), start)
    }

    /// An atom that is no field of another.
    fn whole_atom(&mut self) -> Parsed<Node> {
        let start = self.here();
        let leaf = match self.peek() {
            Token::Int(digits) => {
                let value = digits.strip_prefix('~').map(|digits| format!("-{digits}"));
                let Ok(value) = value.as_deref().unwrap_or(digits).parse() else {
                    return self.report(start, "a number that has no room in 64 bits");
                };
                (ExprKind::Int(value), Ty::Int)
            }
            Token::Real(digits) => (ExprKind::Real(digits.into()), Ty::Real),
            Token::Str(text) => (ExprKind::Str(self.unescaped(text)?), Ty::Str),
            Token::Tok(text) => (ExprKind::Tok(self.unescaped(text)?), Ty::Tok),
            Token::Word("self") => (ExprKind::SelfLoc, Ty::Loc),
            Token::Word("first") => (ExprKind::First, Ty::Bool),
            Token::Word("authentic") => (ExprKind::Authentic, Ty::Bool),
            Token::Word("true") => (ExprKind::Bool(true), Ty::Bool),
            Token::Word("false") => (ExprKind::Bool(false), Ty::Bool),
            Token::Word("hole") => {
                self.advance();
                return self.node(Kind::Form(Form::Fault(Reason::Hole), Vec::new()), start);
            }
            Token::Symbol("(") => {
                self.advance();
                return self.parentheses(start);
            }
            Token::Symbol(open @ ("[" | "{")) => {
                self.advance();
                let second = self.tokens.get(self.at + 1).and_then(|next| next.token);
                if open == "{" && second == Some(Token::Symbol(":=")) {
                    return self.record(start);
                }
                let (form, close) = if open == "[" { (Form::List, "]") } else { (Form::Bag, "}") };
                let parts = self.separated(";", close)?;
                return self.node(Kind::Form(form, parts), start);
            }
            _ => return self.named(start),
        };
        self.advance();
        self.node(Kind::Leaf(leaf.0, leaf.1), start)
    }

    fn unescaped(&mut self, text: &str) -> Parsed<SmolStr> {
        match crate::token::unescaped(text) {
            Some(text) => Ok(text),
            None => self.report(self.here(), "an escape that is none"),
        }
    }

    /// Expressions up to a closing bracket, after the opening one.
    pub(super) fn separated(&mut self, separator: &str, close: &str) -> Parsed<Vec<Node>> {
        self.bracket(close, |own| {
            if own.is(close) { Ok(Vec::new()) } else { own.several(separator, Self::expr) }
        })
    }

    /// The contents of parentheses, after the opening one.
    fn parentheses(&mut self, start: Span) -> Parsed<Node> {
        let kind = self.bracket(")", |own| {
            if own.is(")") {
                return Ok(Ok(Kind::Leaf(ExprKind::Unit, Ty::Unit)));
            }
            let first = own.expr()?;
            if own.eat(":") {
                return Ok(Ok(Kind::Typed(first.into(), own.ty()?)));
            }
            if own.eat("/~") {
                return Ok(Ok(Kind::Form(Form::Unary(Unary::ToBag), vec![first])));
            }
            if !own.eat(",") {
                return Ok(Err(first));
            }
            let mut parts = vec![first];
            parts.extend(own.several(",", Self::expr)?);
            Ok(Ok(Kind::Form(Form::Tuple, parts)))
        })?;
        match kind {
            Ok(kind) => self.node(kind, start),
            Err(inner) => Ok(inner),
        }
    }

    /// A name, or a function with its arguments if a parenthesis follows directly.
    fn named(&mut self, start: Span) -> Parsed<Node> {
        let name = self.name("an expression")?;
        let next = self.tokens.get(self.at);
        if self.is("(") && next.is_some_and(|next| next.start == name.span.end) {
            self.advance();
            let args = self.separated(",", ")")?;
            return self.node(Kind::Invoke(name, args), start);
        }
        self.node(Kind::Name(name), start)
    }
}
