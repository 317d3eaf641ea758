//! Types expressions.

use evc_base::Span;

use super::scope::Scope;
use crate::tree::{self, Kind, Name, Node};
use evc_ir::expr::{Expr, ExprKind, Fold, FoldKind, Primitive, Reason};
use evc_ir::system::LocalId;
use evc_ir::text::context::{Done, Form, Known, fill, learn, type_of_constructor};
use evc_ir::ty::Ty;

type Boxes = Option<(Box<Expr>, Box<Expr>)>;

impl Scope<'_, '_> {
    /// An expression without a type from the context.
    pub fn infer(&mut self, node: &Node) -> Option<Expr> {
        if self.says(node) {
            return self.expr(node, None);
        }
        self.report(node.span, "nothing says what type this has: write `(… : T)`")
    }

    /// Whether the form of an expression makes its type known.
    fn says(&self, node: &Node) -> bool {
        match &node.kind {
            Kind::Let(_, _, body) | Kind::Each(_, _, body) => self.says(body),
            Kind::Case(_, arms) => arms.iter().any(|(_, arm)| self.says(arm)),
            Kind::Fold(fold) => {
                self.says(&fold.start) && (fold.kind != FoldKind::Writing || self.says(&fold.step))
            }
            Kind::Lambda(..) => false,
            Kind::Form(form, parts) => self.form_says(form, &parts.iter().collect::<Vec<_>>()),
            Kind::Applied(name, _) if self.constructs(name) => {
                type_of_constructor(&self.tables.types, &name.text).is_some()
            }
            Kind::Invoke(name, args) => match self.primitive(name) {
                Some((form, _)) => self.form_says(&form, &args.iter().collect::<Vec<_>>()),
                None => true,
            },
            _ => true,
        }
    }

    fn form_says(&self, form: &Form, parts: &[&Node]) -> bool {
        let signature = form.signature(parts.len());
        signature.is_known(&|place| parts.get(place).is_some_and(|part| self.says(part)))
    }

    fn constructs(&self, name: &Name) -> bool {
        self.tables.constructors.contains(&name.text)
    }

    /// The library function with that name, and its arity. Functions of the system with such a name
    /// are quoted.
    fn primitive(&self, name: &Name) -> Option<(Form, usize)> {
        match name.text.as_str() {
            _ if name.quoted => None,
            Form::PAIRS => Some((Form::Pairs, 1)),
            text => Primitive::named(text).map(|op| (Form::Primitive(op), op.arity())),
        }
    }

    /// An expression; if `wanted` is given, it must have this type.
    pub fn expr(&mut self, node: &Node, wanted: Option<&Ty>) -> Option<Expr> {
        let span = node.span;
        let (kind, ty) = match &node.kind {
            Kind::Leaf(kind, ty) => (kind.clone(), ty.clone()),
            Kind::Name(name) => self.name(name)?,
            Kind::Lazy(name) => match self.local(name) {
                Some(id) => self.typed_local(id, ExprKind::Lazy)?,
                None => return self.report(span, format!("there is no local `{}`", name.text)),
            },
            Kind::Param(name) => match self.tables.param(&name.text) {
                Some((id, ty)) => (ExprKind::Param(id), ty.clone()),
                None => {
                    return self.report(span, format!("there is no parameter `{}`", name.text));
                }
            },
            Kind::After(name) => self.var(name).map(|(id, ty)| (ExprKind::After(id), ty))?,
            Kind::Childless(name) => (ExprKind::Childless(self.group(name)?.0), Ty::Bool),
            Kind::Form(form, parts) => {
                return self.form(form, &parts.iter().collect::<Vec<_>>(), wanted, span);
            }
            Kind::Applied(name, part) if self.constructs(name) => {
                self.data(name, part, wanted, span)?
            }
            Kind::Applied(name, part) => {
                let function = Node { kind: Kind::Name(name.clone()), span: name.span, height: 1 };
                return self.form(&Form::Call, &[&function, part], wanted, span);
            }
            Kind::Invoke(name, args) => match self.primitive(name) {
                Some((form, arity)) if arity == args.len() => {
                    let args: Vec<_> = args.iter().collect();
                    return self.form(&form, &args, wanted, span);
                }
                Some((_, arity)) => return self.count("function", name, arity),
                None => self.invoke(name, args)?,
            },
            Kind::Message(name, body, signed) => {
                let (id, ty) = self.message(name)?;
                (ExprKind::Message(id, self.expr(body, Some(ty))?.into(), *signed), Ty::Msg)
            }
            Kind::Field(record, field) => self.field(record, field)?,
            Kind::Typed(inner, ty) => {
                let inner = self.expr(inner, Some(ty))?;
                (inner.kind, inner.ty)
            }
            Kind::Let(..) | Kind::Case(..) | Kind::Each(..) | Kind::Fold(_) | Kind::Lambda(..) => {
                self.binding(node, wanted)?
            }
        };
        self.done(kind, ty, wanted, span)
    }

