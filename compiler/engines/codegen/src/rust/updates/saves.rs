//! Finds the places in a node's state that events must save, and names their fields in the [undo
//! log](super::undo).

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::place::{Place, Root, Selector};
use evc_ir::{Edit, InPlace, Save, StateVar, StmtKind, System, Ty, visit};
use proc_macro2::Ident;

use crate::rust::names::Set;

/// What the undo log stores in order to restore a place.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Old {
    /// The whole old value.
    Value,
    /// The entries of a map that have changed.
    Entries,
    /// The range of the old elements in a list that has grown.
    Range,
    /// The range of the old elements, and the elements that were removed from the ends of the list.
    Ends,
}

/// A place in the state, with what the undo log stores for it. A change sorts before the changes
/// that it [covers](Self::covers).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Change {
    pub home: Place,
    pub old: Old,
}

/// The names of the undo log's field and methods for one `Change`.
pub struct Slot {
    pub field: Ident,
    /// For each kind of edit that occurs, the method that performs it and saves the old value.
    pub methods: BTreeMap<Edit, Ident>,
}

/// A field of the undo log that holds the key of the map entry that is being changed.
pub struct Cursor {
    pub field: Ident,
    /// The method that sets the cursor.
    pub method: Ident,
}

/// Everything that the actions of a node save in order to roll back.
#[derive(Default)]
pub struct Saves {
    /// The places that are copied when an event begins.
    pub on_entry: BTreeSet<Place>,
    pub logged: BTreeMap<Change, Slot>,
    /// The cursor of each map that contains a logged change.
    pub cursors: BTreeMap<Place, Cursor>,
    /// The lists that some logged write shortens.
    shortened: BTreeSet<Place>,
}

impl Saves {
    /// Collects the saves of all in-place writes that the root machine's actions can reach.
    pub fn of_system(system: &System) -> Self {
        let mut saves = Self::default();
        let mut logged = Vec::new();
        for action in &system[system.root].actions {
            visit::each_stmt_with_procedures(system, &action.body, &mut |stmt, owner| {
                let StmtKind::InPlace(write @ InPlace::Write { save, edit, .. }) = &stmt.kind
                else {
                    return;
                };
                let home = write.changed_state_place(system, owner).expect("a write has a place");
                match save {
                    Save::Needless => {}
                    Save::OnEntry => saves.on_entry.extend([home]),
                    Save::Logged => logged.push((home, *edit)),
                }
            });
        }
        let cuts = logged.iter().filter(|(_, edit)| edit.as_sublist_primitive().is_some());
        saves.shortened = cuts.map(|(home, _)| home.clone()).collect();
        let mut taken = Set::default();
        for (home, edit) in logged {
            saves.register_logged_edit(system, home, edit, &mut taken);
        }
        saves
    }

    /// Returns the `Change` under which the undo log records `edit` of the place `home`. Prepends,
    /// appends and cuts of the same list all map to the same `Change`.
    pub fn change_for_edit(&self, home: Place, edit: Edit) -> Change {
        let old = match edit {
            Edit::Assign => Old::Value,
            Edit::Insert | Edit::Remove | Edit::ReplaceKey => Old::Entries,
            Edit::Prepend | Edit::Append if !self.shortened.contains(&home) => Old::Range,
            Edit::Prepend | Edit::Append | Edit::Take | Edit::Drop => Old::Ends,
        };
        Change { home, old }
    }

    /// Registers `edit` of the place `home`, and names the field, method and cursors that the undo
    /// log needs for it.
    fn register_logged_edit(&mut self, system: &System, home: Place, edit: Edit, taken: &mut Set) {
        // If an earlier place ends in the same word, use a longer name to tell them apart.
        let earlier = Vec::from_iter(self.logged.keys().map(|change| change.home.clone()));
        let mut name = |prefix: &str, place: &Place| {
            let own = names_along_path(system, place);
            let mut others = earlier.iter().map(|other| names_along_path(system, other));
            let last = |words: &[String]| words.last().map(|word| word.to_lowercase());
            let is_ambiguous = others.any(|other| other != own && last(&other) == last(&own));
            let words = match (&own[..], is_ambiguous) {
                ([variable], true) => format!("{variable}_state"),
                ([.., whole, part], true) => format!("{whole}_{part}"),
                (all, _) => all.last().expect("a place has a variable").clone(),
            };
            taken.claim_snake_case(&format!("{prefix}_{words}"))
        };
        for map in home.enclosing_maps() {
            let cursor = |map: &_| Cursor { field: name("key_in", map), method: name("in", map) };
            self.cursors.entry(map).or_insert_with_key(cursor);
        }
        let change = self.change_for_edit(home.clone(), edit);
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
    /// Returns the place whose old value is saved: the entry for a change of map entries, and
    /// otherwise `home` itself.
    pub fn saved_place(&self) -> Place {
        if self.old == Old::Entries {
            self.home.join(&[Selector::Entry])
        } else {
            self.home.clone()
        }
    }

    /// Returns whether this change saves everything that `other` modifies, provided that their map
    /// keys agree.
    pub fn covers(&self, other: &Self) -> bool {
        let saves_whole_values = matches!(self.old, Old::Value | Old::Entries);
        self != other && saves_whole_values && other.home.path_from(&self.saved_place()).is_some()
    }
}

/// Returns the state variable that contains the place `home`.
fn root_variable<'s>(system: &'s System, home: &Place) -> &'s StateVar {
    let Root::After(id) = home.root else { panic!("a home is a part of the state") };
    &system[system.root][id]
}

/// Returns the types along the path to `home`, from the type of its variable to the type of `home`
/// itself.
pub fn types_along_path<'s>(system: &'s System, home: &Place) -> Vec<&'s Ty> {
    let mut path = home.path.iter();
    let part =
        |ty: &&'s Ty| Some(system.type_of_part(ty, *path.next()?).expect("places are well typed"));
    std::iter::successors(Some(&root_variable(system, home).ty), part).collect()
}

/// Returns the names of the variable, the fields and the constructors along the path to `home`.
fn names_along_path(system: &System, home: &Place) -> Vec<String> {
    let parts =
        types_along_path(system, home).into_iter().zip(&home.path).filter_map(|part| match part {
            (Ty::Record(fields, _), Selector::Field(at)) => fields.get(*at as usize),
            (Ty::Named(name), Selector::Payload(at)) => {
                system.constructors(name).get(*at as usize).map(|(constructor, _)| constructor)
            }
            _ => None,
        });
    std::iter::once(&root_variable(system, home).name)
        .chain(parts)
        .map(ToString::to_string)
        .collect()
}
