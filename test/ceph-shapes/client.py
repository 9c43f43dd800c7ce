"""Sends commands through librados. Each line of standard input is a request in JSON, and gets one line of output.

The words of a request are parsed as the `ceph` program parses them, with the descriptions that the cluster gives.
"""
import base64
import contextlib
import io
import json
import sys

import ceph_argparse
import rados

cluster = rados.Rados(conffile=sys.argv[1], conf={'rados_mon_op_timeout': '40'})
cluster.connect()


def signatures():
    _, out, _ = cluster.mon_command(json.dumps({'prefix': 'get_command_descriptions'}), b'')
    described = json.loads(out)
    for command in described.values():
        # Later releases mark the arguments that need their name, which an older parser does not understand.
        for argument in command['sig']:
            if isinstance(argument, dict):
                argument.pop('positional', None)
    return ceph_argparse.parse_json_funcsigs(json.dumps(described), 'cli')


def prefix_of(command):
    return ' '.join(word.instance.prefix for word in command['sig'] if word.t is ceph_argparse.CephPrefix)


def parse(words):
    # The parser copies every signature that it tries, so it gets only those that can match.
    line = ' '.join(words)
    near = {name: command for name, command in known.items() if line.startswith(prefix_of(command))}
    with contextlib.redirect_stderr(io.StringIO()):
        return ceph_argparse.validate_command(near, words) or None


known = signatures()
of_manager = {prefix_of(command) for command in known.values() if command['flags'] & ceph_argparse.Flag.MGR}
for line in sys.stdin:
    request = json.loads(line)
    args = request.get('args') or parse(request['words'])
    reply = {}
    if args is not None:
        # As in `ceph`, the manager's commands go directly to the manager.
        send = cluster.mgr_command if args['prefix'] in of_manager else cluster.mon_command
        args = {name: value for name, value in args.items() if name != 'target'}
        code, out, text = send(json.dumps({**args, 'format': 'json'}), base64.b64decode(request['input']))
        reply = {'args': args, 'code': code, 'text': text, 'out': base64.b64encode(out).decode()}
    print(json.dumps(reply), flush=True)
