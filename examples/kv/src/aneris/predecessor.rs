//! The versions of Aneris that this program takes over from: those of earlier releases, and the one
//! that it was built with, if any.

use evc_net::{Config, Predecessor};
use evc_runtime::{Fixed, Function};

use crate::aneris::service::with_limit;
use crate::script::Script;

/// The version that `build.rs` has compiled into a folder, with the parameters of a configuration
/// or of a data folder.
macro_rules! version {
    ($name:literal, $folder:literal, $config:expr) => {{
        mod old {
            include!(concat!(env!("OUT_DIR"), "/", $folder, "/aneris.rs"));
        }
        Predecessor::new($name, $config.clone(), |config, at| {
            let values = with_limit(config).values(old::Params::<Script>::NAMES);
            let params = old::Params::from_values(&values.map_err(|error| error.to_string())?)?;
            let params = Fixed::new(old::Params { opeq: Function::equality(), ..params });
            let process = old::at(&params, at).map_err(|fault| fault.to_string())?;
            Ok((old::Messages::<Script>::new(), process))
        })
    }};
}

/// All these versions.
pub fn of(config: &Config) -> Predecessor {
    let released = version!("kv 0.1.0", "0.1.0", config).released();
    #[cfg(takes_over)]
    let released = released.and(Some(version!("aneris.evml", "old", config)));
    released
}
