//! The places of a node's state that its events save, for the [undo log](super::undo).

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::place::{Place, Root, Selector};
use evc_ir::{Edit, InPlace, Save, StateVar, StmtKind, System, Ty, visit};
use proc_macro2::Ident;

use super::names::Set;

/// The knowledge about a place from which the log restores it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Old {
    /// Its value.
    Value,
    /// The entries of a map that have changed.
    Entries,
    /// The range of the old elements in a list that has grown.
    Range,
    /// That range, and the elements that a list has lost at its ends.
    Ends,
}

/// A kind of change of the state. Each sorts before those that it [covers](Self::covers).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Change {
    pub home: Place,
    pub old: Old,
}

/// The names in the undo log for such a change.
pub struct Slot {
    pub field: Ident,
    /// The method that writes and saves, for each edit that occurs.
    pub methods: BTreeMap<Edit, Ident>,
}

/// A cursor: the field of the log with the key of the entry that is being changed in some map.
pub struct Cursor {
    pub field: Ident,
    /// The method that sets it.
    pub method: Ident,
}

/// The saves of all actions.
#[derive(Default)]
pub struct Saves {
    /// The places that are copied when an event begins.
    pub on_entry: BTreeSet<Place>,
    pub logged: BTreeMap<Change, Slot>,
    /// The cursors of the maps around those changes.
    pub cursors: BTreeMap<Place, Cursor>,
    /// The lists that some logged write shortens.
    shortened: BTreeSet<Place>,
}

impl Saves {
    pub fn of(system: &System) -> Self {
        let mut saves = Self::default();
        let mut logged = Vec::new();
        for action in &system[system.root].actions {
            visit::each_stmt_run(system, &action.body, &mut |stmt, owner| {
                let StmtKind::InPlace(write @ InPlace::Write { save, edit, .. }) = &stmt.kind
                else {
                    return;
                };
                let home = write.home(system, owner).expect("a write has a place");
                match save {
                    Save::Needless => {}
                    Save::OnEntry => saves.on_entry.extend([home]),
                    Save::Logged => logged.push((home, *edit)),
                }
            });
        }
        let cuts = logged.iter().filter(|(_, edit)| edit.as_cut().is_some());
        saves.shortened = cuts.map(|(home, _)| home.clone()).collect();
        let mut taken = Set::default();
        for (home, edit) in logged {
            saves.log(system, home, edit, &mut taken);
        }
        saves
    }

    /// Returns the kind of change that an edit of a place is. All edits of one list share a record.
    pub fn change(&self, home: Place, edit: Edit) -> Change {
        let old = match edit {
            Edit::Assign => Old::Value,
            Edit::Insert | Edit::Remove | Edit::ReplaceKey => Old::Entries,
            Edit::Prepend | Edit::Append if !self.shortened.contains(&home) => Old::Range,
            Edit::Prepend | Edit::Append | Edit::Take | Edit::Drop => Old::Ends,
        };
        Change { home, old }
    }

    fn log(&mut self, system: &System, home: Place, edit: Edit, taken: &mut Set) {
        // A place gets more of its words if an earlier one ends with the same.
        let earlier = Vec::from_iter(self.logged.keys().map(|change| change.home.clone()));
        let mut name = |prefix: &str, place: &Place| {
            let own = words(system, place);
            let mut others = earlier.iter().map(|other| words(system, other));
            let last = |words: &[String]| words.last().map(|word| word.to_lowercase());
            let is_ambiguous = others.any(|other| other != own && last(&other) == last(&own));
            let words = match (&own[..], is_ambiguous) {
                ([variable], true) => format!("{variable}_state"),
                ([.., whole, part], true) => format!("{whole}_{part}"),
                (all, _) => all.last().expect("a place has a variable").clone(),
            };
            taken.snake(&format!("{prefix}_{words}"))
        };
        for map in home.maps() {
            let cursor = |map: &_| Cursor { field: name("key_in", map), method: name("in", map) };
            self.cursors.entry(map).or_insert_with_key(cursor);
        }
        let change = self.change(home.clone(), edit);
        let field = match change.old {
            Old::Value => "old",
            Old::Entries => "old_in",
            Old::Range => "old_range_of",
            Old::Ends => "old_ends_of",
        };
        let method = match edit {
            Edit::Assign => "set",
            Edit::Insert => "insert_in",
            Edit::Remove => "remove_from",
            Edit::ReplaceKey => "replace_key_in",
            Edit::Prepend => "prepend_to",
            Edit::Append => "append_to",
            Edit::Take => "keep_first_of",
            Edit::Drop => "remove_first_of",
        };
        let slot = self.logged.entry(change);
        let slot =
            slot.or_insert_with(|| Slot { field: name(field, &home), methods: BTreeMap::new() });
        slot.methods.entry(edit).or_insert_with(|| name(method, &home));
    }
}

impl Change {
    /// The place that it saves.
    pub fn saved(&self) -> Place {
        if self.old == Old::Entries {
            self.home.join(&[Selector::Entry])
        } else {
            self.home.clone()
        }
    }

    /// Whether it saves all that another one changes, if their keys agree.
    pub fn covers(&self, other: &Self) -> bool {
        let saves_whole_values = matches!(self.old, Old::Value | Old::Entries);
        self != other && saves_whole_values && other.home.within(&self.saved()).is_some()
    }
}

fn variable<'s>(system: &'s System, home: &Place) -> &'s StateVar {
    let Root::After(id) = home.root else { panic!("a home is a part of the state") };
    &system[system.root][id]
}

/// The types on the way to a place of the state, from that of its variable to its own.
pub fn types<'s>(system: &'s System, home: &Place) -> Vec<&'s Ty> {
    let mut path = home.path.iter();
    let part = |ty: &&'s Ty| Some(system.part(ty, *path.next()?).expect("places are well typed"));
    std::iter::successors(Some(&variable(system, home).ty), part).collect()
}

/// The names of the variable, the fields and the constructors on that way.
fn words(system: &System, home: &Place) -> Vec<String> {
    let parts = types(system, home).into_iter().zip(&home.path).filter_map(|part| match part {
        (Ty::Record(fields, _), Selector::Field(at)) => fields.get(*at as usize),
        (Ty::Named(name), Selector::Payload(at)) => {
            system.constructors(name).get(*at as usize).map(|(constructor, _)| constructor)
        }
        _ => None,
    });
    std::iter::once(&variable(system, home).name).chain(parts).map(ToString::to_string).collect()
}
