"""An NFS version 3 client in user space (libnfs 4) that another program controls: nfs-agent.py EXPORT.
Each line of input is a call as JSON, and each line of output its result. An open file is only a handle, because the protocol has no state."""
import ctypes
import json
import os
import sys

nfs = ctypes.CDLL("libnfs.so.13")
nfs.nfs_init_context.restype = ctypes.c_void_p
nfs.nfs_get_error.restype = ctypes.c_char_p
context = ctypes.c_void_p(nfs.nfs_init_context())
handles = {}


def call(name, *args):
    result = getattr(nfs, "nfs_" + name)(context, *[arg.encode() if isinstance(arg, str) else arg for arg in args])
    if result < 0:
        raise OSError(-result, "%s: %s" % (name, nfs.nfs_get_error(context)))
    return result


def create(path):
    handles[path] = ctypes.c_void_p()
    call("create", path, os.O_RDWR, 0o644, ctypes.byref(handles[path]))


def write(path, offset, text):
    call("pwrite", handles[path], ctypes.c_uint64(offset), ctypes.c_uint64(len(text)), text)
    call("fsync", handles[path])


def read(path, length):
    buffer = ctypes.create_string_buffer(length)
    count = call("pread", handles[path], ctypes.c_uint64(0), ctypes.c_uint64(length), buffer)
    return buffer.raw[:count].decode()


CALLS = {"create": create, "write": write, "read": read, "mkdir": lambda path: call("mkdir", path)}

nfs.nfs_set_autoreconnect(context, -1)
nfs.nfs_set_timeout(context, 200_000)
call("mount", "127.0.0.1", sys.argv[1])
for line in sys.stdin:
    name, *args = json.loads(line)
    try:
        answer = {"value": CALLS[name](*args)}
    except OSError as error:
        answer = {"error": str(error)}
    print(json.dumps(answer), flush=True)
