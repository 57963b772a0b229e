# Sourced by make.sh and check.sh: the kinds of stores that a sample is made of, and how each is started.
# Drives remember their folder, and nodes of a cluster their address, so both are the same in every run.
work=/tmp/cairn-sample
node=127.0.0.1:23410
export AWS_ACCESS_KEY_ID=sampleadmin AWS_SECRET_ACCESS_KEY=sample-secret-0123456789
export CAIRN_ROOT_USER=$AWS_ACCESS_KEY_ID CAIRN_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY
export CAIRN_CLUSTER_SECRET=sample-cluster-secret-0123456789abcdef
export CAIRN_CREDENTIALS_FILE=$work/credentials CAIRN_TABLES=off
pids=()

# Starts `cairn server` in the background: launch LOG-NAME ARGUMENT...
launch() {
  local log=$1
  shift
  "$cairn" server --console-address 127.0.0.1:0 "$@" >"$work/$log.log" 2>&1 &
  pids+=($!)
}

wait_ready() {
  local address
  for address; do
    for _ in $(seq 450); do
      curl -fs "http://$address/health/ready" >/dev/null && continue 2
      sleep 0.2
    done
    echo "$address is not ready:" >&2
    tail -n 3 "$work"/*.log >&2
    return 1
  done
}

# start KIND: starts the store and sets `endpoint`.
start() {
  endpoint=http://$node
  case $1 in
    node) launch node --address $node "$work/node/d{1...4}" ;;
    log) launch log --address $node --wal-dir "$work/log/wal" "$work/log/d{1...4}" ;;
    grown) launch grown --address $node "$work/grown/d{1...6}" ;;
    cluster)
      local n endpoints=() addresses=()
      for n in 1 2 3 4; do
        endpoints+=("http://127.0.0.1$n:23420$work/cluster/n$n")
        addresses+=("127.0.0.1$n:23420")
      done
      for n in 1 2 3 4; do
        launch "n$n" --node "127.0.0.1$n:23420" --address "127.0.0.1$n:23420" \
          --cluster-address "127.0.0.1$n:23422" "${endpoints[@]}"
      done
      endpoint=http://127.0.0.13:23420
      wait_ready "${addresses[@]}"
      return
      ;;
  esac
  wait_ready $node
}

# stop [SIGNAL]: ends all processes and waits for them.
stop() {
  kill "${1:--TERM}" "${pids[@]}"
  wait "${pids[@]}" || true
  pids=()
}
