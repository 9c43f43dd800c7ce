# Records how Ceph treats capability strings: which ones it accepts, and what a key with each of them may do.
#
#     CEPH_CONF=FILE python3 record.py | gzip -9n > verdicts.json.gz
#
# It needs a throwaway cluster on 127.0.0.1 with cephx, a manager, and two file systems named a and b, of which a is active.
import errno
import itertools
import json
import os
import sys

import cephfs
import rados

HERE, ELSEWHERE = 'network 127.0.0.0/8', 'network 10.0.0.0/8'


def phrases(*slots):
    """Returns every string that takes one choice from each slot."""
    return [' '.join(filter(None, words)) for words in itertools.product(*slots)]


def maybe(*choices):
    return ['', *choices]


def profiles(names):
    return ['profile ' + name for name in names.split()]


RWX = ['r', 'w', 'x', 'rw', 'rx', 'rwx', '*', 'all']
CAPS = {
    'mon': phrases(['allow'], RWX, maybe(HERE, ELSEWHERE), maybe('fsname=a', 'fsname b'))
    + phrases(['allow r, allow'], ['service ' + name for name in 'auth config config-key fs log mds mon osd pg other'.split()], ['rw', 'rwx'])
    + phrases(['allow service mon r, allow service'], 'auth config config-key fs log mds osd pg'.split(), ['r'])
    + phrases(['allow r, allow command'], ['"osd blocklist"', '"config-key get"', '"osd pool set"'],
              maybe('with pool=p', 'with blocklistop=add', 'with key prefix rbd/', 'with addr regex ".*/24"'), maybe(ELSEWHERE))
    + phrases(['allow r,'], ['allow rw fsname=a', 'allow w']) + ['allow r fsname=a, allow r fsname=b']
    + profiles('read-only read-write rbd rbd-read-only rbd-mirror rbd-mirror-peer fs-client cephfs-mirror simple-rados-client crash '
               'simple-rados-client-with-blocklist role-definer bootstrap-rbd bootstrap-rbd-mirror')
    + ['allow r, profile other', 'allow profile=rbd ' + HERE, 'allow r; profile rbd ' + ELSEWHERE],
    'osd': phrases(['allow'], [*RWX, 'class-read', 'class-write', 'r class-read'],
                   maybe('pool=p', 'pool q', 'namespace=n', 'pool=p namespace=""', 'namespace=n*', 'pool=p object_prefix rbd_', 'tag app k=v',
                         'tag app k=all', 'tag app *=w', 'namespace=n tag app *=*', HERE, ELSEWHERE))
    + phrases(profiles('rbd rbd-read-only read-only read-write other'), maybe('pool=p'), maybe('namespace=n'), maybe(ELSEWHERE))
    + ['allow pool=p rw', 'allow r, allow w', 'allow class lock', 'allow class lock list_locks pool=p', 'profile=rbd'],
    'mgr': phrases(['allow'], maybe('service pg', 'service py', 'module rbd_support', 'module volumes', 'module rbd_support with pool=p'), RWX)
    + phrases(['allow command'], ['"pg stat"', '"fs volume ls"', '"pg ls-by-pool" with poolstr=p', '"pg ls-by-pool" with poolstr=q'], maybe(ELSEWHERE))
    + phrases(profiles('rbd rbd-read-only'), maybe('pool=p', 'pool prefix q'), maybe('namespace=n'), maybe(HERE))
    + profiles('read-only read-write crash osd mds') + ['allow r, allow w'],
    'mds': phrases(['allow r, allow'], ['r', 'rw', 'rwp', 'rws', 'rwps', '*'], maybe('fsname=b'), maybe('path=/d'), maybe('root_squash', 'uid=5', 'uid=5 gids=7'))
    + phrases(['allow r, allow rw'], ['fsname=a', 'path="/d/"', 'path=/d/../e', 'uid=0', HERE, ELSEWHERE]) + ['allow', 'allow all'],
}


def variations(service):
    """Returns strings that are close to valid ones: with a word dropped or doubled, with two words swapped, or with a clause repeated."""
    for text in CAPS[service][::5] + CAPS[service][-5:]:
        words = text.split(' ')
        yield ' '.join(words + words[-1:])
        yield ' '.join(words + words[-2:])
        yield text + ','
        for i in range(len(words)):
            yield ' '.join(words[:i] + words[i + 1:])
            yield ' '.join(words[:i] + words[i:i + 2][::-1] + words[i + 2:])


def command(prefix, **args):
    return {'prefix': prefix, **args}


FENCE = [command('osd blocklist', blocklistop=op, **args) for op in ('add', 'rm')
         for args in ({'addr': '192.0.2.1:0/7'}, {'addr': '192.0.2.1'}, {'range': 'range', 'addr': '192.0.2.0/24'})]
