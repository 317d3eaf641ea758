//! Observes the values of other classes besides the main class.
//!
//! The observed classes are evaluated together with the main class, at the same events and with the
//! same state variables. The machine sends their values to itself as additional messages, and the
//! caller that steps the machine removes these messages. The machine exists at every location and
//! never halts, because classes also have values where there is no process, and after the main
//! class has halted.

use std::collections::BTreeSet;
use std::rc::Rc;

use evc_base::Diagnostic;
use evc_hir::{self as hir, Hir, Selection};
use evc_ir::{self as ir, Expr, ExprKind, Stmt, StmtKind, System, Ty};
use smol_str::{SmolStr, format_smolstr};

use crate::actions::SharedBags;
use crate::classes::halting::Time;
use crate::classes::scope::{Scope, Slot};
use crate::classes::{Form, Node, NodeId};
use crate::conditions::is_bool_literal;
use crate::program::builder::ActionBuilder;
use crate::program::value::{Bound, Env, Value};
use crate::{Block, Extras, Lowered, Lowering, Passes, lower_with_extras};

/// The first token of observations' headers. It contains a space, so no specification can use it.
pub const HEADER: &str = "evc observed";

/// A class to be observed.
#[derive(Clone, Copy, Debug)]
pub struct Observation<'a> {
    /// An expression of a class type without free variables.
    pub class: &'a hir::Expr,
    /// Whether to observe a `State` before the event instead of after it. If this is set and the
    /// class is not a `State`, nothing is observed.
    pub before: bool,
    /// The parts of its values to be observed. `()` replaces the other parts.
    pub selection: &'a Selection,
}

/// Lowers a specification so that its machine also sends observations. The n-th observation is the
/// n-th message after the declared ones. It is sent once for each value that the class has at the
/// event, with this value as its body.
///
/// # Errors
/// As [`crate::lower`]; also if the values of a class contain functions.
pub fn lower_observed(
    hir: &Hir,
    file: &str,
    observed: &[Observation<'_>],
) -> Result<System, Vec<Diagnostic>> {
    lower_with_extras(hir, file, &Passes::USUAL, Extras { observed, ..Extras::default() })
        .map(|(system, _)| system)
}

/// An expression that becomes a function of the system, such as a part of a claim.
#[derive(Clone, Debug)]
pub struct Function {
    /// Its free variables, which are not generic.
    pub params: Vec<hir::LocalId>,
    /// The expression, which must not mention events.
    pub body: hir::Expr,
    /// The free variable that holds the location of the process, if the expression may sign values.
    pub own: Option<hir::LocalId>,
}

/// Like [`lower_observed`], but for proofs. Also lowers `functions` and returns their ids.
/// Different definitions share no functions, and share only the classes that have memory.
///
/// # Errors
/// As [`lower_observed`].
pub fn lower_with_functions(
    hir: &Hir,
    file: &str,
    observed: &[Observation<'_>],
    functions: &[Function],
) -> Result<(System, Vec<ir::FunctionId>), Vec<Diagnostic>> {
    lower_with_extras(hir, file, &Passes::FOR_PROOFS, Extras { observed, functions, kept: &[] })
}

/// The options with which the pure functions of a system were lowered.
#[derive(Clone, Copy, Debug)]
pub struct Method<'a> {
    /// The passes.
    pub passes: Passes,
    /// The records whose functions are kept, as for [`crate::lower_as_written`].
    pub kept: &'a [Vec<SmolStr>],
}

impl Method<'_> {
    /// The method of [`lower_with_functions`].
    pub const FOR_PROOFS: Self = Self { passes: Passes::FOR_PROOFS, kept: &[] };
}

/// Like [`lower_with_functions`] without observations, but with the options of the given `Method`.
/// The functions then have the same loops as those of a system that was lowered with these options.
///
/// # Errors
/// As [`crate::lower`].
pub fn lower_functions(
    hir: &Hir,
    file: &str,
    functions: &[Function],
    Method { passes, kept }: Method<'_>,
) -> Result<(System, Vec<ir::FunctionId>), Vec<Diagnostic>> {
    let passes = Passes { merge: false, ..passes };
    lower_with_extras(hir, file, &passes, Extras { observed: &[], functions, kept })
}

impl<'a> Lowering<'a> {
    /// Adds the functions `all` to the system, and returns their ids.
    pub(crate) fn lower_extra_functions(
        &mut self,
        all: &'a [Function],
    ) -> Lowered<Vec<ir::FunctionId>> {
        self.scopes.push(Scope::new(Vec::new(), None));
        let numbered = all.iter().zip(1..);
        let ids = numbered.map(|(it, number)| self.lower_extra_function(it, number)).collect();
        self.scopes.pop();
        ids
    }

    /// Adds one extra function to the system, under the name `claim<number>`.
    fn lower_extra_function(
        &mut self,
        Function { params, body, own }: &'a Function,
        number: usize,
    ) -> Lowered<ir::FunctionId> {
        let span = body.span;
        let mut env = Env::default();
        let mut typed = Vec::new();
        let mut signer = None;
        for (id, local) in params.iter().zip(0..) {
            let ty = self.lower_type(self.hir[*id].scheme.ty, &env);
            let value = Expr::new(ExprKind::Local(ir::LocalId(local)), ty.clone(), span);
            if *own == Some(*id) {
                signer = Some(value.clone());
            }
            env.bind(*id, Bound::Value(Value::Dynamic(value)));
            typed.push((self.hir[*id].name.clone(), ty));
        }
        let outer = std::mem::replace(&mut self.action, ActionBuilder::for_function(&typed));
        let body = self.with_own_location(signer, |this| {
            this.build_closed_expr(span, |this, out| this.eval(body, &env, out))
        });
        let locals = std::mem::replace(&mut self.action, outer).locals;
        let params = params.len();
        Ok(self.add_function(ir::Function {
            // Number the names here: a proof has thousands of functions, so searching for a free
            // name would take seconds.
            name: format_smolstr!("claim{number}"),
            params,
            locals,
            body: body?,
            is_recursive: false,
            tail_calls: Vec::new(),
            doc: None,
            span,
        }))
    }

