//! The modules in `golden/` compile without warnings and behave like the interpreter.
#![deny(warnings, missing_docs)]

mod source;
mod twins;

// They are unchanged output of the generator.
#[path = "golden"]
mod golden {
    #[rustfmt::skip]
    pub mod absent;
    #[rustfmt::skip]
    pub mod boot;
    #[rustfmt::skip]
    pub mod carried;
    #[rustfmt::skip]
    pub mod choices;
    #[rustfmt::skip]
    pub mod conditions;
    #[rustfmt::skip]
    pub mod counter;
    #[rustfmt::skip]
    pub mod entered;
    #[rustfmt::skip]
    pub mod functions;
    #[rustfmt::skip]
    pub mod given;
    #[rustfmt::skip]
    pub mod idle;
    #[rustfmt::skip]
    pub mod lints;
    #[rustfmt::skip]
    pub mod literals;
    #[rustfmt::skip]
    pub mod loops;
    #[rustfmt::skip]
    pub mod machines;
    #[rustfmt::skip]
    pub mod named;
    #[rustfmt::skip]
    pub mod names;
    #[rustfmt::skip]
    pub mod offered;
    #[rustfmt::skip]
    pub mod quiet;
    #[rustfmt::skip]
    pub mod types;
    #[rustfmt::skip]
    pub mod undone;
    #[rustfmt::skip]
    pub mod updates;
    #[rustfmt::skip]
    pub mod values;
}

use evc_runtime::Fixed;

macro_rules! compiled {
    ($($name:ident $schema:expr;)*) => {$(
        #[test]
        fn $name() {
            let text = include_str!(concat!("golden/", stringify!($name), ".evml"));
            let (sources, system) = source::system(concat!(stringify!($name), ".evml"), text);
            compared!($name, system, sources, $schema);
        }
    )*};
}

/// Compares a module with the interpreter, for several values of the parameters.
macro_rules! compared {
    ($name:ident, $system:expr, $sources:expr, $schema:expr) => {
        use golden::$name::{Messages, Params, at};

        let names: Vec<&str> = $system.params.iter().map(|param| param.name.as_str()).collect();
        assert_eq!(names, <Params>::NAMES);
        for seed in 0..20 {
            let values = twins::params(&$system, seed);
            let params = <Params>::from_values(&values).expect("they are of their types");
            let params = Fixed::new(params);
            let schema: fn(&Fixed<Params>) -> Result<Messages, String> = $schema;
            let schema = match schema(&params) {
                Ok(schema) => schema,
                Err(why) => {
                    twins::refused(&$system, &$sources, values, &why);
                    continue;
                }
            };
            let install = |loc| at(&params, loc);
            twins::compare(&$system, &$sources, values, seed, &schema, &install);
        }
    };
}

#[test]
fn offered() {
    let (sources, system) = source::automata("offered.ir", include_str!("golden/offered.ir"));
    compared!(offered, system, sources, |_| Ok(Messages::default()));
}

compiled! {
    absent |_| Ok(Messages::default());
    boot |_| Ok(Messages::default());
    carried |_| Ok(Messages::default());
    choices |_| Ok(Messages::default());
    conditions |_| Ok(Messages::default());
    counter |_| Ok(Messages::default());
    entered |_| Ok(Messages::default());
    functions |_| Ok(Messages::default());
    given |params| Messages::new(params);
    idle |_| Ok(Messages::default());
    lints |_| Ok(Messages::default());
    literals |_| Ok(Messages::default());
    loops |_| Ok(Messages::default());
    machines |_| Ok(Messages::default());
    named |_| Ok(Messages::default());
    names |_| Ok(Messages::default());
    quiet |_| Ok(Messages::default());
    types |_| Ok(Messages::default());
    undone |_| Ok(Messages::default());
    updates |_| Ok(Messages::default());
    values |_| Ok(Messages::default());
}
