//! Unique names.

use std::collections::BTreeMap;

use smol_str::{SmolStr, format_smolstr};

/// The names that are in use, each with the next numeric suffix to try for a duplicate.
#[derive(Debug, Default)]
pub(crate) struct Names(BTreeMap<SmolStr, u32>);

impl Names {
    /// Reserves and returns a unique name: `stem`, or `stem` with the first free number from 2 on.
    pub fn reserve_unique(&mut self, stem: SmolStr) -> SmolStr {
        let Some(mut number) = self.0.get(&stem).copied() else {
            self.0.insert(stem.clone(), 2);
            return stem;
        };
        loop {
            let name = format_smolstr!("{stem}{number}");
            number += 1;
            if !self.0.contains_key(&name) {
                self.0.insert(name.clone(), 2);
                self.0.insert(stem, number);
                return name;
            }
        }
    }
}
