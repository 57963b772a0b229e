# shellcheck shell=bash
# Sourced by the scripts that download from the package sources of this machine.

# Writes FOLDER/apt.conf for "apt-get -c", and downloads the package lists: prepare_apt FOLDER ARCHITECTURE [SETTING...]
# This state of apt needs no root, changes nothing on the machine, and checks signatures as usual.
prepare_apt() {
  mkdir -p "$1"/{lists,archives}/partial
  touch "$1/status"
  # The machine's own hooks would clean its cache, or write to folders that belong to root.
  cat >"$1/apt.conf" <<END
#clear APT::Update::Pre-Invoke;
#clear APT::Update::Post-Invoke;
#clear APT::Update::Post-Invoke-Success;
#clear APT::Architectures;
APT { Architecture "$2"; Architectures { "$2"; }; Sandbox::User "$(id -un)"; };
Dir { State "$1"; State::status "$1/status"; Cache "$1"; };
Acquire::Languages "none";
Debug::NoLocking "true";
${*:3}
END
  # A source that fails is harmless if another one has the package.
  apt-get -c "$1/apt.conf" -qq update >"$1/log" 2>&1 || true
}

# Warns of installed packages for which the package sources have a newer version: warn_of_outdated FOLDER PACKAGE...
# prepare_apt has filled the folder, because the machine's own package lists may be as old as its packages.
warn_of_outdated() {
  local package installed newest candidates outdated=() unknown=()
  # One call serves all packages, because each call reads all lists.
  candidates=$(LC_ALL=C apt-cache -c "$1/apt.conf" policy "${@:2}" 2>/dev/null |
    awk -F '[: ]' '/^[^ ]/ { name = $1 } sub(/^  Candidate: /, "") && /^[0-9]/ { print name, $0 }') || true
  for package in "${@:2}"; do
    installed=$(dpkg-query --show --showformat '${Version}\n' "$package" 2>/dev/null | head -1) || true
    [ -n "$installed" ] || continue
    newest=$(awk -v name="$package" '$1 == name { print $2; exit }' <<<"$candidates")
    if [ -z "$newest" ]; then
      unknown+=("$package")
    elif dpkg --compare-versions "$installed" lt "$newest"; then
      echo "Warning: the build copies $package $installed from this machine, but $newest is available." >&2
      outdated+=("$package")
    fi
  done
  if [ ${#outdated[@]} -gt 0 ]; then
    echo "Security fixes may be missing. As root, run this and build again: apt-get update && apt-get install ${outdated[*]}" >&2
  fi
  if [ ${#unknown[@]} -gt 0 ]; then
    echo "Warning: these packages may be outdated, because the package sources did not list them: ${unknown[*]}" >&2
  fi
}
