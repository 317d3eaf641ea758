//! Mistakes in the texts of the examples, each with a lemma that it makes false or unprovable.

/// A replacement in a text.
pub struct Mistake {
    pub lemma: &'static str,
    pub right: &'static str,
    pub wrong: &'static str,
}

const fn breaks(lemma: &'static str, right: &'static str, wrong: &'static str) -> Mistake {
    Mistake { lemma, right, wrong }
}

pub const RAFT: &[Mistake] = &[
    // A leader reports the commit of an entry of an earlier term, as in version 0.1.0.
    breaks("commits_sent", ", entry.term = s.term}", "}"),
    // Figure 8: an old entry is committed by counting.
    breaks("advance_counts", "term_at index s.log = s.term & has_quorum", "has_quorum"),
    // A server votes twice.
    breaks("one_vote", "!s.has_voted & is_up", "is_up"),
    // Half is a majority.
    breaks("nodes", "  > set-size voters", "  >= set-size voters"),
    // A vote of an earlier term counts.
    breaks("on_vote_keeps", "in_term m.term (on_vote slf m.voter) s", "on_vote slf m.voter s"),
    // A voter compares only lengths.
    breaks(
        "votes_fit",
        "m.last_term > last_term or m.last_term = last_term & m.last_index",
        "m.last_index",
    ),
    // A pre-vote counts as a vote.
    breaks("on_vote_keeps", "m.voter s else (s, {})", "m.voter s else on_vote slf m.voter s"),
    // A timeout forgets the vote.
    breaks("past", "Leaderless {| |}}, canvass", "Leaderless {| |}; has_voted := false}, canvass"),
    // A guess counts as a confirmation.
    breaks("quorums", "known.is_confirmed & known.matched >=", "known.matched >="),
    // A follower commits beyond the message.
    breaks("commit_keeps", "(imin m.leader_commit upto)", "m.leader_commit"),
    // A follower deletes without a conflict.
    breaks("shape", " or term_at index log = entry.term", ""),
    // A follower keeps entries after a conflict.
    breaks("path", "without (index - 1) (last_index log) log", "without (index - 1) index log"),
    // A cut log keeps its rosters.
    breaks("without_removes", "{log with rosters := rosters_besides first last log}", "log"),
    // A snapshot deletes the entries after it.
    breaks(
        "keeps_confirmed",
        "s.machine.index or term_at index s.log = snapshot.term",
        "s.machine.index",
    ),
    // A snapshot has the wrong index.
    breaks(
        "snapshots_sent",
        "snapshot := s.machine",
        "snapshot := {s.machine with index := s.log.discarded}",
    ),
    // Data of an earlier term are installed.
    breaks("acks", "in_term m.term (on_install slf true m) s", "on_install slf true m s"),
    // Entries are discarded before they are applied.
    breaks("shape", "list_accum imin s.machine.index", "list_accum imin (last_index s.log)"),
    // A change begins before the last is committed.
    breaks("changes", " & s.machine.members = members", ""),
    // A change begins before a commit in the term.
    breaks("changes", "s.machine.term = s.term & s.machine.members", "s.machine.members"),
    // A change removes two voters.
    breaks("last_changes", "set-remove peer voters", "set-remove slf (set-remove peer voters)"),
    // A candidate counts the committed voters.
    breaks(
        "one_term",
        "set-has voter votes) (voters_of s)",
        "set-has voter votes) s.machine.members.voters",
    ),
    // A leader commits entries that a restart would lose.
    breaks("stores_confirmed", "if index > last_stored s then store_log s else s", "s"),
    // A restart goes back past a roster.
    breaks("stores_commits", "{machine with members}; stored := none;", "{machine with members};"),
    // A leader names a commit of an earlier term to a reader.
    breaks("bases", "is_Leader s.role & s.machine.term = s.term", "is_Leader s.role"),
    // A server reports its pending command in place of the entry's.
    breaks(
        "outputs_sent",
        "(machine.count, cmd,",
        "(machine.count, if origin = slf then map-get cmd number s.pending else cmd,",
    ),
    // A leader accepts a proposal twice.
    breaks(
        "tallies",
        "number = map-get 0 origin office.numbers + 1",
        "number >= map-get 0 origin office.numbers",
    ),
    // A leader puts its own pending command into a forwarded proposal.
    breaks(
        "accept_keeps",
        "on forward slf proposal s = accept slf proposal s",
        "on forward slf proposal s = \
         accept slf {proposal with cmd := map-get proposal.cmd proposal.number s.pending} s",
    ),
    // A follower forwards a command under another number.
    breaks(
        "forwards_requested",
        "(get_Follower s.role) proposal}",
        "(get_Follower s.role) {proposal with number := number + 1}}",
    ),
    // A leader writes another command than it has accepted.
    breaks(
        "nodes_requested",
        "write slf (inl proposal)",
        "write slf (inl {proposal with cmd := map-get proposal.cmd number s.pending})",
    ),
    // A read is answered without a majority.
    breaks("has_read", "is_current basis & ", ""),
    // A read is answered before the leader's commits are applied.
    breaks("has_read", "basis.index <= s.machine.index & ", ""),
    // The answer to a read has an old value.
    breaks("fresh_values", "(read.number, s.machine.value)", "(read.number, initial)"),
    // The numbers of reads begin again after a restart.
    breaks("reading", "(read.number / reads_in_a_life + 1) * reads_in_a_life", "0"),
];

