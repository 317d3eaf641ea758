//! The translator of frames for a peer whose version has other messages, or the same messages in
//! another order.

use std::sync::Arc;

use evc_runtime::Loc;
use evc_runtime::upgrade::{Codec, Table};
use evc_runtime::wire::Reader;

use crate::frame::{self, FrameError, PAYLOAD_BYTES_MAX};
use crate::queue::Loss;
use crate::signing::{self, Signer};
use crate::versions::renumbering::{Renumbered, Renumbering};

/// A translation of the frames of one link.
pub(crate) struct Translator<'d> {
    numbers: Renumbering,
    /// The fingerprint for which messages are signed.
    fingerprint: u128,
    to: Loc,
    signer: Option<&'d Signer>,
}

impl<'d> Translator<'d> {
    /// Creates a translator of frames for `to`, from the table `from` to `table`. Returns `None` if
    /// the tables are the same. `codecs` are those of this program.
    pub fn new(
        from: &Arc<Table>,
        table: &Table,
        codecs: &[Codec],
        to: Loc,
        signer: Option<&'d Signer>,
    ) -> Option<Self> {
        let numbers = Renumbering::between(from, table, codecs)?;
        Some(Self { numbers, fingerprint: table.fingerprint, to, signer })
    }

    /// Translates the complete `frames`, and returns the result. Calls `lost` for each message that
    /// the peer cannot receive; if `has_gaps` is set, a gap frame takes its place.
    pub fn translate(
        &self,
        mut frames: &[u8],
        has_gaps: bool,
        lost: &mut dyn FnMut(Loss),
    ) -> Vec<u8> {
        let mut lose = |loss, out: &mut Vec<u8>| {
            lost(loss);
            if has_gaps {
                frame::append_gap(out, 1);
            }
        };
        let mut out = Vec::with_capacity(frames.len());
        let mut message = Vec::new();
        while let Some((payload, rest)) = frame::split_first_frame(frames) {
            frames = rest;
            if let Some(count) = frame::parse_gap(payload) {
                frame::append_gap(&mut out, count);
                continue;
            }
            let signed = signing::split_signed(payload);
            message.clear();
            let original = signed.map_or(payload, |(message, _)| message);
            let length = |message: &[u8]| payload.len() - original.len() + message.len();
            let written = self.numbers.translate_into(Reader::trusting(original), &mut message);
            match written.expect("this side has encoded it") {
                Renumbered::Inexpressible(header) => lose(Loss::Value(header.clone()), &mut out),
                Renumbered::Unknown(header) => lose(Loss::Version(header.clone()), &mut out),
                Renumbered::Written if length(&message) > PAYLOAD_BYTES_MAX => {
                    lose(Loss::TooLong(FrameError::TooLong(length(&message))), &mut out);
                }
                Renumbered::Written => frame::append_frame(&mut out, |out| match self.signer {
                    Some(signer) if signed.is_some() => {
                        signer.sign_message_for(self.fingerprint, self.to, out, |out| {
                            out.extend(&message)
                        });
                    }
                    _ => out.extend(&message),
                }),
            }
        }
        out
    }
}
