//! The ways in which a suite, its command or its machine can go wrong.

use evc_runtime::rng::Rng;

use super::command::Command;
use super::suite::{BOUNDED_DEPTH, BOUNDED_STATES, Configuration, FOLDER, Sort, Suite, any};

/// A kind of damage.
#[derive(Clone, Copy, Debug)]
pub enum Damage {
    LostBracket,
    StrayBracket,
    MisspeltTable,
    LostVerifyTables,
    RenamedConfiguration,
    WrongEnding,
    MovedToSubfolder,
    RenamedSpecification,
    LostConfigurations,
    VacuousNamesake,
    SmallMemory,
    SmallMachine,
    ShortTime,
    FewStates,
    SmallDepth,
    FileForFolder,
    OnlyOneClaim,
}

/// All kinds.
pub const DAMAGES: [Damage; 17] = [
    Damage::LostBracket,
    Damage::StrayBracket,
    Damage::MisspeltTable,
    Damage::LostVerifyTables,
    Damage::RenamedConfiguration,
    Damage::WrongEnding,
    Damage::MovedToSubfolder,
    Damage::RenamedSpecification,
    Damage::LostConfigurations,
    Damage::VacuousNamesake,
    Damage::SmallMemory,
    Damage::SmallMachine,
    Damage::ShortTime,
    Damage::FewStates,
    Damage::SmallDepth,
    Damage::FileForFolder,
    Damage::OnlyOneClaim,
];

/// A damage that was done.
pub struct Applied {
    /// The command may succeed if it says that it has left out the thing with this name. Without a
    /// name, it may succeed only if the damage has no effect.
    pub left_out: Option<String>,
}

impl Damage {
    /// Damages the command for a suite. Returns `None` if the suite offers no place for that.
    pub fn apply(self, suite: &Suite, command: &mut Command, rng: &mut Rng) -> Option<Applied> {
        let Configuration { specification, file, .. } = self.victim(suite, rng)?;
        let stem = file.trim_end_matches(".toml");
        let source = format!("{specification}.evml");
        let mut left_out = None;
        match self {
            Self::LostBracket => lose_bracket(command.text(file), rng),
            Self::StrayBracket => add_bracket(command.text(file), rng),
            Self::MisspeltTable => misspell_table(command.text(file), rng),
            Self::LostVerifyTables => {
                remove_verify_tables(command.text(file));
                left_out = Some(file.clone());
            }
            Self::RenamedConfiguration => {
                // The specification that a command names does not own the files of another one.
                let other = any(suite.specifications, rng);
                let owner = if suite.is_folder { other } else { specification };
                let stems = [misspelt(stem, rng), format!("{owner}-moved")];
                command.rename(file, &format!("{}.toml", any(&stems, rng)));
            }
            Self::WrongEnding => {
                let name = format!("{stem}{}", any(&["", ".tml", ".toml.off", ".txt"], rng));
                command.rename(file, &name);
                left_out = Some(name);
            }
            Self::MovedToSubfolder => {
                command.rename(file, &format!("later/{file}"));
                left_out = Some("later".to_owned());
            }
            Self::RenamedSpecification => {
                let names =
                    [misspelt(specification, rng) + ".evml", format!("{specification}.evm")];
                let name = any(&names, rng);
                command.rename(&source, name);
                left_out = Some(name.clone());
            }
            Self::LostConfigurations => {
                command.files.retain(|name, _| *name == source || !name.starts_with(specification));
                left_out = Some(source);
            }
            Self::VacuousNamesake => {
                let claim = format!(
                    "let {specification}_small = forall e : Event. idle'base observes () @ e \
                     => exists d : Event. add'base observes () @ d /\\ d before e ;;\n\
                     guarantee {specification}_small\nmain "
                );
                let text = command.text(&source);
                *text = text.replace("main ", &claim);
            }
            Self::SmallMemory => command.add_option("--memory", rng.below(2)),
            Self::SmallMachine => command.machine_bytes = Some(1 << (12 + rng.below(10))),
            Self::ShortTime => {
                command.add_option("--time", 1);
                let most = 1 << rng.below(10);
                command.calls_in_time = rng.below(most);
            }
            Self::FewStates => command.add_option("--max-states", rng.below(BOUNDED_STATES)),
            Self::SmallDepth => command.add_option("--depth", rng.below(BOUNDED_DEPTH)),
            Self::FileForFolder => {
                if rng.below(2) == 0 {
                    command.path = format!("{FOLDER}/{source}");
                }
                if command.path == FOLDER || rng.below(2) == 0 {
                    command.add_option("--config", format!("{FOLDER}/{file}"));
                }
                left_out = Some("planted".to_owned());
            }
            Self::OnlyOneClaim => {
                let other = suite.specifications.iter().find(|name| *name != specification)?;
                command.add_option("--only", format!("{other}_small"));
                left_out = Some(file.clone());
            }
        }
        Some(Applied { left_out })
    }

