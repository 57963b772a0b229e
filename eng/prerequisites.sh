# Sourced by the scripts in the root: brings what a clean machine lacks.
repository=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/..

# Installs Debian packages that are missing. Without root it says which ones to install.
ensure_packages() {
  local missing=()
  local package
  for package in "$@"; do
    if ! dpkg-query --show --showformat='${db:Status-Status}' "$package" 2>/dev/null | grep -q '^installed$'; then
      missing+=("$package")
    fi
  done
  if [ ${#missing[@]} -eq 0 ]; then
    return
  fi

  if [ "$(id -u)" -ne 0 ]; then
    echo "Missing packages; as root run: apt-get install ${missing[*]}" >&2
    exit 3
  fi
  echo "Installing ${missing[*]}" >&2
  (
    # Tests start their own servers. This policy keeps a package from starting one for the whole machine.
    policy=/usr/sbin/policy-rc.d
    if [ ! -e "$policy" ]; then
      trap 'rm -f "$policy"' EXIT
      printf '#!/bin/sh\nexit 101\n' >"$policy"
      chmod +x "$policy"
    fi
    apt-get -o DPkg::Lock::Timeout=300 update -qq
    DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 install -y -qq --no-install-recommends "${missing[@]}"
  ) >&2
}

ensure_node() {
  if ! command -v npm >/dev/null || [ "$(node -p 'parseInt(process.versions.node)')" -lt 26 ]; then
    echo "Node.js 26 or npm is missing; see https://nodejs.org/en/download" >&2
    exit 3
  fi
}

# Installs the locked npm packages of a folder, unless they are current: ensure_npm_packages FOLDER [ci | install]
ensure_npm_packages() {
  local folder=$1 stamp=$1/node_modules/.installed-lock.json
  ensure_node
  if ! cmp -s "$folder/package-lock.json" "$stamp"; then
    npm "${2:-ci}" --prefix "$folder" --no-save --no-audit --no-fund --ignore-scripts --loglevel=error >&2
    cp "$folder/package-lock.json" "$stamp"
  fi
}

# Programs that the SDK builds look for the runtime in /usr; an SDK in somebody's home is found by its path.
find_runtime() {
  local folder
  folder=$(dirname "$(readlink -f "$(command -v dotnet)")")
  if [ -z "${DOTNET_ROOT:-}" ] && [ -d "$folder/shared" ]; then
    export DOTNET_ROOT=$folder
  fi
}

ensure_dotnet() {
  local wanted
  wanted=$(sed -n 's/.*"version": "\([0-9]*\)\..*/\1/p' "$repository/global.json")
  if ! command -v dotnet >/dev/null || ! (cd "$repository" && dotnet --version >/dev/null 2>&1); then
    echo "The .NET SDK $wanted is missing; see https://learn.microsoft.com/dotnet/core/install/linux" >&2
    exit 3
  fi
  export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
  find_runtime
}

# Runs a compiler or tests with settings of the .NET runtime that suit short-lived processes: short_lived COMMAND...
# The runtime optimizes only the hottest methods, but at once and without profiles, and it does not remap its code for every change.
# The processes share few processors, so idle threads sleep instead of spinning, and no collector runs in the background.
short_lived() {
  DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=1000 DOTNET_TC_CallCountingDelayMs=1 DOTNET_EnableWriteXorExecute=0 \
    DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 DOTNET_gcConcurrent=0 "$@"
}

# Builds a project and those that it references. The analyzers, which are slow, are left to ./test.sh.
build_project() {
  (cd "$repository" && short_lived dotnet build "$1" -c Release --nologo -v quiet -p:RunAnalyzers=false >&2)
}

build_program() {
  echo "Building" >&2
  build_project src/Cairn.Server/Cairn.Server.csproj
}

# Prints where the system has a library: find_library 'libssl\.so\.3'. ldconfig is not on every user's path.
find_library() {
  # awk reads to the end, or ldconfig could die of SIGPIPE, which would silently end the calling script.
  PATH=$PATH:/usr/sbin:/sbin ldconfig -p | awk -v name="^$1\$" '$1 ~ name && !found++ { print $NF }'
}

# Clones the checkout in the current folder, with its uncommitted changes and without what Git ignores: copy_checkout FOLDER
copy_checkout() {
  git clone --quiet --no-checkout --no-hardlinks . "$1"
  git ls-files -z --cached --others --exclude-standard | tar --null --ignore-failed-read -T - -c | tar -x -C "$1"
  git -C "$1" reset --quiet
}
