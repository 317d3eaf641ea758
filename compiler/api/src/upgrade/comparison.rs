//! Determines how a node of a new version treats the state and the messages of the old version.

use evc_base::{Diagnostic, SourceMap, Span, codes};
use evc_deployment::Deployment;
use evc_driver::Analysis;
use evc_ir::storage::Storage;
use evc_ir::{Direction, System};
use evc_runtime::Header;
use evc_runtime::upgrade::{
    Change, Conflict, Description, Layout, Plan, Refusal, RetypedSignature, Table,
};

use super::old_version::OldVersion;
use crate::error::Result;
use crate::specification::lower_to_automata;

/// A version of a specification.
struct Version<'v> {
    system: &'v System,
    table: Table,
    storage: Storage,
}

impl<'v> Version<'v> {
    /// Creates a version from the lowered `system` and its message `table`.
    fn new(system: &'v System, sources: &SourceMap, table: Table) -> Self {
        Self { system, table, storage: Storage::describe(system, sources) }
    }

    /// Returns the layout of this version's stored state, or the reason why the state cannot be
    /// stored.
    fn state_layout(&self) -> Result<Layout, String> {
        self.storage.shape.as_ref().map_err(|why| format!("in `{}`, {why}", self.system.file))?;
        let layout = Description::new(&self.storage.description, &[]).layout();
        Ok(layout.expect("the runtime reads the descriptions of the compiler"))
    }

    /// Finds the declaration of the message with `header`.
    fn find_message(&self, header: &Header) -> Option<&evc_ir::Message> {
        let mut messages = self.table.messages.iter().zip(&self.system.messages);
        messages.find(|(entry, _)| entry.header == *header).map(|(_, message)| message)
    }

    /// Returns the source span of the state variable that contains the part named `part`.
    fn span_of_state_part(&self, part: &str) -> Option<Span> {
        let vars = self.system[self.system.root].vars.iter();
        let mut named = vars.filter(|var| var.parts.iter().any(|known| known.short == part));
        named.next().map(|var| var.span)
    }
}

/// The result of comparing two versions.
pub struct Comparison {
    /// A description of the changes, with a line for each subject, such as the state or the
    /// messages.
    pub text: String,
    /// The errors and warnings about the new version.
    pub findings: Vec<Diagnostic>,
}

/// Compares the state and the messages of two versions, and checks whether a downgrade is possible.
/// `drop` names the parts of the state that may be discarded.
fn compare_versions(
    old: &Version<'_>,
    new: &Version<'_>,
    analysis: &Analysis,
    drop: &[String],
) -> Comparison {
    let main = analysis.hir.main.as_ref().expect("a lowered text has a main class").span;
    let mut comparison = Comparison { text: String::new(), findings: Vec::new() };
    if old.system.version == new.system.version {
        comparison.add_line("version", "unchanged: only comments, layout, order or claims differ");
        return comparison;
    }
    let layouts = old.state_layout().and_then(|old| Ok((old, new.state_layout()?)));
    match &layouts {
        Ok((before, after)) => {
            comparison.report_state_changes(&Plan::new(before, after, drop), new, main)
        }
        Err(why) => comparison
            .reject_upgrade(main, &format!("{why}, so it cannot be stored and taken over")),
    }
    comparison.report_message_changes(old, new, main);
    if let Ok((before, after)) = &layouts
        && !comparison.findings.iter().any(Diagnostic::is_error)
    {
        comparison.report_downgrade(&Plan::new(after, before, drop), old);
    }
    comparison
}

impl Comparison {
    /// Compares two versions without a configuration.
    ///
    /// # Errors
    /// If the new version cannot be lowered.
    pub fn of_texts(old: &OldVersion, new: &Analysis) -> Result<Self> {
        let system = lower_to_automata(new)?;
        let before =
            Version::new(&old.system, &old.analysis.sources, evc_interp::table(&old.system));
        let after = Version::new(&system, &new.sources, evc_interp::table(&system));
        Ok(compare_versions(&before, &after, new, &[]))
    }

    /// Compares two versions under one configuration. `before` is the deployment of the old
    /// version.
    ///
    /// # Errors
    /// If a version cannot run with the configuration.
    pub fn of_deployments(old: &OldVersion, before: &Deployment, new: &Deployment) -> Result<Self> {
        let system = lower_to_automata(&new.analysis)?;
        let table = Table::of(&before.program(&old.system)?.schema());
        let before = Version::new(&old.system, &old.analysis.sources, table);
        let table = Table::of(&new.program(&system)?.schema());
        let after = Version::new(&system, &new.analysis.sources, table);
        Ok(compare_versions(&before, &after, &new.analysis, &new.config.drop))
    }

    fn add_line(&mut self, subject: &str, text: &str) {
        self.text += &format!("{subject:11}{text}\n");
    }

    /// Adds an error that rejects the upgrade. The first sentence of `reason` becomes the message,
    /// and the rest becomes the help.
    fn reject_upgrade(&mut self, span: Span, reason: &str) {
        let (problem, help) = reason.split_once(". ").unzip();
        let error = Diagnostic::error(codes::UPGRADE_REFUSED, span, problem.unwrap_or(reason));
        let error = error.here("nodes refuse this upgrade");
        self.findings.push(help.into_iter().fold(error, |error, help| {
            let (first, rest) = help.split_at(1);
            error.help(first.to_lowercase() + rest)
        }));
    }

