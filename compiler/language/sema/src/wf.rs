//! Warns about valid code that is probably a bug.
//!
//! These checks run on finished trees without errors. They prefer a missed warning to a false one.
//! An included file is checked when it is analysed on its own, not again in each file that includes
//! it.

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

/// Returns all warnings for an error-free specification, ordered by source location.
pub fn collect_warnings(program: &ast::Program, hir: &Hir) -> Vec<Diagnostic> {
    let mentions = Mentions::collect(program, hir);
    let mut firings = Firings::new(hir);
    let mut found = unused::collect_warnings(program, hir, &mentions);
    found.extend(traffic::collect_warnings(hir, &mentions));
    found.extend(never::collect_warnings(hir, &mut firings));
    found.extend(together::collect_warnings(hir, &mut firings));
    found.extend(emission::collect_warnings(hir));
    found.extend(destinations::collect_warnings(hir));
    found.extend(delays::collect_warnings(hir));
    found.extend(valueless::check_runnable(hir).into_iter().map(Diagnostic::as_warning));
    found.sort_by_key(|finding| finding.primary.span);
    // The three classes of a process share its handlers, so a warning may be found more than once.
    found.dedup();
    found
}

/// Returns the definitions of the specification itself, excluding the library and included files.
fn own_defs(hir: &Hir) -> impl Iterator<Item = (DefId, &Def)> {
    let all = hir.defs.iter().enumerate().map(|(at, def)| (DefId(at as u32), def));
    all.skip(hir.library).filter(|(_, def)| def.include.is_none())
}

/// Returns the executable expressions of the specification itself: the bodies of its definitions,
/// its main class, and the expressions in its `enable` declarations.
fn own_exprs(hir: &Hir) -> impl Iterator<Item = &Expr> {
    let enables = hir.enables.iter().filter(|enable| enable.include.is_none());
    let enables = enables.flat_map(|enable| enable.after.iter().chain([&enable.class]));
    own_defs(hir).map(|(_, def)| &def.body).chain(&hir.main).chain(enables)
}
