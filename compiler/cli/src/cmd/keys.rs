//! `evc keys`

use std::path::{Path, PathBuf};

use evc_driver::config::{toml_key, toml_string};
use evc_net::Config;
use evc_net::config::{self, PublicKey, file_name};
use evc_net::signing::{portable, public_key};
use evc_runtime::Loc;
use rcgen::{KeyPair, PKCS_ED25519};

use crate::credentials::{append_advice, as_toml_comments, keep_from_git, save_private};
use crate::failure::{Outcome, environment_error, error_with_exit_code};
use crate::output::print;

/// Make the keys with which locations sign messages
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The locations that sign [default: all]
    #[arg(value_name = "NAME")]
    names: Vec<String>,
    /// The configuration
    #[arg(long, short, value_name = "CONFIG")]
    config: PathBuf,
    /// The folder for the private keys [default: the one that the configuration names]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Replace existing keys
    #[arg(long)]
    force: bool,
}

/// Creates the missing keys, and prints the table that the configuration needs.
pub fn run(arguments: &Arguments) -> Outcome {
    let config =
        Config::read(&arguments.config).map_err(|error| error_with_exit_code(&error, 2))?;
    let locs: Vec<Loc> = match &arguments.names[..] {
        [] => config.places.iter().map(|place| place.loc).collect(),
        names => {
            let named = names.iter().map(|name| config.named(name).map(|place| place.loc));
            named.collect::<Result<_, _>>().map_err(|error| error_with_exit_code(&error, 1))?
        }
    };
    let keys = match &arguments.out {
        Some(out) => out.join("{name}.key"),
        None => config.keys.clone(),
    };
    let mut told = String::new();
    let mut advised = String::new();
    let mut signers = config.signers.clone();
    for loc in locs {
        let path = config::of(&keys, &file_name(loc));
        let name = evc_net::printable(loc.name());
        let known = signers.iter().position(|signer| signer.loc == loc);
        if !path.exists() && known.is_some() && !arguments.force {
            told +=
                &format!("{}: not made, because `{name}` has a key elsewhere\n", path.display());
            continue;
        }
        let advice = if !path.exists() || arguments.force {
            let pair = KeyPair::generate_for(&PKCS_ED25519).map_err(environment_error)?;
            let text = portable(&pair.serialize_pem()).map_err(environment_error)?;
            let advice = save_private(&path, &text, arguments.force)?;
            told += &format!("{}: for {name} only\n", path.display());
            advice
        } else {
            keep_from_git(&path)
        };
        append_advice(&mut advised, advice);
        let bytes = public_key(&path).map_err(|error| error_with_exit_code(&error, 2))?;
        match known.and_then(|known| signers.get_mut(known)) {
            Some(signer) => signer.bytes = bytes,
            None => signers.push(PublicKey { loc, bytes, line: 0 }),
        }
    }
    if told.is_empty() {
        told += "all keys exist; `--force` replaces them\n";
    }
    told += &advised;
    print(
        &(as_toml_comments(&told)
            + &missing_config_lines(&config, &signers, &keys, &arguments.config)?),
    )
}

/// Returns the TOML lines that the configuration `file` still needs, so that nodes know the path
/// `keys` and the public keys in `signers`.
fn missing_config_lines(
    config: &Config,
    signers: &[PublicKey],
    keys: &Path,
    file: &Path,
) -> Outcome<String> {
    let mut text = String::new();
    if config.keys != keys {
        let keys = std::path::absolute(keys).map_err(environment_error)?;
        let line = toml_string(&keys.to_string_lossy());
        // At the end of the file, this line would belong to a table.
        text += &format!("\n# add at the top of `{}`:\n# keys = {line}\n", file.display());
    }
    if config.signers != signers {
        text += &if config.signers.is_empty() {
            format!("\n# add to `{}`:\n\n", file.display())
        } else {
            format!("\n# replace [signers] in `{}` with:\n\n", file.display())
        };
        text += "[signers]\n";
        for PublicKey { loc, bytes, .. } in signers {
            text += &format!("{} = \"{}\"\n", toml_key(loc.name()), PublicKey::write(bytes));
        }
    }
    Ok(text)
}
