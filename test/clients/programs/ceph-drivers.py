"""Sends what storage drivers send, as their users, through Ceph's Python modules and programs.

The argument names a driver. The cluster has one file system and the RBD pool `csi`. A step that fails raises.
"""
import errno
import json
import os
import re
import subprocess
import sys
import time
import urllib.request

import ceph_argparse
import cephfs
import rados
import rbd

GIB = 1 << 30
# Every client connects from 127.0.0.1. A range is therefore fenced where there is no client, and a client is fenced by its own address.
EMPTY_RANGE = '127.0.9.0/24'
EVICTED = (errno.ESHUTDOWN, errno.EPERM, errno.EIO, errno.ENOTCONN)
FENCE = "allow command 'osd blocklist'"
FIVE_YEARS = '157784760'


class Refused(Exception):
    def __init__(self, code, text):
        super().__init__(code, text)
        self.errno, self.text = code, text


class User:
    def __init__(self, name, key=None, **conf):
        self.name, self.key = name, key
        self.rados = rados.Rados(conffile=os.environ['CEPH_CONF'], rados_id=name, conf={**({'key': key} if key else {}), **conf})
        self.rados.connect()

    def send(self, target, prefix, **args):
        code, out, text = ceph_argparse.json_command(self.rados, target=(target, ''), prefix=prefix, argdict={**args, 'format': 'json'})
        if code != 0:
            raise Refused(-code, text)
        # go-ceph takes a status message from the manager for a failure.
        assert target == 'mon' or text == '', text
        out = out.decode().strip()
        return json.loads(out) if out[:1] in ('[', '{') else out

    def mon(self, prefix, **args):
        return self.send('mon', prefix, **args)

    def mgr(self, prefix, **args):
        return self.send('mon-mgr', prefix, **args)

    def fs(self, words, **args):
        return self.mgr('fs ' + words, vol_name=VOLUME, **args)

    def run(self, *words):
        key = ['--id', self.name, '--key', self.key] if self.key else []
        return subprocess.run([*words, *key], check=True, stdout=subprocess.PIPE, text=True).stdout

    def mount(self, root):
        fs = cephfs.LibCephFS(rados_inst=self.rados)
        fs.mount(root.encode(), VOLUME.encode())
        return fs


def new_user(name, **caps):
    words = [word for pair in caps.items() for word in pair]
    return User(name, admin.mon('auth get-or-create', entity='client.' + name, caps=words)[0]['key'])


def refused(code, call, *args, **named):
    try:
        call(*args, **named)
    except (Refused, rados.Error, rbd.Error, cephfs.Error) as error:
        assert error.errno in (code if type(code) is tuple else (code,)), error
        return error
    raise AssertionError(f'{args} {named} was not refused')


def until(holds):
    while not holds():
        time.sleep(0.1)


def write(fs, path, data):
    fd = fs.open(path, 'w', 0o644)
    fs.write(fd, data, 0)
    fs.fsync(fd, 0)
    fs.close(fd)


def read(fs, path):
    fd = fs.open(path, 'r')
    data = fs.read(fd, 0, 100)
    fs.close(fd)
    return data


def read_once(user, root, path):
    fs = user.mount(root)
    data = read(fs, path)
    fs.unmount()
    return data


