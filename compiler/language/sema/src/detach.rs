//! Moves the last declarations of a tree to a tree of their own.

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

/// Removes the declarations after `before`, which are those of an included text with its arguments,
/// and returns them as a specification. The new specification has the parameters of the original
/// tree, and the definitions on which the arguments depend. Its types remain in the original tree;
/// its claims are dropped.
///
/// Also returns whether the new specification refers to messages of the original tree; it does not
/// contain those messages.
pub(crate) fn detach(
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
    // The first one is the text itself.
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
    let needed = Needed::of(hir, &mut spec);
    let numbers = Numbers::new(hir, before, &needed.defs);
    let library = hir.defs.iter().take(hir.library);
    let shared: Vec<_> = library.chain(needed.defs.iter().map(|id| &hir[*id])).cloned().collect();
    spec.defs.splice(0..0, shared);
    numbers.renumber(&mut spec);
    (spec, needed.messages.iter().any(|id| (id.0 as usize) < before.messages))
}

/// The declarations that the detached ones need, directly or through definitions.
#[derive(Default)]
struct Needed {
    /// The definitions of the original tree, without those of the library.
    defs: BTreeSet<DefId>,
    messages: BTreeSet<MessageId>,
}

impl Needed {
    fn of(hir: &Hir, spec: &mut Hir) -> Self {
        let mut found = Self::default();
        let mut left = Vec::new();
        each_expr(spec, &mut |root| found.read(hir, root, &mut left));
        while let Some(id) = left.pop() {
            found.read(hir, &hir[id].body, &mut left);
        }
        found
    }

    fn read(&mut self, hir: &Hir, root: &Expr, left: &mut Vec<DefId>) {
        root.each(&mut |expr| match &expr.kind {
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

/// Visits all expressions of a tree without claims.
fn each_expr(spec: &mut Hir, visit: &mut dyn FnMut(&mut Expr)) {
    spec.defs.iter_mut().for_each(|def| visit(&mut def.body));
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

/// The new numbers of the declarations.
struct Numbers {
    /// Those of the definitions that were copied.
    defs: BTreeMap<DefId, DefId>,
    /// The number of definitions before the detached ones: in the original tree, and now.
    own: (usize, usize),
    messages: usize,
    /// The include that was the text itself.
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

    fn def(&self, id: DefId) -> DefId {
        let (old, new) = self.own;
        match (id.0 as usize).checked_sub(old) {
            Some(at) => DefId((new + at) as u32),
            None => self.defs.get(&id).copied().unwrap_or(id),
        }
    }

    /// The new id of a message. A message of the original tree has none, and is reported elsewhere.
    fn message(&self, id: MessageId) -> MessageId {
        MessageId((id.0 as usize).saturating_sub(self.messages) as u32)
    }

    /// `None` for the text itself and for what was copied.
    fn include(&self, id: Option<IncludeId>) -> Option<IncludeId> {
        let at = (id?.0 as usize).checked_sub(self.include + 1)?;
        Some(IncludeId(at as u32))
    }

    fn renumber(&self, spec: &mut Hir) {
        for def in &mut spec.defs {
            def.include = self.include(def.include);
        }
        for message in &mut spec.messages {
            message.include = self.include(message.include);
        }
        for enable in &mut spec.enables {
            enable.include = self.include(enable.include);
            enable.action = self.message(enable.action);
        }
        for include in &mut spec.includes {
            include.parent = self.include(include.parent);
            include.main = include.main.map(|main| self.def(main));
        }
        each_expr(spec, &mut |root| {
            root.each_mut(&mut |expr| match &mut expr.kind {
                ExprKind::Global(id, _) => *id = self.def(*id),
                ExprKind::Component(id, _) | ExprKind::Msg(id, _) => *id = self.message(*id),
                _ => {}
            });
        });
    }
}
