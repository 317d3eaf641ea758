//! The order of the help: commands by task, and the common options of a command first.

use clap::{Arg, Command};

/// Names under a heading.
type Section = (&'static str, &'static [&'static str]);

/// The commands, grouped by task.
const GROUPS: [Section; 5] = [
    ("Write", &["new", "check", "fmt", "repl", "graph", "machine", "doc", "explain"]),
    ("Check", &["sim", "verify", "prove", "conform", "drive", "history", "join"]),
    ("Run", &["run", "send", "build"]),
    ("Operate", &["log", "service", "certs", "keys"]),
    ("Connect tools", &["lsp", "completions", "dump"]),
];

/// The order in which the help lists the options of a command that has many.
struct Layout {
    command: &'static str,
    /// The options that come first.
    common: &'static [&'static str],
    /// Further options that belong together. The rest follows under [`FURTHER`].
    sections: &'static [Section],
}

const FURTHER: &str = "Further options";

#[rustfmt::skip]
const LAYOUTS: [Layout; 8] = [
    Layout {
        command: "sim",
        common: &["config", "with", "seed", "runs", "drop-rate", "chart"],
        sections: &[
            ("Failures", &["dup-rate", "delay", "crash-at", "network"]),
            ("Byzantine nodes", &["byzantine", "twins", "lies"]),
            ("Output", &["json", "trace", "chart-from", "chart-to"]),
        ],
    },
    Layout {
        command: "verify",
        common: &["config", "with", "only", "copies", "time", "chart"],
        sections: &[
            ("Failures", &["drop", "dup", "delays"]),
            ("Byzantine nodes", &["byzantine", "lies", "bodies"]),
            ("Limits", &["max-states", "depth", "memory", "disk", "threads"]),
            ("Search", &["search", "seed", "runs", "calm", "part", "plain", "without", "local"]),
            ("Output", &["progress", "json", "trace", "emit-test", "explore"]),
        ],
    },
    Layout { command: "prove", common: &["check", "config", "time", "progress"], sections: &[] },
    Layout { command: "conform", common: &["config", "map", "propose", "chart"], sections: &[] },
    Layout { command: "drive", common: &["config", "node", "runs", "chart"], sections: &[] },
    Layout {
        command: "run",
        common: &["config", "node", "data", "until", "gateway"],
        sections: &[
            ("Observation", &["metrics", "inspect", "trace", "log", "log-time", "quiet"]),
        ],
    },
    Layout { command: "build", common: &["out", "emit", "config", "tls"], sections: &[] },
    Layout { command: "service", common: &["config", "for", "image", "out"], sections: &[] },
];

const LAST_LINES: &str = "`evc COMMAND --help` lists the options of a command. `evc doc tutorial` \
                          shows the tutorial, and\n`evc doc manual` all pages of the manual.";

/// Returns the command `evc` with its help arranged: commands grouped by task, and options in
/// sections.
pub fn arrange_help(evc: Command) -> Command {
    let groups: String = GROUPS.iter().map(|group| render_command_group(&evc, group)).collect();
    let header = evc.get_styles().get_header();
    let template = format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{groups}\
         {header}Options:{header:#}\n{{options}}\n\n{LAST_LINES}"
    );
    LAYOUTS.iter().fold(evc.help_template(template), |evc, layout| {
        evc.mut_subcommand(layout.command, |command| layout.apply(command))
    })
}

/// Renders the help section for one group of commands, in clap's format.
fn render_command_group(evc: &Command, (heading, names): &Section) -> String {
    let entry = |name: &&'static str| {
        let command = evc.find_subcommand(name).expect("the groups name only commands");
        Command::new(*name).about(command.get_about().expect("it has a comment").clone())
    };
    let mut group = Command::new("evc")
        .subcommands(names.iter().map(entry))
        .subcommand_help_heading(*heading)
        .disable_help_flag(true)
        .disable_help_subcommand(true)
        .max_term_width(100)
        .help_template("{all-args}");
    format!("{}\n", group.render_help().ansi())
}

impl Layout {
    /// Orders the options of the command. clap prints headings in the order of their first options,
    /// and moves each option that it changes to the end.
    fn apply(&self, command: Command) -> Command {
        let options = command.get_arguments().filter(|arg| !arg.is_positional());
        let mut options: Vec<Arg> = options.cloned().collect();
        let common = self.common.iter().map(|name| (None, *name));
        let sections = self.sections.iter();
        let sections =
            sections.flat_map(|(heading, names)| names.iter().map(|name| (Some(*heading), *name)));
        let mut ordered = Vec::new();
        for (heading, name) in common.chain(sections) {
            let at = options.iter().position(|option| option.get_long() == Some(name));
            ordered.push(options.remove(at.expect("a layout names options")).help_heading(heading));
        }
        ordered.extend(options.into_iter().map(|option| match option.get_help_heading() {
            Some(_) => option,
            None => option.help_heading(FURTHER),
        }));
        ordered.into_iter().enumerate().fold(command, |command, (place, option)| {
            command.mut_arg(option.get_id().clone(), |_| option.display_order(place))
        })
    }
}
