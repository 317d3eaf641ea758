//! The SQLite file of one node. `Database` in `model.evml` is its stand-in.

use std::path::Path;

use evc_runtime::Encoded;
use rusqlite::{Connection, Result};

use crate::messages::{Fallible, Msg, Outcome, Put, Row, Rows};

/// An open file.
pub struct Store(Connection);

/// The only row of the table `header`.
struct Header {
    /// The epoch of the latest move that has reached this file.
    epoch: i64,
    /// Whether the rows have been dumped, so that a further write would be lost.
    is_sealed: bool,
}

/// Carries out an order of the node in one transaction. Returns the reply, if there is one.
///
/// # Errors
/// If SQLite fails, or a payload is not the JSON of its type.
pub fn handle(store: &mut Store, order: Msg) -> Fallible<Option<Msg>> {
    match order {
        Msg::Write(Put { client, id, row }) => {
            let is_done = store.write(&row.decode()?)?;
            Ok(Some(Msg::Written(Outcome { client, id, is_done })))
        }
        Msg::Dump(relocation) => match store.dump(relocation.epoch)? {
            Some(rows) => Ok(Some(Msg::Dumped(relocation, Encoded::new(&rows)?))),
            None => Ok(None),
        },
        Msg::Load(relocation, rows) => {
            store.load(relocation.epoch, &rows.decode()?)?;
            Ok(Some(Msg::Loaded(relocation)))
        }
        other => Err(format!("expected an order for the database, found {other:?}").into()),
    }
}

impl Store {
    /// Opens a file, or creates it.
    ///
    /// # Errors
    /// If SQLite fails.
    pub fn open(path: &Path) -> Result<Self> {
        let connection = Connection::open(path)?;
        // By default SQLite commits by deleting its journal, and does not sync the folder. A power
        // loss could then undo a row that the node has acknowledged.
        connection.pragma_update(None, "synchronous", "EXTRA")?;
        Self::new(connection)
    }

    /// Uses an open connection, and creates the tables if they are missing.
    ///
    /// # Errors
    /// If SQLite fails.
    pub fn new(connection: Connection) -> Result<Self> {
        connection.execute_batch(
            "BEGIN;
             CREATE TABLE IF NOT EXISTS rows (key TEXT PRIMARY KEY, value TEXT);
             CREATE TABLE IF NOT EXISTS header (epoch INTEGER, is_sealed BOOLEAN);
             INSERT INTO header SELECT 0, FALSE WHERE NOT EXISTS (SELECT * FROM header);
             COMMIT;",
        )?;
        Ok(Self(connection))
    }

    /// Returns the contents of the file as a `File` of the stand-in, in JSON.
    ///
    /// # Errors
    /// If SQLite fails.
    pub fn to_json(&self) -> Result<String> {
        let Header { epoch, is_sealed } = read_header(&self.0)?;
        let rows = read_rows(&self.0)?;
        Ok(serde_json::json!({"epoch": epoch, "is_sealed": is_sealed, "rows": rows}).to_string())
    }

    /// Stores a row, unless the file is sealed. Returns whether it has done so.
    fn write(&mut self, (key, value): &Row) -> Result<bool> {
        let transaction = self.0.transaction()?;
        let header = read_header(&transaction)?;
        if header.is_sealed {
            return Ok(false);
        }
        transaction.execute("REPLACE INTO rows VALUES (?, ?)", [key, value])?;
        transaction.commit().map(|()| true)
    }

    /// Seals the file and returns its rows, unless a later move has reached it.
    fn dump(&mut self, epoch: i64) -> Result<Option<Rows>> {
        let transaction = self.0.transaction()?;
        let header = read_header(&transaction)?;
        if epoch < header.epoch {
            return Ok(None);
        }
        transaction.execute("UPDATE header SET epoch = ?, is_sealed = TRUE", [epoch])?;
        let rows = read_rows(&transaction)?;
        transaction.commit().map(|()| Some(rows))
    }

    /// Replaces all rows, once for each move. A repeated order would undo the writes since then.
    fn load(&mut self, epoch: i64, rows: &Rows) -> Result<()> {
        let transaction = self.0.transaction()?;
        let header = read_header(&transaction)?;
        if epoch > header.epoch {
            transaction.execute("DELETE FROM rows", [])?;
            for (key, value) in rows {
                transaction.execute("INSERT INTO rows VALUES (?, ?)", [key, value])?;
            }
            transaction.execute("UPDATE header SET epoch = ?, is_sealed = FALSE", [epoch])?;
        }
        transaction.commit()
    }
}

fn read_header(connection: &Connection) -> Result<Header> {
    connection.query_row("SELECT epoch, is_sealed FROM header", [], |row| {
        Ok(Header { epoch: row.get(0)?, is_sealed: row.get(1)? })
    })
}

fn read_rows(connection: &Connection) -> Result<Rows> {
    let mut query = connection.prepare("SELECT key, value FROM rows ORDER BY key")?;
    query.query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?.collect()
}
