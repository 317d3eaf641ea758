//! Suggests names for locals that the specification does not name, or whose names are taken.
//!
//! Such a local is named after the field or parameter that receives its value, after the expression
//! that computes the value, or, as a last resort, after its type.

use std::collections::BTreeMap;

use evc_ir::simplify::ANONYMOUS;
use evc_ir::{
    Binary, Edit, Expr, ExprKind, FunctionId, InPlace, Local, LocalId, Machine, Pat, Primitive,
    Shape, Stmt, StmtKind, System, Ty, Unary, visit,
};

use crate::rust::options;

/// The names that a piece of code suggests for its locals.
pub struct Words<'a> {
    system: &'a System,
    machine: Option<&'a Machine>,
    locals: &'a [Local],
    destinations: BTreeMap<LocalId, String>,
    origins: BTreeMap<LocalId, String>,
    /// For each local, the prefix that distinguishes it from another with the same name, such as
    /// `ring` in `ring_epoch`.
    qualifiers: BTreeMap<LocalId, String>,
}

impl<'a> Words<'a> {
    /// Collects name suggestions from the statements `block`, which may be empty, and from `exprs`.
    pub fn new(
        system: &'a System,
        machine: Option<&'a Machine>,
        locals: &'a [Local],
        block: &[Stmt],
        exprs: &[&Expr],
    ) -> Self {
        let [destinations, origins, qualifiers] = Default::default();
        let mut words = Self { system, machine, locals, destinations, origins, qualifiers };
        visit::each_stmt(block, &mut |stmt| words.visit_stmt(stmt));
        for expr in exprs {
            visit::each_subexpr(expr, &mut |part| words.visit_expr(part));
        }
        words
    }

    /// Returns the possible names for the local `id`, best first.
    pub fn candidate_names(&self, id: LocalId) -> Vec<String> {
        let local = self.locals.get(id.index()).expect("verified IR declares its locals");
        let best = self.name_for_local(id).unwrap_or_else(|| self.name_for_type(&local.ty));
        let origin = if local.name == ANONYMOUS { self.origins.get(&id).cloned() } else { None };
        let qualified = format!("{}_{best}", self.qualifiers.get(&id).map_or("other", |it| it));
        [best].into_iter().chain(origin).chain([qualified]).collect()
    }

    /// Collects the name suggestions from `stmt` itself, without descending into it.
    fn visit_stmt(&mut self, stmt: &Stmt) {
        match &stmt.kind {
            StmtKind::Let(pat, value) => self.suggest_from_definition(pat, value),
            StmtKind::For(pat, list, _) => self.suggest_from_loop(pat, list),
            StmtKind::Case(value, arms) => {
                for (it, _) in arms {
                    self.suggest_from_match_arm(it, value);
                }
            }
            StmtKind::InPlace(InPlace::Run(id, args)) => {
                self.suggest_from_parameters(self.system[*id].function, args)
            }
            StmtKind::InPlace(InPlace::Write { place, edit, operands, .. }) => {
                let whole = self.name_for_expr(place);
                let word = if *edit == Edit::Assign { whole } else { whole.and_then(singular) };
                if let Some(value) = operands.last() {
                    self.record_destination(value, word.clone());
                }
            }
            _ => {}
        }
    }

    /// Collects the name suggestions from `expr` itself, without descending into it.
    fn visit_expr(&mut self, expr: &Expr) {
        match &expr.kind {
            ExprKind::Let(pat, value, _) => self.suggest_from_definition(pat, value),
            ExprKind::Each(pat, list, _) => self.suggest_from_loop(pat, list),
            ExprKind::Fold(fold) => self.suggest_from_loop(&fold.element, &fold.list),
            ExprKind::Case(value, arms) => {
                for (it, _) in arms {
                    self.suggest_from_match_arm(it, value);
                }
            }
            ExprKind::Invoke(id, args) => self.suggest_from_parameters(*id, args),
            ExprKind::Tuple(parts) => {
                let fields = parts.iter().zip(expr.ty.field_names().into_iter().flatten());
                for (part, field) in fields {
                    self.record_destination(part, Some(field.to_string()))
                }
            }
            _ => {}
        }
    }

