#!/bin/bash
# The entry point. It accepts the commands of MinIO's and Bitnami's images, for the server and for the client.

# The first word that is not a global flag decides. The server and the client share these flags.
words=("$@")
while [[ ${words[0]} == -* ]]; do
  case ${words[0]} in
    -C | --config-dir | -S | --certs-dir) words=("${words[@]:2}") ;;
    *) words=("${words[@]:1}") ;;
  esac
done

case ${words[0]} in
  server | gateway | '') exec /usr/bin/minio "$@" ;;
  alias | config | admin | anonymous | policy | mb | rb | ls | stat | cp | mv | rm | cat | pipe | mirror | ready | \
    version | ilm | event | find | du | tree | head | tag | share | quota | retention | legalhold | encrypt | \
    replicate | cors | ping | od | put | get | diff | watch | undo | batch | idp | support)
    exec /usr/bin/mc "$@"
    ;;
esac
if [[ $1 == */* && $1 != -* ]] || type -P -- "$1" >/dev/null; then
  exec "$@"
fi
exec /usr/bin/minio "$@"
