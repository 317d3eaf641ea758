//! Decides which code stays as it is written, for [`lower_as_written`](crate::lower_as_written).
//!
//! Usually, lowering inlines the functions of a state and destructures its records, so that the
//! checker and the prover see on which fields each effect depends. Generated Rust needs the
//! opposite: a function for each source function, and a name for each version of a record.

use evc_hir::{self as hir, DefId, ExprKind};
use evc_ir::Ty;

use crate::Lowering;
use crate::program::value::Env;

/// The maximum size of a definition that is short enough to repeat, which is about two lines.
const SHORT_MAX: usize = 60;

/// The maximum size of a definition that is inlined because its call would copy a list or a bag.
/// That is about fifteen lines.
const INLINED_UPDATE_MAX: usize = 400;

/// Returns whether `ty` is or contains a list or bag, other than one of send instructions. It does
/// not look inside data types.
fn has_collection(ty: &Ty) -> bool {
    ty.element_type().is_some() && !ty.is_instructions()
        || ty.parts().into_iter().any(has_collection)
}

/// Returns whether `ty` is `part`, or a tuple with a component of type `part`.
fn has_component(ty: &Ty, part: &Ty) -> bool {
    ty == part || matches!(ty, Ty::Tuple(components) if components.contains(part))
}

/// Flattens the tuples and sums in `ty`, and returns the remaining types.
fn leaf_types(ty: &Ty) -> Vec<&Ty> {
    match ty {
        Ty::Tuple(_) | Ty::Sum(..) => ty.parts().into_iter().flat_map(leaf_types).collect(),
        _ => vec![ty],
    }
}

impl<'a> Lowering<'a> {
    /// Returns whether the code under construction preserves the structure of the source. This
    /// applies to functions and to the root machine's actions, if the system has kept records.
    pub(crate) fn preserves_source(&self) -> bool {
        let is_installed = self.scopes.len() == 1 && (self.action.at_event || self.action.is_offer);
        !self.kept.is_empty() && !self.constants && (self.action.is_function || is_installed)
    }

    /// Returns whether a value of type `ty` is bound to one local, instead of one local for each
    /// component.
    pub(crate) fn is_kept_whole(&self, ty: &Ty) -> bool {
        self.preserves_source()
            && (ty.is_instructions() || self.is_kept_record(ty.state_of_step().unwrap_or(ty)))
    }

    fn is_kept_record(&self, ty: &Ty) -> bool {
        ty.field_names().is_some_and(|fields| self.kept.iter().any(|kept| kept == fields))
    }

    /// Returns whether the definition `id` stays a function (`Some(true)`) or is inlined
    /// (`Some(false)`) in code that preserves the source. Returns `None` if its size decides.
    pub(crate) fn keeps_function(&mut self, id: DefId, env: &Env<'a>) -> Option<bool> {
        if !self.preserves_source() || (id.0 as usize) < self.hir.library {
            return None;
        }
        let (body, params) = self.hir[id].body.strip_lambdas();
        let mut ty = self.lower_type(self.hir[id].body.ty, env);
        let mut is_concerned = self.action.is_function;
        let mut inputs = Vec::new();
        for _ in 0..params {
            let Ty::Function(from, to) = ty else { return None };
            if !from.is_data() {
                return None;
            }
            is_concerned |= self.is_kept_record(&from);
            inputs.push((*from).clone());
            ty = (*to).clone();
        }
        // A loop over the result of an inlined generator needs no collection.
        let is_generator = matches!(ty, Ty::Bag(_)) && !ty.is_instructions();
        if is_generator && self.source_size(id) <= SHORT_MAX {
            return Some(false);
        }
        let state = ty.state_of_step().unwrap_or(&ty);
        let is_procedure = state.is_large_record() && inputs.contains(state);
        // Any other update is only in place if it is inlined.
        if !is_procedure
            && leaf_types(&ty)
                .into_iter()
                .any(|part| self.may_return_updated_input(body, env, &inputs, part))
        {
            let passes_collection =
                inputs.iter().any(|input| has_collection(input) && has_component(&ty, input));
            return (passes_collection && self.source_size(id) <= INLINED_UPDATE_MAX)
                .then_some(false);
        }
        (is_concerned && ty.is_data() && ty != Ty::instruction()).then_some(true)
    }

    /// Returns whether the part of a function's result that has the type `part` may be an updated
    /// copy of a value that the function receives.
    fn may_return_updated_input(
        &mut self,
        body: &hir::Expr,
        env: &Env<'a>,
        inputs: &[Ty],
        part: &Ty,
    ) -> bool {
        if part.is_plain() || part.is_instructions() {
            return false;
        }
        let mut is_edited = false;
        body.for_each_subexpr(&mut |inner| {
            let (_, operands) = inner.head_and_args();
            // A loop builds a new list in any case.
            if matches!(part, Ty::List(_))
                && operands.iter().any(|it| matches!(it.kind, ExprKind::Lambda(..)))
            {
                return;
            }
            let mut has_type = |it: &hir::Expr| self.lower_type(it.ty, env) == *part;
            // A constant, such as the default of a lookup, is not an updated copy of an argument.
            let is_version = |it: &hir::Expr| has_type(it) && !it.free_variables().is_empty();
            is_edited |= operands.into_iter().any(is_version) && has_type(inner);
        });
        is_edited || inputs.iter().flat_map(leaf_types).any(|input| input == part)
    }

    /// Returns the number of subexpressions in the body of the definition `id`.
    fn source_size(&self, id: DefId) -> usize {
        let mut size = 0;
        self.hir[id].body.for_each_subexpr(&mut |_| size += 1);
        size
    }
}
