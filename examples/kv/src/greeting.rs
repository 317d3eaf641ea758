//! The commands that do not concern the data, which clients mostly send when they connect.

use kv_core::resp::{Reply, Version};
use kv_core::store::wrong_number;

use crate::gate::Gate;

/// The reply to `INFO`.
pub const INFO: &str = concat!("# Server\r\nkv_version:", env!("CARGO_PKG_VERSION"), "\r\n");

/// The error for a client that has not given the password.
pub const NO_PASSWORD: &str = "NOAUTH Authentication required.";

/// The settings that `redis-benchmark` asks for.
const SETTINGS: [(&str, &str); 2] = [("save", ""), ("appendonly", "no")];

/// How many characters of an unknown command are repeated.
const SHOWN: usize = 64;

fn text(text: &str) -> Reply<'_> {
    Reply::String(Some(text.as_bytes()))
}

fn is(argument: &[u8], word: &str) -> bool {
    argument.eq_ignore_ascii_case(word.as_bytes())
}

/// The reply to a request that does not concern the data; `name` is in small letters.
pub fn answer<'a>(name: &[u8], arguments: &[&'a [u8]]) -> Reply<'a> {
    match (name, arguments) {
        (b"ping", []) => Reply::Done("PONG"),
        (b"ping" | b"echo", [message]) => Reply::String(Some(message)),
        (b"quit", _) => Reply::Done("OK"),
        (b"select", [b"0"]) => Reply::Done("OK"),
        (b"select", [_]) => Reply::Error("ERR there is only the database 0".to_owned()),
        // Clients take what they are not told here from lists of their own: `redis-cli` its help,
        // if it is refused one.
        (b"command", []) => Reply::Array(Vec::new()),
        (b"config", [get, setting]) if is(get, "get") => {
            let found = SETTINGS.into_iter().filter(|(name, _)| is(setting, name));
            Reply::Map(found.map(|(name, value)| (name, text(value))).collect())
        }
        (b"client", [sub, _, _]) if is(sub, "setinfo") => Reply::Done("OK"),
        (b"client", [sub, _]) if is(sub, "setname") => Reply::Done("OK"),
        (b"command" | b"config" | b"client", [sub, ..]) => {
            Reply::Error(format!("ERR unknown subcommand '{}'", shown(sub)))
        }
        (b"info", _) => text(INFO),
        (b"ping" | b"echo" | b"select" | b"config" | b"client", _) => {
            Reply::Error(wrong_number(name))
        }
        _ => Reply::Error(unknown(name, arguments)),
    }
}

/// The reply to `AUTH`, which admits a client with the right password.
pub fn auth(arguments: &[&[u8]], gate: &Gate, is_admitted: &mut bool) -> Reply<'static> {
    let admitted = match arguments {
        [password] => gate.admit(b"default", password),
        [user, password] => gate.admit(user, password),
        _ => return Reply::Error(wrong_number(b"auth")),
    };
    *is_admitted |= admitted.is_ok();
    admitted.map_or_else(|problem| Reply::Error(problem.to_owned()), |()| Reply::Done("OK"))
}

/// The reply to `HELLO`, and the version of the protocol that is spoken from then on.
pub fn hello(
    arguments: &[&[u8]],
    spoken: Version,
    gate: &Gate,
    is_admitted: &mut bool,
) -> (Reply<'static>, Version) {
    let refused = |problem: &str| (Reply::Error(problem.to_owned()), spoken);
    let (version, mut options) = match arguments {
        [] => (spoken, arguments),
        [b"2", options @ ..] => (Version::Two, options),
        [b"3", options @ ..] => (Version::Three, options),
        _ => return refused("NOPROTO unsupported protocol version"),
    };
    while let [option, rest @ ..] = options {
        options = match rest {
            [_, rest @ ..] if is(option, "setname") => rest,
            [user, password, rest @ ..] if is(option, "auth") => match gate.admit(user, password) {
                Ok(()) => {
                    *is_admitted = true;
                    rest
                }
                Err(problem) => return refused(problem),
            },
            _ => return refused("ERR HELLO takes no other option than AUTH and SETNAME here"),
        };
    }
    if !*is_admitted {
        return refused(NO_PASSWORD);
    }
    let proto = if version == Version::Two { 2 } else { 3 };
    let about = vec![
        ("server", text("kv")),
        ("version", text(env!("CARGO_PKG_VERSION"))),
        ("proto", Reply::Integer(proto)),
        ("mode", text("standalone")),
        ("role", text("master")),
    ];
    (Reply::Map(about), version)
}

fn unknown(name: &[u8], arguments: &[&[u8]]) -> String {
    match arguments.first() {
        Some(first) => format!("ERR unknown command '{} {}'", shown(name), shown(first)),
        None => format!("ERR unknown command '{}'", shown(name)),
    }
}

fn shown(text: &[u8]) -> String {
    String::from_utf8_lossy(text).chars().take(SHOWN).collect()
}
