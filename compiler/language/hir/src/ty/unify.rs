//! Unification, generalisation and instantiation.

use std::collections::{BTreeMap, BTreeSet};

use super::{Clash, GenericId, Moment, Node, Scheme, TyId, Types, View};

/// The maximum size of the type of a binding, in constructors and variables. Types can be
/// exponentially larger than the source text, so every traversal needs a limit.
const SIZE_MAX: usize = 10_000;

/// The maximum height of a type. It is limited because types are traversed recursively.
const DEPTH_MAX: usize = 1_000;

/// The maximum number of nodes that one unification may visit. It exceeds the size of two types of
/// the maximum size.
const STEPS_MAX: usize = 10 * SIZE_MAX;

impl Types {
    /// Overwrites the node `id`, and records the old node so that a failed unification can restore
    /// it.
    fn set_with_undo(&mut self, id: TyId, node: Node) {
        let old = self.replace_node(id, node);
        self.trail.push((id, old));
    }

    /// Unifies two types by solving variables.
    ///
    /// # Errors
    /// A [`Clash`] if there is no solution. In that case no variable is solved.
    pub fn unify(&mut self, a: TyId, b: TyId) -> Result<(), Clash> {
        self.steps_before = self.steps;
        let result = self.unify_at_depth(a, b, 0);
        let trail = std::mem::take(&mut self.trail);
        if result.is_err() {
            for (id, old) in trail.into_iter().rev() {
                self.replace_node(id, old);
            }
        }
        result
    }

    /// Returns how many nodes all unifications have visited. This measures the cost of inference
    /// independently of the hardware.
    pub fn steps(&self) -> usize {
        self.steps
    }

    /// Counts a visited node, and fails if the unification exceeds its limit on steps or on
    /// `depth`.
    fn count_step(&mut self, depth: usize) -> Result<(), Clash> {
        self.steps += 1;
        let steps = self.steps - self.steps_before;
        if steps > STEPS_MAX || depth > DEPTH_MAX { Err(Clash::TooLarge) } else { Ok(()) }
    }

    /// Unifies `a` and `b`, which are nested `depth` levels deep in the types being unified.
    fn unify_at_depth(&mut self, a: TyId, b: TyId, depth: usize) -> Result<(), Clash> {
        self.count_step(depth)?;
        let a = self.follow_links(a);
        let b = self.follow_links(b);
        if a == b {
            return Ok(());
        }
        let (xs, ys) = match (self.node(a), self.node(b)) {
            (Node::Var { level }, _) => return self.solve_variable(a, *level, b, depth),
            (_, Node::Var { level }) => return self.solve_variable(b, *level, a, depth),
            (Node::Con(c, xs), Node::Con(d, ys)) if c == d && xs.count == ys.count => (*xs, *ys),
            (Node::Rigid { level: one, .. }, Node::Rigid { level: other, .. }) => {
                let inner = if one > other { a } else { b };
                if !self.have_same_name(a, b) || !self.link_to_outer_variable(inner) {
                    return Err(Clash::Mismatch(a, b));
                }
                return self.unify_at_depth(a, b, depth + 1);
            }
            _ => return Err(Clash::Mismatch(a, b)),
        };
        (0..xs.count)
            .try_for_each(|at| self.unify_at_depth(self.arg(xs, at), self.arg(ys, at), depth + 1))
    }

    /// Whether two explicit variables have the same name.
    fn have_same_name(&self, a: TyId, b: TyId) -> bool {
        let name = |ty| match self.view(ty) {
            View::Generic(generic) => self.explicit_name(generic),
            View::Var | View::Con(..) => None,
        };
        name(a) == name(b)
    }

    /// Links the explicit variable `ty` to the variable of the same name in an enclosing binding.
    /// Returns whether there is such a variable.
    fn link_to_outer_variable(&mut self, ty: TyId) -> bool {
        let Node::Rigid { outer: Some(outer), .. } = self.node(ty) else { return false };
        let to = *outer;
        self.solved += 1;
        self.set_with_undo(ty, Node::Link { to, since: Moment(self.solved) });
        true
    }

    /// Solves `var` with `ty`, after the occurs check and after lowering the variables of `ty` to
    /// `level`.
    fn solve_variable(
        &mut self,
        var: TyId,
        level: u32,
        ty: TyId,
        depth: usize,
    ) -> Result<(), Clash> {
        self.lower_levels(var, level, ty, depth)?;
        self.solved += 1;
        self.set_with_undo(var, Node::Link { to: ty, since: Moment(self.solved) });
        Ok(())
    }

    /// Lowers the level of the variables of `ty` to `level`, and fails if `var` occurs in `ty`.
    fn lower_levels(&mut self, var: TyId, level: u32, ty: TyId, depth: usize) -> Result<(), Clash> {
        self.count_step(depth)?;
        let ty = self.follow_links(ty);
        if ty == var {
            return Err(Clash::Infinite);
        }
        match self.node(ty) {
            Node::Var { level: old } if *old > level => self.set_with_undo(ty, Node::Var { level }),
            Node::Rigid { level: old, .. } if *old > level => {
                if !self.link_to_outer_variable(ty) {
                    return Err(Clash::Escape(ty));
                }
                self.lower_levels(var, level, ty, depth + 1)?;
            }
            Node::Con(_, args) => {
                let args = *args;
                for at in 0..args.count {
                    self.lower_levels(var, level, self.arg(args, at), depth + 1)?;
                }
            }
            Node::Var { .. } | Node::Rigid { .. } | Node::Link { .. } | Node::Generic(_) => {}
        }
        Ok(())
    }

