//! Writes a configuration as TOML, whatever its original format.

use std::fmt::{Error, Write};

use evc_config::node::PublicKey;
use evc_config::{Byzantine, Failures, Order};
use evc_hir::ty::{Con, View};
use toml_writer::{ToTomlKey, ToTomlValue, TomlKeyBuilder, TomlStringBuilder};

use super::{Configuration, Initial};

/// The header that is written in TOML for a message that no class recognises.
pub const UNRECOGNISED: [&str; 2] = ["evc", "boot"];

/// Formats `text` as a TOML string literal, with its quotes.
pub fn toml_string(text: &str) -> String {
    TomlStringBuilder::new(text).as_default().to_toml_value()
}

/// Formats `name` as a TOML key, quoted if necessary.
pub fn toml_key(name: &str) -> String {
    TomlKeyBuilder::new(name).as_default().to_toml_key()
}

impl Configuration {
    /// Returns the configuration as TOML for nodes. It leaves out what nodes do not need: type
    /// parameters without a `Nat`, connections, and clients.
    pub fn to_toml(&self) -> String {
        let mut text = String::new();
        self.write_toml(&mut text).expect("a string takes all that is written to it");
        text
    }

    fn write_toml(&self, out: &mut String) -> Result<(), Error> {
        writeln!(out, "boot = {}", self.boot)?;
        if let Some(restart) = self.restart {
            writeln!(out, "restart = {restart}")?;
        }
        if !self.only_inputs {
            writeln!(out, "only-inputs = false")?;
        }
        if self.waives_tls {
            writeln!(out, "tls = false")?;
        }
        if !self.drop.is_empty() {
            let names: Vec<_> = self.drop.iter().map(|name| toml_string(name)).collect();
            writeln!(out, "drop = [{}]", names.join(", "))?;
        }
        if !self.retired.is_empty() {
            let names: Vec<_> = self.retired.iter().map(|name| toml_string(name)).collect();
            writeln!(out, "retired = [{}]", names.join(", "))?;
        }
        if let Some(keys) = &self.keys {
            writeln!(out, "keys = {}", toml_string(keys))?;
        }
        writeln!(out, "\n[locations]")?;
        for location in &self.places.locations {
            writeln!(out, "{} = {}", toml_key(&location.name), toml_string(&location.address))?;
        }
        let external = self.places.locations.iter().filter(|location| location.external);
        let external: Vec<_> = external.map(|location| toml_string(&location.name)).collect();
        writeln!(out, "\n[groups]\nexternal = [{}]", external.join(", "))?;
        if !self.guests.is_empty() {
            let patterns: Vec<_> = self.guests.iter().map(|pattern| toml_string(pattern)).collect();
            writeln!(out, "guests = [{}]", patterns.join(", "))?;
        }
        writeln!(out, "\n[parameters]")?;
        let is_natural = |view: View<'_>| matches!(view, View::Con(Con::Nat, _));
        for (id, ty) in
            self.types.iter().filter(|(_, ty)| self.hir.types.any_part(*ty, &is_natural))
        {
            writeln!(
                out,
                "{} = {}",
                toml_key(&self.hir[*id].name),
                toml_string(&self.hir.types.show(*ty))
            )?;
        }
        for (id, value) in &self.parameters {
            let name = &self.hir[*id].name;
            writeln!(out, "{} = {}", toml_key(name), toml_string(value.text.as_str()))?;
        }
        for message in &self.messages {
            let Some(to) = &message.to else { continue };
            let header = self.header_of(message).join(" ");
            let body = body_text(message);
            writeln!(out, "\n[[messages]]\nto = {}", toml_string(to))?;
            writeln!(out, "header = {}\nvalue = {}", toml_string(&header), toml_string(body))?;
            if message.signed {
                writeln!(out, "signed = true")?;
            }
        }
        if !self.places.signers.is_empty() {
            writeln!(out, "\n[signers]")?;
            for signer in &self.places.signers {
                writeln!(
                    out,
                    "{} = {}",
                    toml_key(&signer.name),
                    toml_string(&PublicKey::write(&signer.key))
                )?;
            }
        }
        if self.environment != Failures::default() {
            write!(out, "\n[environment]\n{}", failures_as_toml(&self.environment))?;
        }
        self.write_verify(out)?;
        if let Some(mut tls) = self.tls.clone() {
            writeln!(out, "\n[tls]")?;
            for (key, path) in tls.paths() {
                writeln!(out, "{key} = {}", toml_string(path))?;
            }
        }
        Ok(())
    }

    /// Writes the table `[verify]`, and `[verify.only]`.
    fn write_verify(&self, out: &mut String) -> Result<(), Error> {
        if self.verify.is_there {
            writeln!(out, "\n[verify]")?;
            for (key, number) in self.verify.limits.entries() {
                writeln!(out, "{key} = {number}")?;
            }
            out.push_str(&failures_as_toml(&self.verify.failures));
            if self.verify.is_timed {
                writeln!(out, "delays = \"timed\"")?;
            }
            match &self.verify.byzantine {
                None => {}
                Some(Byzantine::Any(count)) => writeln!(out, "byzantine = {count}")?,
                Some(Byzantine::These(liars)) => {
                    let liars: Vec<_> = liars.iter().map(|(name, _)| name.as_str()).collect();
                    writeln!(
                        out,
                        "byzantine = {}",
                        toml_string(&format!("{{{}}}", liars.join("; ")))
                    )?;
                }
            }
        }
        if !self.only.is_empty() {
            writeln!(out, "\n[verify.only]")?;
        }
        for (id, holds) in &self.only {
            let header = self.header_tokens(&self.hir[*id]).unwrap_or_default().join(" ");
            writeln!(out, "{} = {}", toml_string(&header), toml_string(holds.text.as_str()))?;
        }
        Ok(())
    }

    /// Returns the header of the initial `message`, or ``` ``evc boot`` ``` if no class recognises
    /// it.
    pub fn header_of(&self, message: &Initial) -> Vec<String> {
        match &message.message {
            Some((id, _)) => {
                let tokens = self.header_tokens(&self.hir[*id]).unwrap_or_default();
                tokens.iter().map(ToString::to_string).collect()
            }
            None => UNRECOGNISED.map(str::to_owned).into(),
        }
    }
}

/// Formats the settings of `failures` that are set as TOML, one `key = value` per line.
fn failures_as_toml(failures: &Failures) -> String {
    let Failures { links, drop, dup, stops, crashes, recovery, cuts, drift } = failures;
    let order = |order| if order == Order::Fifo { "fifo" } else { "unordered" };
    let values = [
        links.map(|links| toml_string(order(links))),
        drop.map(|count| count.to_string()),
        dup.map(|count| count.to_string()),
        stops.as_ref().map(|nodes| toml_string(&nodes.to_string())),
        crashes.as_ref().map(|nodes| toml_string(&nodes.to_string())),
        recovery.as_ref().map(|nodes| toml_string(&nodes.to_string())),
        cuts.as_ref().map(|nodes| toml_string(&nodes.to_string())),
        drift.map(|percent| percent.to_string()),
    ];
    let entries = Failures::KEYS.iter().zip(values);
    entries.filter_map(|(key, value)| Some(format!("{key} = {}\n", value?))).collect()
}

/// Returns the body of the initial `message` in the syntax that nodes read, or `()` if it has none.
fn body_text(message: &Initial) -> &str {
    message.message.as_ref().map_or("()", |(_, value)| value.text.as_str())
}
