#!/bin/bash
# Runs in the guest of main.ts at every boot. Each line that begins with PASS is a check that main.ts expects.
set -eEu
# In a pipe, commands show no progress.
exec > >(cat) 2>&1
trap 'echo "FAIL line $LINENO"; trap - ERR; set +e; journalctl --no-pager -n 60 -u sepiola -u objects; tail -n 5 "$SEPIOLA_DIR"/log/*; sleep 1; poweroff -f' ERR
export SEPIOLA_DIR='/srv/a b%n $HOME ${X} "q"/data' ADDRESS=192.0.2.7 HOME=/root
pass() { echo "PASS $*"; }
eventually() { for _ in $(seq 100); do "$@" && return; sleep 2; done; false; }
journal() { journalctl --no-pager -o cat -u sepiola -u objects "$@"; }
# grep's status for no match would run the trap, even in a command substitution.
count() { grep -c "$@" || true; }
logged() { journal -b | grep -q "$1"; }
as_user() { setpriv --reuid sepiola --regid sepiola --init-groups "$@"; }
follow_steps() { sed -n 's/^  //p' | bash -e; }
is_live() { exec 3<>/dev/tcp/127.0.0.1/9100 && printf 'GET /minio/health/ready HTTP/1.0\r\n\r\n' >&3 && head -1 <&3 | grep -q 200; }

if [ ! -e /srv/installed ]; then
  ip address add $ADDRESS/32 dev lo
  mount /mnt/late
  mkdir /srv/third
  sepiola up --host $ADDRESS --no-tls --disk /mnt/early --disk /mnt/late --disk /srv/third --mds 0 --rgw 0 --no-dashboard --detach \
    --access-key ACCESS --secret-key SECRET-OF-UP --option osd_heartbeat_grace_ms=20000 >/dev/null
  sepiola osd pool create data 1
  echo 'written before the reboot' | sepiola rados -p data put object -
  sepiola service install --wait 20 | follow_steps
  systemd-analyze verify sepiola.service
  systemctl is-active sepiola
  pass the printed steps start the service
  [ "$(stat -c %U "/proc/$(systemctl show -P MainPID sepiola)")" = sepiola ]
  pass it runs as an unprivileged user
  as_user sepiola cluster kill osd.0
  eventually logged '^started osd.0'
  pass it restarts a killed daemon

  printf 'MINIO_ROOT_USER=root-user\nMINIO_ROOT_PASSWORD=SECRET-OF-SERVER\nMINIO_BROWSER=off\n' >/etc/objects.conf
  MINIO_BROWSER=off sepiola server /srv/objects --address 127.0.0.1:9100 --quiet &
  eventually is_live 2>/dev/null
  kill $! && wait $!
  sepiola service install --unit objects --variables /etc/objects.conf -- server /srv/objects --address 127.0.0.1:9100 | follow_steps
  touch /srv/installed
  sleep 1
  systemctl reboot
  exit
fi

eventually logged "cannot listen on $ADDRESS"
ip address add $ADDRESS/32 dev lo
eventually systemctl -q is-active sepiola
pass it waits for its address after a reboot
logged '/mnt/late is not mounted'
[ "$(as_user sepiola rados -p data get object -)" = 'written before the reboot' ]
pass it serves its data without one disk
mount /mnt/late
eventually logged '^started osd.1'
pass it starts an OSD when its disk appears
eventually systemctl -q is-active objects
is_live
grep -q SECRET-OF-SERVER /srv/objects/.sepiola/cluster.json
pass a server starts with its variables
[ "$(journal -b -1 | count '^stopping$')" = 1 ]
[ "$(journal | count 'Failed with result')" = 0 ]
pass it stopped cleanly at the reboot
[ "$({ journal; cat /etc/systemd/system/{sepiola,objects}.service; } | count -e SECRET-OF -e sepiola1-)" = 0 ]
pass the journal and the units hold no secret
journal
systemctl disable --now sepiola
sepiola service uninstall | follow_steps
[ ! -e /etc/systemd/system/sepiola.service ]
pass it is uninstalled
sleep 1
poweroff -f
