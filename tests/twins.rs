//! The modules of the specifications in `codegen` compile without warnings, and behave like the
//! interpreter.
#![deny(warnings, missing_docs)]

#[path = "twins/compare.rs"]
mod compare;
#[path = "twins/source.rs"]
mod source;

mod generated {
    include!(concat!(env!("OUT_DIR"), "/twins.rs"));
}

use evc_runtime::Fixed;

macro_rules! twins {
    ($($name:ident)*) => {$(
        #[test]
        fn $name() {
            let (sources, system) = source::system(stringify!($name));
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
            let schema = match Messages::of(&params) {
                Ok(schema) => schema,
                Err(why) => {
                    compare::refused(&$system, &$sources, values, &why);
                    continue;
                }
            };
            let install = |loc| at(&params, loc);
            compare::compare(&$system, &$sources, values, seed, &schema, &install);
        }
    };
}

twins! {
    absent boot carried choices conditions counter entered functions given idle keyed lints literals
    loops machines named names offered quiet types undone updates values
}
