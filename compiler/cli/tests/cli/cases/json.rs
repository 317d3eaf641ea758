//! A law: a report in JSON says what its text says.

use serde_json::Value as Json;

/// Checks the reports of `evc verify`, `evc prove` or `evc conform` against their text and status.
pub fn check(lines: &str, text: &str, status: u8) {
    let reports = parse(lines);
    let mut claims = 0;
    for report in &reports {
        let searches = list(report, "searches").iter().chain(report.get("search"));
        for part in searches.filter(|search| search.is_object()).chain([report]) {
            let summary = word(part, "summary");
            assert!(text.contains(summary), "`{summary}` is not in\n{text}");
            for claim in list(part, "claims") {
                let [kind, name, verdict] =
                    ["kind", "claim", "verdict"].map(|key| word(claim, key));
                // JSON has the keyword of the declaration, and the text has a noun.
                let noun = if kind == "let" { "proposition" } else { kind };
                let start = format!("{noun} {name}: {verdict}");
                assert!(
                    text.lines().any(|line| line.starts_with(&start)),
                    "no `{start}` in\n{text}"
                );
                claims += 1;
            }
            if let Some(run) = part.get("run").filter(|run| run.is_object()) {
                assert!(text.contains(word(run, "explanation")), "{run} in\n{text}");
                assert!(list(run, "trace").first().is_some_and(|head| head.get("trace").is_some()));
            }
        }
    }
    let is_claim = |line: &&str| {
        let kinds = ["invariant", "guarantee", "ordering", "progress", "memory", "lemma"];
        let words: Vec<_> = line.split(' ').collect();
        matches!(words[..], [kind, name, _, ..] if kinds.contains(&kind) && name.ends_with(':'))
    };
    assert!(claims >= text.lines().filter(is_claim).count(), "{lines} lacks a claim of\n{text}");
    let statuses = [("no", 1), ("unknown", 3), ("yes", 0)];
    for report in &reports {
        let own = statuses.iter().find(|(answer, _)| *answer == word(report, "answer"));
        assert_eq!(
            own.map(|(_, status)| u64::from(*status)),
            report.get("status").and_then(Json::as_u64)
        );
    }
    check_left_out(&reports, text);
    let has = |answer| reports.iter().any(|report| word(report, "answer") == answer);
    if let Some((_, worst)) = statuses.iter().find(|(answer, _)| has(*answer)) {
        assert_eq!(*worst, status, "{lines}");
    }
}

/// Checks that both forms have the same list of what was left out, and that the list decides each
/// answer but `no`.
fn check_left_out(reports: &[Json], text: &str) {
    let mut of_json = Vec::new();
    for report in reports {
        let omissions = list(report, "left_out");
        for omission in omissions {
            let description = word(omission, "description");
            of_json.push(format!("left out: {description}, because {}", word(omission, "reason")));
        }
        let is_open = omissions.iter().any(|omission| omission.get("status") != Some(&0.into()));
        if word(report, "answer") != "no" {
            assert_eq!(word(report, "answer") == "unknown", is_open, "{report}");
        }
    }
    let of_text: Vec<&str> = text.lines().filter(|line| line.starts_with("left out: ")).collect();
    assert_eq!(of_text, of_json);
}

/// The reports of `evc verify` without what random runs add: the number of those that end, and the
/// reasons of the verdicts. Random runs may find a reason that the search does not know.
pub fn verdicts(lines: &str) -> Vec<Json> {
    let mut reports = parse(lines);
    for report in &mut reports {
        cut_reasons(report);
        for search in list_mut(report, "searches") {
            cut_reasons(search);
            search.as_object_mut().expect("a search is an object").remove("ends");
            for claim in list_mut(search, "claims") {
                claim.as_object_mut().expect("a claim is an object").remove("reason");
            }
        }
    }
    reports
}

/// Ends the summary of an object before the first reason why a claim is vacuous.
fn cut_reasons(object: &mut Json) {
    if let Some(Json::String(summary)) = object.get_mut("summary")
        && let Some(at) = summary.find(" vacuous, ").or(summary.find(" nothing, "))
    {
        summary.truncate(at);
    }
}

fn parse(lines: &str) -> Vec<Json> {
    lines.lines().map(|line| serde_json::from_str(line).expect("each line is JSON")).collect()
}

fn list_mut<'j>(object: &'j mut Json, key: &str) -> &'j mut Vec<Json> {
    object.get_mut(key).and_then(Json::as_array_mut).expect("a verification has this list")
}

fn word<'j>(object: &'j Json, key: &str) -> &'j str {
    object.get(key).and_then(Json::as_str).unwrap_or_else(|| panic!("{object} has no `{key}`"))
}

/// The elements of a member that not all commands have.
fn list<'j>(object: &'j Json, key: &str) -> &'j [Json] {
    object.get(key).and_then(Json::as_array).map_or(&[], Vec::as_slice)
}
