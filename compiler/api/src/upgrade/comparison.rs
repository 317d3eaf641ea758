//! What a node of a new version does with the state and the messages of the old one.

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
use crate::specification::lower;

/// A version of a specification.
struct Version<'v> {
    system: &'v System,
    table: Table,
    storage: Storage,
}

impl<'v> Version<'v> {
    /// The version of a lowered text, with these messages.
    fn new(system: &'v System, sources: &SourceMap, table: Table) -> Self {
        Self { system, table, storage: Storage::of(system, sources) }
    }

    /// The layout of its states, or why they have none.
    fn layout(&self) -> Result<Layout, String> {
        self.storage.shape.as_ref().map_err(|why| format!("in `{}`, {why}", self.system.file))?;
        let layout = Description::new(&self.storage.description, &[]).layout();
        Ok(layout.expect("the runtime reads the descriptions of the compiler"))
    }

    /// The declaration of the message with a header.
    fn message(&self, header: &Header) -> Option<&evc_ir::Message> {
        let mut messages = self.table.messages.iter().zip(&self.system.messages);
        messages.find(|(entry, _)| entry.header == *header).map(|(_, message)| message)
    }

    /// The place of the variable that has a part with this name.
    fn place(&self, part: &str) -> Option<Span> {
        let vars = self.system[self.system.root].vars.iter();
        let mut named = vars.filter(|var| var.parts.iter().any(|known| known.short == part));
        named.next().map(|var| var.span)
    }
}

/// The result of comparing two versions.
pub struct Comparison {
    /// The changes, on a line for each subject.
    pub text: String,
    /// The errors and warnings in the new text.
    pub findings: Vec<Diagnostic>,
}

/// Compares two versions. `drop` names the parts that may be lost.
fn compare(
    old: &Version<'_>,
    new: &Version<'_>,
    analysis: &Analysis,
    drop: &[String],
) -> Comparison {
    let main = analysis.hir.main.as_ref().expect("a lowered text has a main class").span;
    let mut comparison = Comparison { text: String::new(), findings: Vec::new() };
    if old.system.version == new.system.version {
        comparison.line("version", "the same: only comments, layout, order or claims differ");
        return comparison;
    }
    let layouts = old.layout().and_then(|old| Ok((old, new.layout()?)));
    match &layouts {
        Ok((before, after)) => comparison.state(&Plan::new(before, after, drop), new, main),
        Err(why) => {
            comparison.refuse(main, &format!("{why}, so it cannot be stored and taken over"))
        }
    }
    comparison.messages(old, new, main);
    if let Ok((before, after)) = &layouts
        && !comparison.findings.iter().any(Diagnostic::is_error)
    {
        comparison.way_back(&Plan::new(after, before, drop), old);
    }
    comparison
}

impl Comparison {
    /// Compares two versions without a configuration.
    ///
    /// # Errors
    /// If the new version cannot be lowered.
    pub fn of_texts(old: &OldVersion, new: &Analysis) -> Result<Self> {
        let system = lower(new)?;
        let before =
            Version::new(&old.system, &old.analysis.sources, evc_interp::table(&old.system));
        let after = Version::new(&system, &new.sources, evc_interp::table(&system));
        Ok(compare(&before, &after, new, &[]))
    }

    /// Compares two versions with one configuration. `before` is the deployment of the old one.
    ///
    /// # Errors
    /// If a version cannot run with the configuration.
    pub fn of_deployments(old: &OldVersion, before: &Deployment, new: &Deployment) -> Result<Self> {
        let system = lower(&new.analysis)?;
        let table = Table::of(&before.program(&old.system)?.schema());
        let before = Version::new(&old.system, &old.analysis.sources, table);
        let table = Table::of(&new.program(&system)?.schema());
        let after = Version::new(&system, &new.analysis.sources, table);
        Ok(compare(&before, &after, &new.analysis, &new.config.drop))
    }

    fn line(&mut self, subject: &str, text: &str) {
        self.text += &format!("{subject:11}{text}\n");
    }

    /// Adds an error. The first sentence of the reason says what is wrong, the rest what helps.
    fn refuse(&mut self, span: Span, reason: &str) {
        let (problem, help) = reason.split_once(". ").unzip();
        let error = Diagnostic::error(codes::UPGRADE_REFUSED, span, problem.unwrap_or(reason));
        let error = error.here("nodes refuse this upgrade");
        self.findings.push(help.into_iter().fold(error, |error, help| {
            let (first, rest) = help.split_at(1);
            error.help(first.to_lowercase() + rest)
        }));
    }

