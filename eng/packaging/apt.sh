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
