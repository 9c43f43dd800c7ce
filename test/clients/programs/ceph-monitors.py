"""Asks monitors through python3-rados. The argument names a check, which raises if it fails. The pool `data` is there."""
import errno
import json
import sys
import time

import ceph_argparse
import rados

admin = rados.Rados(conffile='')
admin.connect()


def ask(prefix, send=admin.mon_command, **args):
    return send(json.dumps({'prefix': prefix, **args}), b'')


def ok(prefix, **args):
    result, out, text = ask(prefix, **args)
    assert result == 0, (prefix, text)
    return out.decode()


def until(holds):
    while not holds():
        time.sleep(0.05)


def refused(call, *args):
    try:
        call(*args)
    except rados.Error as error:
        return error.errno in (errno.EPERM, errno.EACCES)
    return False


def user(name, mon, osd):
    key = ok('auth get-or-create-key', entity=name, caps=['mon', mon, 'osd', osd]).strip()
    client = rados.Rados(conffile='', name=name, conf={'key': key, 'rados_mon_op_timeout': '60'})
    client.connect()
    return client


def typed():
    """The parser of the `ceph` program finds every command, and names the words as the commands expect them."""
    text = ok('get_command_descriptions')
    parsed = ceph_argparse.parse_json_funcsigs(text, 'cli')
    sigs = {tag: command['sig'] for tag, command in json.loads(text).items()}
    prefixes = {tag: [word for word in sig if isinstance(word, str)] for tag, sig in sigs.items()}

    def parse(words):
        rivals = {tag: parsed[tag] for tag, prefix in prefixes.items() if all(a.startswith(b) for a, b in zip(prefix, words))}
        return ceph_argparse.validate_command(rivals, words)

    samples = {'CephPgid': '1.0', 'CephIPAddr': '127.0.0.1:3300', 'CephUUID': admin.get_fsid()}
    for tag, sig in sigs.items():
        needed, by_name = [], False
        for arg in sig[len(prefixes[tag]):]:
            # A required argument that follows an optional argument is given by name.
            by_name = by_name or 'req' in arg
            if 'req' not in arg:
                value = samples.get(arg['type'], arg.get('strings', '1').split('|')[0])
                needed += ['--' + arg['name'], value] if by_name else [value]
        assert parse(prefixes[tag] + needed)['prefix'] == ' '.join(prefixes[tag]), sig
    for line, expected in [
        ('osd erasure-code-profile set two k=2 m=1 crush-failure-domain=osd --force', ''),
        ('osd pool create shards 1 erasure two --pg-num-min 1', ''),
        ('osd pool get shards size', 'size: 3'),
        ('osd pool rm shards shards --yes-i-really-really-mean-it', ''),
        ('osd pool create single 1 1 replicated replicated_rule --size 1 --yes-i-really-mean-it', ''),
        ('osd pool application enable single rbd', ''),
        ('osd pool application set single rbd colour red', ''),
        ('osd pool application get single rbd colour', 'red\n'),
        ('osd pool delete single single --yes-i-really-really-mean-it-not-faking', ''),
        ('osd crush tree --show-shadow', 'default~'),
        ('osd df osd.2', ' 2 '),
        ('osd primary-affinity osd.0 1.0', ''),
        ('pg ls-by-osd osd.0 active', 'active'),
        ('osd blacklist add 10.0.0.7:0/41 5', ''),
        ('log last info audit', '10.0.0.7'),
    ]:
        assert expected in ok(**parse(line.split())), line


def capabilities():
    images = user('client.images', 'profile rbd', 'profile rbd pool=data')
    writer = user('client.writer', 'allow r, allow command "osd blacklist"', 'allow rwx pool=data')
    reader = user('client.reader', 'allow r', 'allow r')
    for client in images, writer:
        pool = client.open_ioctx('data')
        pool.remove_self_managed_snap(pool.create_self_managed_snap())
        client.blocklist_add('10.0.0.8:0/42', 5)
        assert client.get_cluster_stats()['kb'] > 0
        assert refused(client.create_pool, 'mine') and refused(client.delete_pool, 'data') and refused(pool.create_snap, 'mine')
    assert refused(reader.open_ioctx('data').create_self_managed_snap)
    assert refused(reader.blocklist_add, '10.0.0.8:0/42', 5)
    images.service_daemon_register('unseen', 'one', {})
    assert 'unseen' not in ok('service dump', send=images.mgr_command)
    assert ask('auth ls', reader.mgr_command)[0] == -errno.EACCES
    ok('auth caps', entity='client.reader', caps=['mon', 'allow *'])
    ok('auth ls', send=reader.mgr_command)
    # With its key it loses the monitor and the manager.
    ok('auth rotate', entity='client.reader')
    reader.conf_set('rados_mon_op_timeout', '1')
    until(lambda: ask('fsid', reader.mgr_command)[0] != 0)
    assert ask('fsid', reader.mon_command)[0] != 0


def services():
    ok('config set', who='client', name='rbd_default_order', value='20')
    service = user('client.service', 'allow r', 'allow r')
    until(lambda: service.conf_get('rbd_default_order') == '20')
    service.service_daemon_register('laundry', 'one', {'colour': 'white'})
    until(lambda: 'laundry' in ok('service dump', send=admin.mgr_command))
    assert json.loads(ok('service dump'))['services']['laundry']['daemons']['one']['metadata']['colour'] == 'white'
    service.shutdown()
    until(lambda: 'laundry' not in ok('service dump'))


def maps():
    """A client leaps over many epochs, and holds a write back while the map says so."""
    pool = admin.open_ioctx('data')
    for nonce in range(1, 21):
        ok('osd blocklist add', addr=f'10.0.0.9:0/{nonce}')
    ok('osd pause')
    admin.wait_for_latest_osdmap()
    write = pool.aio_write_full('held', b'back')
    ok('osd blocklist clear')
    assert not write.is_complete()
    ok('osd unpause')
    write.wait_for_complete()
    assert pool.read('held') == b'back'


def snapshots():
    """Until the key `enough` is set: no id is skipped or given twice, and the manager follows the client from monitor to monitor."""
    pool = admin.open_ioctx('data')
    last = pool.create_self_managed_snap()
    while ask('config-key exists', admin.mgr_command, key='enough')[0] != 0:
        last += 1
        assert pool.create_self_managed_snap() == last
        time.sleep(0.1)


globals()[sys.argv[1]]()
