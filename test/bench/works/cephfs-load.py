"""What cephfs-load.ts does, through Ceph's libcephfs (Debian's python3-cephfs), with the same arguments, steps and answers. The part
`untar` exists only here. CEPH_CONF names the cluster."""
import json
import os
import sys
import time

import cephfs

PIECE = b"y" * (4 << 20)
PIECES = 128
SOURCE_FILES = 1000
FILES_PER_DIRECTORY = 20
SOURCE_SIZES = (300, 1200, 2500, 4000, 7000, 12_000, 20_000, 60_000)
TIMES = (1_600_000_000, 1_600_000_000)


def mount():
    fs = cephfs.LibCephFS(conffile=os.environ["CEPH_CONF"])
    fs.mount()
    return fs


def measured(row, count, action):
    print("begin", flush=True)
    began = time.monotonic()
    for i in range(count):
        action(i)
    print(json.dumps({"row": row, "ops": count, "seconds": time.monotonic() - began}), flush=True)


def warm_up(_row, count, action):
    for i in range(count // 4):
        action(i)


def files(fs, other, at, step):
    def create(i):
        fs.close(fs.open("%s/f%d" % (at, i), "w", 0o644))

    def write_small(i):
        fd = fs.open("%s/w%d" % (at, i), "w", 0o644)
        fs.write(fd, b"x" * 4096, 0)
        fs.fsync(fd, 0)
        fs.close(fd)

    step("cephfs-create", 2000, create)
    step("cephfs-write", 300, write_small)
    step("cephfs-stat", 2000, lambda i: other.stat("%s/f%d" % (at, i)))
    step("cephfs-rename", 1000, lambda i: fs.rename("%s/f%d" % (at, i), "%s/g%d" % (at, i)))
    step("cephfs-unlink", 1000, lambda i: fs.unlink("%s/g%d" % (at, i)))


def large(fs, other, at, step):
    path = "%s/big" % at
    written = fs.open(path, "w", 0o644)

    def write(i):
        fs.write(written, PIECE, i * len(PIECE))
        if i == PIECES - 1:
            fs.fsync(written, 0)

    step("cephfs-512m-write", PIECES, write)
    fs.close(written)
    read = other.open(path, "r", 0)
    step("cephfs-512m-read", PIECES, lambda i: other.read(read, i * len(PIECE), len(PIECE)))
    other.close(read)


def untar(fs, _other, at, step):
    """Makes the calls with which tar extracts a source tree, and syncs at the end."""

    def extract(i):
        directory = "%s/d%d" % (at, i // FILES_PER_DIRECTORY)
        if i % FILES_PER_DIRECTORY == 0:
            fs.mkdir(directory, 0o700)
        fd = fs.open("%s/f%d" % (directory, i), os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        fs.write(fd, PIECE[: SOURCE_SIZES[i % len(SOURCE_SIZES)]], 0)
        fs.futimes(fd, TIMES)
        fs.fchown(fd, os.getuid(), os.getgid())
        fs.fchmod(fd, 0o644)
        fs.close(fd)
        if i % FILES_PER_DIRECTORY == FILES_PER_DIRECTORY - 1:
            fs.utimes(directory, TIMES)
            fs.chmod(directory, 0o755)
        if i == SOURCE_FILES - 1:
            fs.sync_fs()

    step("cephfs-untar", SOURCE_FILES, extract)


def remove_tree(fs, at):
    entries = []
    with fs.opendir(at) as directory:
        while entry := fs.readdir(directory):
            if entry.d_name not in (b".", b".."):
                entries.append((at + "/" + entry.d_name.decode(), entry.is_dir()))
    for path, is_directory in entries:
        if is_directory:
            remove_tree(fs, path)
        else:
            fs.unlink(path)
    fs.rmdir(at)


fs = mount()
other = mount()
part, top = sys.argv[1:]
fs.mkdir(top, 0o755)
for name, step in (("warm", warm_up), ("measured", measured)):
    at = "%s/%s" % (top, name)
    fs.mkdir(at, 0o755)
    {"files": files, "large": large, "untar": untar}[part](fs, other, at, step)
    remove_tree(fs, at)
fs.rmdir(top)
fs.unmount()
other.unmount()
