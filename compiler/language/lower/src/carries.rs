//! Lowers `carry` declarations: finds the part of the state that each names, and turns its
//! migration function into an IR function.

use evc_base::{Diagnostic, Span, codes};
use evc_hir::ty::{Con, View};
use evc_hir::{self as hir, Hir};
use evc_ir::{self as ir, Expr, ExprKind, FunctionId, LocalId, PartName, System, Ty};
use smol_str::SmolStr;

use crate::classes::scope::Scope;
use crate::program::builder::ActionBuilder;
use crate::program::value::{Env, Value};
use crate::{Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Lowers all `carry` declarations, in order.
    pub(crate) fn lower_carries(&mut self) -> Lowered<Vec<ir::Carry>> {
        // The classes are only named, so anything that their evaluation adds to a machine is not
        // needed.
        self.scopes.push(Scope::new(Vec::new(), None));
        let carries = self.hir.carries.iter().map(|carry| self.lower_carry(carry)).collect();
        self.scopes.pop();
        carries
    }

    /// Lowers one `carry` declaration to the names of the new and old parts and the migration
    /// function.
    fn lower_carry(&mut self, carry: &'a hir::Carry) -> Lowered<ir::Carry> {
        let env = &Env::default();
        let part = match self
            .with_temporary_action(|this| this.eval(&carry.part, env, &mut Block::new()))?
        {
            Value::Class(class) => self.part_name(&class),
            _ => return self.fail_unsupported(carry.part.span, "a class as a value at run time"),
        };
        let from = match carry.include {
            Some(include) => self.qualified_name(include, &carry.from),
            None => carry.from.clone(),
        };
        let function =
            carry.by.as_ref().map(|by| self.lower_migration_function(by, &part)).transpose()?;
        Ok(ir::Carry { part, from: from.into(), function })
    }

    /// Adds the migration function `by` of a `carry` to the system, as a function of the location
    /// and the old value.
    fn lower_migration_function(
        &mut self,
        by: &'a hir::Expr,
        part: &PartName,
    ) -> Lowered<FunctionId> {
        let env = &Env::default();
        let span = by.span;
        let arrow = |ty| match self.hir.types.view(ty) {
            View::Con(Con::Arrow, [from, to]) => (*from, *to),
            _ => unreachable!("the function of a `carry` takes a location and a value"),
        };
        let (old, _) = arrow(arrow(by.ty).1);
        let params = [("slf".into(), Ty::Loc), ("old".into(), self.lower_type(old, env))];
        let local = |((_, ty), id): (&(SmolStr, Ty), u32)| {
            Expr::new(ExprKind::Local(LocalId(id)), ty.clone(), span)
        };
        let args: Vec<Expr> = params.iter().zip(0..).map(local).collect();
        let outer = std::mem::replace(&mut self.action, ActionBuilder::for_function(&params));
        let body = self.with_own_location(args.first().cloned(), |this| {
            this.build_closed_expr(span, |this, out| {
                let function = this.eval(by, env, out)?;
                this.apply_to_args(function, args.into_iter().map(Value::Dynamic), span, out)
            })
        });
        let locals = std::mem::replace(&mut self.action, outer).locals;
        let doc = Some(format!("The value of `{}` after an upgrade.", part.short));
        let name = "carry".into();
        Ok(self.add_function(ir::Function {
            name,
            params: 2,
            locals,
            body: body?,
            is_recursive: false,
            tail_calls: Vec::new(),
            doc,
            span,
        }))
    }
}

/// Checks that each `carry` names a part of the finished system, and gives the part a value of the
/// part's type.
pub(crate) fn check_carries(hir: &Hir, system: &mut System) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    let carries = system.carries.clone();
    for (number, (carry, written)) in carries.iter().zip(&hir.carries).enumerate() {
        let name = &carry.part.short;
        let span = written.part.span;
        let root = &system[system.root];
        let var = root.vars.iter().find(|var| var.parts.contains(&carry.part));
        let is_group = root.groups.iter().any(|group| group.parts.contains(&carry.part));
        let mut earlier = carries.iter().zip(&hir.carries).take(number);
        if let Some((_, first)) = earlier.find(|(other, _)| other.part == carry.part) {
            let title = format!("`{name}` is carried twice");
            let twice =
                bad_carry_error(span, title).here("again").label(first.part.span, "first here");
            found.push(
                twice.help("remove one `carry`: a node takes over only from the previous version"),
            );
        } else if var.is_none() && !is_group {
            let title = format!("`{name}` is not a part of the state");
            let help = "name a class that is defined by `State` or `Memory`, and that `main` uses";
            found.push(bad_carry_error(span, title).here("has no memory of its own").help(help));
        } else {
            let ty = var.map(|var| var.ty.clone());
            found.extend(adapt_carry_to_type(system, carry, ty, span).err().map(|error| *error));
        }
    }
    found
}

fn bad_carry_error(span: Span, title: String) -> Diagnostic {
    Diagnostic::error(codes::BAD_CARRY, span, title)
}

/// Adapts the function of `carry` to return `ty`, the type of the carried variable, or returns an
/// error if the `carry` cannot apply. `ty` is `None` for a group.
fn adapt_carry_to_type(
    system: &mut System,
    carry: &ir::Carry,
    ty: Option<Ty>,
    span: Span,
) -> Result<(), Box<Diagnostic>> {
    let name = &carry.part.short;
    let words = |name: &str| name.replace(['(', ')', ' '], "");
    let keeps_name = words(name) == words(&carry.from);
    let again = |title: String| {
        bad_carry_error(span, title)
            .here("a node could not tell whether it has already applied this `carry`")
    };
    let Some(id) = carry.function else {
        let title = format!("`{name}` keeps its name and its type, so it keeps its value");
        let help = "remove the `carry`, or convert another old type with `by`";
        return if keeps_name { Err(again(title).help(help).into()) } else { Ok(()) };
    };
    let function = system.functions.get_mut(id.index()).expect("an id comes from its own table");
    let body = &mut function.body;
    // Some classes store their value in a bag.
    if ty == Some(Ty::Bag(body.ty.clone().into())) {
        *body = Expr::new(ExprKind::Bag(vec![body.clone()]), Ty::Bag(body.ty.clone().into()), span);
    }
    let old = function.locals.get(1).map(|old| &old.ty);
    if ty.as_ref() != Some(&body.ty) || !old.is_some_and(Ty::is_data) {
        let title = format!("the state of `{name}` cannot be converted by a function");
        return Err(bad_carry_error(span, title)
            .here("stores more than a value")
            .help("leave out `by`")
            .into());
    }
    if !keeps_name || old != ty.as_ref() {
        return Ok(());
    }
    let title =
        format!("the function after `by` must take an old type of `{name}`, not the new type");
    let help = format!(
        "if the old version also has `{}`, give the class a new name; if it has another type `T`, \
         write `\\(old : T). …`",
        body.ty
    );
    Err(again(title).help(help).into())
}