    /// Returns whether the size and height of `ty` are small enough for every traversal.
    pub fn is_within_limits(&self, ty: TyId) -> bool {
        let mut left = SIZE_MAX;
        self.fits_node_budget(ty, &mut left, 0)
    }

    /// Returns whether `ty` has at most `left` nodes and stays within the maximum height. Subtracts
    /// the nodes visited from `left`.
    fn fits_node_budget(&self, ty: TyId, left: &mut usize, depth: usize) -> bool {
        if *left == 0 || depth > DEPTH_MAX {
            return false;
        }
        *left -= 1;
        match self.view(ty) {
            View::Con(_, args) => {
                args.iter().all(|arg| self.fits_node_budget(*arg, left, depth + 1))
            }
            View::Var | View::Generic(_) => true,
        }
    }

    /// Lowers the level of a type's unsolved variables to `level`, so that no inner binding is
    /// generalised over them.
    pub fn prevent_generalisation(&mut self, ty: TyId, level: u32) {
        let ty = self.follow_links(ty);
        match self.node(ty) {
            Node::Var { level: old } if *old > level => {
                self.replace_node(ty, Node::Var { level });
            }
            Node::Con(_, args) => {
                let args = *args;
                for at in 0..args.count {
                    self.prevent_generalisation(self.arg(args, at), level);
                }
            }
            Node::Var { .. } | Node::Rigid { .. } | Node::Link { .. } | Node::Generic(_) => {}
        }
    }

    /// Generalises `ty` over the variables that were introduced deeper than `level`. `ty` must be
    /// [within the size limits](Self::is_within_limits).
    pub fn generalise(&mut self, ty: TyId, level: u32) -> Scheme {
        let mut found = Found::default();
        self.generalise_into(ty, level, &mut found);
        Scheme { generics: found.order, ty }
    }

    /// Makes the variables of `ty` that are deeper than `level` generic, and collects all its
    /// generic variables in `found`.
    fn generalise_into(&mut self, ty: TyId, level: u32, found: &mut Found) {
        let ty = self.follow_links(ty);
        match self.node(ty) {
            Node::Var { level: old } if *old > level => {
                let generic = self.next_generic_id();
                self.replace_node(ty, Node::Generic(generic));
                found.add(generic);
            }
            Node::Rigid { level: old, generic, .. } if *old > level => {
                let generic = *generic;
                self.replace_node(ty, Node::Generic(generic));
                found.add(generic);
            }
            Node::Generic(generic) => found.add(*generic),
            Node::Con(_, args) => {
                let args = *args;
                for at in 0..args.count {
                    self.generalise_into(self.arg(args, at), level, found);
                }
            }
            Node::Var { .. } | Node::Rigid { .. } | Node::Link { .. } => {}
        }
    }

    /// Instantiates `scheme` with fresh variables at `level`. Returns the type and the fresh
    /// variables.
    pub fn instantiate(&mut self, scheme: &Scheme, level: u32) -> (TyId, Vec<TyId>) {
        if scheme.generics.is_empty() {
            return (scheme.ty, Vec::new());
        }
        let args: Vec<_> = scheme.generics.iter().map(|_| self.fresh_variable(level)).collect();
        let by = scheme.generics.iter().copied().zip(args.iter().copied()).collect();
        (self.substitute(scheme.ty, &by), args)
    }

    /// Returns `ty` with its generic variables replaced according to `by`. Unchanged parts are
    /// shared with `ty`.
    pub fn substitute(&mut self, ty: TyId, by: &BTreeMap<GenericId, TyId>) -> TyId {
        if by.is_empty() {
            return ty;
        }
        let ty = self.follow_links(ty);
        let (con, args) = match self.node(ty) {
            Node::Generic(generic) | Node::Rigid { generic, .. } => {
                return by.get(generic).copied().unwrap_or(ty);
            }
            Node::Con(con, args) => (*con, *args),
            Node::Var { .. } | Node::Link { .. } => return ty,
        };
        let mut changed: Option<Vec<TyId>> = None;
        for at in 0..args.count {
            let old = self.follow_links(self.arg(args, at));
            let new = self.substitute(old, by);
            if new != old && changed.is_none() {
                changed = Some((0..at).map(|before| self.arg(args, before)).collect());
            }
            if let Some(changed) = &mut changed {
                changed.push(new);
            }
        }
        changed.map_or(ty, |args| self.apply_constructor(con, &args))
    }
}

/// The generic variables of a type, in order of first appearance.
#[derive(Default)]
struct Found {
    order: Vec<GenericId>,
    seen: BTreeSet<GenericId>,
}

impl Found {
    fn add(&mut self, generic: GenericId) {
        if self.seen.insert(generic) {
            self.order.push(generic);
        }
    }
}