    /// Whether classes are observed in the machine under construction.
    pub(crate) fn is_observing(&self) -> bool {
        self.scopes.len() == 1 && !self.observed.is_empty()
    }

    /// Returns a node that combines the class `main` with the observed classes, or `main` if this
    /// machine observes nothing.
    pub(crate) fn add_observed_classes(&mut self, main: NodeId) -> Lowered<NodeId> {
        if !self.is_observing() {
            return Ok(main);
        }
        let mut classes = Vec::new();
        for observation in self.observed {
            classes.push(self.lower_class(observation.class, &Default::default())?);
        }
        let Node { ty, span, .. } = &*self.scope().get(main);
        let ty = ty.clone();
        let span = *span;
        let can_halt =
            !is_bool_literal(&self.halting_condition(main, Time::After, &BTreeSet::new()), false);
        let ended = can_halt && !self.hir.enables.is_empty();
        let ended = ended.then(|| self.scope().add_slot(Slot::flag("ended", span)));
        Ok(self.scope().add_node(Node {
            form: Form::Observed(main, classes.into(), ended),
            ty,
            span,
        }))
    }

    /// Emits code that sends the values of the observed classes at the event.
    pub(crate) fn emit_observations(
        &mut self,
        root: NodeId,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<()> {
        let node = self.scope().get(root);
        let Form::Observed(_, classes, _) = &node.form else { return Ok(()) };
        let classes: Rc<[NodeId]> = classes.clone();
        let declared = self.hir.messages.len();
        for (at, (id, observation)) in classes.iter().zip(self.observed).enumerate() {
            let mut bag = self.emit_class(*id, shared, out)?;
            if observation.before {
                self.evaluate_bag_for_faults(bag, out)?;
                let node = self.scope().get(*id);
                let Form::State(var, _) = &node.form else { continue };
                bag = self.read_state(*var, ExprKind::When);
            }
            let message = ir::MessageId((declared + at) as u32);
            self.emit_for_each(bag, out, &mut |this, value, out| {
                let span = this.main_span;
                let body = this.project_selection(value, observation.selection, out)?;
                let to = Expr::new(ExprKind::SelfLoc, Ty::Loc, span);
                let kind = StmtKind::Send { delay: None, to, message, body, signed: false };
                out.push(Stmt { kind, span });
                Ok(())
            })?;
        }
        Ok(())
    }

    /// Returns the parts of `value` that `selection` selects, with `()` in place of all other
    /// parts.
    fn project_selection(
        &mut self,
        value: Value<'a>,
        selection: &Selection,
        out: &mut Block,
    ) -> Lowered<Expr> {
        let span = self.main_span;
        match selection {
            Selection::Whole => self.reify_value(value, span),
            Selection::Nothing => {
                self.evaluate_for_faults(value, out);
                Ok(Expr::new(ExprKind::Unit, Ty::Unit, span))
            }
            Selection::Fields(selections) => {
                let record = self.reify_value(value, span)?;
                let ty = selected_ty(&self.types.reveal_abstract(&record.ty), selection);
                let fields =
                    self.record_fields(Value::Dynamic(record), out).into_iter().zip(selections);
                let fields =
                    fields.map(|(value, selection)| self.project_selection(value, selection, out));
                Ok(Expr::new(ExprKind::Tuple(fields.collect::<Lowered<_>>()?), ty, span))
            }
        }
    }

    /// Returns the declarations of the messages that carry the observations.
    pub(crate) fn observation_messages(&mut self) -> Lowered<Vec<ir::Message>> {
        let mut messages = Vec::new();
        for (at, observation) in self.observed.iter().enumerate() {
            let hir::Expr { ty, span, .. } = observation.class;
            let ty = self.element_ty(*ty, &Default::default());
            if !ty.is_data() {
                return self.fail_unsupported(*span, "the observation of functions");
            }
            let number: SmolStr = format_smolstr!("{at}");
            messages.push(ir::Message {
                name: format_smolstr!("observed{at}"),
                direction: ir::Direction::Internal,
                header: ir::Header::Literal(vec![HEADER.into(), number]),
                ty: selected_ty(&ty, observation.selection),
                is_input: false,
                has_range: false,
                is_deadline: false,
                naturals: None,
                doc: None,
                span: *span,
            });
        }
        Ok(messages)
    }
}

/// Returns `ty` with `Unit` in place of the parts that `selection` omits.
fn selected_ty(ty: &Ty, selection: &Selection) -> Ty {
    match (selection, ty) {
        (Selection::Whole, _) => ty.clone(),
        (Selection::Nothing, _) => Ty::Unit,
        (Selection::Fields(selections), Ty::Record(fields, types)) => {
            let types =
                types.iter().zip(selections).map(|(ty, selection)| selected_ty(ty, selection));
            Ty::Record(fields.clone(), types.collect())
        }
        (Selection::Fields(_), _) => panic!("only records have fields"),
    }
}
