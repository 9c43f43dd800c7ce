"""A libcephfs client that another program controls. Each line of input is a call as JSON, and each line of output its result.
Calls run concurrently, so both begin with an id. CEPH_CONF names the cluster. An error is reported by the name of its errno."""
import errno
import hashlib
import json
import os
import stat
import sys
import threading
import traceback
from concurrent.futures import ThreadPoolExecutor

import cephfs

fs = cephfs.LibCephFS(conffile=os.environ["CEPH_CONF"])
# libcephfs formats these messages for its in-memory log, even if they are never written.
for subsystem in ("client", "ms", "objecter", "objectcacher", "monc", "auth"):
    fs.conf_set(f"debug_{subsystem}", "0/0")
fs.mount()


def names(path):
    found = []
    with fs.opendir(path) as directory:
        while entry := fs.readdir(directory):
            found.append(entry.d_name.decode())
    return [name for name in found if name not in (".", "..")]


def attributes(path):
    seen = fs.stat(path)
    return {"size": seen.st_size, "mode": seen.st_mode & 0o777, "links": seen.st_nlink}


def digest(path, length):
    fd = fs.open(path, os.O_RDONLY)
    try:
        return hashlib.sha1(fs.read(fd, 0, length)).hexdigest()
    finally:
        fs.close(fd)


def entry_at(path):
    seen = fs.stat(path, follow_symlink=False)
    times = {name: int(getattr(seen, f"st_{name}").timestamp()) for name in ("atime", "mtime", "ctime")}
    common = {"mode": seen.st_mode & 0o777, "uid": seen.st_uid, "gid": seen.st_gid, "xattrs": {}, **times}
    sized = {**common, "links": seen.st_nlink, "size": seen.st_size}
    if stat.S_ISLNK(seen.st_mode):
        return {**sized, "type": "symlink", "content": fs.readlink(path, 4096)[: seen.st_size].decode()}
    for name in fs.listxattr(path)[1].decode().split("\0"):
        if name.startswith("user."):
            common["xattrs"][name] = fs.getxattr(path, name).decode()
    if stat.S_ISDIR(seen.st_mode):
        return {**common, "type": "directory"}
    return {**sized, "type": "file", "content": digest(path, seen.st_size + 4096)}


def describe(top, path=""):
    tree = {path: entry_at(top + path)}
    if tree[path]["type"] == "directory":
        for name in names(top + path):
            tree.update(describe(top, f"{path}/{name}"))
    return tree


CALLS = {
    "configure": fs.conf_set,
    "flush": fs.sync_fs,
    "open": lambda path, writes: fs.open(path, os.O_RDWR | os.O_CREAT if writes else os.O_RDONLY, 0o644),
    "close": fs.close,
    "write": lambda fd, offset, length, byte: fs.write(fd, bytes([byte]) * length, offset),
    "digest": lambda fd, length: hashlib.sha1(fs.read(fd, 0, length)).hexdigest(),
    "truncate": fs.ftruncate,
    "sync": lambda fd: fs.fsync(fd, 0),
    "stat": attributes,
    "list": names,
    "mkdir": lambda path: fs.mkdir(path, 0o755),
    "rmdir": fs.rmdir,
    "rename": fs.rename,
    "link": fs.link,
    "unlink": fs.unlink,
    "chmod": fs.chmod,
    "setxattr": lambda path, name, value: fs.setxattr(path, name, value.encode(), 0),
    "getxattr": lambda path, name: fs.getxattr(path, name).decode(),
    "removexattr": fs.removexattr,
    "symlink": fs.symlink,
    "chown": fs.chown,
    "utimes": lambda path, atime, mtime: fs.utime(path, (atime, mtime)),
    "describe": describe,
}
output = threading.Lock()


def perform(number, name, *args):
    try:
        answer = {"value": CALLS[name](*args)}
    except cephfs.OSError as error:
        answer = {"code": errno.errorcode[error.errno]}
    except Exception:
        traceback.print_exc()
        os._exit(1)
    with output:
        print(json.dumps({"id": number, **answer}), flush=True)


with ThreadPoolExecutor(64) as threads:
    for line in sys.stdin:
        threads.submit(perform, *json.loads(line))
fs.shutdown()
