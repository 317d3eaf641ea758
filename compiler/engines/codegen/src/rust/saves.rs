//! The places of a node's state that its events save, for the [undo log](super::undo).

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::place::{Place, Root};
use evc_ir::{
    Edit, Expr, ExprKind, InPlace, Payload, Procedure, Save, StmtKind, System, Ty, Unary, visit,
};
use proc_macro2::Ident;

use super::names::Set;

/// A kind of change of the state. Each sorts before those that it [covers](Self::covers).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Change {
    pub home: Place,
    pub payload: Option<Payload>,
    /// The type of the part that changes.
    pub ty: Ty,
    /// A removal from a map counts as an insertion: both log the old entry.
    pub edit: Edit,
}

/// The names in the undo log for such a change.
pub struct Slot {
    pub field: Ident,
    /// The method that fills the field, for each edit that occurs.
    pub methods: BTreeMap<Edit, Ident>,
}

/// The saves of all actions.
#[derive(Default)]
pub struct Saves {
    /// The places that are copied when an event begins.
    pub on_entry: BTreeSet<Place>,
    pub logged: BTreeMap<Change, Slot>,
}

impl Saves {
    pub fn of(system: &System) -> Self {
        let mut saves = Self::default();
        let mut fields = Set::default();
        let mut methods = Set::default();
        for action in &system[system.root].actions {
            visit::each_stmt_run(system, &action.body, &mut |stmt, owner| {
                let StmtKind::InPlace(write @ InPlace::Write { save, edit, .. }) = &stmt.kind
                else {
                    return;
                };
                let change = Change::of(system, write, owner);
                match save {
                    Save::Needless => {}
                    Save::OnEntry => saves.on_entry.extend([change.home]),
                    Save::Logged => {
                        let name = change.name(system);
                        let slot = saves.logged.entry(change).or_insert_with(|| Slot {
                            field: fields.snake(&format!("old_{name}")),
                            methods: BTreeMap::new(),
                        });
                        let verb = if *edit == Edit::Remove { "save_removed" } else { "save" };
                        slot.methods
                            .entry(*edit)
                            .or_insert_with(|| methods.snake(&format!("{verb}_{name}")));
                    }
                }
            });
        }
        saves
    }
}

impl Change {
    /// The change of a write in an action, or in the procedure `owner`.
    pub fn of(system: &System, write: &InPlace, owner: Option<&Procedure>) -> Self {
        let InPlace::Write { place, payload, edit, .. } = write else { panic!("it is a write") };
        Self {
            home: write.home(system, owner).expect("a write has a place"),
            payload: payload.clone(),
            ty: payload.as_ref().map_or(&place.ty, Payload::part_ty).clone(),
            edit: if *edit == Edit::Remove { Edit::Insert } else { *edit },
        }
    }

    /// Whether this change replaces all that another one changes. An assignment covers itself.
    pub fn covers(&self, other: &Self) -> bool {
        let contains = match (&self.payload, &other.payload) {
            (None, _) => other.home.within(&self.home).is_some(),
            (Some(_), None) => false,
            (Some(whole), Some(part)) => {
                self.home == other.home
                    && whole.constructor == part.constructor
                    && (whole.field.is_none() || whole.field == part.field)
            }
        };
        self.edit == Edit::Assign && contains
    }

    fn name(&self, system: &System) -> String {
        let place = read(system, &self.home);
        let field = |ty: &Ty, at: u32| ty.fields()?.get(at as usize).cloned();
        let word = match (&self.payload, &place.kind) {
            (Some(Payload { ty, field: Some(at), .. }), _) => field(ty, *at),
            (Some(payload), _) => Some(payload.constructor.clone()),
            (None, ExprKind::Unary(Unary::Field(at), record)) => field(&record.ty, *at),
            (None, ExprKind::After(id)) => Some(system[system.root][*id].name.clone()),
            (None, _) => None,
        };
        let word = word.expect("a place is a variable or a field");
        match self.edit {
            Edit::Assign => word.to_string(),
            Edit::Insert | Edit::Remove => format!("in_{word}"),
            Edit::Prepend => format!("start_of_{word}"),
            Edit::Append => format!("length_of_{word}"),
        }
    }
}

/// The expression for a place of the state.
pub fn read(system: &System, home: &Place) -> Expr {
    let Root::After(id) = home.root else { panic!("a home is a part of the state") };
    let var = &system[system.root][id];
    let whole = Expr::new(ExprKind::After(id), var.ty.clone(), var.span);
    home.fields.iter().fold(whole, |record, at| record.field(*at as usize))
}