def rook():
    """The script for external clusters, and the checks of the operator that follow it."""
    quorum = admin.mon('quorum_status')
    leader = next(mon for mon in quorum['monmap']['mons'] if mon['name'] == quorum['quorum_leader_name'])
    assert leader['public_addr'] and leader['public_addrs']['addrvec'][0]['type'] == 'v2'
    assert admin.rados.pool_exists('csi')
    rbd.RBD().pool_init(admin.rados.open_ioctx('csi'), True)
    assert admin.mon('fs ls')[0]['data_pools']
    refused(errno.ENOENT, admin.mon, 'fs subvolumegroup getpath', vol_name=VOLUME, group_name='external')
    admin.mon('fs subvolumegroup create', vol_name=VOLUME, group_name='external')
    admin.mon('fs subvolumegroup pin', vol_name=VOLUME, group_name='external', pin_type='distributed', pin_setting='1')
    assert admin.run('ceph', 'fs', 'subvolumegroup', 'getpath', VOLUME, 'external') == '/volumes/external\n'

    refused(errno.ENOENT, admin.mon, 'auth get', entity='client.healthchecker')
    checker = new_user(
        'healthchecker',
        mon='allow r, allow command quorum_status, allow command version',
        mgr='allow command config',
        osd='profile rbd-read-only, allow rwx pool=default.rgw.meta, allow r pool=.rgw.root, allow x pool=default.rgw.buckets.index',
        mds='allow *',
    )
    new_user('csi-rbd-node', mon=f'profile rbd, {FENCE}', osd='profile rbd')
    new_user('csi-cephfs-node', mon=f'allow r, {FENCE}', mgr='allow rw', osd='allow rw tag cephfs *=*', mds='allow rw')
    url = admin.mon('status')['mgrmap']['services']['prometheus']
    assert admin.mon('mgr services')['prometheus'] == url
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    assert direct.open(urllib.request.Request(url, method='HEAD')).status == 200

    version = re.compile(r'ceph version (\d+)\.(\d+)\.(\d+) \(\S+\) \w+ \(')
    assert tuple(map(int, version.match(checker.run('ceph', 'version')).groups())) >= (19, 2, 0)
    for daemon in ('mon.a', 'osd.0', 'mds.0'):
        assert json.loads(admin.run('ceph', 'tell', daemon, 'version'))['version'].startswith('19.2.')
    versions = checker.mon('versions')
    assert versions['mgr'] and all(version.match(text) for part in versions.values() for text in part)
    assert checker.mon('mgr dump')['available']
    refused(errno.EACCES, checker.fs, 'subvolume ls')
    refused(errno.EACCES, checker.mon, 'fs subvolume ls', vol_name=VOLUME)
    refused(errno.EACCES, checker.mgr, 'osd df')


def csi_rbd():
    driver = new_user('csi-rbd', mon='profile rbd', osd='profile rbd pool=csi', mgr='profile rbd pool=csi')
    io, images = driver.rados.open_ioctx('csi'), rbd.RBD()

    def clone(parent, child):
        """The driver keeps each snapshot as a clone, whose parent snapshot it removes."""
        with rbd.Image(io, parent) as image:
            image.create_snap(child)
            driver.run('rbd', 'clone', '--rbd-default-clone-format', '2', f'csi/{parent}@{child}', f'csi/{child}')
            image.remove_snap(child)

    def delete(name):
        with rbd.Image(io, name) as image:
            image_id = image.id()
        images.trash_move(io, name)
        task = driver.mgr('rbd task add trash remove', image_id_spec=f'csi/{image_id}')
        assert task['refs'] == {'action': 'trash remove', 'pool_name': 'csi', 'pool_namespace': '', 'image_id': image_id}
        return task

    with rados.WriteOpCtx() as journal:
        io.set_omap(journal, ('csi.volume.pvc-1',), (b'1',))
        io.operate_write_op(journal, 'csi.volumes.default')
    images.create(io, 'csi-vol-1', 16 << 20, features=rbd.RBD_FEATURE_LAYERING)
    with rbd.Image(io, 'csi-vol-1') as image:
        image.metadata_set('csi.storage.k8s.io/pvc/name', 'data')
        image.write(b'before', 0)
    clone('csi-vol-1', 'csi-snap-1')
    clone('csi-snap-1', 'csi-vol-2')
    with rbd.Image(io, 'csi-vol-2') as image:
        image.resize(32 << 20)
    assert 'does not have a parent' in refused(errno.ENOENT, driver.mgr, 'rbd task add flatten', image_spec='csi/csi-vol-1').text
    refused(errno.EACCES, driver.mgr, 'rbd task add remove', image_spec='other/image')

    waiting = [delete('csi-vol-1'), delete('csi-snap-1')]
    assert [task['id'] for task in json.loads(driver.run('ceph', 'rbd', 'task', 'list'))] == [task['id'] for task in waiting]
    driver.mgr('rbd task add flatten', image_spec='csi/csi-vol-2')
    until(lambda: driver.mgr('rbd task list') == [])
    assert list(images.trash_list(io)) == []

    host = User(driver.name, driver.key, rbd_cache='false').rados
    node = rbd.Image(host.open_ioctx('csi'), 'csi-vol-2')
    assert node.read(0, 6) == b'before'
    fencer = new_user('csi-rbd-provisioner', mon=f'profile rbd, {FENCE}', mgr='allow rw', osd='profile rbd')
    fencer.run('ceph', 'osd', 'blocklist', 'range', 'add', EMPTY_RANGE, FIVE_YEARS)
    fencer.run('ceph', 'osd', 'blocklist', 'add', host.get_addrs(), FIVE_YEARS)
    host.wait_for_latest_osdmap()
    refused(errno.ESHUTDOWN, node.write, b'fenced', 0)
    # The driver finds its range in the JSON, and the addresses of single clients in the text.
    ranges = [entry for entry in fencer.mon('osd blocklist ls') if 'addr' not in entry]
    assert [entry['range'] for entry in ranges] == [EMPTY_RANGE.replace('/', ':0/')]
    time.strptime(ranges[0]['until'], '%Y-%m-%dT%H:%M:%S.%f%z')
    fencer.run('ceph', 'osd', 'blocklist', 'range', 'rm', EMPTY_RANGE)
    assert host.get_addrs() in fencer.run('ceph', 'osd', 'blocklist', 'ls').split()
    node.close()
    delete('csi-vol-2')
    until(lambda: list(images.trash_list(io)) == [])

    driver.run('rbd', 'trash', 'purge', 'schedule', 'add', '--pool', 'csi', '1d', '02:30')
    assert driver.run('rbd', 'trash', 'purge', 'schedule', 'ls', '--pool', 'csi') == 'every 1d starting at 02:30:00\n'
    assert ' 02:30:00' in driver.run('rbd', 'trash', 'purge', 'schedule', 'status', '--pool', 'csi')
    driver.run('rbd', 'trash', 'purge', 'schedule', 'rm', '--pool', 'csi')


