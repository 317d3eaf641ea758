//! The modules of the specifications in `codegen` compile without warnings, and behave like the
//! interpreter. Those of the programs of the corpus give the results that are written there.
#![deny(warnings, missing_docs)]

mod compare;
mod manual;

mod generated {
    include!(concat!(env!("OUT_DIR"), "/twins.rs"));

    pub mod expanded {
        evc_macros::event_class!(file = "../codegen/clashes.evml");
    }
}

use evc_fixtures::systems;
use evc_runtime::Fixed;

/// What the module of a program of the corpus does, and what it should do.
struct Outcome {
    name: &'static str,
    found: String,
    expected: &'static str,
}

macro_rules! outcome {
    ($module:ident, $name:literal, $expected:literal) => {{
        let values = evc_tests::answers::parameters(<$module::Params>::NAMES.len());
        let params = <$module::Params>::from_values(&values).expect("they are locations");
        let params = evc_runtime::Fixed::new(params);
        let schema = <$module::Messages>::of(&params).expect("its headers are literal");
        let here = evc_runtime::Loc::new(evc_tests::answers::HERE);
        let (schema, install) =
            evc_fixtures::boxing::boxed(schema, |loc| $module::at(&params, loc));
        let node = install(here).expect("it can be installed");
        let found = evc_tests::answers::answers(&schema, node);
        super::Outcome { name: $name, found, expected: $expected }
    }};
}

mod corpus {
    include!(concat!(env!("OUT_DIR"), "/corpus.rs"));
}

#[test]
fn the_programs_of_the_corpus_give_their_results_as_rust() {
    let outcomes = corpus::outcomes();
    assert!(outcomes.len() >= 100, "the corpus has {} modules", outcomes.len());
    let wrong = outcomes.iter().filter(|outcome| outcome.found != outcome.expected);
    let wrong = wrong.map(|Outcome { name, found, expected }| {
        format!("{name}\nexpected:\n{expected}\nfound:\n{found}\n\n")
    });
    let wrong: String = wrong.collect();
    assert!(wrong.is_empty(), "\n{wrong}");
}

macro_rules! twins {
    ($($name:ident)*) => {$(
        #[test]
        fn $name() {
            let (sources, system) = systems::system(stringify!($name));
            compared!($name, system, sources);
        }
    )*};
}

/// Compares a module with the interpreter, for several values of the parameters.
macro_rules! compared {
    ($name:ident, $system:expr, $sources:expr) => {
        use generated::$name::{Messages, Params, at};

        let names: Vec<&str> = $system.params.iter().map(|param| param.name.as_str()).collect();
        assert_eq!(names, <Params>::NAMES);
        for seed in 0..20 {
            let values = compare::params(&$system, seed);
            let params = <Params>::from_values(&values).expect("they are of their types");
            let params = Fixed::new(params);
            let schema = match <Messages>::of(&params) {
                Ok(schema) => schema,
                Err(why) => {
                    compare::refused(&$system, &$sources, values, &why);
                    continue;
                }
            };
            let (schema, install) = evc_fixtures::boxing::boxed(schema, |loc| at(&params, loc));
            compare::compare(&$system, &$sources, values, seed, &schema, &install);
        }
    };
}

twins! {
    absent alike boot carried choices clashes conditions converted counter dead defaults entered
    factored functions generic given guarded hidden idioms idle in_place instructions keyed lints
    literals lookups loops machines named names offered opaque quiet quorums readable shortcuts
    unchanged undetermined undone updates values wide
}

/// Two parts of `draw` can fault, and the two lowerings evaluate them in different orders. So the
/// interpreter runs the system from which the module is generated.
#[test]
fn types() {
    let (sources, usual) = systems::system("types");
    let system = evc_driver::lower_keeping_functions(&systems::analysis("types"), &usual);
    compared!(types, system, sources);
}

#[test]
fn the_macro_accepts_names_that_clash() {
    let (sources, system) = systems::system("clashes");
    compared!(expanded, system, sources);
}

#[test]
fn generated_rust_applies_the_functions_of_carries() {
    use evc_runtime::{Loc, Process, Value};
    use generated::converted::{Params, at};

    let client = Loc::new("c");
    let node = at(&Fixed::new(Params { client }), client).expect("nothing faults");
    let node = node.expect("it runs everywhere");
    let mut carried = [0, 1].map(|number| node.carry(number, &Value::Int(7)).expect("it fits"));
    carried.sort();
    assert_eq!(carried, [Value::Int(700), Value::tuple([Value::Int(7), Value::Int(0)])]);
}
