//! Moves the last declarations of a HIR tree, which come from an included file, to a separate tree.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use crate::hir::{DefId, Expr, ExprKind, Header, Hir, IncludeId, MessageId, TypeDefKind};

/// How many declarations of each kind a tree has.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Lengths {
    type_defs: usize,
    constants: usize,
    pub(crate) messages: usize,
    pub(crate) defs: usize,
    locals: usize,
    includes: usize,
    properties: usize,
    guarantees: usize,
    predicates: usize,
    carries: usize,
    pub(crate) enables: usize,
}

impl Lengths {
    /// Counts the declarations of each kind that `hir` has so far.
    pub(crate) fn of(hir: &Hir) -> Self {
        Self {
            type_defs: hir.type_defs.len(),
            constants: hir.constants.len(),
            messages: hir.messages.len(),
            defs: hir.defs.len(),
            locals: hir.locals.len(),
            includes: hir.includes.len(),
            properties: hir.properties.len(),
            guarantees: hir.guarantees.len(),
            predicates: hir.predicates.len(),
            carries: hir.carries.len(),
            enables: hir.enables.len(),
        }
    }
}

/// Removes the declarations that were added to `hir` since `before`, which come from an included
/// file and its arguments, and returns them as a separate specification. The new specification has
/// the parameters of the original tree, and copies of the definitions that the arguments depend on.
/// Its types remain in the original tree, and its claims are dropped.
///
/// Also returns whether the new specification refers to messages of the original tree; it does not
/// contain those messages.
pub(crate) fn detach_specification(
    hir: &mut Hir,
    before: &Lengths,
    name: Option<SmolStr>,
    main: Option<Expr>,
) -> (Hir, bool) {
    hir.properties.truncate(before.properties);
    hir.guarantees.truncate(before.guarantees);
    hir.predicates.truncate(before.predicates);
    hir.carries.truncate(before.carries);
    let mut includes = hir.includes.split_off(before.includes);
    // The first include is that of the detached file itself.
    includes.drain(..includes.len().min(1));
    let mut spec = Hir {
        name,
        params: hir.params.clone(),
        type_defs: hir.type_defs.clone(),
        constants: hir.constants.clone(),
        messages: hir.messages.split_off(before.messages),
        defs: hir.defs.split_off(before.defs),
        library: hir.library,
        locals: hir.locals.clone(),
        includes,
        main,
        enables: hir.enables.split_off(before.enables),
        ..Hir::default()
    };
    for param in &mut spec.params {
        param.constraint = None;
    }
    hir.type_defs.truncate(before.type_defs);
    hir.constants.truncate(before.constants);
    hir.locals.truncate(before.locals);
    let needed = Needed::collect(hir, &mut spec);
    let numbers = Numbers::new(hir, before, &needed.defs);
    let library = hir.defs.iter().take(hir.library);
    let shared: Vec<_> = library.chain(needed.defs.iter().map(|id| &hir[*id])).cloned().collect();
    spec.defs.splice(0..0, shared);
    numbers.renumber(&mut spec);
    (spec, needed.messages.iter().any(|id| (id.0 as usize) < before.messages))
}

/// The definitions and messages that the detached declarations use, directly or indirectly.
#[derive(Default)]
struct Needed {
    /// The needed definitions of the original tree, excluding the library.
    defs: BTreeSet<DefId>,
    messages: BTreeSet<MessageId>,
}

impl Needed {
    /// Collects the definitions of `hir` and the messages that `spec` uses, directly or indirectly.
    fn collect(hir: &Hir, spec: &mut Hir) -> Self {
        let mut found = Self::default();
        let mut left = Vec::new();
        for_each_root_expr(spec, &mut |root| found.record_references(hir, root, &mut left));
        while let Some(id) = left.pop() {
            found.record_references(hir, &hir[id].body, &mut left);
        }
        found
    }