    fn field(&mut self, record: &Node, field: &Name) -> Option<(ExprKind, Ty)> {
        let record = self.infer(record)?;
        let fields = record.ty.fields().unwrap_or_default();
        let Some(at) = fields.iter().position(|own| *own == field.text) else {
            return self.report(field.span, format!("{} has no field `{}`", record.ty, field.text));
        };
        let Expr { kind, ty, .. } = record.field(at);
        Some((kind, ty))
    }

    /// An expression, if it has the wanted type.
    fn done(&mut self, kind: ExprKind, ty: Ty, wanted: Option<&Ty>, span: Span) -> Option<Expr> {
        match wanted {
            Some(wanted) if *wanted != ty => self.mismatch(wanted, &ty, span),
            _ => Some(Expr::new(kind, ty, span)),
        }
    }

    fn mismatch<T>(&mut self, wanted: &Ty, found: &Ty, span: Span) -> Option<T> {
        self.report(span, format!("expected a value of type {wanted}, found one of type {found}"))
    }

    pub fn count<T>(&mut self, what: &str, name: &Name, wanted: usize) -> Option<T> {
        let arguments = if wanted == 1 { "argument" } else { "arguments" };
        self.report(name.span, format!("the {what} `{}` takes {wanted} {arguments}", name.text))
    }

    fn typed_local(
        &self,
        id: Option<LocalId>,
        form: fn(LocalId) -> ExprKind,
    ) -> Option<(ExprKind, Ty)> {
        let id = id?;
        self.locals.get(id.index()).map(|local| (form(id), local.ty.clone()))
    }

    /// Resolves a name: first as a local, then as a state variable, then as a parameter.
    fn name(&mut self, name: &Name) -> Option<(ExprKind, Ty)> {
        if let Some(id) = self.local(name) {
            return self.typed_local(id, ExprKind::Local);
        }
        if let Some((id, ty)) = self.find_var(name) {
            return Some((ExprKind::When(id), ty));
        }
        match self.tables.param(&name.text).filter(|_| name.number == 0) {
            Some((id, ty)) => Some((ExprKind::Param(id), ty.clone())),
            None => self.report(name.span, format!("nothing has the name `{}` here", name.text)),
        }
    }

    fn data(
        &mut self,
        name: &Name,
        part: &Node,
        wanted: Option<&Ty>,
        span: Span,
    ) -> Option<(ExprKind, Ty)> {
        let own = wanted.and_then(|ty| Some((ty.clone(), self.part(ty, &name.text)?)));
        let only = type_of_constructor(&self.tables.types, &name.text);
        let only = only.map(|(ty, part)| (Ty::Named(ty.clone()), part.clone()));
        let Some((ty, of)) = own.or(only) else {
            return self.report(span, "several types have this constructor: write `(… : T)`");
        };
        Some((ExprKind::Data(name.text.clone(), self.expr(part, Some(&of))?.into()), ty))
    }

    fn invoke(&mut self, name: &Name, args: &[Node]) -> Option<(ExprKind, Ty)> {
        let Some((id, function)) = self.tables.function(&name.text) else {
            return self.report(name.span, format!("there is no function `{}`", name.text));
        };
        if function.params.len() != args.len() {
            return self.count("function", name, function.params.len());
        }
        let args: Vec<_> = args
            .iter()
            .zip(&function.params)
            .map(|(arg, (_, ty))| self.expr(arg, Some(ty)))
            .collect();
        Some((
            ExprKind::Invoke(id, args.into_iter().collect::<Option<_>>()?),
            function.result.clone(),
        ))
    }

