//! Draws the step at which an induction fails. Each process has a column, and the received message
//! appears between the states before and after the step.

use evc_solver::{Change, Row};

/// The maximum width of the table. If it would be wider, the processes are drawn one below the
/// other.
const WIDTH_MAX: usize = 100;

/// Draws the step `change`, in which a process receives `message`, as a text table. Earlier sends
/// and the values of variables follow the table.
pub fn draw_failing_step(message: &str, change: &Change) -> String {
    let all: Vec<usize> = (0..change.processes.len()).collect();
    let mut text = render_step_table(message, change, &all);
    if text.lines().any(|line| line.chars().count() > WIDTH_MAX) {
        let tables = all.iter().map(|column| render_step_table(message, change, &[*column]));
        text = tables.collect::<Vec<_>>().join("\n");
    }
    if !change.earlier.is_empty() {
        text += "\n  Sent before this step:\n";
        text.extend(change.earlier.iter().map(|message| format!("    {message}\n")));
    }
    let value = |Row { name, values }: &Row| format!("`{name}` is {}", values.concat());
    let variables: Vec<String> = change.variables.iter().map(value).collect();
    if !variables.is_empty() {
        text += &format!("\n  Here {}.", variables.join(", "));
    }
    text
}

/// Renders the table for the processes with the indices `columns`. Only process 0 takes the step.
fn render_step_table(message: &str, change: &Change, columns: &[usize]) -> String {
    let Change { processes, body, before, after, sends, .. } = change;
    // A variable that the step changes has two rows, such as `Counter (before)` and
    // `Counter (after)`. Each other value has one row, which needs no such label.
    let labelled = |row: &Row, moment: &str| {
        if after.iter().any(|changed| changed.name == row.name) {
            Row { name: format!("{} ({moment})", row.name), values: row.values.clone() }
        } else {
            row.clone()
        }
    };
    let mut rows = vec![Row { name: String::new(), values: processes.clone() }];
    rows.extend(before.iter().map(|row| labelled(row, "before")));
    if columns.contains(&0) {
        let body = body.as_ref().map(|body| format!(" {body}")).unwrap_or_default();
        let mut values = vec!["│".to_owned(); processes.len()];
        values.splice(..1, [format!("● {message}{body}")]);
        rows.push(Row { name: "receives".to_owned(), values });
        rows.extend(after.iter().map(|row| labelled(row, "after")));
        let sent = |text: &String| Row { name: "sends".to_owned(), values: vec![text.clone()] };
        rows.extend(sends.iter().map(sent));
    }
    let cells = |row: &Row| -> Vec<String> {
        let values = columns.iter().filter_map(|column| row.values.get(*column));
        [&row.name].into_iter().chain(values).cloned().collect()
    };
    let lines: Vec<Vec<String>> = rows.iter().map(cells).collect();
    let width = |column: usize| {
        lines.iter().filter_map(|line| Some(line.get(column)?.chars().count())).max()
    };
    let widths: Vec<usize> = (0..).map_while(width).collect();
    let line = |cells: &Vec<String>| {
        let padded = cells.iter().zip(&widths).map(|(cell, width)| format!("  {cell:width$}"));
        format!("{}\n", padded.collect::<String>().trim_end())
    };
    lines.iter().map(line).collect()
}