    /// Draws the configuration that the damage is aimed at.
    fn victim<'s>(self, suite: &'s Suite, rng: &mut Rng) -> Option<&'s Configuration> {
        let has_sibling = |it: &Configuration| {
            suite.verified.iter().filter(|other| other.specification == it.specification).count()
                > 1
        };
        let is_suitable = |it: &Configuration| match self {
            // Nothing shows that the only configuration has ever had expectations.
            Self::LostVerifyTables => has_sibling(it),
            Self::MovedToSubfolder | Self::OnlyOneClaim => suite.is_folder,
            Self::VacuousNamesake => matches!(it.sort, Sort::Expecting | Sort::Scenario),
            Self::FileForFolder => {
                suite.is_folder && suite.specifications.len() == 1 && it.sort == Sort::Scenario
            }
            Self::LostBracket
            | Self::StrayBracket
            | Self::MisspeltTable
            | Self::RenamedConfiguration
            | Self::WrongEnding
            | Self::RenamedSpecification
            | Self::LostConfigurations
            | Self::SmallMemory
            | Self::SmallMachine
            | Self::ShortTime
            | Self::FewStates
            | Self::SmallDepth => true,
        };
        suite.any_verified(is_suitable, rng)
    }
}

fn lose_bracket(text: &mut String, rng: &mut Rng) {
    let places: Vec<usize> = text.match_indices(['[', ']', '{', '}', '"']).map(|it| it.0).collect();
    text.remove(*any(&places, rng));
}

/// Opens something at the start or at the end of a line, and never closes it.
fn add_bracket(text: &mut String, rng: &mut Rng) {
    let ends: Vec<usize> = text.match_indices('\n').map(|(at, _)| at).collect();
    let place = any(&ends, rng) + rng.below(2) as usize;
    let opening = *any(&["[", "{", "'''", "x = [", "x = {", "x = '''"], rng);
    text.insert_str(place, opening);
}

/// Misspells a word in the head of a table, or leaves out its `verify.`.
fn misspell_table(text: &mut String, rng: &mut Rng) {
    let heads: Vec<&str> = text.lines().filter(|line| line.starts_with('[')).collect();
    let head = *any(&heads, rng);
    let words: Vec<&str> = head.trim_matches(['[', ']']).split('.').collect();
    let word = *any(&words, rng);
    let wrong = if words.len() > 1 && rng.below(2) == 0 {
        head.replace("verify.", "")
    } else if rng.below(4) == 0 {
        head.replace(word, "check")
    } else {
        head.replace(word, &misspelt(word, rng))
    };
    *text = text.replace(head, &wrong);
}

fn remove_verify_tables(text: &mut String) {
    let mut kept = String::new();
    let mut is_kept = true;
    for line in text.split_inclusive('\n') {
        if line.starts_with('[') {
            is_kept = !line.starts_with("[verify");
        }
        if is_kept {
            kept += line;
        }
    }
    *text = kept;
}

/// Drops a letter of a word, or adds one.
fn misspelt(word: &str, rng: &mut Rng) -> String {
    let mut wrong = word.to_owned();
    let place = rng.below(word.len() as u64) as usize;
    if rng.below(2) == 0 {
        wrong.remove(place);
    } else {
        wrong.insert(place, 'x');
    }
    wrong
}
