#!/usr/bin/env bash
# Compiles evc to WebAssembly, as editors/web/out/evc.wasm.
set -euo pipefail
cd "$(dirname "$0")/../../.."
source .ci/checks.sh

target=wasm32-unknown-unknown
if ! has_target "$target" && [ "${EVC_DOWNLOAD:-}" != yes ]; then
  download="it with rustup"
  ! command -v micromamba >/dev/null ||
    download="a second toolchain with it from conda-forge, into $(toolchain_for "$target")"
  answer=no
  [ ! -t 0 ] || read -r -p "Rust lacks the target $target. Download $download? [y/N] " answer
  if [[ $answer != [yY]* ]]; then
    echo "error: Rust lacks the target $target" >&2
    echo "  help: run \`rustup target add $target\`, or set EVC_DOWNLOAD=yes to download $download" >&2
    exit 2
  fi
fi
use_targets "$target" || { echo "error: Rust lacks the target $target" >&2; exit 2; }
# The compiler and the interpreter count on a large stack, and a module cannot make one later.
cargo rustc --locked --profile web --target "$target" -p evc-web --crate-type cdylib \
  -- -C link-arg=-zstack-size=$((64 << 20))
mkdir -p editors/web/out
cp "${CARGO_TARGET_DIR:-target}/$target/web/evc_web.wasm" editors/web/out/evc.wasm
