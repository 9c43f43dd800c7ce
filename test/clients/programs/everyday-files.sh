#!/bin/bash
# Everyday programs on a directory, with results that do not depend on the file system.
#   everyday-files.sh source DIR        creates the inputs: a tree, an archive of it and a git repository
#   everyday-files.sh WORK SOURCE DIR   does the work git, tar, rsync or sqlite in DIR, and prints what the programs report
#   everyday-files.sh describe DIR      prints the names, attributes and checksums below DIR
set -euo pipefail
export LC_ALL=C TZ=UTC GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null
export GIT_{AUTHOR,COMMITTER}_NAME=Test GIT_{AUTHOR,COMMITTER}_EMAIL=test@example.com GIT_{AUTHOR,COMMITTER}_DATE='2020-01-01 00:00 +0000'
umask 022

make_source() {
  mkdir -p tree/{empty,deep/er/and/deeper,many} && cd tree
  for n in $(seq 120); do seq "$((n * n))" >"many/file $n"; done
  seq 900000 >large
  echo end | dd of=sparse bs=1M seek=9 status=none
  echo text >'deep/ünïcode ✓'
  echo long >"deep/$(printf 'n%.0s' $(seq 255))"
  install -m 755 /dev/null deep/program
  ln large deep/er/second-name
  ln large deep/er/and/third-name
  ln -s ../large deep/link
  ln -s nowhere dangling
  git init -q -b main && git add -A && git commit -qm first
  git rm -q 'many/file 1'* && seq 5 >>'many/file 2' && git commit -qam second
  mv .git ../repository.git
  mkfifo pipe
  setfattr -n user.colour -v blue large deep
  setfattr -n user.bytes -v 0x00ff00 'many/file 3'
  chmod 400 'many/file 4' && chmod 2750 deep/er && chmod 1777 empty
  if [ "$(id -u)" = 0 ]; then chown -h 1234:5678 'many/file 5' dangling deep/er/and; fi
  find . -exec touch -h -d '2001-02-03 04:05:06.789' {} +
  tar --format=posix --xattrs --sparse -cf ../tree.tar .
}

work_git() {
  git clone -q "file://$1/repository.git" clone && cd clone
  git checkout -q HEAD~
  git checkout -q -b side main
  git mv many few && echo change >>large && git commit -qam third
  git gc -q && git fsck --strict --no-progress
  git status --porcelain && git log --format='%H %s' --stat
  rm -rf .git
  find .. -exec touch -h -d @0 {} +
}

work_tar() {
  tar --xattrs -xpf "$1/tree.tar"
  tar --compare -f "$1/tree.tar"
}

# The second run must repair exactly what was changed, and the third must find nothing to do.
work_rsync() {
  rsync -aHX "$1/tree/" .
  rm deep/er/second-name && echo extra >many/extra && chmod 600 sparse && setfattr -x user.colour deep && echo other >'many/file 2'
  rsync -aHX --delete --itemize-changes "$1/tree/" .
  echo again
  rsync -aHX --delete --checksum --itemize-changes "$1/tree/" .
}

work_sqlite() {
  for mode in delete truncate wal; do
    sqlite3 -bail "$mode.db" <<SQL
pragma journal_mode = $mode;
create table t (n integer primary key, text);
create index by_text on t (text);
insert into t select value, printf('%0*d', value % 900, value * 7919 % 1000) from generate_series(1, 300);
$(for n in $(seq 2 5); do echo "update t set text = text || $n where n % $n = 0;"; done)
begin; delete from t; rollback;
delete from t where n % 3 = 0;
vacuum;
pragma integrity_check;
.sha3sum
SQL
  done
  touch -d @0 . ./*
}

# The sizes and link counts of directories differ between file systems.
describe() {
  find . -type d -printf '%p d %m %U:%G %T@\n' -o -printf '%p %y %m %U:%G %T@ %s %n %l\n' | sort
  find . -type f -print0 | sort -z | xargs -0 sha1sum
  find . -print0 | sort -z | xargs -0 getfattr -h -d -e hex
}

case $1 in
source) cd "$2" && make_source ;;
describe) cd "$2" && describe ;;
*) cd "$3" && "work_$1" "$2" ;;
esac
