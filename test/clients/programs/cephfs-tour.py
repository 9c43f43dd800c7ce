"""Scenarios for two libcephfs clients, which pass on a real Ceph too. CEPH_CONF names the cluster.
Without an argument the program lists the scenarios. With the name of one, it runs that scenario in a new directory."""
import errno
import fcntl
import json
import os
import stat
import sys
import threading

import cephfs

SCENARIOS = {}


def scenario(function):
    SCENARIOS[function.__name__.replace("_", " ")] = function


def mount(root=None):
    fs = cephfs.LibCephFS(conffile=os.environ["CEPH_CONF"])
    fs.mount(root)
    return fs


def same(actual, expected):
    assert actual == expected, "expected %.200r, got %.200r" % (expected, actual)


def fails(code, call, *args):
    try:
        call(*args)
    except cephfs.OSError as error:
        return same(errno.errorcode[error.errno], code)
    raise AssertionError("expected %s" % code)


def names(fs, path):
    found = []
    with fs.opendir(path) as directory:
        while entry := fs.readdir(directory):
            found.append(entry.d_name)
    return sorted(name for name in found if name not in (b".", b".."))


def create(fs, path):
    return fs.open(path, os.O_RDWR | os.O_CREAT, 0o644)


def put(fs, path, data):
    fd = fs.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644)
    try:
        fs.write(fd, data, 0)
    finally:
        fs.close(fd)


def get(fs, path, offset=0):
    fd = fs.open(path, os.O_RDONLY, 0)
    data = fs.read(fd, offset, 4 << 20)
    fs.close(fd)
    return data


@scenario
def each_client_sees_the_names_of_the_other(a, b):
    fails("ENOENT", b.stat, "d")
    a.mkdir("d", 0o750)
    same(b.stat("d").st_mode, stat.S_IFDIR | 0o750)
    same(names(b, "d"), [])
    put(a, "d/f", b"one")
    same(names(b, "d"), [b"f"])
    fails("ENOTEMPTY", b.rmdir, "d")
    fails("EEXIST", b.open, "d/f", os.O_CREAT | os.O_EXCL, 0o644)
    a.rename("d/f", "g")
    same((names(b, "d"), get(b, "g")), ([], b"one"))
    b.rmdir("d")
    same(names(a, "."), [b"g"])


@scenario
def cached_data_and_attributes_are_replaced(a, b):
    put(a, "f", b"a long text")
    same(get(b, "f"), b"a long text")
    put(b, "f", b"short")
    same((get(a, "f"), a.stat("f").st_size), (b"short", 5))
    a.chmod("f", 0o600)
    same(stat.S_IMODE(b.stat("f").st_mode), 0o600)
    same(b.listxattr("f")[0], 0)
    a.setxattr("f", "user.k", b"\0\xff", 0)
    same(b.getxattr("f", "user.k"), b"\0\xff")
    fails("EEXIST", b.setxattr, "f", "user.k", b"", os.XATTR_CREATE)
    b.removexattr("f", "user.k")
    fails("ENODATA", a.getxattr, "f", "user.k")


@scenario
def links_and_special_files(a, b):
    put(a, "f", b"data")
    a.mkdir("d", 0o755)
    a.link("f", "d/hard")
    a.symlink("d/hard", "soft")
    a.mknod("pipe", stat.S_IFIFO | 0o644, 0)
    same((b.stat("d/hard").st_nlink, b.readlink("soft", 100), get(b, "soft")), (2, b"d/hard", b"data"))
    same(b.stat("pipe").st_mode, stat.S_IFIFO | 0o644)
    b.unlink("f")
    same((a.stat("d/hard").st_nlink, get(a, "d/hard")), (1, b"data"))


@scenario
def two_writers_share_an_open_file(a, b):
    both = [(a, create(a, "f")), (b, create(b, "f"))]
    for n in range(6):
        (writer, out), (reader, into) = both[n % 2], both[1 - n % 2]
        writer.write(out, b"%d" % n, n)
        same(reader.read(into, 0, 10), b"012345"[: n + 1])
    a.ftruncate(both[0][1], 2)
    b.write(both[1][1], b"x", 4)
    same(a.read(both[0][1], 0, 10), b"01\0\0x")


@scenario
def a_writer_continues_after_another_client_changes_the_mode(a, b):
    fd = create(a, "f")
    for n, mode in enumerate([0o600, 0o640]):
        b.chmod("f", mode)
        a.write(fd, b"%d" % n, n)
    same(get(b, "f"), b"01")


@scenario
def a_writer_beside_a_reader_sees_its_own_writes(a, b):
    put(a, "f", b"old")
    a.sync_fs()
    reader = b.open("f", os.O_RDONLY, 0)
    a.open("f", os.O_RDONLY, 0)
    same(b.read(reader, 0, 10), b"old")
    writer = b.open("f", os.O_RDWR, 0)
    for text in [b"new", b"end"]:
        b.write(writer, text, 0)
        same(b.read(writer, 0, 10), text)


@scenario
def a_file_keeps_its_other_names_when_one_is_replaced(a, _b):
    a.mkdir("d", 0o755)
    for n in range(6):
        other = ("%d" if n % 2 else "d/%d") % n
        put(a, "f", b"linked")
        a.link("f", other)
        put(a, "new", b"other")
        a.rename("new", "f")
        same(get(a, other), b"linked")


@scenario
def a_removed_file_stays_readable_while_it_is_open(a, b):
    put(a, "f", b"kept")
    fd = b.open("f", os.O_RDWR, 0)
    a.unlink("f")
    a.sync_fs()
    b.write(fd, b"!", 4)
    b.fsync(fd, 0)
    same((b.read(fd, 0, 10), b.fstat(fd).st_nlink, names(b, ".")), (b"kept!", 0, []))