def csi_cephfs():
    driver = new_user(
        'csi-cephfs',
        mon=f'allow r fsname={VOLUME}',
        mgr='allow rw',
        osd=f'allow rw tag cephfs metadata={VOLUME}, allow rw tag cephfs data={VOLUME}',
        mds=f'allow r fsname={VOLUME} path=/volumes, allow rws fsname={VOLUME} path=/volumes/csi',
    )
    volume, clone = ({'group_name': 'csi', 'sub_name': name} for name in ('csi-vol-1', 'csi-vol-2'))
    snapshot = {**volume, 'snap_name': 'csi-snap-1'}
    assert driver.mon('fs dump')['filesystems'][0]['mdsmap']['fs_name'] == VOLUME
    driver.rados.open_ioctx(driver.mon('fs ls')[0]['metadata_pool']).write_full('csi.volumes.default', b'')
    driver.fs('subvolumegroup create', group_name='csi')
    refused(errno.ENOENT, driver.fs, 'subvolume info', **volume)
    driver.fs('subvolume create', **volume, size=GIB)
    driver.fs('subvolume metadata set', **volume, key_name='csi.storage.k8s.io/pvc/name', value='data')
    address = {**volume, 'key_name': '.cephfs.csi.ceph.com/clientaddress/node-1'}
    driver.fs('subvolume metadata set', **address, value=driver.rados.get_addrs())
    assert driver.fs('subvolume metadata ls', **volume)[address['key_name']] == driver.rados.get_addrs()
    driver.fs('subvolume metadata rm', **address)
    refused(errno.ENOENT, driver.fs, 'subvolume metadata rm', **address)
    info = driver.fs('subvolume info', **volume)
    assert info['bytes_quota'] == GIB and 'snapshot-retention' in info['features']
    node = User(driver.name, driver.key).mount(driver.fs('subvolume getpath', **volume))
    write(node, '/file', b'before')

    driver.fs('subvolume snapshot create', **snapshot)
    driver.fs('subvolume snapshot metadata set', **snapshot, key_name='csi.storage.k8s.io/volumesnapshot/name', value='daily')
    assert driver.fs('subvolume snapshot info', **snapshot)['has_pending_clones'] == 'no'
    write(node, '/file', b'after')
    # A read-only volume is a mount of the snapshot, which the driver finds by the end of its name.
    with node.opendir('/.snap') as snapshots:
        names = [entry.d_name for entry in iter(snapshots.readdir, None) if entry.d_name.startswith(b'_csi-snap-1_')]
    assert read(node, b'/.snap/' + names[0] + b'/file') == b'before'
    assert driver.fs('subvolume resize', **volume, new_size=str(2 * GIB), no_shrink=True)[1] == {'bytes_quota': 2 * GIB}

    fencer = new_user('csi-cephfs-provisioner', mon=f'allow r, {FENCE}', mgr='allow rw', osd='allow rw tag cephfs metadata=*', mds='allow *')
    fenced = [one for one in json.loads(fencer.run('ceph', 'tell', 'mds.0', 'client', 'ls')) if one['client_metadata'].get('root') == info['path']]
    assert len(fenced) == 1, fenced
    client_id = re.fullmatch(r'client\.(\d+) 127\.0\.0\.1:0/\d+', fenced[0]['inst']).group(1)
    fencer.run('ceph', 'tell', 'mds.0', 'client', 'evict', f'id={client_id}')
    refused(EVICTED, node.mkdir, '/fenced', 0o755)

    refused(errno.ENOTEMPTY, driver.fs, 'subvolume rm', **volume)
    driver.fs('subvolume rm', **volume, retain_snapshots=True)
    assert driver.fs('subvolume info', **volume)['state'] == 'snapshot-retained'
    driver.fs('subvolume snapshot clone', **snapshot, target_sub_name='csi-vol-2', target_group_name='csi')
    until(lambda: driver.fs('clone status', group_name='csi', clone_name='csi-vol-2')['status']['state'] == 'complete')
    assert driver.fs('subvolume info', **clone)['bytes_quota'] == GIB
    assert read_once(driver, driver.fs('subvolume getpath', **clone), '/file') == b'before'
    until(lambda: driver.fs('subvolume snapshot info', **snapshot)['has_pending_clones'] == 'no')
    driver.run('ceph', 'fs', 'subvolume', 'snapshot', 'rm', VOLUME, 'csi-vol-1', 'csi-snap-1', '--group_name', 'csi', '--force')
    driver.run('ceph', 'fs', 'subvolume', 'rm', VOLUME, 'csi-vol-2', '--group_name', 'csi', '--retain-snapshots')
    until(lambda: driver.fs('subvolume ls', group_name='csi') == [])


