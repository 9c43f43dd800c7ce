#!/usr/bin/python3
"""Sends boundary values to the subvolume commands and to the virtual xattrs, and commands that do not exist to every daemon.

It prints one line of JSON for each. It runs on Ceph and on Sepiola, which need a new file system `cephfs`.
Usage: CEPH_CONF=FILE python3 boundaries.py missing|xattrs|volumes
"""
import json, os, re, sys, cephfs, rados

MIB = 1 << 20
INTEGERS = ['0', '1', '-1', '+1', '01', '-0', ' 1', '1 ', '1.0', '1e3', '0x10', '1_0', '', 'x', str(2**31), str(2**32), str(2**53 - 1), str(2**63), str(2**64)]
BOOLEANS = ['0', '1', '2', '-1', '+1', '01', '00', '-0', ' 1', 'true', 'True', 'false', 'yes', 'no', 'on', 'off', 'y', '', 'x']
RANKS = INTEGERS + ['-2', '-100', '255', '256', '257', '999', '1000', str(2**31 - 1), str(-2**31), str(-2**31 - 1)]
SHARES = ['0', '0.0', '-0', '0.01', '0.010', '.01', '+0.01', '1e-2', '1E-3', '0.00001', '0.0012345678', '0.0100001', '0.5', '1', '1.0', '1.1', '-0.01', '0.', ' 0.01', 'inf', '0x0', '', 'x']
SIZES = INTEGERS + ['4095', '4096', '1K', '1k', '1Ki', '1KB', '1KiB', '1B', '1Bi', '1iB', '1 K', 'K', '1.5K', '-1K', '+1K', '1M', '1G', '1T', '1P', '1E', '8E', '1Z']
NAMES = ['a b', 'a:b', 'a@b', 'a=b', 'a%b', 'a+b', 'ü', '_a', '.a', '-a', 'a.b-c_D9', 'n' * 240, 'n' * 241, 'n' * 255, 'n' * 256]
MODES = ['0', '7', '777', '0777', '1777', '7777', '17777', '0o755', '8', '-1', '+755', ' 755', 'rwx', '']
IDS = [0, -1, 2**31 - 1, 2**31, 2**32 - 2, 2**32 - 1, 2**32]
EARMARKS = ['', 'nfs', 'nfs.a', 'nfs.a.b', 'nfs.', 'nfs..a', 'NFS', 'smb', 'smb.cluster', 'smb.cluster.a', 'smb.cluster.', 'smb.cluster.a.b', 'smb.a', 'x']
LAYOUT = {'stripe_unit': MIB, 'stripe_count': 2, 'object_size': 4 * MIB, 'pool_name': 'DATA'}
LAYOUT_FIELDS = {
    '.stripe_unit': ['0', '4096', '65535', '65536', '+65536', '065536', ' 65536', '65536 ', '196608', '64K', str(4 * MIB), str(8 * MIB), '-1', '', 'x'],
    '.stripe_count': ['0', '1', '+2', '1024', '1025', str(2**32 - 1), str(2**32), '-1', '1.0', ''],
    '.object_size': ['0', '65536', str(4 * MIB + 65536), str(8 * MIB), str(64 * MIB), str(128 * MIB), str(2**32), ''],
    '.pool': ['DATA', 'METADATA', 'absent', '999', '-1', ''],
    '.pool_name': ['DATA', 'absent'],
    '.pool_id': ['DATA', '999'],
    '.pool_namespace': ['a', 'a b', 'ü', ''],
    '.absent': ['1'],
    '': ['', ' ', 'x', 'stripe_count=2', 'stripe_count=', 'stripe_count=2 stripe_count=3', 'stripe_count=2  stripe_unit=65536', ' stripe_count=2', 'stripe_count=2 ',
         'stripe_count=2,stripe_unit=65536', 'stripe_count=2=3', 'stripe_count=2\n', 'absent=1', 'pool=DATA', 'pool_name=DATA', 'pool_namespace=a', 'pool_namespace='],
    '.json': ['', '{}', '[]', 'x', *(json.dumps({**LAYOUT, **more}) for more in [{}, {'stripe_count': 0}, {'stripe_count': '2'}, {'pool_name': 'absent'}, {'absent': 1}])],
}
ONLY_IN_CEPH = ['orch ls', 'nfs cluster ls', 'fs snap-schedule list', 'rbd mirror snapshot schedule list', 'fs quiesce', 'fs subvolume charmap get']
READ_ONLY = ['ceph.dir.entries', 'ceph.dir.rbytes', 'ceph.dir.rctime', 'ceph.absent', 'ceph.dir.absent', 'ceph.quota.absent', 'ceph.dir.pin.absent']
XATTRS = {
    'ceph.dir.pin': RANKS,
    'ceph.dir.pin.distributed': BOOLEANS,
    'ceph.dir.pin.random': SHARES,
    'ceph.dir.subvolume': BOOLEANS,
    'ceph.quota.max_bytes': SIZES,
    'ceph.quota.max_files': INTEGERS + ['1K'],
    'ceph.quota': ['', ' ', 'x', 'max_bytes=1', 'max_bytes=1K', 'max_bytes=', 'max_files=1 max_bytes=2', 'max_files=1  max_bytes=2', ' max_files=1', 'max_files=1 ', 'max_files=1,max_bytes=2', 'max_files=1=2', 'max_files=-1', 'absent=1'],
    **{f'ceph.{kind}.layout{field}': values for kind in ('dir', 'file') for field, values in LAYOUT_FIELDS.items()},
    **{name: ['1'] for name in READ_ONLY},
}