pub const PBFT_PAPER: &[Mistake] = &[
    // A certificate of commits may have signers that are no replicas.
    breaks(
        "committed_chosen",
        "is_quorum (\\i. has_vote i (content q) s.commits)",
        "set-size {| signer c | c in s.commits, content c = content q |} >= quorum",
    ),
    // 2f replicas are a quorum.
    breaks("quorums_meet", "let quorum = 2 * faults + 1", "let quorum = 2 * faults"),
    // A backup prepares a second request.
    breaks("one_held", " & !is_contrary", " & (is_contrary or !is_contrary)"),
    // A replica prepares in a view that it has left.
    breaks("changes_complete", "& q.view = s.view & q.kind", "& q.view <= s.view & q.kind"),
    // A view change reports nothing.
    breaks(
        "changes_complete",
        "{pre_prepares := last; prepares := votes}",
        "{pre_prepares := {| |}; prepares := votes}",
    ),
    // A view begins with few view changes.
    breaks("alive_reported", "  & is_quorum (\\i. exists c in m.changes : signer c = i)\n", ""),
    // The first prepared request counts as the last.
    breaks("last_exists", "q.view < p.view or content q = p", "q.view > p.view or content q = p"),
    // A backup accepts before its view has begun.
    breaks("orders_held", " & has_new_view p.view s & ", " & "),
    // A proxy trusts f replies.
    breaks("returned_right", "r = m.result] <= faults", "r = m.result] < faults"),
    // A proxy counts the replies to another one, as in version 0.1.1.
    breaks("replies_kept", "or m.proxy <> slf", ""),
    // A proxy sends the result to a replica.
    breaks("results_computed", "result'send (client slf)", "result'send (signer m)"),
];

pub const PBFT: &[Mistake] = &[
    // A number before the checkpoint of a new view is free.
    breaks(
        "loyal",
        "(exists changes in s.begun : forall m in changes : number > m.stable)",
        "isl s.begun",
    ),
    // A new view drops what was prepared.
    breaks(
        "loyal",
        "let batch = last_prepared number changes",
        "let batch = if true then [] else last_prepared number changes",
    ),
    // A new view takes the oldest prepared batch.
    breaks("last_reported", "other.view <= it.view]", "other.view >= it.view]"),
    // A view change reports nothing.
    breaks(
        "changes_complete",
        "in s.slots, it in slot.prepared}",
        "in s.slots, it in slot.prepared, false}",
    ),
    // A number with a batch is free.
    breaks("votes_remembered", "  & !(isl (slot_of number s).accepted)\n", ""),
    // A checkpoint forgets one number too many.
    breaks("votes_remembered", "in s.slots, n > mark.number}", "in s.slots, n > mark.number + 1}"),
    // The window has no end.
    breaks(
        "accepted_voted",
        "  & number > s.stable\n  & number <= s.stable + window ;;",
        "  & number > s.stable ;;",
    ),
    // A view may begin twice.
    breaks(
        "enter_keeps",
        "m.view = s.view & !(isl s.begun)) & is_beginning",
        "m.view = s.view) & is_beginning",
    ),
    // The votes of a view change are not checked.
    breaks("correct_backed", "\n       & is_certificate (\\one. one = vote) it.votes", ""),
    // A vote to commit needs no votes.
    breaks("commits_prepared", "if length those < quorum then", "if length those < 0 then"),
    // Votes to prepare commit a batch.
    breaks(
        "batches_chosen",
        "{kind := `commit`; view := s.view; number; digest := it.digest} slot.commits",
        "{kind := `prepare`; view := s.view; number; digest := it.digest} slot.prepares",
    ),
    // A service needs no checkpoints.
    breaks(
        "services_reached",
        "\n          & set-size {| q | (_, q) in s.marks, content q = mark |} >= quorum",
        "",
    ),
    // Two quorums may share only liars.
    breaks("quorums_meet", "let quorum = 2 * faults + 1", "let quorum = 2 * faults"),
    // A proxy trusts f replies.
    breaks("returned_right", "else faults + 1)", "else faults)"),
    // A proxy counts the replies to another one, as in version 0.1.1.
    breaks("replies_kept", "m.proxy <> slf or ", ""),
    // A proxy trusts f replies to a read.
    breaks("results_computed", "if reads then quorum else", "if reads then faults else"),
    // A proxy sends its client another result than it has accepted.
    breaks("results_computed", "(client slf) m.result}", "(client slf) (hd (map-values replies))}"),
    // A replica answers each read from the first value.
    breaks("reads_answered", "run who m.wish s.service.value", "run who m.wish first_value"),
    // A replica answers a read before it has performed what it has prepared.
    breaks("reads_answered", "number > s.service.last & isl slot.prepared", "false"),
    // A proxy trusts f + 1 replies to a read.
    breaks("fresh_reads", "if reads then quorum else", "if reads then faults + 1 else"),
];

pub const FOUR_FIFTHS: &[Mistake] = &[
    // A quarter may lie.
    breaks("casting", "(bag-size voters - 1) / 5", "(bag-size voters - 1) / 4"),
    // A voter takes any command.
    breaks(
        "most_is_most",
        "count other cmds > count best cmds",
        "count other cmds < count best cmds",
    ),
    // A voter votes twice in a round.
    breaks("rounds_rise", " & (slot_of slot s).round = 0 then", " then"),
    // A voter echoes any command.
    breaks(
        "votes_signed",
        "{content signed with cmd})",
        "{content signed with cmd := signed.cmd})",
    ),
    // Few votes decide.
    breaks("decisions_founded", "count cmd cmds = quorum", "count cmd cmds = quorum - 1"),
    // One report of a decision suffices.
    breaks("accepted_decided", "count cmd others + 1 > tolerated", "count cmd others + 1 > 0"),
];
