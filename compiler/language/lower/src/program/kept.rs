//! The code that stays as it is written, for [`lower_as_written`](crate::lower_as_written).
//!
//! Usually, lowering inlines the functions of a state and takes its records apart, so that the
//! checker and the prover see on which fields each effect depends. Generated Rust needs the
//! opposite: a function for each function of the text, and a name for each version of a record.

use evc_hir::{self as hir, DefId, ExprKind};
use evc_ir::Ty;

use crate::Lowering;
use crate::program::value::Env;

/// The maximum size of a definition that has about two lines, and so may be repeated.
const SHORT_MAX: usize = 60;

/// The maximum size of a definition that is inlined because its call would copy a list or a bag.
/// That is about fifteen lines.
const INLINED_UPDATE_MAX: usize = 400;

/// Whether a type is a list or a bag, or shows one among its parts. Data types show none.
fn has_collection(ty: &Ty) -> bool {
    ty.element().is_some() && !ty.is_instructions() || ty.parts().into_iter().any(has_collection)
}

/// Whether a type is `part`, or a tuple with that component.
fn has_component(ty: &Ty, part: &Ty) -> bool {
    ty == part || matches!(ty, Ty::Tuple(components) if components.contains(part))
}

/// The parts of a type that are neither tuples nor sums.
fn leaves(ty: &Ty) -> Vec<&Ty> {
    match ty {
        Ty::Tuple(_) | Ty::Sum(..) => ty.parts().into_iter().flat_map(leaves).collect(),
        _ => vec![ty],
    }
}

impl<'a> Lowering<'a> {
    /// Whether the code under construction is a function or an action of the installed machine, in
    /// a system with kept records.
    pub(crate) fn keeps_text(&self) -> bool {
        let is_installed = self.scopes.len() == 1 && (self.action.at_event || self.action.is_offer);
        !self.kept.is_empty() && !self.constants && (self.action.is_function || is_installed)
    }

    /// Whether a value of a type gets one local, instead of one for each part.
    pub(crate) fn is_kept_whole(&self, ty: &Ty) -> bool {
        self.keeps_text()
            && (ty.is_instructions() || self.is_kept(ty.state_of_step().unwrap_or(ty)))
    }

    fn is_kept(&self, ty: &Ty) -> bool {
        ty.fields().is_some_and(|fields| self.kept.iter().any(|kept| kept == fields))
    }

    /// Whether a definition of the text stays a function; `None` if its size decides.
    pub(crate) fn keeps_function(&mut self, id: DefId, env: &Env<'a>) -> Option<bool> {
        if !self.keeps_text() || (id.0 as usize) < self.hir.library {
            return None;
        }
        let (body, params) = self.hir[id].body.under_lambdas();
        let mut ty = self.ty(self.hir[id].body.ty, env);
        let mut is_concerned = self.action.is_function;
        let mut inputs = Vec::new();
        for _ in 0..params {
            let Ty::Function(from, to) = ty else { return None };
            if !from.is_data() {
                return None;
            }
            is_concerned |= self.is_kept(&from);
            inputs.push((*from).clone());
            ty = (*to).clone();
        }
        // A loop over the result of an inlined generator needs no collection.
        let is_generator = matches!(ty, Ty::Bag(_)) && !ty.is_instructions();
        if is_generator && self.size_of(id) <= SHORT_MAX {
            return Some(false);
        }
        let state = ty.state_of_step().unwrap_or(&ty);
        let is_procedure = state.is_large_record() && inputs.contains(state);
        // Any other update is only in place if it is inlined.
        if !is_procedure
            && leaves(&ty).into_iter().any(|part| self.updates(body, env, &inputs, part))
        {
            let passes_collection =
                inputs.iter().any(|input| has_collection(input) && has_component(&ty, input));
            return (passes_collection && self.size_of(id) <= INLINED_UPDATE_MAX).then_some(false);
        }
        (is_concerned && ty.is_data() && ty != Ty::instruction()).then_some(true)
    }

    /// Whether a part of a function's result may be a later version of a value that it gets.
    fn updates(&mut self, body: &hir::Expr, env: &Env<'a>, inputs: &[Ty], part: &Ty) -> bool {
        if part.is_plain() || part.is_instructions() {
            return false;
        }
        let mut is_edited = false;
        body.each(&mut |inner| {
            let (_, operands) = inner.spine();
            // A loop builds a new list in any case.
            if matches!(part, Ty::List(_))
                && operands.iter().any(|it| matches!(it.kind, ExprKind::Lambda(..)))
            {
                return;
            }
            let mut has_type = |it: &hir::Expr| self.ty(it.ty, env) == *part;
            // A constant, such as the default of a lookup, is no version of an argument.
            let is_version = |it: &hir::Expr| has_type(it) && !it.free_variables().is_empty();
            is_edited |= operands.into_iter().any(is_version) && has_type(inner);
        });
        is_edited || inputs.iter().flat_map(leaves).any(|input| input == part)
    }

    /// Returns the number of expressions in the text of a definition.
    fn size_of(&self, id: DefId) -> usize {
        let mut size = 0;
        self.hir[id].body.each(&mut |_| size += 1);
        size
    }
}
