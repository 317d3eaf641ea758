//! Compiles `case`: turns nested patterns into matches of depth one.
//!
//! The arms of a `case` are the rows of a matrix of patterns, and the matched values are its
//! columns. The first refutable pattern of the first row selects the column to be tested. The rows
//! are partitioned by the possible results, and each part is a smaller matrix. This is the
//! algorithm of Maranget, "Compiling Pattern Matching to Good Decision Trees" (ML Workshop, 2008),
//! with the simplest choice of column.
//!
//! The first matching arm is selected, and only this arm is evaluated. An arm that several paths
//! lead to is duplicated on each of them.

use evc_base::Span;
use evc_hir::{self as hir, PatKind};
use evc_ir::{self as ir, Expr, ExprKind, Pat, Shape, Ty, TypeKind};
use smol_str::SmolStr;

use crate::program::eval::Finish;
use crate::program::value::{Bound, Env, Value, tuple_or_single};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

/// An arm that may still be selected.
#[derive(Clone, Debug)]
struct Row<'a> {
    /// A pattern for each column; `None` if it matches everything.
    pats: Vec<Option<&'a hir::Pat>>,
    /// The environment, with the variables bound so far.
    env: Env<'a>,
    arm: &'a hir::Expr,
}

/// A decision tree.
#[derive(Debug)]
pub(crate) struct Tree<'a> {
    /// The definitions before the decision.
    pub first: Block,
    pub decision: Decision<'a>,
}

/// The next decision on the path to an arm.
#[derive(Debug)]
pub(crate) enum Decision<'a> {
    /// The selected arm, with its environment.
    Arm(&'a hir::Expr, Env<'a>),
    /// A conditional between two trees.
    If(Expr, Box<Tree<'a>>, Box<Tree<'a>>),
    /// A match with a tree for each shape of a value.
    Case(Expr, Vec<(Shape, Tree<'a>)>),
}

/// The shapes that a value may have.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Form {
    Left,
    Right,
    Empty,
    Full,
    Constructor(SmolStr),
}

/// The matrix: the matched values, and the remaining arms.
#[derive(Clone, Debug)]
struct Matrix<'a> {
    columns: Vec<Value<'a>>,
    rows: Vec<Row<'a>>,
    span: Span,
}

