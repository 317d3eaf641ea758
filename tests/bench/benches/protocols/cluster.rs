//! The driver of all protocols that order commands.

/// Servers that agree on one order of commands.
pub trait Cluster {
    /// Hands over a command.
    fn propose(&mut self, cmd: i64);

    /// Sends what is kept to be sent together.
    fn flush(&mut self) {}

    /// Goes on until there is news, and adds the commands that a server has learned.
    fn learn(&mut self, decided: &mut Vec<i64>);
}

/// Proposes the numbers from 1 to `commands`, and returns them in the order of their decisions.
pub fn decide(mut cluster: impl Cluster, commands: i64, outstanding: i64) -> Vec<i64> {
    let mut decided = Vec::with_capacity(commands as usize);
    let mut asked = 0;
    while (decided.len() as i64) < commands {
        while asked < commands.min(decided.len() as i64 + outstanding) {
            asked += 1;
            cluster.propose(asked);
        }
        cluster.flush();
        cluster.learn(&mut decided);
    }
    decided
}
