//! Controls a browser without a window through the DevTools protocol.
//!
//! Commands and answers are JSON terminated by a zero byte, on two pipes that the browser inherits
//! as file descriptors 3 and 4.

#![allow(clippy::indexing_slicing, reason = "JSON gives null for what is not there")]

use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

use serde_json::{Value, json};

/// The names of supported browsers.
const NAMES: [&str; 4] = ["chromium", "chromium-browser", "google-chrome", "chrome"];

/// A browser with one page.
pub struct Browser {
    child: Child,
    commands: ChildStdin,
    answers: BufReader<ChildStdout>,
    session: Value,
    asked: u64,
}

impl Browser {
    /// Starts a browser that stores its files in a folder.
    pub fn start(folder: &Path) -> Self {
        let is_there = |name: &&&str| {
            let version = Command::new(name).arg("--version").output();
            version.is_ok_and(|ended| ended.status.success())
        };
        let name = NAMES.iter().find(is_there).expect("Chromium is installed");
        // Browsers refuse to start with a sandbox as root, and only as root.
        let script = "[ \"$(id -u)\" != 0 ] || set -- --no-sandbox \"$@\"
            exec \"$0\" \"$@\" 3<&0 4>&1 </dev/null >/dev/null 2>&1";
        let mut child = Command::new("sh")
            .args(["-c", script, name, "--headless", "--disable-gpu"])
            .args(["--no-first-run", "--remote-debugging-pipe", "--window-size=1600,1200"])
            .args(["--disable-background-networking", "--disable-component-update"])
            .arg("--disable-sync")
            .arg(format!("--user-data-dir={}", folder.display()))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("a system with a browser has a shell");
        let commands = child.stdin.take().expect("it is a pipe");
        let answers = BufReader::new(child.stdout.take().expect("it is a pipe"));
        let mut browser = Self { child, commands, answers, session: Value::Null, asked: 0 };
        let page = browser.tell("Target.createTarget", json!({"url": "about:blank"}));
        let attach = json!({"targetId": page["targetId"], "flatten": true});
        browser.session = browser.tell("Target.attachToTarget", attach)["sessionId"].clone();
        browser
    }

    /// Sends a command and waits for the answer.
    fn tell(&mut self, method: &str, params: Value) -> Value {
        self.asked += 1;
        let mut command = json!({"id": self.asked, "method": method, "params": params});
        if !self.session.is_null() {
            command["sessionId"] = self.session.clone();
        }
        write!(self.commands, "{command}\0").expect("the browser runs");
        loop {
            let mut answer = Vec::new();
            self.answers.read_until(0, &mut answer).expect("the browser runs");
            assert_eq!(answer.pop(), Some(0), "the browser has ended");
            let mut answer: Value = serde_json::from_slice(&answer).expect("it answers in JSON");
            if answer["id"] == self.asked {
                assert!(answer["error"].is_null(), "{method}: {answer}");
                return answer["result"].take();
            }
        }
    }

    /// Opens an address.
    pub fn open(&mut self, address: &str) {
        self.tell("Page.navigate", json!({"url": address}));
    }

    /// The value of a JavaScript expression on the page.
    pub fn value(&mut self, expression: &str) -> Value {
        let params = json!({"expression": expression, "awaitPromise": true, "returnByValue": true});
        let mut answer = self.tell("Runtime.evaluate", params);
        assert!(answer["exceptionDetails"].is_null(), "{expression}: {answer}");
        answer["result"]["value"].take()
    }

    /// Waits up to two minutes until a JavaScript expression is true.
    pub fn wait_until(&mut self, expression: &str) {
        for _ in 0..2_400 {
            if self.value(expression) == true {
                return;
            }
            sleep(Duration::from_millis(50));
        }
        panic!("`{expression}` does not become true");
    }

    /// Presses and releases a key.
    pub fn press(&mut self, key: &str) {
        let text = if key.len() == 1 { key } else { "" };
        for kind in ["keyDown", "keyUp"] {
            let text = if kind == "keyDown" { text } else { "" };
            self.tell("Input.dispatchKeyEvent", json!({"type": kind, "key": key, "text": text}));
        }
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
