//! Runs the command on a pseudo-terminal of a given width.

use std::io::{ErrorKind, Read, Write};
use std::process::{Command, Stdio};

use nix::libc::EIO;
use nix::pty::{OpenptyResult, Winsize, openpty};

/// The output of a command on a terminal with this many columns. The terminal's type is `xterm`,
/// unless the command's environment says otherwise.
pub fn shown(command: Command, columns: u16) -> String {
    talk(command, columns, None)
}

/// The same while a user enters lines without waiting for answers.
pub fn answered(command: Command, columns: u16, typed: &str) -> String {
    talk(command, columns, Some(typed))
}

fn talk(mut command: Command, columns: u16, typed: Option<&str>) -> String {
    let size = Winsize { ws_row: 50, ws_col: columns, ws_xpixel: 0, ws_ypixel: 0 };
    let OpenptyResult { master, slave } = openpty(&size, None).expect("the system has terminals");
    let other = slave.try_clone().expect("a terminal can be opened twice");
    if command.get_envs().all(|(name, _)| name != "TERM") {
        command.env("TERM", "xterm");
    }
    let input = match typed {
        Some(_) => Stdio::from(slave.try_clone().expect("a terminal can be opened twice")),
        None => Stdio::null(),
    };
    let mut child = command.stdin(input).stdout(slave).stderr(other).spawn();
    // The command value keeps the terminal open.
    drop(command);
    let mut text = Vec::new();
    let mut part = [0; 4096];
    let mut master = std::fs::File::from(master);
    let typed = typed.unwrap_or_default().as_bytes();
    master.write_all(typed).expect("a terminal takes some lines");
    loop {
        match master.read(&mut part) {
            Ok(0) => break,
            Ok(length) => text.extend(part.iter().take(length)),
            // Linux reports this error when no process has the terminal open.
            Err(error) if error.raw_os_error() == Some(EIO) => break,
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) => panic!("cannot read what the terminal shows: {error}"),
        }
    }
    let child = child.as_mut().expect("the command has been built and can be started");
    child.wait().expect("a child that was started can be waited for");
    String::from_utf8(text).expect("the command writes text").replace("\r\n", "\n")
}