    /// Reports how `plan` migrates the state: errors for the parts that it rejects, a summary of
    /// the changes, and warnings.
    fn report_state_changes(&mut self, plan: &Plan<'_>, new: &Version<'_>, main: Span) {
        for refusal in plan.refusals() {
            let part = match refusal {
                Refusal::Type { part, .. }
                | Refusal::Carry { part, .. }
                | Refusal::Converted { new: part, .. }
                | Refusal::Renamed { new: part, .. } => new.span_of_state_part(part),
                _ => None,
            };
            self.reject_upgrade(part.unwrap_or(main), &refusal.to_string());
        }
        if plan.refusals().is_empty() {
            match &plan.changes()[..] {
                [] => self.add_line("state", "none to carry over"),
                changes => self.add_line("state", &Change::summary(changes)),
            }
        }
        for obstacle in &plan.obstacles() {
            self.add_line("", &obstacle.to_string());
        }
        for RetypedSignature { part, old, new: retyped, .. } in plan.retyped_signatures() {
            let title = format!("a signed `{old}` in `{part}` becomes a signed `{retyped}`");
            let span = new.span_of_state_part(&part).unwrap_or(main);
            let warning = Diagnostic::warning(codes::RETYPED_SIGNATURE, span, title);
            self.findings.push(
                warning
                    .here("stored signatures may name the old type, so peers may refuse the value")
                    .help(format!("keep the type `{old}` as long as nodes store such values")),
            );
        }
        if new.find_message(&Header::upgraded()).is_some() {
            return;
        }
        for class in plan.missed() {
            let first = new.system.firsts.iter().find(|(name, _)| name == class);
            let (_, span) = first.expect("the description has it from there");
            let title = "an upgraded node does not run its first event again";
            let warning = Diagnostic::warning(codes::FIRST_EVENT_PAST, *span, title);
            self.findings.push(warning.here("does not act after a takeover").help(
                "declare `input upgraded, ``evc upgraded`` : Unit`, and do the same at \
                 `upgraded'base`",
            ));
        }
    }

    /// Reports the differences between the messages of two versions: errors for conflicts, or else
    /// a line on changed, new and removed messages.
    fn report_message_changes(&mut self, old: &Version<'_>, new: &Version<'_>, main: Span) {
        let messages = new.table.compare(&old.table);
        for conflict in &messages.conflicts {
            let message = match conflict {
                Conflict::Body { here, .. } => new.find_message(&here.header),
                Conflict::Name { here, .. } => new.find_message(here),
                Conflict::Unrelated => None,
            };
            self.reject_upgrade(
                message.map_or(main, |message| message.span),
                &conflict.to_string(),
            );
        }
        if !messages.conflicts.is_empty() {
            return;
        }
        // A node sends `upgraded` and `restarted` messages only to itself, so they never cross
        // versions.
        let is_sent = |header: &Header| *header != Header::upgraded() && !header.is_restarted();
        let added = messages.only_here.iter().filter(|entry| is_sent(&entry.header));
        let added = added.map(|entry| format!("; `{entry}` is new: old nodes do not get it"));
        let waiting_clause = |header: &Header| {
            let may_wait =
                old.find_message(header).is_some_and(|it| it.direction == Direction::Internal);
            if may_wait {
                ", and a node cannot be upgraded while such a message is waiting for it"
            } else {
                ""
            }
        };
        let gone = messages.only_there.iter().filter(|entry| is_sent(&entry.header));
        let gone = gone.map(|entry| {
            let waits = waiting_clause(&entry.header);
            format!("; `{entry}` was removed: new nodes do not get it{waits}")
        });
        let grown = messages.grown.iter().map(|entry| {
            let missing = |from: &Version<'_>, to: &Version<'_>, nodes: &str| {
                let crossing = from.table.crossing(&entry.header, &to.table);
                let missing = crossing.expect("the message has grown").growth().missing.clone();
                let names = Vec::from_iter(missing).join("` or `");
                (!names.is_empty()).then(|| {
                    format!(
                        "{nodes} nodes do not get messages that use `{names}`, which their \
                         version of the type lacks"
                    )
                })
            };
            let waits = waiting_clause(&entry.header);
            let limits = [missing(new, old, "old"), missing(old, new, "new").map(|it| it + waits)];
            let limits: Vec<String> = limits.into_iter().flatten().collect();
            format!("; `{}` has a changed type: {}", entry.header, limits.join(", and "))
        });
        let others: String = grown.chain(added).chain(gone).collect();
        self.add_line("messages", &format!("{} unchanged{others}", messages.same));
    }

    /// Reports whether, and under which conditions, nodes can be downgraded to `old`. `plan` is the
    /// plan of that downgrade.
    fn report_downgrade(&mut self, plan: &Plan<'_>, old: &Version<'_>) {
        for refusal in plan.refusals() {
            let text = format!(
                "impossible until `{}` is changed as follows. It would refuse the new state, \
                 because from its point of view {refusal}",
                old.system.file
            );
            self.add_line("rollback", &text);
        }
        if !plan.refusals().is_empty() {
            return;
        }
        let changes = plan.changes();
        let conditions = changes.iter().filter(|change| change.is_conditional());
        let conditions: String = conditions.map(|change| format!("; {change}")).collect();
        self.add_line("rollback", &format!("possible{conditions}"));
        for obstacle in &plan.obstacles() {
            self.add_line("", &obstacle.to_string());
        }
    }
}