cluster = rados.Rados(conffile=os.environ['CEPH_CONF'], conf={'rados_mon_op_timeout': '60'})
cluster.connect()
fs = cephfs.LibCephFS(rados_inst=cluster)
fs.mount()
count = 0
[volume] = json.loads(cluster.mon_command('{"prefix": "fs ls", "format": "json"}', b'')[1])


def with_pools(text):
    return text.replace('METADATA', volume['metadata_pool']).replace('DATA', volume['data_pools'][0])


def fresh():
    global count
    count += 1
    return f'{sys.argv[1]}{count}'


def show(**row):
    print(json.dumps(row).replace(volume['data_pools'][0], 'DATA'), flush=True)


def attempt(call, *args):
    try:
        return 0, call(*args)
    except cephfs.OSError as error:
        return -error.errno, None


def xattr_row(kind, name, value):
    """A value of None removes the attribute."""
    path = '/' + fresh()
    if kind == 'dir':
        fs.mkdir(path, 0o755)
    else:
        fs.close(fs.open(path, os.O_CREAT | os.O_RDONLY, 0o644))
    rc, _ = attempt(fs.removexattr, path, name) if value is None else attempt(fs.setxattr, path, name, with_pools(value).encode(), 0)
    _, read = attempt(fs.getxattr, path, name, 1000) if rc == 0 and not name.endswith(('.json', '.pool_id')) else (0, None)
    # Ceph prints a share with six digits, and Sepiola as it was written.
    read = read if read is None else f'{abs(float(read)):g}' if name.endswith('.random') else read.decode()
    show(call=f'{kind} {name} {json.dumps(value)}', rc=rc, read=read)


def xattrs():
    for name, values in XATTRS.items():
        kind, other = ('file', 'dir') if name.startswith('ceph.file.') else ('dir', 'file')
        # Ceph 20's MDS crashes when the subvolume mark is removed from a directory that has none.
        for value in values if name == 'ceph.dir.subvolume' else [*values, None]:
            xattr_row(kind, name, value)
        xattr_row(other, name, '0')


def send(prefix, args):
    return cluster.mgr_command(with_pools(json.dumps({'prefix': 'fs ' + prefix, 'vol_name': 'cephfs', **args})), b'')


def volume_row(prefix, **args):
    """The command goes to a group or subvolume of its own, which exists unless the command creates it."""
    kind = prefix.split()[0]
    own = {'sub_name' if kind == 'subvolume' else 'group_name': fresh()}
    if prefix != kind + ' create':
        send(kind + ' create', own)
    if prefix.startswith('subvolume snapshot') and prefix != 'subvolume snapshot create':
        send('subvolume snapshot create', {**own, 'snap_name': 's'})
    rc, _, _ = send(prefix, {**own, **args})
    read = None
    if rc == 0:
        info = json.loads(send(kind + ' info', {name: args.get(name, value) for name, value in own.items()})[1] or '{}')
        read = [info.get(field) for field in ('bytes_quota', 'mode', 'uid', 'gid', 'earmark')]
    # Ceph returns a positive errno for an invalid earmark.
    show(call=f'{prefix} {json.dumps(args)}', rc=-abs(rc), read=read)


