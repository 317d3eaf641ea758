//! The version of the specification that this program takes over from, if it was built with one.

use evc_net::{Config, Predecessor};

/// The old version, with the parameters of a configuration or of a data folder.
#[cfg(takes_over)]
pub fn of(config: &Config) -> Option<Predecessor> {
    use evc_runtime::{Fixed, Function};

    use crate::script::Script;

    mod old {
        include!(concat!(env!("OUT_DIR"), "/old/aneris.rs"));
    }

    Some(Predecessor::new("aneris.evml", config.clone(), |config, at| {
        let values =
            config.values(old::Params::<Script>::NAMES).map_err(|error| error.to_string())?;
        let params =
            old::Params { opeq: Function::equality(), ..old::Params::from_values(&values)? };
        let process = old::at(&Fixed::new(params), at).map_err(|fault| fault.to_string())?;
        Ok((old::Messages::<Script>::new(), process))
    }))
}

/// There is none.
#[cfg(not(takes_over))]
pub fn of(_: &Config) -> Option<Predecessor> {
    None
}