    fn state(&mut self, plan: &Plan<'_>, new: &Version<'_>, main: Span) {
        for refusal in plan.refusals() {
            let part = match refusal {
                Refusal::Type { part, .. }
                | Refusal::Carry { part, .. }
                | Refusal::Converted { new: part, .. }
                | Refusal::Renamed { new: part, .. } => new.place(part),
                _ => None,
            };
            self.refuse(part.unwrap_or(main), &refusal.to_string());
        }
        if plan.refusals().is_empty() {
            self.line("state", &Change::summary(&plan.changes()));
        }
        plan.obstacles().iter().for_each(|obstacle| self.line("", &obstacle.to_string()));
        for RetypedSignature { part, old, new: retyped, .. } in plan.retyped_signatures() {
            let title = format!("a signed `{old}` in `{part}` becomes a signed `{retyped}`");
            let span = new.place(&part).unwrap_or(main);
            let warning = Diagnostic::warning(codes::RETYPED_SIGNATURE, span, title);
            self.findings.push(
                warning
                    .here("stored signatures may name the old type, so peers may refuse the value")
                    .help(format!("keep the type `{old}` as long as nodes store such values")),
            );
        }
        for class in plan.missed().filter(|_| new.message(&Header::upgraded()).is_none()) {
            let first = new.system.firsts.iter().find(|(name, _)| name == class);
            let (_, span) = first.expect("the description has it from there");
            let title = "a node that takes over is past its first event";
            let warning = Diagnostic::warning(codes::FIRST_EVENT_PAST, *span, title);
            self.findings.push(warning.here("does not act after a takeover").help(
                "declare `input upgraded, ``evc upgraded`` : Unit`, and do the same at \
                 `upgraded'base`",
            ));
        }
    }

    fn messages(&mut self, old: &Version<'_>, new: &Version<'_>, main: Span) {
        let messages = new.table.compare(&old.table);
        for conflict in &messages.conflicts {
            let message = match conflict {
                Conflict::Body { here, .. } => new.message(&here.header),
                Conflict::Name { here, .. } => new.message(here),
                Conflict::Unrelated => None,
            };
            self.refuse(message.map_or(main, |message| message.span), &conflict.to_string());
        }
        if !messages.conflicts.is_empty() {
            return;
        }
        // A node gives these messages only to itself.
        let is_sent = |header: &Header| *header != Header::upgraded() && !header.is_restarted();
        let added = messages.only_here.iter().filter(|entry| is_sent(&entry.header));
        let added = added.map(|entry| format!("; `{entry}` is new: old nodes do not get it"));
        let gone = messages.only_there.iter().filter(|entry| is_sent(&entry.header));
        let gone = gone.map(|entry| {
            let may_wait =
                old.message(&entry.header).is_some_and(|it| it.direction == Direction::Internal);
            let waits = if may_wait {
                ", and a node with such a message pending cannot be upgraded"
            } else {
                ""
            };
            format!("; `{entry}` is gone: new nodes do not get it{waits}")
        });
        let grown = messages.grown.iter().map(|entry| {
            let missing = |from: &Version<'_>, to: &Version<'_>, nodes: &str| {
                let crossing = from.table.crossing(&entry.header, &to.table);
                let missing = crossing.expect("the message has grown").growth().missing.clone();
                let names = Vec::from_iter(missing).join("` or `");
                (!names.is_empty())
                    .then(|| format!("{nodes} nodes do not get it if it uses `{names}`"))
            };
            let may_wait =
                old.message(&entry.header).is_some_and(|it| it.direction == Direction::Internal);
            let waits = if may_wait {
                ", and a node with such a value pending cannot be upgraded"
            } else {
                ""
            };
            let limits = [missing(new, old, "old"), missing(old, new, "new").map(|it| it + waits)];
            let limits: Vec<String> = limits.into_iter().flatten().collect();
            format!("; `{}` has another body: {}", entry.header, limits.join(", and "))
        });
        let others: String = grown.chain(added).chain(gone).collect();
        self.line("messages", &format!("{} the same{others}", messages.same));
    }

    /// Says when the old version can take over again, according to the plan of that downgrade.
    fn way_back(&mut self, plan: &Plan<'_>, old: &Version<'_>) {
        for refusal in plan.refusals() {
            self.line(
                "way back",
                &format!("closed, until `{}` says more: {refusal}", old.system.file),
            );
        }
        if !plan.refusals().is_empty() {
            return;
        }
        let changes = plan.changes();
        let conditions = changes.iter().filter(|change| change.is_conditional());
        let conditions: String = conditions.map(|change| format!("; {change}")).collect();
        self.line("way back", &format!("open{conditions}"));
        plan.obstacles().iter().for_each(|obstacle| self.line("", &obstacle.to_string()));
    }
}
