//! The keys of a line that a mapping reads.

use super::fill::{Filler, Source, Usage};
use super::template::Template;
use super::{Mapping, Rule, Verb};
use crate::model::Model;
use crate::object::{Object, is_within};

/// The keys that mark an object as a line in evc's native format. `DETAILS` has the other keys of
/// that format.
const VERBS: [&str; 5] = ["receives", "does", "sends", "restarts", "state"];
const DETAILS: [&str; 4] = ["node", "value", "from", "to"];

/// The result of looking up a line's name in the mapping.
pub(crate) enum Naming<'m> {
    /// The mapping has an entry for the name.
    Listed {
        /// The paths from which the line's name, node, time and statements are read.
        paths: Vec<&'m str>,
        /// The paths from which the compared parts of the state are read.
        state: Vec<&'m str>,
    },
    Unlisted,
    Nameless,
}

/// Returns all keys of evc's native log format.
pub(super) fn native_keys() -> impl Iterator<Item = &'static str> {
    VERBS.into_iter().chain(DETAILS)
}

/// Returns the non-empty paths of all placeholders in `templates`.
fn placeholder_paths<'m>(templates: impl IntoIterator<Item = &'m Template>) -> Vec<&'m str> {
    templates.into_iter().flat_map(Template::paths).filter(|path| !path.is_empty()).collect()
}

impl Mapping {
    /// Returns the paths from which a line's name, node and time are read.
    pub(crate) fn name_node_and_time_paths(&self) -> Vec<&str> {
        let mut all = placeholder_paths(self.name.iter().chain(&self.node).chain(&self.time));
        all.extend((self.is_native() && self.node.is_none()).then_some("node"));
        all
    }

    /// Returns whether the time of a line is read from `key`, or from a field nested in it.
    pub(crate) fn is_time_key(&self, key: &str) -> bool {
        placeholder_paths(&self.time).iter().any(|path| is_within(path, key))
    }

    /// Returns all paths that the mapping reads from log lines.
    pub(crate) fn all_paths(&self) -> Vec<&str> {
        let mut all = self.name_node_and_time_paths();
        all.extend(self.state_paths());
        all.extend(self.lines.values().flatten().flat_map(|rule| self.rule_paths(rule)));
        if self.is_native() {
            for key in native_keys() {
                all.push(key);
            }
        }
        all
    }

    /// Looks up the name of `line` in the mapping. If the mapping has no `name`, every line that
    /// logs a state counts as listed.
    pub(crate) fn look_up_name(&self, model: &Model, line: &Object) -> Naming<'_> {
        let mut all = self.name_node_and_time_paths();
        if self.name.is_empty() {
            let marks = if self.is_native() { VERBS.to_vec() } else { self.state_paths() };
            all.extend(if self.is_native() { DETAILS.to_vec() } else { marks.clone() });
            let is_marked = marks.iter().any(|path| line.has_path(path));
            let listed = Naming::Listed { paths: all, state: Vec::new() };
            return if is_marked { listed } else { Naming::Nameless };
        }
        let usage = &mut Usage::default();
        let source = Some(Source::Value(line.unchecked_json()));
        let mut filler = Filler::new(model, &self.substitutions, source, usage);
        // `apply` reports a name that has the wrong form.
        let Ok(name) = self.read_line_name(&mut filler) else { return Naming::Unlisted };
        match self.rules_for_name(&name) {
            Some(rules) => {
                all.extend(rules.iter().flat_map(|rule| self.rule_paths(rule)));
                Naming::Listed { paths: all, state: self.compared_paths(&name) }
            }
            None if name.is_empty() => Naming::Nameless,
            None => Naming::Unlisted,
        }
    }

    fn state_paths(&self) -> Vec<&str> {
        placeholder_paths(self.state.iter().map(|(.., template)| template))
    }

    /// Returns the paths that the `[state]` templates read, without the parts that `[uncompared]`
    /// excludes for lines named `name`.
    fn compared_paths(&self, name: &[String]) -> Vec<&str> {
        let mut all = Vec::new();
        for (index, _, template) in &self.state {
            let compared = self.compared_template(*index, template, name);
            let kept = compared.paths();
            all.extend(
                placeholder_paths([template]).into_iter().filter(|path| kept.contains(path)),
            );
        }
        all
    }

    /// Returns the paths from which `rule` reads its node, its message body and its peer.
    pub(super) fn rule_paths<'m>(&'m self, rule: &'m Rule) -> Vec<&'m str> {
        let usual = match rule.verb {
            Verb::Receives(_) => self.from.as_ref(),
            Verb::Sends(_) => self.to.as_ref(),
            Verb::Does(_) | Verb::Restarts(_) => None,
        };
        placeholder_paths(rule.node.iter().chain(&rule.body).chain(rule.peer.as_ref().or(usual)))
    }
}
