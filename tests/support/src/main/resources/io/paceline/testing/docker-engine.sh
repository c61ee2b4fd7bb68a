#!/bin/sh
# sh -c SCRIPT docker-engine DOCKERD FOLDER
#
# Runs a Docker engine in its own directory for as long as standard input is open, that is, as long as the JVM that started
# it is alive. However the JVM exits, the containers, images, network and directory are then removed.
dockerd=$1 folder=$2

# The default bridge, its addresses and the firewall rules belong to the machine's own engine, if there is one. The
# addresses are reserved for benchmarks (RFC 2544), which no network uses. The engine takes the first free number.
n=1
until ip link add "paceline-$n" type bridge; do
  n=$((n + 1))
  [ $n -lt 20 ] || exit 1
done
trap '' HUP INT TERM # exit only when standard input closes
ip addr add "198.18.$n.1/24" dev "paceline-$n"
ip link set "paceline-$n" up

"$dockerd" --data-root "$folder/data" --exec-root "$folder/exec" --pidfile "$folder/pid" --host "unix://$folder/socket" \
  --bridge "paceline-$n" --iptables=false --ip6tables=false --shutdown-timeout 2 &
engine=$!
exec 3<&0 # background jobs do not inherit standard input
(read -r _ <&3; kill "$engine") &
watch=$!
wait "$engine"

kill "$watch"
ip link delete "paceline-$n"
rm -rf "$folder"
