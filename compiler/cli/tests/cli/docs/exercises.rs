//! Each solution of an exercise of the tutorial gives the verdict that its row names.

use evc_fixtures::manual::Kind;

use super::command::Evc;
use super::page::Page;
use crate::command::folder;

#[test]
#[ignore = "slow"]
fn the_solutions_give_their_verdicts() {
    let page = Page::read("stdlib/doc/tutorial.md").unwrap_or_else(|wrong| panic!("{wrong}"));
    let table = page.lines.iter().skip_while(|line| *line != "## Solutions");
    let rows: Vec<_> = table.filter(|line| line.starts_with("| ")).skip(1).collect();
    assert!(rows.len() > 3, "the solutions are gone");
    for row in rows {
        let row = row.replace("\\|", "|");
        let spans: Vec<&str> = row.split('`').skip(1).step_by(2).collect();
        let [file, old, new, verdict] = spans[..] else { panic!("{row}") };
        let home = folder("exercises");
        for block in &page.blocks {
            let Some(Kind::Whole(Some(name)) | Kind::Toml(name)) = Kind::of(&block.info) else {
                continue;
            };
            assert!(name != file || block.text.matches(old).count() == 1, "{row}");
            let text = if name == file { block.text.replace(old, new) } else { block.text.clone() };
            std::fs::write(home.join(name), text).expect("the folder is new");
        }
        let printed = Evc::built().run(&home, &["verify", &file.replace(".toml", ".evml")]);
        let last = printed.lines().last().expect("it prints a verdict");
        assert!(last.starts_with(verdict), "{row}\n{printed}");
    }
}