    /// An expression whose type depends only on the types of its parts.
    fn form(
        &mut self,
        form: &Form,
        parts: &[&Node],
        wanted: Option<&Ty>,
        span: Span,
    ) -> Option<Expr> {
        let signature = form.signature(parts.len());
        let mut known = Known::new();
        if let Some(wanted) = wanted
            && !learn(&signature.result, wanted, &mut known)
        {
            // The type is wrong. If the form makes it known, the message contains it.
            known = Known::new();
            if !self.form_says(form, parts) {
                return self.mismatch(wanted, &signature.result, span);
            }
        }
        let mut found = vec![None; parts.len()];
        let mut is_whole = true;
        let mut done = Done::default();
        while let Some((place, ty)) = {
            let says = |place: usize| parts.get(place).is_some_and(|part| self.says(part));
            signature.next(&known, &done, &says)
        } {
            let (Some(part), Some(expected)) = (parts.get(place), signature.parts.get(place))
            else {
                break;
            };
            let expr = match &ty {
                Some(ty) => self.expr(part, Some(ty)),
                // This part's type would follow from another part, which has an error.
                None if !is_whole && !self.says(part) => None,
                None => self.infer(part),
            };
            if let Some(expr) = &expr
                && !learn(expected, &expr.ty, &mut known)
            {
                return self.mismatch(expected, &expr.ty, expr.span);
            }
            is_whole &= expr.is_some();
            done.add(place);
            if let Some(slot) = found.get_mut(place) {
                *slot = expr;
            }
        }
        let kind = build(form, found.into_iter().collect::<Option<_>>()?)?;
        let ty = fill(&signature.result, &known)?;
        self.done(kind, ty, wanted, span)
    }

    /// An expression that binds locals.
    fn binding(&mut self, node: &Node, wanted: Option<&Ty>) -> Option<(ExprKind, Ty)> {
        match &node.kind {
            Kind::Let(pat, value, body) => {
                let value = self.infer(value);
                let (pat, body) = self.inside(|own| {
                    let pat = own.bind(pat, value.as_ref().map(|value| &value.ty));
                    (pat, own.expr(body, wanted))
                });
                let value = value?;
                let body = body?;
                let ty = body.ty.clone();
                Some((ExprKind::Let(pat?, value.into(), body.into()), ty))
            }
            Kind::Each(pat, source, body) => {
                let source = self.elements(source);
                let (pat, body) = self.inside(|own| {
                    let element = source.as_ref().and_then(|source| source.ty.element());
                    (own.bind(pat, element), own.expr(body, wanted))
                });
                let source = source?;
                let body = body?;
                let ty = body.ty.clone();
                Some((ExprKind::Each(pat?, source.into(), body.into()), ty))
            }
            Kind::Case(value, arms) => self.case(value, arms, wanted),
            Kind::Fold(fold) => self.fold(fold, wanted),
            Kind::Lambda(pat, body) => {
                let (from, to) = match wanted {
                    Some(Ty::Function(from, to)) => (from, to),
                    Some(ty) => {
                        let problem = format!("expected a value of type {ty}, found a function");
                        return self.report(node.span, problem);
                    }
                    None => return None,
                };
                let (pat, body) =
                    self.inside(|own| (own.bind(pat, Some(from)), own.expr(body, Some(to))));
                Some((ExprKind::Lambda(pat?, body?.into()), wanted?.clone()))
            }
            _ => None,
        }
    }

    /// A list or bag to iterate over.
    pub fn elements(&mut self, source: &Node) -> Option<Expr> {
        let source = self.infer(source)?;
        if source.ty.element().is_some() {
            return Some(source);
        }
        let problem = format!("expected a list or a bag, found a value of type {}", source.ty);
        self.report(source.span, problem)
    }

