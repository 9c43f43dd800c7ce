# Reads one command per line as JSON, sends it through Ceph's librados, and prints the result as JSON.
import json
import sys

import rados

TIMEOUTS = {'rados_mon_op_timeout': '60', 'rados_osd_op_timeout': '20', 'mon_client_hunt_interval': '0.2'}

with rados.Rados(conffile=sys.argv[1], conf=TIMEOUTS) as cluster:
    for line in sys.stdin:
        target, command = json.loads(line)
        text = json.dumps({'format': 'json', **command})
        if target == 'mon':
            code, out, status = cluster.mon_command(text, b'')
        elif target == 'mgr':
            code, out, status = cluster.mgr_command(text, b'')
        else:
            cluster.wait_for_latest_osdmap()
            if target.startswith('osd.'):
                code, out, status = cluster.osd_command(int(target[4:]), text, b'')
            else:
                code, out, status = cluster.pg_command(target, text, b'')
        print(json.dumps([code, out.decode(), status]), flush=True)