impl<'a> Lowering<'a> {
    /// Compiles the `arms` of a `case` on `value` to a decision tree.
    pub(crate) fn compile_match(
        &mut self,
        value: Value<'a>,
        arms: &'a [(hir::Pat, hir::Expr)],
        env: &Env<'a>,
        span: Span,
    ) -> Lowered<Tree<'a>> {
        let rows =
            arms.iter().map(|(pat, arm)| Row { pats: vec![Some(pat)], env: env.clone(), arm });
        self.compile_matrix(Matrix { columns: vec![value], rows: rows.collect(), span })
    }

    /// Compiles the pattern matrix `matrix` to a decision tree, and charges its size to the budget.
    fn compile_matrix(&mut self, matrix: Matrix<'a>) -> Lowered<Tree<'a>> {
        let span = matrix.span;
        self.enter_nested(span)?;
        self.charge_parts((matrix.rows.len() * matrix.columns.len()) as u32, span)?;
        let mut first = Block::new();
        let decision = self.next_decision(matrix, &mut first);
        self.leave_nested();
        Ok(Tree { first, decision: decision? })
    }

    /// Simplifies `matrix` until the first row matches or a run-time test is needed, and returns
    /// that decision. Definitions that precede it are appended to `first`.
    fn next_decision(
        &mut self,
        mut matrix: Matrix<'a>,
        first: &mut Block,
    ) -> Lowered<Decision<'a>> {
        loop {
            self.bind_first_row(&mut matrix, first);
            let Some(row) = matrix.rows.first() else {
                return Err(self.report_unsupported(matrix.span, "a `case` that may match nothing"));
            };
            let test = row.pats.iter().position(Option::is_some);
            let pat = test.and_then(|column| row.pats.get(column).copied().flatten());
            let (Some(column), Some(pat)) = (test, pat) else {
                return Ok(Decision::Arm(row.arm, row.env.clone()));
            };
            let Some(value) = matrix.columns.get(column).cloned() else {
                return Err(self.report_unsupported(pat.span, "this pattern"));
            };
            if let PatKind::Tuple(pats) = &pat.kind {
                self.expand_tuple_column(&mut matrix, column, pats, value, first)?;
                continue;
            }
            if let PatKind::Record(_) = &pat.kind {
                self.expand_record_column(&mut matrix, column, value, first);
                continue;
            }
            let shaped = self.tested_form(&pat.kind).is_some();
            let value = match known_constructor(value) {
                Ok((form, parts)) if shaped => {
                    let rows = self.specialise_rows(&matrix, column, &form, parts.len(), first);
                    let columns = splice_at(&matrix.columns, column, parts);
                    matrix = Matrix { columns, rows, span: matrix.span };
                    continue;
                }
                Ok(_) => return Err(self.report_unsupported(pat.span, "this pattern")),
                Err(value) => value,
            };
            let Value::Dynamic(value) = value else {
                return self.fail_unsupported(matrix.span, "a class as a value at run time");
            };
            if shaped {
                return self.branch_on_constructor(&matrix, column, value, first);
            }
            let test = match literal_of_pattern(&pat.kind) {
                Some(ExprKind::Bool(_)) => {
                    return self.branch_on_literal(&matrix, column, value, &PatKind::Bool(true));
                }
                Some(literal) => {
                    let literal = Expr::new(literal, value.ty.clone(), pat.span);
                    let same = ExprKind::Binary(ir::Binary::Equal, value.into(), literal.into());
                    Expr::new(same, Ty::Bool, pat.span)
                }
                None => return Err(self.report_unsupported(pat.span, "this pattern")),
            };
            return self.branch_on_literal(&matrix, column, test, &pat.kind);
        }
    }

    /// Returns the constructor that `pat` tests for, if it matches a sum, a list or a data type.
    fn tested_form(&self, pat: &PatKind) -> Option<Form> {
        Some(match pat {
            PatKind::Inl(_) => Form::Left,
            PatKind::Inr(_) => Form::Right,
            PatKind::Nil => Form::Empty,
            PatKind::Cons(..) => Form::Full,
            PatKind::Constructor(ty, index, _) => {
                let hir::TypeDefKind::Data(constructors) = &self.hir[*ty].kind else { return None };
                Form::Constructor(constructors.get(*index as usize)?.name.clone())
            }
            _ => return None,
        })
    }

    /// Returns the constructors of `ty`, each with the types of its arguments.
    fn forms_of_type(&self, ty: &Ty) -> Vec<(Form, Vec<Ty>)> {
        match ty {
            Ty::Sum(left, right) => {
                vec![(Form::Left, vec![(**left).clone()]), (Form::Right, vec![(**right).clone()])]
            }
            Ty::List(element) => {
                vec![(Form::Empty, Vec::new()), (Form::Full, vec![(**element).clone(), ty.clone()])]
            }
            Ty::Named(name) => {
                let def = self.types.defs.iter().find(|def| def.name == *name);
                match def.map(|def| &def.kind) {
                    Some(TypeKind::Data(constructors)) => constructors
                        .iter()
                        .map(|(name, ty)| (Form::Constructor(name.clone()), vec![ty.clone()]))
                        .collect(),
                    _ => Vec::new(),
                }
            }
            _ => Vec::new(),
        }
    }

    /// Binds the variables in the patterns of the first row, so that the remaining patterns are
    /// refutable.
    fn bind_first_row(&mut self, matrix: &mut Matrix<'a>, first: &mut Block) {
        let Some(row) = matrix.rows.first_mut() else { return };
        for (pat, value) in row.pats.iter_mut().zip(&matrix.columns) {
            self.bind_trivial_pattern(pat, value, &mut row.env, first);
        }
    }

    /// If `pat` is a variable, `_` or `()`, binds it to `value` and replaces it by `None`.
    fn bind_trivial_pattern(
        &mut self,
        pat: &mut Option<&'a hir::Pat>,
        value: &Value<'a>,
        env: &mut Env<'a>,
        first: &mut Block,
    ) {
        match pat.map(|pat| &pat.kind) {
            Some(PatKind::Wild | PatKind::Unit) => *pat = None,
            Some(PatKind::Var(id)) => {
                let value = self.bind_once(self.variable_name(*id), value.clone(), first);
                env.bind(*id, Bound::Value(value));
                *pat = None;
            }
            _ => {}
        }
    }

    /// Replaces `column` of `matrix`, which holds a tuple, by one column for each component.
    fn expand_tuple_column(
        &mut self,
        matrix: &mut Matrix<'a>,
        column: usize,
        pats: &'a [hir::Pat],
        value: Value<'a>,
        first: &mut Block,
    ) -> Lowered<()> {
        let parts = match value {
            Value::Tuple(parts) => parts,
            Value::Dynamic(expr) => self.destructure(expr, pats, first),
            _ => return Err(self.report_unsupported(matrix.span, "this match on a value")),
        };
        for row in &mut matrix.rows {
            let Some(pat) = row.pats.get(column).copied() else { continue };
            let spread = self.split_tuple_pattern(pat, &parts, &mut row.env, first);
            row.pats = splice_at(&row.pats, column, spread);
        }
        matrix.columns = splice_at(&matrix.columns, column, parts);
        Ok(())
    }

    /// Replaces `column` of `matrix`, which holds a record, by one column for each field.
    fn expand_record_column(
        &mut self,
        matrix: &mut Matrix<'a>,
        column: usize,
        value: Value<'a>,
        first: &mut Block,
    ) {
        let parts = self.record_fields(value.clone(), first);
        for row in &mut matrix.rows {
            let mut pat = *row.pats.get(column).expect("each row has a pattern for each column");
            self.bind_trivial_pattern(&mut pat, &value, &mut row.env, first);
            let mut spread = vec![None; parts.len()];
            if let Some(hir::Pat { kind: PatKind::Record(fields), ty, .. }) = pat {
                for (field, inner) in fields {
                    *self.hir.field_value_mut(*ty, field, &mut spread) = Some(inner);
                }
            }
            row.pats = splice_at(&row.pats, column, spread);
        }
        matrix.columns = splice_at(&matrix.columns, column, parts);
    }

    /// Splits `pat`, the pattern for a tuple, into one pattern for each of the components `parts`.
    fn split_tuple_pattern(
        &mut self,
        mut pat: Option<&'a hir::Pat>,
        parts: &[Value<'a>],
        env: &mut Env<'a>,
        first: &mut Block,
    ) -> Vec<Option<&'a hir::Pat>> {
        let whole = tuple_or_single(parts.to_vec());
        self.bind_trivial_pattern(&mut pat, &whole, env, first);
        match pat.map(|pat| &pat.kind) {
            Some(PatKind::Tuple(pats)) if parts.len() > 1 => {
                let (last, init) = match pats.split_last() {
                    Some((last, init)) => (Some(last), init),
                    None => (None, &pats[..]),
                };
                // The last pattern matches all remaining components.
                let rest = parts.get(init.len()..).unwrap_or_default();
                let rest = self.split_tuple_pattern(last, rest, env, first);
                init.iter().map(Some).chain(rest).collect()
            }
            _ => vec![pat; parts.len()],
        }
    }

    /// Splits `matrix` on the run-time `test` of whether `column` equals `literal`, and compiles
    /// both halves.
    fn branch_on_literal(
        &mut self,
        matrix: &Matrix<'a>,
        column: usize,
        test: Expr,
        literal: &PatKind,
    ) -> Lowered<Decision<'a>> {
        let mut yes = Vec::new();
        let mut no = Vec::new();
        for row in &matrix.rows {
            let kind = row.pats.get(column).copied().flatten().map(|pat| &pat.kind);
            let mut matched = row.clone();
            if let Some(pat) = matched.pats.get_mut(column) {
                *pat = None;
            }
            match kind {
                Some(kind) if kind == literal => yes.push(matched),
                Some(PatKind::Bool(_)) => no.push(matched),
                Some(PatKind::Int(_) | PatKind::Str(_) | PatKind::Tok(_)) => no.push(row.clone()),
                _ => {
                    yes.push(row.clone());
                    no.push(row.clone());
                }
            }
        }
        self.charge_expr(&test)?;
        let smaller = |rows| Matrix { columns: matrix.columns.clone(), rows, span: matrix.span };
        let yes = self.compile_matrix(smaller(yes))?;
        let no = self.compile_matrix(smaller(no))?;
        Ok(Decision::If(test, yes.into(), no.into()))
    }

    /// Splits `matrix` on the constructor of `value`, the value in `column`, and compiles one
    /// subtree for each constructor.
    fn branch_on_constructor(
        &mut self,
        matrix: &Matrix<'a>,
        column: usize,
        value: Expr,
        first: &mut Block,
    ) -> Lowered<Decision<'a>> {
        let mut arms = Vec::new();
        for (form, types) in self.forms_of_type(&self.types.reveal_abstract(&value.ty)) {
            let rows = self.specialise_rows(matrix, column, &form, types.len(), first);
            let mut pats = Vec::new();
            let mut parts = Vec::new();
            for (index, ty) in types.into_iter().enumerate() {
                let (pat, part) =
                    self.bind_constructor_argument(ty, &rows, column + index, value.span);
                pats.push(pat);
                parts.push(part);
            }
            let columns = splice_at(&matrix.columns, column, parts);
            let tree = self.compile_matrix(Matrix { columns, rows, span: matrix.span })?;
            let mut pats = pats.into_iter();
            let mut next = || pats.next().unwrap_or(Pat::Wild);
            let shape = match form {
                Form::Left => Shape::Inl(next()),
                Form::Right => Shape::Inr(next()),
                Form::Empty => Shape::Nil,
                Form::Full => Shape::Cons(next(), next()),
                Form::Constructor(name) => Shape::Data(name, next()),
            };
            arms.push((shape, tree));
        }
        if arms.is_empty() {
            return Err(self.report_unsupported(matrix.span, "this match on a value"));
        }
        Ok(Decision::Case(value, arms))
    }

    /// Returns the rows that can match if `column` has the constructor `form`. In each row, that
    /// column is replaced by `count` patterns for the constructor's arguments.
    fn specialise_rows(
        &mut self,
        matrix: &Matrix<'a>,
        column: usize,
        form: &Form,
        count: usize,
        first: &mut Block,
    ) -> Vec<Row<'a>> {
        let mut rows = Vec::new();
        for row in &matrix.rows {
            let mut row = row.clone();
            let Some(value) = matrix.columns.get(column) else { continue };
            let Some(pat) = row.pats.get_mut(column) else { continue };
            self.bind_trivial_pattern(pat, value, &mut row.env, first);
            let inner = match pat {
                Some(pat) if self.tested_form(&pat.kind).as_ref() == Some(form) => {
                    match &pat.kind {
                        PatKind::Inl(part)
                        | PatKind::Inr(part)
                        | PatKind::Constructor(_, _, part) => Some(vec![Some(&**part)]),
                        PatKind::Cons(head, tail) => Some(vec![Some(&**head), Some(&**tail)]),
                        _ => Some(Vec::new()),
                    }
                }
                Some(_) => None,
                None => Some(vec![None; count]),
            };
            if let Some(inner) = inner {
                row.pats = splice_at(&row.pats, column, inner);
                rows.push(row);
            }
        }
        rows
    }

    /// Creates the pattern and the value for one argument of a constructor. If a row destructures
    /// the argument as a tuple, each component gets its own local.
    fn bind_constructor_argument(
        &mut self,
        ty: Ty,
        rows: &[Row<'a>],
        column: usize,
        span: Span,
    ) -> (Pat, Value<'a>) {
        let mut kinds = rows.iter().filter_map(|row| row.pats.get(column).copied().flatten());
        let taken_apart = kinds.any(|pat| matches!(pat.kind, PatKind::Tuple(_)));
        let mut local = |ty: Ty| {
            let id = self.action.add_local(ANONYMOUS, ty.clone());
            (Pat::Local(id), Value::Dynamic(Expr::new(ExprKind::Local(id), ty, span)))
        };
        match self.types.reveal_abstract(&ty) {
            Ty::Tuple(types) if taken_apart => {
                let (pats, values) = types.iter().cloned().map(local).unzip();
                (Pat::Tuple(pats), Value::Tuple(values))
            }
            _ => local(ty),
        }
    }

    /// Converts the decision tree `tree` to a value, calling `then` to evaluate each arm.
    /// Statements that must run before it are appended to `out`.
    pub(crate) fn eval_decision_tree(
        &mut self,
        tree: Tree<'a>,
        span: Span,
        out: &mut Block,
        then: Finish<'_, 'a>,
    ) -> Lowered<Value<'a>> {
        if self.constants {
            let chosen = self.build_closed_expr(span, |this, out| {
                this.eval_decision_tree(tree, span, out, then)
            });
            return chosen.map(Value::Dynamic);
        }
        out.extend(tree.first);
        let branch = |this: &mut Self, tree: Tree<'a>| {
            this.build_closed_expr(span, |this, out| this.eval_decision_tree(tree, span, out, then))
        };
        let expr = match tree.decision {
            Decision::Arm(arm, env) => return then(self, arm, &env, out),
            Decision::If(test, yes, no) => {
                let yes = branch(self, *yes)?;
                let no = branch(self, *no)?;
                let ty = yes.ty.clone();
                Expr::new(ExprKind::If(test.into(), yes.into(), no.into()), ty, span)
            }
            Decision::Case(value, trees) => {
                let mut arms = Vec::new();
                for (shape, tree) in trees {
                    arms.push((shape, branch(self, tree)?));
                }
                match arms.first().map(|(_, arm)| arm.ty.clone()) {
                    Some(ty) if !arms.iter().all(|arm| rebuilds_scrutinee(&value.ty, arm)) => {
                        Expr::new(ExprKind::Case(value.into(), arms), ty, span)
                    }
                    _ => value,
                }
            }
        };
        Ok(Value::Dynamic(expr))
    }
}