    fn case(
        &mut self,
        value: &Node,
        arms: &[(tree::Shape, Node)],
        wanted: Option<&Ty>,
    ) -> Option<(ExprKind, Ty)> {
        let value = self.infer(value);
        let first = arms.iter().position(|(_, arm)| self.says(arm)).unwrap_or(0);
        let mut ty = wanted.cloned();
        let mut found = vec![None; arms.len()];
        // The arm that makes the type known is typed before those that do not.
        let order = std::iter::once(first).chain((0..arms.len()).filter(|place| *place != first));
        for place in order {
            let Some((shape, arm)) = arms.get(place) else { continue };
            let (shape, arm) = self.inside(|own| {
                let shape = own.bind_shape(shape, value.as_ref().map(|value| &value.ty));
                let arm =
                    if ty.is_some() || place == first { own.expr(arm, ty.as_ref()) } else { None };
                (shape, arm)
            });
            ty = ty.or_else(|| arm.as_ref().map(|arm| arm.ty.clone()));
            if let Some(slot) = found.get_mut(place) {
                *slot = shape.and_then(|shape| Some((shape, arm?)));
            }
        }
        let arms = found.into_iter().collect::<Option<_>>()?;
        Some((ExprKind::Case(value?.into(), arms), ty?))
    }

    fn fold(&mut self, own: &tree::Fold, wanted: Option<&Ty>) -> Option<(ExprKind, Ty)> {
        let list = self.elements(&own.list);
        let writes = own.kind == FoldKind::Writing;
        let state = match wanted {
            // The result is a pair of the last state and all lists joined.
            Some(Ty::Tuple(parts)) if writes => parts.first(),
            _ if writes => None,
            wanted => wanted,
        };
        let start = match state {
            Some(state) => self.expr(&own.start, Some(state)),
            None => self.infer(&own.start),
        };
        let state_ty = start.as_ref().map(|start| start.ty.clone());
        let (pats, step) = self.inside(|scope| {
            let state = scope.bind(&own.state, state_ty.as_ref());
            let element = list.as_ref().and_then(|list| list.ty.element());
            let element = scope.bind(&own.element, element);
            let tail = scope.bind(&own.tail, list.as_ref().map(|list| &list.ty));
            let step = match (wanted.is_some() || writes, &state_ty) {
                (true, _) => scope.expr(&own.step, wanted),
                (false, Some(ty)) => scope.expr(&own.step, Some(ty)),
                (false, None) => None,
            };
            (state.and_then(|state| Some((state, element?, tail?))), step)
        });
        let (state, element, tail) = pats?;
        let list = list?;
        let start = start?;
        let step = step?;
        let ty = step.ty.clone();
        let fold = Fold { kind: own.kind, list, start, state, element, tail, step };
        Some((ExprKind::Fold(fold.into()), ty))
    }
}

/// Builds the expression of a form from its parts.
fn build(form: &Form, parts: Vec<Expr>) -> Option<ExprKind> {
    let one = |parts: Vec<Expr>| parts.into_iter().next().map(Box::new);
    let two = |parts: Vec<Expr>| -> Boxes {
        let [a, b] = <[Expr; 2]>::try_from(parts).ok()?;
        Some((a.into(), b.into()))
    };
    Some(match form {
        Form::Tuple | Form::Record(_) => ExprKind::Tuple(parts),
        Form::List => ExprKind::List(parts),
        Form::Bag => ExprKind::Bag(parts),
        Form::Inl => ExprKind::Inl(one(parts)?),
        Form::Inr => ExprKind::Inr(one(parts)?),
        Form::If => {
            let [a, b, c] = <[Expr; 3]>::try_from(parts).ok()?;
            ExprKind::If(a.into(), b.into(), c.into())
        }
        Form::And => two(parts).map(|(a, b)| ExprKind::And(a, b))?,
        Form::Or => two(parts).map(|(a, b)| ExprKind::Or(a, b))?,
        Form::Unary(op) => ExprKind::Unary(*op, one(parts)?),
        Form::Binary(op) => two(parts).map(|(a, b)| ExprKind::Binary(*op, a, b))?,
        Form::Primitive(own) => ExprKind::Primitive(*own, parts),
        Form::Pairs => ExprKind::Primitive(Primitive::MapEntries, parts),
        Form::Call => two(parts).map(|(a, b)| ExprKind::Call(a, b))?,
        Form::Raised => ExprKind::Fault(Reason::Raised(one(parts)?)),
        Form::Fault(reason) => ExprKind::Fault(reason.clone()),
    })
}
