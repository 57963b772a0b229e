# Sourced by make.sh, check.sh and grow.sh: the kinds of stores that a sample is made of, and how each is started.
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

# A sample holds back expiry once it is 180 days old. Releases before 0.5.0 have neither that hold nor this command.
confirm_time() {
  "$cairn" admin clock confirm --yes --endpoint "$endpoint" >/dev/null 2>&1 || true
}

# launch_members COUNT NUMBER...: starts the given nodes of a cluster that has COUNT nodes.
launch_members() {
  local n endpoints=()
  for n in $(seq "$1"); do
    endpoints+=("http://127.0.0.1$n:23420$work/cluster/n$n")
  done
  shift
  for n; do
    launch "n$n" --node "127.0.0.1$n:23420" --address "127.0.0.1$n:23420" \
      --cluster-address "127.0.0.1$n:23422" "${endpoints[@]}"
  done
}

# start KIND [DRIVES]: starts the store and sets `endpoint`. DRIVES gives a single node more drives than its sample has.
start() {
  endpoint=http://$node
  case $1 in
    node) launch node --address $node "$work/node/d{1...${2:-4}}" ;;
    log) launch log --address $node --wal-dir "$work/log/wal" "$work/log/d{1...${2:-4}}" ;;
    grown) launch grown --address $node "$work/grown/d{1...${2:-6}}" ;;
    cluster)
      launch_members 4 1 2 3 4
      endpoint=http://127.0.0.13:23420
      wait_ready 127.0.0.1{1..4}:23420 && confirm_time
      return
      ;;
  esac
  wait_ready $node && confirm_time
}

# stop [SIGNAL]: ends all processes and waits for them.
stop() {
  kill "${1:--TERM}" "${pids[@]}"
  wait "${pids[@]}" || true
  pids=()
}
