#!/usr/bin/python3
"""Records how a real Ceph answers a sequence of subvolume commands. test/unit/mgr/like-ceph.test.ts replays the recording.

Usage: CEPH_CONF=FILE python3 record.py > volumes.jsonl, on a new cluster with one file system.
"""
import json, os, re, time, rados

# One command for each line: its words after `fs`, then its arguments. `...` waits until the output contains the text after it.
STEPS = '''
volume info
subvolumegroup ls
subvolumegroup exist
subvolume ls
subvolume exist
subvolume ls vol_name=absent
subvolume ls group_name=g
subvolume exist group_name=g
subvolumegroup getpath group_name=g
subvolumegroup create group_name=g
subvolumegroup create group_name=g size=1000000 uid=10 gid=20 mode=750
subvolumegroup create group_name=_nogroup
subvolumegroup create group_name=_index
subvolumegroup create group_name=h mode=9
subvolumegroup create group_name=h uid=-1
subvolumegroup create group_name=h pool_layout=absent
subvolumegroup ls
subvolumegroup exist
subvolumegroup getpath group_name=g
subvolumegroup info group_name=g
subvolumegroup info group_name=h
subvolumegroup resize group_name=g new_size=2000000
subvolumegroup resize group_name=g new_size=inf
subvolumegroup resize group_name=g new_size=0
subvolumegroup resize group_name=g new_size=large
subvolumegroup pin group_name=g pin_type=distributed pin_setting=1
subvolumegroup pin group_name=g pin_type=export pin_setting=first
subvolumegroup snapshot create group_name=g snap_name=s
subvolumegroup snapshot ls group_name=g
subvolumegroup snapshot rm group_name=g snap_name=s
subvolumegroup snapshot rm group_name=g snap_name=s force=true
subvolume create sub_name=a group_name=h
subvolume create sub_name=a group_name=g size=4096000 namespace_isolated=true
subvolume info sub_name=a group_name=g
subvolume create sub_name=a
subvolume info sub_name=a
subvolume create sub_name=a size=8192000 uid=5 gid=6 mode=700
subvolume info sub_name=a
subvolume create sub_name=b mode=abc
subvolume create sub_name=b size=-1
subvolume create sub_name=b gid=-1
subvolume create sub_name=b pool_layout=absent
subvolume create sub_name=b group_name=_nogroup
subvolume ls
subvolume exist
subvolume getpath sub_name=a
subvolume getpath sub_name=b
subvolume resize sub_name=a new_size=1000
subvolume resize sub_name=a new_size=infinite no_shrink=true
subvolume resize sub_name=a new_size=-1
subvolume resize sub_name=b new_size=1
subvolume pin sub_name=a pin_type=export pin_setting=0
subvolume pin sub_name=a pin_type=random pin_setting=0.01
subvolume earmark set sub_name=a earmark=smb.cluster.x
subvolume earmark set sub_name=a earmark=smb.x
subvolume earmark get sub_name=a
subvolume earmark rm sub_name=a
subvolume earmark get sub_name=a
subvolume metadata ls sub_name=a
subvolume metadata get sub_name=a key_name=k
subvolume metadata rm sub_name=a key_name=k
subvolume metadata set sub_name=a key_name=csi.storage.k8s.io/PV/name value=Value
subvolume metadata set sub_name=a key_name=k value=a=b:c
subvolume metadata get sub_name=a key_name=K
subvolume metadata ls sub_name=a
subvolume metadata rm sub_name=a key_name=k
subvolume metadata rm sub_name=a key_name=k
subvolume metadata rm sub_name=a key_name=k force=true
subvolume authorized_list sub_name=a
subvolume authorize sub_name=a auth_id=alice
subvolume authorize sub_name=a auth_id=alice tenant_id=t
subvolume authorize sub_name=a auth_id=alice group_name=g access_level=r
subvolume authorize sub_name=a auth_id=bob tenant_id=t access_level=r
subvolume authorize sub_name=a auth_id=bob tenant_id=t
subvolume authorize sub_name=a auth_id=admin
subvolume authorized_list sub_name=a
auth get entity=client.alice
auth get entity=client.bob
subvolume evict sub_name=a auth_id=bob
subvolume deauthorize sub_name=a auth_id=bob group_name=g
subvolume deauthorize sub_name=a auth_id=bob
subvolume deauthorize sub_name=a auth_id=bob
subvolume deauthorize sub_name=a auth_id=alice
auth get entity=client.alice
auth get entity=client.bob
subvolume authorized_list sub_name=a
subvolume snapshot ls sub_name=a
subvolume snapshot create sub_name=a snap_name=s
subvolume snapshot create sub_name=a snap_name=s
subvolume snapshot create sub_name=a snap_name=_s
subvolume snapshot create sub_name=b snap_name=s
subvolume snapshot ls sub_name=a
subvolume snapshot info sub_name=a snap_name=s
subvolume snapshot info sub_name=a snap_name=t
subvolume snapshot getpath sub_name=a snap_name=s
subvolume snapshot protect sub_name=a snap_name=s
subvolume snapshot unprotect sub_name=a snap_name=s
subvolume snapshot metadata set sub_name=a snap_name=s key_name=k value=v
subvolume snapshot metadata set sub_name=a snap_name=t key_name=k value=v
subvolume snapshot metadata get sub_name=a snap_name=s key_name=k
subvolume snapshot metadata get sub_name=a snap_name=s key_name=j
subvolume snapshot metadata ls sub_name=a snap_name=s
subvolume snapshot metadata rm sub_name=a snap_name=s key_name=j
subvolume snapshot metadata rm sub_name=a snap_name=s key_name=j force=true
subvolume snapshot clone sub_name=a snap_name=t target_sub_name=c
subvolume snapshot clone sub_name=a snap_name=s target_sub_name=a
subvolume snapshot clone sub_name=a snap_name=s target_sub_name=c target_group_name=h
subvolume snapshot clone sub_name=a snap_name=s target_sub_name=c pool_layout=absent
subvolume snapshot clone sub_name=a snap_name=s target_sub_name=c target_group_name=g
clone status clone_name=c group_name=g ... complete
subvolume snapshot info sub_name=a snap_name=s ... "no"
subvolume info sub_name=c group_name=g
subvolume metadata ls sub_name=c group_name=g
clone status clone_name=a
clone status clone_name=d
clone cancel clone_name=c group_name=g
clone cancel clone_name=a
subvolume rm sub_name=a
subvolume rm sub_name=a force=true
subvolume rm sub_name=a retain_snapshots=true
volume info ... "pending_subvolume_deletions": 0
subvolume info sub_name=a
subvolume ls
subvolume getpath sub_name=a
subvolume snapshot create sub_name=a snap_name=t
subvolume snapshot ls sub_name=a
subvolume snapshot clone sub_name=a snap_name=s target_sub_name=a
clone status clone_name=a ... complete
subvolume snapshot info sub_name=a snap_name=s ... "no"
subvolume metadata ls sub_name=a
subvolume snapshot metadata ls sub_name=a snap_name=s
subvolume rm sub_name=a retain_snapshots=true
volume info ... "pending_subvolume_deletions": 0
subvolume create sub_name=a
subvolume snapshot ls sub_name=a
subvolume rm sub_name=a retain_snapshots=true
volume info ... "pending_subvolume_deletions": 0
subvolume snapshot rm sub_name=a snap_name=t
subvolume snapshot rm sub_name=a snap_name=t force=true
subvolume snapshot rm sub_name=a snap_name=s
subvolume ls
subvolume rm sub_name=a
subvolume rm sub_name=a force=true
subvolumegroup rm group_name=g
subvolume rm sub_name=a group_name=g retain_snapshots=true
subvolume rm sub_name=c group_name=g
subvolumegroup rm group_name=g
subvolumegroup rm group_name=g
subvolumegroup rm group_name=g force=true
subvolumegroup ls
'''


