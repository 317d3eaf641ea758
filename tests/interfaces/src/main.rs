//! The command that `.ci/interfaces` calls.

use std::path::Path;
use std::process::ExitCode;
use std::{env, fs};

use evc_interfaces::{Crates, Listing, breaks, list};

const USAGE: &str = "usage: evc-interfaces list JSON-FOLDER CRATE,... [RELEASED-LISTING]
       evc-interfaces compare RELEASED-LISTING LISTING
       evc-interfaces generate SPECIFICATION FOLDER";

fn main() -> ExitCode {
    let arguments: Vec<String> = env::args().skip(1).collect();
    match run(&arguments.iter().map(String::as_str).collect::<Vec<_>>()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

fn run(arguments: &[&str]) -> Result<(), String> {
    match arguments {
        ["list", folder, promised] => print(folder, promised, &Listing::default()),
        ["list", folder, promised, released] => print(folder, promised, &read(released)?),
        ["compare", released, today] => {
            let found = breaks(&read(released)?, &read(today)?);
            if found.is_empty() { Ok(()) } else { Err(found.join("\n")) }
        }
        ["generate", specification, folder] => {
            let module = evc_build::try_compile(specification, folder);
            println!("{}", module.map_err(|error| error.to_string())?.display());
            Ok(())
        }
        _ => Err(USAGE.to_owned()),
    }
}

fn print(folder: &str, promised: &str, released: &Listing) -> Result<(), String> {
    let crates = Crates::read(Path::new(folder))?;
    let promised: Vec<&str> = promised.split(',').collect();
    print!("{}", list(&crates, &promised, released)?);
    Ok(())
}

fn read(path: &str) -> Result<Listing, String> {
    let text = fs::read_to_string(path).map_err(|error| format!("cannot read {path}: {error}"))?;
    text.parse().map_err(|error| format!("{path}: {error}"))
}