MON_COMMANDS = [
    *map(command, ['status', 'osd dump', 'osd pool ls', 'mon dump', 'mds stat', 'fs ls', 'fs dump', 'auth ls', 'config dump', 'log last']),
    *FENCE,
    *[command('fs get', fs_name=name) for name in 'ab'],
    *[command('fs set', fs_name=name, var='session_timeout', val='60') for name in 'ab'],
    *[command('config-key get', key=key) for key in ('other', 'rbd/mirror/site_name', 'rbd/mirror/peer/1', 'cephfs/mirror/peer/1')],
    command('osd pool set', pool='p', var='nodelete', val='false'),
    command('config get', who='osd', key='osd_max_backfills'),
    *[command('auth get-or-create', entity='client.made' + mon[8:], caps=['mon', mon, 'osd', osd])
      for mon, osd in (('profile rbd', 'profile rbd pool=p'), ('profile rbd-mirror', 'profile rbd'), ('profile rbd-read-only', 'allow *'))],
]
MGR_COMMANDS = [
    command('pg stat'), command('pg ls-by-pool', poolstr='p'), command('osd scrub', who='0'), command('fs volume ls'),
    *[command('rbd task add flatten', image_spec=spec) for spec in ('p/absent', 'p/n/absent', 'q/absent')],
]
OSD_REQUESTS = phrases(['p', 'q'], ['-', 'n', 'nn'], ['o', 'rbd_info'], ['read', 'write', 'class-read', 'class-write'])
MDS_REQUESTS = phrases(['0:0', '5:7', '5:8', '6:7'], ['/d', '/e'], ['mkdir', 'snapshot', 'quota'])


def connect(**settings):
    client = rados.Rados(conffile=os.environ['CEPH_CONF'], **settings)
    client.connect()
    return client


admin = connect()
names = ('client.probe%d' % n for n in itertools.count())


def ask(prefix, **args):
    return admin.mon_command(json.dumps(command(prefix, **args)), b'')


def user(**caps):
    name = next(names)
    ask('auth rm', entity=name)
    code, key, said = ask('auth get-or-create-key', entity=name, caps=[word for pair in caps.items() for word in pair])
    assert code == 0, (caps, said)
    return connect(name=name, conf={'key': key.decode().strip(), 'keyring': '', 'client_permissions': 'false', 'client_fs': 'a'})


def succeeds(action, *args):
    """Returns False only if permission is denied."""
    try:
        action(*args)
    except (rados.Error, cephfs.Error) as error:
        return abs(error.errno) not in (errno.EPERM, errno.EACCES)
    return True


def probe_mon(text):
    client = user(mon=text)
    for each in MON_COMMANDS:
        code = client.mon_command(json.dumps(each), b'')[0]
        yield code not in (-errno.EACCES, -errno.EPERM) and not (each['prefix'] == 'fs get' and code)
    client.shutdown()


def probe_mgr(text):
    client = user(mon='allow r', mgr=text)
    for each in MGR_COMMANDS:
        yield client.mgr_command(json.dumps(each), b'')[0] != -errno.EACCES
    client.shutdown()


def probe_osd(text):
    client = user(mon='allow r', osd=text)
    for pool, namespace, name, action in map(str.split, OSD_REQUESTS):
        with client.open_ioctx(pool) as io:
            io.set_namespace(namespace.strip('-'))
            yield succeeds(*{'read': (io.read, name), 'write': (io.write_full, name, b'x'),
                             'class-read': (io.execute, name, 'lock', 'list_locks', b''),
                             'class-write': (io.execute, name, 'rbd', 'set_modify_timestamp', b'')}[action])
    client.shutdown()


def mounted(client, uid=0, gid=0):
    fs = cephfs.LibCephFS(rados_inst=client)
    fs.conf_set('client_mount_uid', str(uid))
    fs.conf_set('client_mount_gid', str(gid))
    fs.mount(filesystem_name='a')
    return fs


def probe_mds(text):
    client = user(mon='allow r', osd='allow rw', mds=text)
    for who, requests in itertools.groupby(map(str.split, MDS_REQUESTS), lambda words: words[0]):
        fs = mounted(client, *map(int, who.split(':')))
        for _, path, action in requests:
            name = next(names)
            yield succeeds(*{'mkdir': (fs.mkdir, path + '/' + name, 0o777), 'snapshot': (fs.mkdir, path + '/.snap/' + name, 0o777),
                             'quota': (fs.setxattr, path, 'ceph.quota.max_files', b'1000000', 0)}[action])
            succeeds(owner.rmdir, path + '/.snap/' + name)
        fs.shutdown()
    client.shutdown()


for pool in 'pq':
    ask('osd pool create', pool=pool, pg_num=1)
    with admin.open_ioctx(pool) as io:
        for namespace, name in itertools.product(['', 'n', 'nn'], ['o', 'rbd_info']):
            io.set_namespace(namespace)
            io.write_full(name, b'x')
ask('osd pool application enable', pool='p', app='app')
ask('osd pool application set', pool='p', app='app', key='k', value='v')
owner = mounted(admin)
for path in ('/d', '/e'):
    succeeds(owner.mkdir, path, 0o775)
    owner.chmod(path, 0o775)
    owner.chown(path, 9, 7)
owner.sync_fs()

ask('auth add', entity='client.grammar')
PROBES = {'mon': (MON_COMMANDS, probe_mon), 'osd': (OSD_REQUESTS, probe_osd), 'mgr': (MGR_COMMANDS, probe_mgr), 'mds': (MDS_REQUESTS, probe_mds)}
verdicts = {}
for service, (requests, probe) in PROBES.items():
    # For an entity that exists, a valid capability is reported as a mismatch, and nothing has to be stored.
    def is_valid(text):
        return 'does not match' in ask('auth get-or-create', entity='client.grammar', caps=[service, text])[2]

    valid = {text: is_valid(text) for text in sorted({*CAPS[service], *variations(service)})}
    allowed = {text: ''.join('01'[verdict] for verdict in probe(text)) for text in CAPS[service] if valid[text]}
    verdicts[service] = {'valid': valid, 'requests': requests, 'allowed': allowed}
json.dump(verdicts, sys.stdout, indent=1)
sys.stdout.flush()
os._exit(0)
