//! The procedure "Change a parameter" of the page on operations.

use std::fs;
use std::path::PathBuf;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{Ended, end_of, evc, folder};

const SPECIFICATION: &str = "specification fee
parameter servers : Loc Bag
parameter user : Loc
parameter rate : Int
input add : Int
output total : Int
process Sum = \\slf. 0
  on add slf n sum = (sum + rate * n, {total'send user (sum + rate * n)}) ;;
main Sum @ servers
";

/// The files of the nodes `a` and `b`.
struct Site(PathBuf);

impl Site {
    fn new(name: &str) -> Self {
        let folder = folder(name);
        let [a, b, user] = [(); 3].map(|()| free_port());
        let config = format!(
            "[locations]\na = \"127.0.0.1:{a}\"\nuser = \"127.0.0.1:{user}\"\n\
             b = \"127.0.0.1:{b}\"\n[groups]\nexternal = [\"user\"]\n\
             [parameters]\nservers = \"{{a; b}}\"\nuser = \"user\"\nrate = \"1\"\n"
        );
        fs::write(folder.join("fee.toml"), config).expect("the folder is new");
        fs::write(folder.join("fee.evml"), SPECIFICATION).expect("the folder is new");
        Self(folder)
    }

    fn edit(&self, old: &str, new: &str) {
        let path = self.0.join("fee.toml");
        let text = fs::read_to_string(&path).expect("the site has written it");
        assert!(text.contains(old), "{text}");
        fs::write(path, text.replace(old, new)).expect("it can be written");
    }

    /// Runs a command that has to succeed.
    fn evc(&self, first: &[&str], more: &[&str]) -> Ended {
        let mut command = evc(first);
        command.args(["fee.evml", "--config", "fee.toml"]).args(more);
        let ended = end_of(command.current_dir(&self.0), b"");
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        ended
    }

    fn start(&self, name: &str) -> Node {
        let mut command = evc(&["run", "fee.evml", "--config", "fee.toml", "--data", "data"]);
        command.args(["--change", "rate", "--change", "servers", "--without-peers"]);
        let node = Node::start(command.args(["--node", name]).current_dir(&self.0), &self.0, name);
        wait_for("the start", || {
            let log = node.log();
            assert!(!log.contains("error:"), "{log}");
            (log.contains("keeps its state") || log.contains("goes on")).then_some(())
        });
        node
    }

    /// Adds 5 at a node, and returns its answer.
    fn add(&self, to: &str) -> String {
        self.evc(&["send"], &["--to", to, "add", "5", "--wait", "total", "--timeout", "120"]).out
    }
}

const TAKEOVER: &str = "takes over from this version with other settings";

#[test]
#[ignore = "slow"]
fn nodes_take_a_new_value_after_a_stop_and_after_a_kill() {
    let site = Site::new("change a parameter");
    let mut a = site.start("a");
    let mut b = site.start("b");
    assert_eq!([site.add("a"), site.add("b")], ["a  total 5\n", "b  total 5\n"]);

    site.edit("rate = \"1\"", "rate = \"100\"");
    let log = site.evc(&["log", "data"], &[]).out;
    assert_eq!(log.matches(&format!("fits: {TAKEOVER}")).count(), 2, "{log}");

    a.signal("TERM");
    assert_eq!(a.end(), Some(0));
    let a = site.start("a");
    // The other node still has the old value.
    assert_eq!([site.add("a"), site.add("b")], ["a  total 505\n", "b  total 10\n"]);
    b.kill();
    let mut b = site.start("b");
    assert_eq!(site.add("b"), "b  total 510\n");
    assert!(a.log().contains(TAKEOVER) && b.log().contains(TAKEOVER), "{}{}", a.log(), b.log());

    // The way back is the same.
    site.edit("rate = \"100\"", "rate = \"1\"");
    b.kill();
    let _b = site.start("b");
    assert_eq!(site.add("b"), "b  total 515\n");
}

#[test]
fn the_old_value_may_name_a_location_that_is_gone() {
    let site = Site::new("remove a location");
    let mut a = site.start("a");
    assert_eq!(site.add("a"), "a  total 5\n");
    site.edit("{a; b}", "{a}");
    site.edit("\nb = ", "\n# b = ");
    a.kill();
    let _a = site.start("a");
    assert_eq!(site.add("a"), "a  total 10\n");
}
