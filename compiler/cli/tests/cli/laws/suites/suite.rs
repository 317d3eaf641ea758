//! Random suites that pass: a folder with specifications, and configurations of several sorts.

use std::collections::BTreeMap;

use evc_runtime::rng::Rng;

/// The name of the folder.
pub const FOLDER: &str = "suite";

/// The names of the specifications.
const SPECIFICATIONS: [&str; 3] = ["alpha", "beta", "gamma"];

/// The names of the configurations of a specification end in these words.
const SUFFIXES: [&str; 3] = ["", "-two", "-three"];

/// The least number of states of a [bounded](Sort::BoundedStates) search. They need more than 1
/// MiB.
pub const BOUNDED_STATES: u64 = 4_000;

/// The least depth of a [bounded](Sort::BoundedDepth) search, which has about as many states.
pub const BOUNDED_DEPTH: u64 = 125;

/// What a configuration asks for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Sort {
    /// It has an empty `[verify]`.
    Plain,
    /// It expects that the claims hold.
    Expecting,
    /// It has a scenario with a planted mistake, and no other table under `[verify]`.
    Scenario,
    /// It has infinitely many states, and expects no violation up to `max-states`.
    BoundedStates,
    /// It has infinitely many states, and expects no violation up to `depth`.
    BoundedDepth,
    /// It has no `[verify]`.
    Unverified,
}

/// A configuration of a suite.
pub struct Configuration {
    /// The name of its specification.
    pub specification: &'static str,
    /// The name of its file.
    pub file: String,
    pub sort: Sort,
}

/// A folder that passes.
pub struct Suite {
    /// The text of each file, by its path within the folder.
    pub files: BTreeMap<String, String>,
    /// The names of the specifications.
    pub specifications: &'static [&'static str],
    /// The configurations that the command verifies.
    pub verified: Vec<Configuration>,
    /// Whether the command names the folder, and not its first specification.
    pub is_folder: bool,
}

impl Suite {
    pub fn draw(rng: &mut Rng) -> Self {
        let (specifications, _) = SPECIFICATIONS.split_at(1 + rng.below(3) as usize);
        let is_folder = rng.below(4) > 0;
        let mut files = BTreeMap::new();
        let mut verified = Vec::new();
        for (index, name) in specifications.iter().copied().enumerate() {
            files.insert(format!("{name}.evml"), specification(name));
            for suffix in SUFFIXES.iter().take(1 + rng.below(3) as usize) {
                let sort = draw_sort(suffix.is_empty(), rng);
                let file = format!("{name}{suffix}.toml");
                files.insert(file.clone(), configuration(name, sort, rng));
                if sort != Sort::Unverified && (is_folder || index == 0) {
                    verified.push(Configuration { specification: name, file, sort });
                }
            }
        }
        if rng.below(2) == 0 {
            files.insert("Cargo.toml".to_owned(), "[package]\nname = 'suite'\n".to_owned());
        }
        Self { files, specifications, verified, is_folder }
    }

    /// Draws a verified configuration that meets a condition, if there is one.
    pub fn any_verified(
        &self,
        is_wanted: impl Fn(&Configuration) -> bool,
        rng: &mut Rng,
    ) -> Option<&Configuration> {
        let wanted: Vec<_> = self.verified.iter().filter(|it| is_wanted(it)).collect();
        if wanted.is_empty() { None } else { Some(*any(&wanted, rng)) }
    }
}

/// Draws an element.
pub fn any<'a, T>(all: &'a [T], rng: &mut Rng) -> &'a T {
    all.get(rng.below(all.len() as u64) as usize).expect("there is something to draw")
}

fn draw_sort(has_to_be_verified: bool, rng: &mut Rng) -> Sort {
    match rng.below(if has_to_be_verified { 8 } else { 10 }) {
        0 | 1 => Sort::Plain,
        2 | 3 => Sort::Expecting,
        4 | 5 => Sort::Scenario,
        6 => Sort::BoundedStates,
        7 => Sort::BoundedDepth,
        _ => Sort::Unverified,
    }
}

/// Writes two counters. The parameter has the specification's name, so the configurations of other
/// specifications do not fit.
fn specification(name: &str) -> String {
    format!(
        r"specification {name}
parameter nodes : Loc Bag
parameter {name}_most : Int
input add : Unit
input idle : Unit
process Node = \slf. 0 on add slf () n = n + 1 ;;
invariant {name}_small on a and b in Node'state == a + b <= {name}_most ;;
main Node @ nodes
"
    )
}

fn configuration(name: &str, sort: Sort, rng: &mut Rng) -> String {
    let is_endless = matches!(sort, Sort::BoundedStates | Sort::BoundedDepth);
    let times = if is_endless { String::new() } else { format!("times = {}\n", 2 + rng.below(3)) };
    let bounded = |limit: String| {
        format!("[verify]\n{limit}\n[verify.expect]\n{name}_small = \"no violation found\"\n")
    };
    let verify = match sort {
        Sort::Plain => "[verify]\n".to_owned(),
        Sort::Expecting => format!("[verify.expect]\n{name}_small = \"held\"\n"),
        Sort::Scenario => format!(
            "[verify.scenarios.planted]\nwith = {{ {name}_most = 1 }}\n\
             expect = {{ {name}_small = \"violated\" }}\n"
        ),
        Sort::BoundedStates => bounded(format!("max-states = {}", BOUNDED_STATES + rng.below(500))),
        Sort::BoundedDepth => bounded(format!("depth = {}", BOUNDED_DEPTH + rng.below(10))),
        Sort::Unverified => String::new(),
    };
    let system = format!(
        "[locations]\na = \"127.0.0.1:7001\"\nb = \"127.0.0.1:7002\"\n\
         [parameters]\nnodes = [\"a\", \"b\"]\n{name}_most = 1000000\n\
         [[clients]]\nto = [\"a\", \"b\"]\nheader = \"add\"\nvalues = [\"()\"]\n{times}"
    );
    if rng.below(3) == 0 { verify + &system } else { system + &verify }
}
