# Functions for scripts that run checks and count them as `cargo test` does.

# This variable replaces the flags of .cargo/config.toml, which the simulation of evc-log needs.
[[ ${RUSTFLAGS-tokio_unstable} = *tokio_unstable* ]] || export RUSTFLAGS="$RUSTFLAGS --cfg tokio_unstable"

passed=0 failed=0 skipped=0
skip() { # COUNT WHY
  echo "SKIPPED: $2"
  skipped=$((skipped + $1))
}
check() { # NAME COMMAND...
  local log
  if log=$("${@:2}" 2>&1); then
    echo "test $1 ... ok"
    passed=$((passed + 1))
  else
    printf '%s\ntest %s ... FAILED\n' "$log" "$1"
    failed=$((failed + 1))
  fi
}

summary() {
  local result
  [ "$failed" -eq 0 ] && result=ok || result=FAILED
  printf '\ntest result: %s. %d passed; %d failed; %d ignored\n' "$result" "$passed" "$failed" "$skipped"
  [ "$failed" -eq 0 ]
}

# Whether the change can affect a part. `.ci/run changed` sets the variable to what `.ci/parts` prints.
affects() { # PART
  grep -qxE "all|$1" <<<"${EVC_PARTS:-all}"
}

# Adds a line to a file, with the seconds of processor time that the children of this shell have taken.
record_time() { # FILE NAME
  local counted
  counted=$(mktemp)
  # In a pipe, this would count the children of a new shell. It prints times such as `1m2.500s`.
  LC_ALL=C times >"$counted"
  name=$2 awk -F '[ms ]+' 'NR == 2 { printf "%7.1f  %s\n", 60 * ($1 + $3) + $2 + $4, ENVIRON["name"] }' \
    "$counted" >>"$1"
  rm "$counted"
}

# Makes `cargo test` use the profile `searches` of Cargo.toml. Tests that run cargo in other
# projects pass the variables on, so the second one defines that profile there.
optimise_searches() {
  export CARGO_PROFILE_TEST_INHERITS=searches CARGO_PROFILE_SEARCHES_INHERITS=dev
  export RUSTC_WORKSPACE_WRAPPER=$PWD/.ci/rustc
}

# Installs a package of Debian, where this user may do so.
install_package() { # NAME
  [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null &&
    # Checks that run side by side take turns.
    flock "$(command -v apt-get)" \
      sh -c 'apt-get update -qq && apt-get install -qq -y --no-install-recommends "$0"' "$1" >/dev/null
}

# Installs what the lock file of the current folder names. It is fetched once; after that nothing needs
# a network. Fails if the checks that need it cannot run.
install_node_packages() { # COUNT WHAT
  local major log
  major=$(node --version 2>/dev/null | sed 's/^v\([0-9]*\).*/\1/')
  if [ "${major:-0}" -lt 20 ] || ! command -v npm >/dev/null; then
    skip "$1" "$2 needs node 20 or newer with npm"
    return 1
  fi
  log=$(npm ci --prefer-offline --no-audit --no-fund 2>&1) && return
  if grep -qE 'ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT' <<<"$log"; then
    skip "$1" "the packages of $2 cannot be fetched: npm reaches no registry"
  else
    check "packages of $2" sh -c 'echo "$1"; false' - "$log"
  fi
  return 1
}

# The folder for a toolchain with a target.
toolchain_for() { # TARGET
  echo "${CARGO_TARGET_DIR:-$(git rev-parse --show-toplevel)/target}/toolchain-$1"
}

# Whether `use_targets` has to download nothing for a target.
has_target() { # TARGET
  [ -d "$(rustc --print target-libdir --target "$1")" ] || [ -x "$(toolchain_for "$1")/bin/cargo" ]
}

# Makes `cargo` able to compile for some targets. If the installed Rust lacks one, this takes a toolchain
# of conda-forge, which changes nothing outside the folder `target`, or else asks rustup.
use_targets() { # TARGET...
  local target version=1.96.0 missing=() libraries=()
  local tools
  tools=$(toolchain_for "$1")
  for target; do
    [ -d "$(rustc --print target-libdir --target "$target")" ] || missing+=("$target")
    libraries+=("rust-std-$target=$version")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ -x "$tools/bin/cargo" ] || { command -v micromamba >/dev/null &&
    micromamba create --quiet --yes --prefix "$tools" --channel conda-forge --no-deps "rust=$version" \
      "rust-std-$(rustc --print host-tuple)=$version" "${libraries[@]}"; }; then
    export PATH=$tools/bin:$PATH
    unset RUSTC CARGO
  else
    rustup target add "${missing[@]}"
  fi
}
