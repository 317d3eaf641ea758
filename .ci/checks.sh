# Functions for scripts that run checks and count them as `cargo test` does.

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

# Installs a package of Debian, where this user may do so.
install_package() { # NAME
  [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null && apt-get update -qq &&
    apt-get install -qq -y --no-install-recommends "$1" >/dev/null
}