/// Returns the constructor and arguments of `value` if they are known at compile time, and
/// otherwise returns `value` in `Err`.
fn known_constructor<'a>(value: Value<'a>) -> Result<(Form, Vec<Value<'a>>), Value<'a>> {
    match value {
        Value::Dynamic(Expr { kind: ExprKind::Inl(part), .. }) => {
            Ok((Form::Left, vec![Value::Dynamic(*part)]))
        }
        Value::Dynamic(Expr { kind: ExprKind::Inr(part), .. }) => {
            Ok((Form::Right, vec![Value::Dynamic(*part)]))
        }
        Value::Dynamic(Expr { kind: ExprKind::Data(name, part), .. }) => {
            Ok((Form::Constructor(name), vec![Value::Dynamic(*part)]))
        }
        Value::List(mut elements) if !elements.is_empty() => {
            let first = elements.remove(0);
            Ok((Form::Full, vec![first, Value::List(elements)]))
        }
        Value::List(_) => Ok((Form::Empty, Vec::new())),
        value => Err(value),
    }
}

/// Returns whether an arm only rebuilds the value that it matches, as in `inl x => inl x`.
fn rebuilds_scrutinee(ty: &Ty, (shape, arm): &(Shape, Expr)) -> bool {
    let is = |pat: &Pat, part: &Expr| match (pat, &part.kind) {
        (Pat::Local(id), ExprKind::Local(same)) => id == same,
        _ => false,
    };
    arm.ty == *ty
        && match (shape, &arm.kind) {
            (Shape::Inl(pat), ExprKind::Inl(part)) | (Shape::Inr(pat), ExprKind::Inr(part)) => {
                is(pat, part)
            }
            (Shape::Data(name, pat), ExprKind::Data(same, part)) => name == same && is(pat, part),
            (Shape::Nil, ExprKind::List(elements)) => elements.is_empty(),
            (Shape::Cons(head, tail), ExprKind::Binary(ir::Binary::Cons, a, b)) => {
                is(head, a) && is(tail, b)
            }
            _ => false,
        }
}

/// Returns a copy of `items` in which the item at index `at` is replaced by the items `by`.
fn splice_at<T: Clone>(items: &[T], at: usize, by: Vec<T>) -> Vec<T> {
    let (before, rest) = items.split_at(at.min(items.len()));
    before.iter().cloned().chain(by).chain(rest.iter().skip(1).cloned()).collect()
}

/// Returns the value that `pat` matches, if it is a literal pattern.
fn literal_of_pattern(pat: &PatKind) -> Option<ExprKind> {
    match pat {
        PatKind::Int(value) => Some(ExprKind::Int(*value)),
        PatKind::Bool(value) => Some(ExprKind::Bool(*value)),
        PatKind::Str(text) => Some(ExprKind::Str(text.clone())),
        PatKind::Tok(text) => Some(ExprKind::Tok(text.clone())),
        _ => None,
    }
}
