//! Warns about valid text that is probably a mistake.
//!
//! These checks run on finished trees without errors. They prefer silence to a wrong warning. An
//! included text is checked where it is written, not again in the texts that include it.

mod delays;
mod destinations;
mod emission;
mod firing;
mod mentions;
mod never;
mod together;
mod traffic;
mod unused;

use evc_base::Diagnostic;
use evc_hir::valueless;
use evc_syntax::ast;

use crate::hir::{Def, DefId, Expr, Hir};
use firing::Firings;
use mentions::Mentions;

/// All warnings for a specification without errors, ordered by place.
pub fn check(program: &ast::Program, hir: &Hir) -> Vec<Diagnostic> {
    let mentions = Mentions::read(program, hir);
    let mut firings = Firings::of(hir);
    let mut found = unused::check(program, hir, &mentions);
    found.extend(traffic::check(hir, &mentions));
    found.extend(never::check(hir, &mut firings));
    found.extend(together::check(hir, &mut firings));
    found.extend(emission::check(hir));
    found.extend(destinations::check(hir));
    found.extend(delays::check(hir));
    found.extend(valueless::check(hir).into_iter().map(Diagnostic::as_warning));
    found.sort_by_key(|finding| finding.primary.span);
    // The classes of a process share its handlers.
    found.dedup();
    found
}

/// The definitions of the specification itself.
fn own_defs(hir: &Hir) -> impl Iterator<Item = (DefId, &Def)> {
    let all = hir.defs.iter().enumerate().map(|(at, def)| (DefId(at as u32), def));
    all.skip(hir.library).filter(|(_, def)| def.include.is_none())
}

/// The executable expressions of the specification itself: the bodies of its definitions, its main
/// class, and when its actions may happen.
fn own_exprs(hir: &Hir) -> impl Iterator<Item = &Expr> {
    let enables = hir.enables.iter().filter(|enable| enable.include.is_none());
    let enables = enables.flat_map(|enable| enable.after.iter().chain([&enable.class]));
    own_defs(hir).map(|(_, def)| &def.body).chain(&hir.main).chain(enables)
}
