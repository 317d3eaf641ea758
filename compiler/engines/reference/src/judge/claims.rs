//! The claims of a specification: their names, their kinds and their texts.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_hir::semantics::referenced_name;
use evc_hir::ty::{Con, View};
use evc_hir::{
    Connective, DefId, Expr, ExprKind, Guarantee, Property, PropertyId, PropertyKind, Quantifier,
    Refinement,
};
use evc_runtime::Header;

use super::{Claim, NoClaim};
use crate::Reference;

impl Reference {
    /// The properties and guarantees of the specification, in order.
    pub fn claims(&self) -> Vec<Claim> {
        let hir = &self.program.hir;
        let properties = self.properties().filter(|claim| !self.is_condition(*claim));
        let guarantees = (0..hir.guarantees.len() as u32).map(Claim::Guarantee);
        let refinements = (0..hir.refinements.len() as u32).map(Claim::Refinement);
        properties.chain(guarantees).chain(refinements).collect()
    }

    /// Returns the conditions of the specification. As a claim, a condition says that no run
    /// reaches it, so a run that violates the claim has reached the condition.
    pub fn conditions(&self) -> Vec<Claim> {
        self.properties().filter(|claim| self.is_condition(*claim)).collect()
    }

    fn properties(&self) -> impl Iterator<Item = Claim> + use<> {
        (0..self.program.hir.properties.len() as u32).map(|at| Claim::Property(PropertyId(at)))
    }

    /// Returns the names of the propositions that the specification defines but no `guarantee`
    /// mentions.
    pub fn unclaimed(&self) -> Vec<String> {
        let hir = &self.program.hir;
        let is_claimed = |id: DefId| {
            let is_it =
                |expr: &Expr| matches!(expr.kind, ExprKind::Global(global, _) if global == id);
            hir.guarantees.iter().flat_map(Guarantee::exprs).any(is_it)
        };
        let defs = (0..).map(DefId).zip(&hir.defs).skip(hir.library);
        let defs = defs.filter(|(id, def)| {
            let is_proposition = matches!(hir.types.view(def.scheme.ty), View::Con(Con::Prop, _));
            is_proposition && def.include.is_none() && !is_claimed(*id)
        });
        defs.map(|(_, def)| def.name.to_string()).collect()
    }

    /// Returns the property or proposition called `name`.
    ///
    /// # Errors
    /// If there is none, or the name denotes something else.
    pub fn claim(&self, name: &str) -> Result<Claim, NoClaim> {
        let claims = self.claims();
        if let Some(claim) = claims.iter().find(|claim| self.name(**claim) == name) {
            return Ok(*claim);
        }
        let hir = &self.program.hir;
        let defs = (0..).map(DefId).zip(&hir.defs).skip(hir.library);
        let defs: Vec<_> = defs.filter(|(_, def)| def.include.is_none()).collect();
        let is_claim = |ty| matches!(hir.types.view(ty), View::Con(Con::Prop | Con::Bool, _));
        match defs.iter().rev().find(|(_, def)| def.name == name) {
            Some((id, def)) if is_claim(def.scheme.ty) => Ok(Claim::Definition(*id)),
            Some((_, def)) => {
                let ty = hir.types.show(def.scheme.ty);
                Err(NoClaim::NoProposition { name: name.to_owned(), ty })
            }
            None => {
                let defined = defs.iter().filter(|(_, def)| is_claim(def.scheme.ty));
                let known = defined.map(|(_, def)| def.name.to_string());
                let known = known.chain(claims.iter().map(|claim| self.name(*claim))).collect();
                Err(NoClaim::Unknown { name: name.to_owned(), known })
            }
        }
    }

    /// The name of a claim. In an included specification, it is prefixed with the name of that
    /// specification.
    pub fn name(&self, claim: Claim) -> String {
        let hir = &self.program.hir;
        let (include, name) = match claim {
            Claim::Property(id) => (hir[id].include, &hir[id].name),
            Claim::Definition(id) => (hir[id].include, &hir[id].name),
            Claim::Refinement(at) => return self.refinement(at).name.to_string(),
            Claim::Guarantee(_) => match self.proposition(claim).map(|expr| &expr.kind) {
                Some(ExprKind::Global(id, _)) => (hir[*id].include, &hir[*id].name),
                Some(ExprKind::Param(id)) => (None, &hir[*id].name),
                Some(ExprKind::Constant(id, _)) => (None, &hir[*id].name),
                _ => return "proposition".to_owned(),
            },
        };
        include.map_or_else(|| name.to_string(), |id| format!("{}_{name}", hir[id].name))
    }

    /// Returns the source span at which `claim` is stated.
    pub fn span(&self, claim: Claim) -> Span {
        let hir = &self.program.hir;
        match claim {
            Claim::Property(id) => hir[id].span,
            Claim::Definition(id) => hir[id].span,
            Claim::Refinement(at) => self.refinement(at).span,
            Claim::Guarantee(_) => self.proposition(claim).expect("a guarantee has one").span,
        }
    }

    /// The proposition of a guarantee or a definition.
    pub fn proposition(&self, claim: Claim) -> Option<&Expr> {
        let hir = &self.program.hir;
        match claim {
            Claim::Guarantee(at) => Some(&hir.guarantees.get(at as usize)?.proposition),
            Claim::Definition(id) => Some(&hir[id].body),
            Claim::Property(_) | Claim::Refinement(_) => None,
        }
    }

    /// Returns the assumptions that restrict `claim`, which are the ones declared above the
    /// property or guarantee.
    ///
    /// # Panics
    /// If the claim comes from another specification.
    pub fn assumptions(&self, claim: Claim) -> &[Expr] {
        let hir = &self.program.hir;
        match claim {
            Claim::Property(id) => &hir[id].assumptions,
            Claim::Guarantee(at) => {
                &hir.guarantees.get(at as usize).expect("a claim of this specification").assumptions
            }
            Claim::Definition(_) | Claim::Refinement(_) => &[],
        }
    }

