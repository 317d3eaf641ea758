//! The texts at the end of an interpreted node program.
//!
//! Systems ignore bytes after an executable. The appended bytes are the texts in the wire format,
//! their digest in 16 bytes, their length in 8 bytes, and [`MARK`].

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

use evc_driver::{Analysis, LoadError, snapshot};
use evc_runtime::Datum;
use evc_runtime::wire::Reader;

use crate::failure::{Outcome, environment};

/// The last bytes of an interpreted node program.
const MARK: &[u8; 16] = b"\0evc interpreted";

/// The number of bytes after the texts.
const TRAILER_BYTES: u64 = 16 + 8 + MARK.len() as u64;

/// A specification and all that it includes: paths with their texts, the specification first.
pub struct Texts(Vec<(String, String)>);

impl Texts {
    /// The texts that an analysis has read.
    pub fn of(analysis: &Analysis) -> Self {
        Self(snapshot::texts(analysis))
    }

    /// Analyses them again, without reading a file.
    pub fn analyse(&self) -> Result<Analysis, LoadError> {
        let (path, _) = self.0.first().expect("a specification has a text");
        evc_driver::analyse(&snapshot::memory(&self.0), path)
    }

    fn words(&self) -> impl Iterator<Item = &str> {
        self.0.iter().flat_map(|(path, text)| [path.as_str(), text.as_str()])
    }
}

/// The specifications of a program.
pub struct Bundle {
    /// The one that it runs.
    pub own: Texts,
    /// The version that it takes over from.
    pub old: Option<Texts>,
}

impl Bundle {
    /// The bundle of the running program. The command has none, and must also work where it cannot
    /// read its own file.
    pub fn of_this_program() -> Option<io::Result<Self>> {
        let mut file = std::env::current_exe().and_then(File::open).ok()?;
        is_marked(&mut file).then(|| Self::read(&mut file))
    }

    /// Writes a copy of the running program with this bundle. Only a program of this kind is
    /// replaced.
    pub fn write_program(&self, path: &Path) -> Outcome {
        if path.exists() && !File::open(path).is_ok_and(|mut old| is_marked(&mut old)) {
            let expected = format!("an interpreted program or nothing at `{}`", path.display());
            return Err(environment(format!("expected {expected}, found another file"))
                .help("choose another folder with `--out`, or remove what is there"));
        }
        let command = std::env::current_exe().and_then(File::open);
        let command = command
            .map_err(|error| environment(format!("cannot read the file of evc itself: {error}")))?;
        self.append_to(command, path)
            .map_err(|error| environment(format!("cannot write `{}`: {error}", path.display())))
    }

    fn append_to(&self, mut command: File, path: &Path) -> io::Result<()> {
        fs::create_dir_all(path.parent().expect("a program is in a folder"))?;
        // A copy is renamed, because the old program may be running.
        let copy = path.with_extension(format!("new-{}", std::process::id()));
        let mut options = OpenOptions::new();
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o777);
        let mut program = options.write(true).create(true).truncate(true).open(&copy)?;
        io::copy(&mut command, &mut program)?;
        program.write_all(&self.bytes())?;
        drop(program);
        fs::rename(copy, path)
    }

    fn versions(&self) -> impl Iterator<Item = &Texts> {
        std::iter::once(&self.own).chain(&self.old)
    }

    fn digest(&self) -> u128 {
        evc_base::digest(self.versions().flat_map(Texts::words))
    }

    fn bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        self.versions().for_each(|texts| texts.0.encode(&mut bytes));
        let length = bytes.len() as u64;
        bytes.extend(self.digest().to_be_bytes());
        bytes.extend(length.to_be_bytes());
        bytes.extend(MARK);
        bytes
    }

    fn read(file: &mut File) -> io::Result<Self> {
        let end = file.seek(SeekFrom::End(-(TRAILER_BYTES as i64)))?;
        let digest = u128::from_be_bytes(next(file)?);
        let length = u64::from_be_bytes(next(file)?);
        let start = end.checked_sub(length).ok_or_else(|| io::Error::other("it is too short"))?;
        file.seek(SeekFrom::Start(start))?;
        let mut bytes = Vec::new();
        file.take(length).read_to_end(&mut bytes)?;
        let mut input = Reader::trusting(&bytes);
        let texts =
            |input: &mut Reader<'_>| Datum::decode(input).map(Texts).map_err(io::Error::other);
        let own = texts(&mut input)?;
        let old = (input.remaining() > 0).then(|| texts(&mut input)).transpose()?;
        let bundle = Self { own, old };
        if bundle.digest() != digest {
            return Err(io::Error::other("its specification has changed"));
        }
        Ok(bundle)
    }
}

/// Whether a file ends with [`MARK`].
fn is_marked(file: &mut File) -> bool {
    let end = file.seek(SeekFrom::End(-(MARK.len() as i64))).and_then(|_| next(file));
    end.is_ok_and(|end| end == *MARK)
}

/// The next bytes of a file.
fn next<const N: usize>(file: &mut File) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    file.read_exact(&mut bytes)?;
    Ok(bytes)
}