def manila():
    driver = new_user('manila', mon='allow r', mgr='allow rw')
    assert re.match(r'ceph version (\d+)\.(\d+)\.(\d+)', driver.mon('version')['version']).group(1) > '14'
    assert driver.mgr('fs volume ls') == [{'name': VOLUME}] and driver.rados.get_cluster_stats()['kb'] > 0
    assert driver.mon('mon dump')['mons'][0]['addr']
    share, snapshot = {'sub_name': 'share-1'}, {'sub_name': 'share-1', 'snap_name': 'a_b'}
    driver.fs('subvolumegroup create', group_name='group-1', mode='755')
    for _ in ('create', 'ensure'):
        driver.fs('subvolume create', **share, size=GIB, namespace_isolated=True, mode='755')
    path = driver.fs('subvolume getpath', **share)

    def allow(name, level, **which):
        return User(name, driver.fs('subvolume authorize', **which, auth_id=name, tenant_id='project', access_level=level))

    assert 'not allowed' in refused(errno.EPERM, allow, 'admin', 'rw', **share).text.lower()
    writer, reader = allow('alice', 'rw', **share).mount(path), allow('bob', 'r', **share).mount(path)
    write(writer, '/file', b'before')
    assert read(reader, '/file') == b'before'
    refused((errno.EACCES, errno.EPERM, errno.EROFS), reader.mkdir, '/directory', 0o755)
    reader.unmount()
    assert driver.fs('subvolume authorized_list', **share) == [{'alice': 'rw'}, {'bob': 'r'}]
    driver.fs('subvolume resize', **share, new_size=2 * GIB)
    driver.fs('subvolume snapshot create', **snapshot)
    until(lambda: driver.fs('subvolume info', **share)['bytes_used'] > 1)
    assert 'would be lesser than' in refused(errno.EINVAL, driver.fs, 'subvolume resize', **share, new_size=1, no_shrink=True).text

    driver.fs('subvolume snapshot clone', **snapshot, target_sub_name='share-2')
    until(lambda: driver.fs('clone status', clone_name='share-2')['status']['state'] == 'complete')
    assert read_once(allow('carol', 'rw', sub_name='share-2'), driver.fs('subvolume getpath', sub_name='share-2'), '/file') == b'before'

    driver.fs('subvolume deauthorize', **share, auth_id='alice')
    driver.fs('subvolume evict', **share, auth_id='alice')
    refused(EVICTED, writer.mkdir, '/evicted', 0o755)
    assert "doesn't exist" in refused(errno.ENOENT, driver.fs, 'subvolume deauthorize', **share, auth_id='alice').text
    assert 'not allowed on subvolume' in refused(errno.EOPNOTSUPP, driver.fs, 'clone status', clone_name='share-1').text
    assert 'does not exist' in refused(errno.ENOENT, driver.fs, 'clone status', clone_name='share-3').text
    for name in ('name-of-an-older-release', snapshot['snap_name']):
        driver.fs('subvolume snapshot rm', **share, snap_name=name, force=True)
    for name in ('share-1', 'share-2'):
        driver.fs('subvolume rm', sub_name=name, force=True)
    driver.fs('subvolumegroup rm', group_name='group-1', force=True)
    until(lambda: driver.fs('volume info')['pending_subvolume_deletions'] == 0)


admin = User('admin')
VOLUME = admin.mon('fs ls')[0]['name']
globals()[sys.argv[1]]()
# The fenced clients cannot shut down.
os._exit(0)