    /// The names of the assumptions of a claim.
    pub fn assumed(&self, claim: Claim) -> Vec<&str> {
        self.assumptions(claim)
            .iter()
            .map(|expr| referenced_name(&self.program.hir, expr))
            .collect()
    }

    /// Returns whether `claim` is a convergence property, which says what holds from some time on.
    pub fn is_convergence(&self, claim: Claim) -> bool {
        let Claim::Property(id) = claim else { return false };
        self.program.hir[id].kind.is_convergence()
    }

    /// Returns whether `claim` is a condition, that is, a situation that a run may reach.
    pub fn is_condition(&self, claim: Claim) -> bool {
        let Claim::Property(id) = claim else { return false };
        self.program.hir[id].kind == PropertyKind::Condition
    }

    /// Returns whether `claim` reads the current states of the nodes that run its classes. Global
    /// invariants and convergence properties `on all` do so.
    pub fn is_global(&self, claim: Claim) -> bool {
        let Claim::Property(id) = claim else { return false };
        self.program.hir[id].kind.is_global()
    }

    /// Returns the header of each message `m` for which the head of `claim` binds `m'undelivered`.
    pub fn undelivered_headers(&self, claim: Claim) -> BTreeSet<Header> {
        let Claim::Property(id) = claim else { return BTreeSet::new() };
        self.undelivered_headers_of(&self.program.hir[id])
    }

    /// Returns the header of each message `m` for which the head of `property` binds
    /// `m'undelivered`.
    pub(super) fn undelivered_headers_of(&self, property: &Property) -> BTreeSet<Header> {
        let messages = property.binders().filter_map(|binder| binder.undelivered);
        messages.map(|message| self.header(message).clone()).collect()
    }

    /// Whether a claim is an invariant about the values of several nodes at one moment.
    pub fn is_global_invariant(&self, claim: Claim) -> bool {
        let Claim::Property(id) = claim else { return false };
        self.program.hir[id].kind.is_global_invariant()
    }

    /// Returns whether `claim` is a convergence property or a global invariant that relates the
    /// values at two locations.
    pub fn relates_two(&self, claim: Claim) -> bool {
        let Claim::Property(id) = claim else { return false };
        self.program.hir[id].second.is_some()
    }

    /// The keyword that declares the claim.
    pub fn kind(&self, claim: Claim) -> &'static str {
        match claim {
            Claim::Property(id) => self.program.hir[id].kind.keyword(),
            Claim::Guarantee(_) => "guarantee",
            Claim::Definition(_) => "let",
            Claim::Refinement(_) => "refines",
        }
    }

    /// The word before the name of the claim in a report. It is the [keyword](Self::kind), except
    /// that `let` would read as a command.
    pub fn kind_in_words(&self, claim: Claim) -> &'static str {
        if matches!(claim, Claim::Definition(_)) { "proposition" } else { self.kind(claim) }
    }

    /// The statement of a claim as evml text on one line; for a property, only its body.
    pub fn statement(&self, claim: Claim) -> String {
        self.proposition_or_text(claim).map_or_else(|text| text, |expr| self.one_line_text(expr))
    }

    /// The conclusion of a claim as evml text on one line: the part after `forall` and `=>`.
    pub fn conclusion(&self, claim: Claim) -> String {
        self.proposition_or_text(claim)
            .map_or_else(|text| text, |expr| self.one_line_text(conclusion(expr)))
    }

    /// Returns the proposition that `claim` states. A property or a refinement has none, so `Err`
    /// holds the text of its body or of its steps.
    fn proposition_or_text(&self, claim: Claim) -> Result<&Expr, String> {
        let hir = &self.program.hir;
        match claim {
            Claim::Property(id) => Err(self.formatted_or_source(&hir[id].text.body, &hir[id].body)),
            Claim::Definition(id) => Ok(&hir[id].body),
            Claim::Refinement(at) => {
                let Refinement { spec, steps, .. } = self.refinement(at);
                let steps = steps.iter().map(|step| {
                    format!("{} from {}", spec[step.action].name, self.one_line_text(&step.class))
                });
                Err(steps.collect::<Vec<_>>().join(" and "))
            }
            Claim::Guarantee(_) => match self.proposition(claim) {
                Some(Expr { kind: ExprKind::Global(id, _), .. }) => Ok(&hir[*id].body),
                Some(expr) => Ok(expr),
                None => Err(String::new()),
            },
        }
    }

    /// Returns the source text of `expr` on one line.
    pub(super) fn one_line_text(&self, expr: &Expr) -> String {
        self.program.sources.quote(expr.span).split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// Returns `formatted`, or the source text of `expr` if the expression is written inside Rust
    /// code.
    pub(super) fn formatted_or_source(&self, formatted: &str, expr: &Expr) -> String {
        if self.program.sources.uses_host_syntax(expr.span) {
            self.one_line_text(expr)
        } else {
            formatted.into()
        }
    }

    pub(super) fn refinement(&self, at: u32) -> &Refinement {
        let refinements = &self.program.hir.refinements;
        refinements.get(at as usize).expect("a claim of this specification")
    }
}

/// Strips the leading `forall`s and premises from `expr`. For example, `forall x. p => q` gives
/// `q`.
pub(super) fn conclusion(mut expr: &Expr) -> &Expr {
    while let ExprKind::Quantified(Quantifier::Forall, _, body)
    | ExprKind::Logic(Connective::Implies, _, body) = &expr.kind
    {
        expr = body;
    }
    expr
}