    /// Suggests naming each local in `args` after the parameter of `function` that receives it.
    fn suggest_from_parameters(&mut self, function: FunctionId, args: &[Expr]) {
        for (arg, param) in args.iter().zip(&self.system[function].locals) {
            self.record_destination(arg, (param.name != ANONYMOUS).then(|| param.name.to_string()));
        }
    }

    /// If `value` is a local, records `word` as the name of the place that receives it. The first
    /// such name wins.
    fn record_destination(&mut self, value: &Expr, word: Option<String>) {
        if let (ExprKind::Local(id), Some(word)) = (&value.without_conversions().kind, word) {
            self.destinations.entry(*id).or_insert(word);
        }
    }

    /// If `pat` is a local, records `word` as the name of the expression that it is bound to.
    fn record_origin(&mut self, pat: &Pat, word: Option<String>) {
        if let (Pat::Local(id), Some(word)) = (pat, word) {
            self.origins.insert(*id, word);
        }
    }

    /// Suggests names for the locals of `let pat = value`, based on `value` and its fields.
    fn suggest_from_definition(&mut self, pat: &Pat, value: &Expr) {
        let word = self.name_for_expr(value);
        let qualifier = match (pat, &word) {
            (Pat::Tuple(_), Some(whole)) => whole,
            _ if value.is_path() => "old",
            _ if matches!(value.kind, ExprKind::Invoke(..)) => "result_of",
            _ if matches!(value.kind, ExprKind::Primitive(Primitive::MapEntries, _)) => "all",
            _ => "new",
        };
        visit::each_bound_local(pat, &mut |id| {
            self.qualifiers.extend([(id, qualifier.to_owned())])
        });
        let Pat::Tuple(pats) = pat else { return self.record_origin(pat, word) };
        self.record_destination(value, self.name_for_pattern(pat));
        for (at, pat) in pats.iter().enumerate() {
            let field = value.ty.field_names().and_then(|all| all.get(at)).map(ToString::to_string);
            let numbered =
                if value.is_path() { word.as_ref().map(|it| format!("{it}_{at}")) } else { None };
            self.record_origin(pat, field.or(numbered));
        }
    }

    /// Suggests the singular of the name of `list` for the element `pat`, and the plural of the
    /// element's name for `list`.
    fn suggest_from_loop(&mut self, pat: &Pat, list: &Expr) {
        self.record_destination(list, self.name_for_pattern(pat).map(plural));
        let element = match pat {
            Pat::Tuple(entry) if let [only, Pat::Wild] = &entry[..] => {
                let is_set =
                    list.ty.element_type().is_some_and(|it| it.parts().contains(&&Ty::Unit));
                if is_set { only } else { pat }
            }
            _ => pat,
        };
        self.record_origin(element, self.name_for_expr(list).and_then(singular));
    }

    /// Suggests names for the locals of a match arm: the name of `value` for an option's content,
    /// and `first` and `rest` for a list.
    fn suggest_from_match_arm(&mut self, shape: &Shape, value: &Expr) {
        match shape {
            Shape::Inl(content) if options::content_type(&value.ty).is_some() => {
                self.record_origin(content, self.name_for_expr(value))
            }
            Shape::Cons(head, tail) => {
                self.record_origin(head, Some("first".to_owned()));
                self.record_origin(tail, Some("rest".to_owned()));
            }
            Shape::Inl(_) | Shape::Inr(_) | Shape::Nil | Shape::Data(..) => {}
        }
    }

    /// Returns the specification's name for the local `id`, or else the best suggestion so far.
    fn name_for_local(&self, id: LocalId) -> Option<String> {
        let name = &self.locals.get(id.index())?.name;
        let found = || self.destinations.get(&id).or_else(|| self.origins.get(&id)).cloned();
        if name == ANONYMOUS { found() } else { Some(name.to_string()) }
    }

    /// Returns a name of more than two characters for the value that `pat` binds. A tuple is named
    /// after its last component, because the others tend to be keys.
    fn name_for_pattern(&self, pat: &Pat) -> Option<String> {
        match pat {
            Pat::Local(id) => self.name_for_local(*id).filter(|name| name.len() > 2),
            Pat::Tuple(parts) => self.name_for_pattern(parts.last()?),
            Pat::Wild => None,
        }
    }

