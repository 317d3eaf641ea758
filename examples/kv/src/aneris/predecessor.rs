//! The earlier versions of Aneris whose state this program can take over: the released versions,
//! and an optional version that is chosen at build time.

use evc_net::{Config, Predecessor};
use evc_runtime::{Fixed, Function};

use crate::aneris::service::with_default_limit;
use crate::script::Script;

/// Creates a `Predecessor` from the module that `build.rs` has generated in `$folder`. Its
/// parameters come from a configuration or from a data folder.
macro_rules! version {
    ($name:literal, $folder:literal, $config:expr) => {{
        mod old {
            include!(concat!(env!("OUT_DIR"), "/", $folder, "/aneris.rs"));
        }
        Predecessor::new($name, $config.clone(), |config, at| {
            let values = with_default_limit(config).values(old::Params::<Script>::NAMES);
            let params = old::Params::from_values(&values.map_err(|error| error.to_string())?)?;
            let params = Fixed::new(old::Params { opeq: Function::equality(), ..params });
            let process = old::at(&params, at).map_err(|fault| fault.to_string())?;
            Ok((old::Messages::<Script>::new(), process))
        })
    }};
}

/// Returns all earlier versions of Aneris whose state this program can take over.
pub fn of(config: &Config) -> Predecessor {
    let released = version!("kv 0.1.0", "0.1.0", config).released();
    let released = released.and(Some(version!("kv 0.1.3", "0.1.3", config).released()));
    #[cfg(takes_over)]
    let released = released.and(Some(version!("aneris.evml", "old", config)));
    released
}
