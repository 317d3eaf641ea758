//! Type-checks `case` expressions (`expressions.md` of the manual).

use evc_base::Span;
use evc_syntax::ast;
use evc_syntax::parts::Part;
use smol_str::SmolStr;

use super::{Infer, Reason};
use crate::exhaust::{self, Pattern, Redundant, TooLarge};
use crate::hir::{DataFunction, Expr, ExprKind, Pat, PatKind};
use crate::names::Entry;
use crate::problems;
use crate::problems::Meant;
use crate::ty::{Con, TyId, View};

impl Infer {
    /// Type-checks a `case` on `value` against the type `expected`. If the errors come from an arm
    /// that lacks its `of`, reports that instead.
    pub(super) fn check_case(
        &mut self,
        span: Span,
        value: &ast::Expr,
        arms: &[(ast::Pattern, ast::Expr)],
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let lost = if self.is_prop_type(expected) { None } else { self.find_arm_without_of(arms) };
        let Some(lost) = lost else {
            return self.check_case_arms(span, value, arms, expected, reason);
        };
        let before = self.diagnostics.len();
        let comparisons = self.comparisons.len();
        let ty = self.fresh_type();
        let found = self.check_case_arms(span, value, arms, ty, &None);
        if self.explain_missing_of(lost, before) {
            self.comparisons.truncate(comparisons);
            return Expr { ty: expected, ..self.error_expr(span) };
        }
        self.coerce_to(found, expected, reason)
    }

    fn is_prop_type(&self, ty: TyId) -> bool {
        matches!(self.hir.types.view(ty), View::Con(Con::Prop, _))
    }

    /// Type-checks the matched `value` and all `arms` of a `case`, and checks their coverage if the
    /// patterns have no errors.
    fn check_case_arms(
        &mut self,
        span: Span,
        value: &ast::Expr,
        arms: &[(ast::Pattern, ast::Expr)],
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let value = self.infer_expr(value);
        let matched = Some((value.span, "the value that is matched".into()));
        let mut sound = !matches!(value.kind, ExprKind::Error);
        let mut same = None;
        let found_before = self.diagnostics.len();
        let mut checked: Vec<(Pat, Expr)> = Vec::new();
        let has_some = self.scope.get("some").is_none()
            && arms.iter().any(|(pat, _)| contains_some_pattern(Part::Pattern(pat)));
        for (at, (pat, body)) in arms.iter().enumerate() {
            // Without `import none`, EventML reads `none` as a variable. That reading is kept
            // wherever it is valid. It is not valid before another arm, which a variable would make
            // unreachable.
            let is_whole = matches!(pat.kind, ast::PatternKind::Var(_));
            self.matches_options = has_some || is_whole && at + 1 < arms.len();
            let mark = self.scope.mark();
            let before = self.diagnostics.len();
            let pat = self.check_arm_pattern(pat, value.ty, &matched);
            sound &= self.diagnostics.len() == before;
            self.drop_repeated_diagnostics(found_before, before);
            let body =
                self.check_expr(body, expected, if reason.is_some() { reason } else { &same });
            self.scope.leave(mark);
            same = same.or(Some((body.span, "the first arm has this type".into())));
            checked.push((pat, body));
        }
        if sound {
            self.check_case_coverage(span, &value, &checked, trailing_inner_case(span, arms));
        }
        Expr { kind: ExprKind::Case(value.into(), checked), ty: expected, span }
    }

    /// Drops the diagnostics from index `new` on that repeat an earlier diagnostic from index
    /// `from` on, so that the same error in several arms is reported once.
    fn drop_repeated_diagnostics(&mut self, from: usize, new: usize) {
        let fresh = self.diagnostics.split_off(new);
        for found in fresh {
            let earlier = self.diagnostics.get(from..).unwrap_or_default();
            let repeated = earlier.iter().any(|other| {
                other.code == found.code
                    && !found.notes.is_empty()
                    && other.notes == found.notes
                    && other.labels == found.labels
            });
            if !repeated {
                self.report(found);
            }
        }
    }

    /// Reports uncovered values and unreachable arms.
    fn check_case_coverage(
        &mut self,
        case: Span,
        value: &Expr,
        arms: &[(Pat, Expr)],
        swallows: Option<Span>,
    ) {
        let patterns = Pattern::from_arms(&arms.iter().map(|(pat, _)| pat).collect::<Vec<_>>());
        match exhaust::find_unmatched_values(&self.hir, &patterns) {
            Ok(None) => {}
            Ok(Some(missing)) => {
                let text = exhaust::format_pattern(&self.hir, &missing);
                let arm =
                    exhaust::format_pattern(&self.hir, &exhaust::generalise_literals(&missing));
                self.report(problems::not_exhaustive(case, value.span, &text, &arm, swallows));
            }
            Err(TooLarge) => return self.report(problems::exhaustiveness_undecided(value.span)),
        }
        let redundant = match exhaust::find_redundant_arms(&self.hir, &patterns) {
            Ok(redundant) => redundant,
            Err(TooLarge) => return self.report(problems::reachability_undecided(value.span)),
        };
        let mut explained = None;
        for Redundant { arm, by } in redundant {
            let (Some((arm, _)), earlier) = (arms.get(arm), by.and_then(|by| arms.get(by))) else {
                continue;
            };
            let variable = earlier.and_then(|(pat, _)| self.shadowed_meaning(pat));
            if variable.is_some() && explained == by {
                continue;
            }
            explained = by;
            let meant = variable.as_ref().map(|(name, meant)| (name.as_str(), *meant));
            let earlier = earlier.map(|(pat, _)| pat.span);
            self.report(problems::redundant_arm(arm.span, earlier, meant));
        }
    }

    /// If `pat` is a variable whose name is also in scope outside the `case`, returns the name and
    /// whether it denotes a constructor or a value there.
    fn shadowed_meaning(&self, pat: &Pat) -> Option<(SmolStr, Meant)> {
        let PatKind::Var(id) = pat.kind else { return None };
        let name = &self.hir[id].name;
        let meant = match self.scope.get(name)? {
            Entry::Data(_, _, DataFunction::Build) => Meant::Constructor,
            _ => Meant::Value,
        };
        Some((name.clone(), meant))
    }
}

/// Returns whether `part` is a pattern that contains the constructor `some`.
fn contains_some_pattern(part: Part<'_>) -> bool {
    let Part::Pattern(pattern) = part else { return false };
    let mut found =
        matches!(&pattern.kind, ast::PatternKind::Constructor(name, _) if name.text == "some");
    part.for_each_child(&mut |child| found |= contains_some_pattern(child));
    found
}

/// If the last of `arms` is an inner `case` without parentheses, returns its span. Such a `case`
/// takes all following arms, even those meant for the outer `case`.
fn trailing_inner_case(span: Span, arms: &[(ast::Pattern, ast::Expr)]) -> Option<Span> {
    let (_, last) = arms.last()?;
    let inner = matches!(last.kind, ast::ExprKind::Case(..));
    (inner && last.span.end == span.end).then_some(last.span)
}