    /// Returns a name that describes the value of `expr`, if there is one. For example, `epoch + 1`
    /// gives `epoch_plus_1`.
    fn name_for_expr(&self, expr: &Expr) -> Option<String> {
        let operand = |it: &Expr| match it.kind {
            ExprKind::Int(number @ 0..) => Some(number.to_string()),
            _ => self.name_for_expr(it).filter(|word| word.len() <= 16),
        };
        Some(match &expr.without_conversions().kind {
            ExprKind::Local(id) => self.name_for_local(*id)?,
            ExprKind::Param(id) => self.system[*id].name.to_string(),
            ExprKind::When(id) | ExprKind::After(id) => self.machine?[*id].name.to_string(),
            ExprKind::Invoke(id, _) => {
                let name = &self.system[*id].name;
                name.trim_end_matches("_of").trim_end_matches("_at").to_owned()
            }
            ExprKind::Call(function, _) => self.name_for_expr(function)?,
            ExprKind::Unary(Unary::Field(at), of) => {
                of.ty.field_names()?.get(*at as usize)?.to_string()
            }
            ExprKind::Unary(Unary::IsLeft, option) => {
                format!("has_{}", self.name_for_expr(option)?)
            }
            ExprKind::Binary(Binary::Add, a, b) => format!("{}_plus_{}", operand(a)?, operand(b)?),
            ExprKind::Binary(Binary::Subtract, a, b) => {
                format!("{}_minus_{}", operand(a)?, operand(b)?)
            }
            ExprKind::Primitive(Primitive::Signer, _) => "signer".to_owned(),
            ExprKind::Primitive(Primitive::MapEntries, args) => self.name_for_expr(args.last()?)?,
            ExprKind::Primitive(Primitive::MapFind, args) => {
                singular(self.name_for_expr(args.last()?)?)?
            }
            _ => return None,
        })
    }

    /// Returns a generic name for a value of `ty`, such as `node` for a location or `numbers` for a
    /// list of integers.
    fn name_for_type(&self, ty: &Ty) -> String {
        let word = match ty {
            _ if *ty == Ty::instruction() => "instruction",
            _ if options::content_type(ty).is_some() => "found",
            Ty::List(element) | Ty::Bag(element) => return plural(self.name_for_type(element)),
            Ty::Map(key, value) if **value == Ty::Unit => return plural(self.name_for_type(key)),
            Ty::Signed(content) => return format!("signed_{}", self.name_for_type(content)),
            Ty::Record(..) => self.system.records.get(ty).map_or("record", |name| name),
            Ty::Named(name) => name,
            Ty::Bool => "condition",
            Ty::Int | Ty::Real => "number",
            Ty::Str => "text",
            Ty::Tok => "token",
            Ty::Loc => "node",
            Ty::Msg => "message",
            Ty::Tuple(_) => "entry",
            Ty::Map(..) => "entries",
            Ty::Function(..) => "function",
            Ty::Digest => "digest",
            Ty::Unit | Ty::Sum(..) => "value",
        };
        word.to_owned()
    }
}

/// Returns the English plural of `word`. A word that already ends in `s` gets the prefix `all_`.
fn plural(word: String) -> String {
    match word.strip_suffix("ry") {
        Some(stem) => format!("{stem}ries"),
        None if word.ends_with('s') => format!("all_{word}"),
        None => format!("{word}s"),
    }
}

/// Returns the English singular of `word`, or `None` if it does not look like a plural.
fn singular(word: String) -> Option<String> {
    let ends = |endings: &[&str]| endings.iter().any(|ending| word.ends_with(ending));
    let ending = if ends(&["nches", "tches", "sses", "xes"]) { "es" } else { "s" };
    let regular = word.strip_suffix(ending).filter(|stem| stem.len() > 2 && !ends(&["ss", "us"]));
    word.strip_suffix("ies").map(|stem| format!("{stem}y")).or(regular.map(str::to_owned))
}
