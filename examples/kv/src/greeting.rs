//! The commands that do not concern the data, which clients mostly send when they connect.

use kv_core::resp::{Reply, Version};
use kv_core::store::wrong_number;

use crate::gate::Gate;

/// The reply to `INFO`. Health checks of some clients need `redis_version`. Redis 6 is the first
/// version with `HELLO` and `KEEPTTL`.
pub const INFO: &str =
    concat!("# Server\r\nkv_version:", env!("CARGO_PKG_VERSION"), "\r\nredis_version:6.0.0\r\n");

/// The error for a client that has not given the password.
pub const NO_PASSWORD: &str = "NOAUTH Authentication required.";

/// The settings that `redis-benchmark` asks for.
const SETTINGS: [(&str, &str); 2] = [("save", ""), ("appendonly", "no")];

/// How many characters of an unknown command are echoed in the error.
const SHOWN: usize = 64;

fn string_reply(text: &str) -> Reply<'_> {
    Reply::String(Some(text.as_bytes()))
}

fn equals_ignoring_case(argument: &[u8], word: &str) -> bool {
    argument.eq_ignore_ascii_case(word.as_bytes())
}

/// Returns the reply to a command that does not touch the data, such as `PING` or `CONFIG GET`.
/// `name` must be in lower case.
pub fn answer_non_data_command<'a>(name: &[u8], arguments: &[&'a [u8]]) -> Reply<'a> {
    match (name, arguments) {
        (b"ping", []) => Reply::Done("PONG"),
        (b"ping" | b"echo", [message]) => Reply::String(Some(message)),
        (b"quit", _) => Reply::Done("OK"),
        (b"select", [b"0"]) => Reply::Done("OK"),
        (b"select", [_]) => Reply::Error("ERR there is only the database 0".to_owned()),
        // Clients fall back on built-in lists for what the server does not describe. For example,
        // `redis-cli` uses its own help if that request is rejected.
        (b"command", []) => Reply::Array(Vec::new()),
        (b"config", [get, setting]) if equals_ignoring_case(get, "get") => {
            let found =
                SETTINGS.into_iter().filter(|(name, _)| equals_ignoring_case(setting, name));
            Reply::Map(found.map(|(name, value)| (name, string_reply(value))).collect())
        }
        (b"client", [sub, _, _]) if equals_ignoring_case(sub, "setinfo") => Reply::Done("OK"),
        (b"client", [sub, _]) if equals_ignoring_case(sub, "setname") => Reply::Done("OK"),
        (b"command" | b"config" | b"client", [sub, ..]) => {
            Reply::Error(format!("ERR unknown subcommand '{}'", truncate_for_display(sub)))
        }
        (b"info", _) => string_reply(INFO),
        (b"ping" | b"echo" | b"select" | b"config" | b"client", _) => {
            Reply::Error(wrong_number(name))
        }
        _ => Reply::Error(unknown_command_message(name, arguments)),
    }
}

/// Executes `AUTH`, and returns the reply. Sets `is_admitted` if the password is right.
pub fn handle_auth(arguments: &[&[u8]], gate: &Gate, is_admitted: &mut bool) -> Reply<'static> {
    let admitted = match arguments {
        [password] => gate.check_credentials(b"default", password),
        [user, password] => gate.check_credentials(user, password),
        _ => return Reply::Error(wrong_number(b"auth")),
    };
    *is_admitted |= admitted.is_ok();
    admitted.map_or_else(|problem| Reply::Error(problem.to_owned()), |()| Reply::Done("OK"))
}

/// Executes `HELLO`, and returns the reply and the protocol version to use from then on. `spoken`
/// is the current version.
pub fn handle_hello(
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
            [_, rest @ ..] if equals_ignoring_case(option, "setname") => rest,
            [user, password, rest @ ..] if equals_ignoring_case(option, "auth") => {
                match gate.check_credentials(user, password) {
                    Ok(()) => {
                        *is_admitted = true;
                        rest
                    }
                    Err(problem) => return refused(problem),
                }
            }
            _ => return refused("ERR HELLO takes no other option than AUTH and SETNAME here"),
        };
    }
    if !*is_admitted {
        return refused(NO_PASSWORD);
    }
    let proto = if version == Version::Two { 2 } else { 3 };
    let about = vec![
        ("server", string_reply("kv")),
        ("version", string_reply(env!("CARGO_PKG_VERSION"))),
        ("proto", Reply::Integer(proto)),
        ("mode", string_reply("standalone")),
        ("role", string_reply("master")),
    ];
    (Reply::Map(about), version)
}

fn unknown_command_message(name: &[u8], arguments: &[&[u8]]) -> String {
    match arguments.first() {
        Some(first) => format!(
            "ERR unknown command '{} {}'",
            truncate_for_display(name),
            truncate_for_display(first)
        ),
        None => format!("ERR unknown command '{}'", truncate_for_display(name)),
    }
}

/// Returns the first `SHOWN` characters of `text`, for an error message.
fn truncate_for_display(text: &[u8]) -> String {
    String::from_utf8_lossy(text).chars().take(SHOWN).collect()
}
