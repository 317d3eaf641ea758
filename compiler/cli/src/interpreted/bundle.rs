//! The source files that are appended to an interpreted node program.
//!
//! Operating systems ignore bytes after an executable. The appended bytes are the source files in
//! the wire format, their digest in 16 bytes, their length in 8 bytes, and [`MARK`].

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

use evc_driver::{Analysis, LoadError, snapshot};
use evc_runtime::Datum;
use evc_runtime::wire::Reader;

use crate::failure::{Outcome, environment_error};

/// The last bytes of an interpreted node program.
const MARK: &[u8; 16] = b"\0evc interpreted";

/// The number of bytes after the source files.
const TRAILER_BYTES: u64 = 16 + 8 + MARK.len() as u64;

/// The source files of a specification, as pairs of path and content. The main file comes first,
/// then the files that it includes.
pub struct Texts(Vec<(String, String)>);

impl Texts {
    /// Collects the source files that `analysis` has read.
    pub fn from_analysis(analysis: &Analysis) -> Self {
        Self(snapshot::capture_files(analysis))
    }

    /// Parses and type-checks the source files from memory.
    pub fn analyse(&self) -> Result<Analysis, LoadError> {
        let (path, _) = self.0.first().expect("a specification has a text");
        evc_driver::analyse(&snapshot::loader_from_files(&self.0), path)
    }

    fn paths_and_contents(&self) -> impl Iterator<Item = &str> {
        self.0.iter().flat_map(|(path, text)| [path.as_str(), text.as_str()])
    }
}

/// The specifications of a program.
pub struct Bundle {
    /// The specification that the program runs.
    pub own: Texts,
    /// The older version that the program takes over from.
    pub old: Option<Texts>,
}

impl Bundle {
    /// Reads the bundle that is appended to the running executable. Returns `None` for the plain
    /// `evc` command, which must work even where it cannot read its own file.
    pub fn from_current_exe() -> Option<io::Result<Self>> {
        let mut file = std::env::current_exe().and_then(File::open).ok()?;
        ends_with_mark(&mut file).then(|| Self::read(&mut file))
    }

    /// Writes a copy of the running executable, with this bundle appended, to `path`. An existing
    /// file is replaced only if it is an interpreted node program.
    pub fn write_program(&self, path: &Path) -> Outcome {
        if path.exists() && !File::open(path).is_ok_and(|mut old| ends_with_mark(&mut old)) {
            let expected = format!("an interpreted program or nothing at `{}`", path.display());
            return Err(environment_error(format!("expected {expected}, found another file"))
                .help("choose another folder with `--out`, or remove what is there"));
        }
        let command = std::env::current_exe().and_then(File::open);
        let command = command.map_err(|error| {
            environment_error(format!("cannot read the file of evc itself: {error}"))
        })?;
        self.write_executable(command, path).map_err(|error| {
            environment_error(format!("cannot write `{}`: {error}", path.display()))
        })
    }

    /// Copies the executable `command` to `path`, and appends the bundle.
    fn write_executable(&self, mut command: File, path: &Path) -> io::Result<()> {
        fs::create_dir_all(path.parent().expect("a program is in a folder"))?;
        // Write a temporary file and rename it, because the old program may be running.
        let copy = path.with_extension(format!("new-{}", std::process::id()));
        let mut options = OpenOptions::new();
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o777);
        let mut program = options.write(true).create(true).truncate(true).open(&copy)?;
        io::copy(&mut command, &mut program)?;
        program.write_all(&self.to_bytes())?;
        drop(program);
        fs::rename(copy, path)
    }

    fn versions(&self) -> impl Iterator<Item = &Texts> {
        std::iter::once(&self.own).chain(&self.old)
    }

    fn digest(&self) -> u128 {
        evc_base::digest(self.versions().flat_map(Texts::paths_and_contents))
    }

    /// Encodes the bundle, followed by its digest, its length and `MARK`.
    fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        for texts in self.versions() {
            texts.0.encode(&mut bytes);
        }
        let length = bytes.len() as u64;
        bytes.extend(self.digest().to_be_bytes());
        bytes.extend(length.to_be_bytes());
        bytes.extend(MARK);
        bytes
    }

    /// Reads the bundle at the end of the executable `file`, and checks its digest.
    fn read(file: &mut File) -> io::Result<Self> {
        let end = file.seek(SeekFrom::End(-(TRAILER_BYTES as i64)))?;
        let digest = u128::from_be_bytes(read_array(file)?);
        let length = u64::from_be_bytes(read_array(file)?);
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
fn ends_with_mark(file: &mut File) -> bool {
    let end = file.seek(SeekFrom::End(-(MARK.len() as i64))).and_then(|_| read_array(file));
    end.is_ok_and(|end| end == *MARK)
}

/// Reads the next `N` bytes of `file`.
fn read_array<const N: usize>(file: &mut File) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    file.read_exact(&mut bytes)?;
    Ok(bytes)
}
