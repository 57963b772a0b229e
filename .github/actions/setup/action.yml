name: Set up the tools
description: Adds the .NET SDK and micromamba to a Debian container that has Node.js.
runs:
  using: composite
  steps:
    # The checkout belongs to the runner's user, but the job runs as root.
    - run: git config --system --add safe.directory '*'
      shell: bash
    # The packages and the image take OpenSSL and other libraries from this container, so it must have their latest fixes.
    - run: apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get upgrade -y -qq
      shell: bash
    - uses: actions/setup-dotnet@v5
      with:
        global-json-file: global.json
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