@scenario
def a_lock_excludes_the_other_client_until_it_is_released(a, b):
    first, second = create(a, "f"), create(b, "f")
    a.flock(first, fcntl.LOCK_EX, 1)
    fails("EAGAIN", b.flock, second, fcntl.LOCK_SH | fcntl.LOCK_NB, 2)
    waiter = threading.Thread(target=b.flock, args=(second, fcntl.LOCK_EX, 2))
    waiter.start()
    a.flock(first, fcntl.LOCK_UN, 1)
    waiter.join()
    fails("EAGAIN", a.flock, first, fcntl.LOCK_SH | fcntl.LOCK_NB, 1)


@scenario
def a_writer_changes_sizes_and_times_by_itself(a, b):
    fd = create(a, "f")
    a.write(fd, b"end", 1 << 30)
    same((b.stat("f").st_size, get(b, "f", (1 << 30) - 1)), ((1 << 30) + 3, b"\0end"))
    a.write(fd, b"x", 0)
    a.ftruncate(fd, 8 << 30)
    same(b.stat("f").st_size, 8 << 30)
    a.write(fd, b"x", 0)
    a.futimes(fd, (1000, 2000))
    seen = b.stat("f")
    same((seen.st_atime.timestamp(), seen.st_mtime.timestamp()), (1000, 2000))


@scenario
def two_writers_set_the_times_in_turn(a, b):
    first, second = create(a, "f"), create(b, "f")
    a.write(first, b"x", 0)
    b.write(second, b"y", 1)
    # A writer sets a later time by itself, and asks the MDS for an earlier time.
    for fs, times in ((a, (5000, 5000)), (b, (4000, 6000)), (a, (7000, 3000)), (b, (8000, 8000)), (a, (1000, 1000))):
        fs.utime("f", times)
        for seen in (a.stat("f"), b.stat("f")):
            same((seen.st_atime.timestamp(), seen.st_mtime.timestamp()), times)


@scenario
def a_large_directory_is_listed_completely(a, b):
    expected = sorted(b"file %d" % n for n in range(1500))
    for name in expected:
        a.close(create(a, name))
    same(names(b, "."), expected)
    # An NFS server opens the directory for each part, and continues at a position, while its client removes the entries.
    position = 0
    while position is not None:
        with b.opendir(".") as directory:
            b.seekdir(directory, position)
            part = [entry.d_name for entry in (b.readdir(directory) for _ in range(400)) if entry]
            position = b.telldir(directory) if len(part) == 400 else None
        for name in set(part) - {b".", b".."}:
            b.unlink(name)
    same(names(a, "."), [])


@scenario
def a_snapshot_keeps_what_a_writer_had_buffered(a, b):
    a.mkdir("d", 0o755)
    fd = create(b, "d/f")
    b.write(fd, b"old", 0)
    a.mkdir(".snap/one", 0o755)
    b.write(fd, b"newer", 0)
    b.fsync(fd, 0)
    same((get(a, ".snap/one/d/f"), get(a, "d/f")), (b"old", b"newer"))
    b.close(fd)
    b.unlink("d/f")
    same((names(b, ".snap"), get(b, ".snap/one/d/f")), ([b"one"], b"old"))
    same(names(b, "d/.snap"), [b"_one_%d" % a.stat(".").st_ino])
    fails("EROFS", put, a, ".snap/one/new", b"")
    a.rmdir(".snap/one")
    same(names(b, ".snap"), [])


@scenario
def a_file_inherits_the_layout_of_its_directory(a, b):
    data = bytes(range(251)) * 4000
    a.setxattr(".", "ceph.dir.layout", b"stripe_unit=65536 stripe_count=3 object_size=131072", 0)
    put(a, "f", data)
    same((b.getxattr("f", "ceph.file.layout.stripe_count"), get(b, "f")), (b"3", data))


@scenario
def a_quota_stops_a_writer(a, b):
    a.mkdir("q", 0o755)
    a.setxattr("q", "ceph.quota.max_bytes", b"1000", 0)
    same(b.getxattr("q", "ceph.quota.max_bytes"), b"1000")
    put(b, "q/small", b"x" * 10)
    fails("EDQUOT", put, b, "q/large", b"x" * 5000)


@scenario
def a_name_may_be_any_bytes(a, b):
    put(a, b"caf\xe9", b"x")
    same((names(b, "."), get(b, b"caf\xe9")), ([b"caf\xe9"], b"x"))


@scenario
def a_client_mounts_a_subdirectory_and_is_evicted_by_its_root(a, b):
    a.mkdir("d", 0o755)
    put(a, "d/f", b"inside")
    root = a.getcwd() + b"/d"
    c = mount(root)
    same((names(c, "/"), get(c, "/f")), ([b"f"], b"inside"))

    def tell(prefix):
        command = json.dumps({"prefix": prefix, "filters": ["client_metadata.root=" + root.decode()], "format": "json"})
        code, output, text = b.mds_command("0", command, b"")
        same((code, text), (0, text))
        return output

    same([session["id"] for session in json.loads(tell("client ls"))], [c.get_instance_id()])
    tell("client evict")
    same(json.loads(tell("client ls")), [])
    c.abort_conn()
    put(a, "d/f", b"after")
    same(get(b, "d/f"), b"after")


def main(name):
    a, b = mount(), mount()
    top = b"/tour-%d" % os.getpid()
    a.mkdir(top, 0o755)
    for fs in a, b:
        fs.chdir(top)
    try:
        SCENARIOS[name](a, b)
    finally:
        for fs in a, b:
            fs.shutdown()


if len(sys.argv) > 1:
    main(sys.argv[1])
else:
    print("\n".join(SCENARIOS))