def typed(name, text):
    return int(text) if name in ('size', 'uid', 'gid') else True if text == 'true' else text


cluster = rados.Rados(conffile=os.environ['CEPH_CONF'])
cluster.connect()
volume = json.loads(cluster.mgr_command('{"prefix": "fs volume ls"}', b'')[1])[0]['name']
for line in STEPS.strip().split('\n'):
    words, _, awaited = line.partition(' ... ')
    prefix = ' '.join(word for word in words.split() if '=' not in word)
    args = {name: typed(name, text) for name, text in (word.split('=', 1) for word in words.split() if '=' in word)}
    is_auth = prefix.startswith('auth ')
    args = {'prefix': prefix, 'format': 'json', **args} if is_auth else {'prefix': 'fs ' + prefix, 'vol_name': volume, **args}
    while True:
        rc, out, outs = (cluster.mon_command if is_auth else cluster.mgr_command)(json.dumps(args), b'')
        if awaited in out.decode():
            break
        time.sleep(0.2)
    text = json.dumps(json.loads(out)) if out.strip()[:1] in (b'[', b'{') else out.decode()
    text = re.sub(r'A[Qg][\w+/]{36,62}={1,2}', 'KEY', text)
    print(json.dumps({'args': args, 'rc': rc, 'outs': outs, 'out': text, **({'awaited': awaited} if awaited else {})}))
