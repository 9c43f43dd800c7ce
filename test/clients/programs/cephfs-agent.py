"""A libcephfs client that another program controls. Each line of input is a call as JSON, and each line of output its result.
CEPH_CONF names the cluster. An error is reported by the name of its errno."""
import errno
import hashlib
import json
import os
import sys

import cephfs

fs = cephfs.LibCephFS(conffile=os.environ["CEPH_CONF"])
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


CALLS = {
    "configure": fs.conf_set,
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
}

for line in sys.stdin:
    name, *args = json.loads(line)
    try:
        answer = {"value": CALLS[name](*args)}
    except cephfs.OSError as error:
        answer = {"code": errno.errorcode[error.errno]}
    print(json.dumps(answer), flush=True)
fs.shutdown()