def volumes():
    for kind, key in (('subvolume', 'sub_name'), ('subvolumegroup', 'group_name')):
        for name in NAMES:
            volume_row(kind + ' create', **{key: name})
        for size in [0, 1, -1, 2**53 - 1, 2**63 - 1, '1', '1K', 1.5]:
            volume_row(kind + ' create', size=size)
        for mode in MODES:
            volume_row(kind + ' create', mode=mode)
        for number in IDS:
            volume_row(kind + ' create', uid=number)
            volume_row(kind + ' create', gid=number)
        for pool in ['DATA', 'METADATA', '']:
            volume_row(kind + ' create', pool_layout=pool)
        for size in INTEGERS + ['inf', 'INF', 'infinite', 'infinity', ' inf', '1K', 1]:
            volume_row(kind + ' resize', new_size=size)
    for pin_type, settings in (('export', RANKS), ('distributed', BOOLEANS), ('random', SHARES + ['nan']), ('absent', ['0'])):
        for setting in settings:
            volume_row('subvolumegroup pin', pin_type=pin_type, pin_setting=setting)
        volume_row('subvolume pin', pin_type=pin_type, pin_setting='0.5')
    for earmark in EARMARKS:
        volume_row('subvolume create', earmark=earmark)
        volume_row('subvolume earmark set', earmark=earmark)
    for name in NAMES:
        volume_row('subvolume snapshot create', snap_name=name)
    for text in ['', 'a b', ' a', 'a=b', 'a:b', '[a]', '#a', 'a%b', 'a%%b', 'ü', 'a\tb', 'n' * 1000]:
        volume_row('subvolume metadata set', key_name=text, value='v')
        volume_row('subvolume metadata set', key_name='k', value=text)
    for level in ['r', 'rw', 'w', 'RW', 'rwp', '']:
        volume_row('subvolume authorize', auth_id='level' + level, access_level=level)


def missing_row(target, **command):
    text = json.dumps(command)
    rc, _, outs = {
        'mgr': lambda: cluster.mgr_command(text, b''),
        'mon': lambda: cluster.mon_command(text, b''),
        'tell mon': lambda: cluster.mon_command(text, b'', target='a'),
        'tell mgr': lambda: cluster.mgr_command(text, b'', target=json.loads(cluster.mon_command('{"prefix": "mgr stat"}', b'')[1])['active_name']),
        'tell osd': lambda: cluster.osd_command(0, text, b''),
        'tell pg': lambda: cluster.pg_command('1.0', text, b''),
        'tell mds': lambda: fs.mds_command('*', text, b''),
    }[target]()
    words = re.match("No handler found for '[^']*'|command not known|unknown command prefix [a-z ]*", outs)
    show(call=f'{target} {text}', rc=rc, read=words and words[0])


def missing():
    for target in ['mgr', 'mon', 'tell mon', 'tell mgr', 'tell osd', 'tell pg', 'tell mds']:
        for prefix in ['absent', 'fs subvolume absent', 'osd absent', 'rbd task add absent']:
            missing_row(target, prefix=prefix)
        if target == 'tell pg':
            missing_row(target, prefix='query', pgid='1.0', absent=1)
        elif target.startswith('tell'):
            missing_row(target, prefix='version', absent=1)
    for target in ['mgr', 'mon']:
        missing_row(target, prefix='fs subvolume ls', vol_name='cephfs', absent=1)
        missing_row(target, prefix='fs subvolume ls')
        missing_row(target, prefix='fs volume ls', absent=1)
        missing_row(target, prefix='rbd task list', absent=1)
        missing_row(target, prefix='osd status', absent=1)
        missing_row(target, prefix='pg stat', absent=1)
        missing_row(target, prefix='osd stat', absent=1)
        for prefix in ONLY_IN_CEPH:
            missing_row(target, prefix=prefix)


{'missing': missing, 'xattrs': xattrs, 'volumes': volumes}[sys.argv[1]]()
os._exit(0)