    /// Records the definitions and messages that `root` refers to, and pushes each newly found
    /// definition onto `left`.
    fn record_references(&mut self, hir: &Hir, root: &Expr, left: &mut Vec<DefId>) {
        root.for_each_subexpr(&mut |expr| match &expr.kind {
            ExprKind::Global(id, _) => {
                let is_shared = (hir.library..hir.defs.len()).contains(&(id.0 as usize));
                if is_shared && self.defs.insert(*id) {
                    left.push(*id);
                }
            }
            ExprKind::Component(id, _) | ExprKind::Msg(id, _) => {
                self.messages.insert(*id);
            }
            _ => {}
        });
    }
}

/// Calls `visit` on each top-level expression of `spec`, which must have no claims.
fn for_each_root_expr(spec: &mut Hir, visit: &mut dyn FnMut(&mut Expr)) {
    for def in &mut spec.defs {
        visit(&mut def.body);
    }
    for message in &mut spec.messages {
        if let Header::Computed(header) = &mut message.header {
            visit(header);
        }
    }
    for def in &mut spec.type_defs {
        if let TypeDefKind::Set { implementation } | TypeDefKind::Map { implementation } =
            &mut def.kind
        {
            visit(implementation);
        }
    }
    for enable in &mut spec.enables {
        visit(&mut enable.class);
        enable.after.iter_mut().for_each(&mut *visit);
    }
    spec.main.iter_mut().for_each(visit);
}

/// Maps the IDs of declarations in the original tree to their IDs in the detached tree.
struct Numbers {
    /// The new IDs of the definitions that were copied from the original tree.
    defs: BTreeMap<DefId, DefId>,
    /// The index of the first detached definition in the original tree and in the new tree.
    own: (usize, usize),
    messages: usize,
    /// The index, in the original tree, of the include of the detached file.
    include: usize,
}

impl Numbers {
    fn new(hir: &Hir, before: &Lengths, needed: &BTreeSet<DefId>) -> Self {
        let defs = needed.iter().zip(hir.library..).map(|(old, new)| (*old, DefId(new as u32)));
        Self {
            defs: defs.collect(),
            own: (before.defs, hir.library + needed.len()),
            messages: before.messages,
            include: before.includes,
        }
    }

    /// Returns the ID that the definition `id` has in the detached tree.
    fn new_def_id(&self, id: DefId) -> DefId {
        let (old, new) = self.own;
        match (id.0 as usize).checked_sub(old) {
            Some(at) => DefId((new + at) as u32),
            None => self.defs.get(&id).copied().unwrap_or(id),
        }
    }

    /// Returns the ID that the message `id` has in the detached tree. The result is meaningless for
    /// a message that stays in the original tree; that case is reported elsewhere.
    fn new_message_id(&self, id: MessageId) -> MessageId {
        MessageId((id.0 as usize).saturating_sub(self.messages) as u32)
    }

    /// Returns the ID that the include `id` has in the detached tree, or `None` for declarations of
    /// the detached file itself and for copied declarations.
    fn new_include_id(&self, id: Option<IncludeId>) -> Option<IncludeId> {
        let at = (id?.0 as usize).checked_sub(self.include + 1)?;
        Some(IncludeId(at as u32))
    }

    /// Replaces all IDs of definitions, messages and includes in `spec` by their new IDs.
    fn renumber(&self, spec: &mut Hir) {
        for def in &mut spec.defs {
            def.include = self.new_include_id(def.include);
        }
        for message in &mut spec.messages {
            message.include = self.new_include_id(message.include);
        }
        for enable in &mut spec.enables {
            enable.include = self.new_include_id(enable.include);
            enable.action = self.new_message_id(enable.action);
        }
        for include in &mut spec.includes {
            include.parent = self.new_include_id(include.parent);
            include.main = include.main.map(|main| self.new_def_id(main));
        }
        for_each_root_expr(spec, &mut |root| {
            root.for_each_subexpr_mut(&mut |expr| match &mut expr.kind {
                ExprKind::Global(id, _) => *id = self.new_def_id(*id),
                ExprKind::Component(id, _) | ExprKind::Msg(id, _) => *id = self.new_message_id(*id),
                _ => {}
            });
        });
    }
}
