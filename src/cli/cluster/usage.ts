// Usage of each `sepiola cluster` command, with a word on its arguments.
import type { Tool } from '../common/tool.ts'

const commands: Readonly<Record<string, readonly [args: string, does: string]>> = {
  ls: ['', 'Lists the daemons, their processes and states.'],
  kill: ['ID [--signal KILL]', 'Ends a daemon as kill -9 does.'],
  start: ['ID', 'Starts a daemon that is down.'],
  pause: ['ID', 'Freezes a daemon (SIGSTOP).'],
  resume: ['ID', 'Lets it go on.'],
  'add-osd': ['[--host H] [--rack R]', 'Makes a new OSD and starts it; data moves to it.'],
  'add-mon': ['[NAME]', "Makes one more monitor, starts it and waits until it votes; 'sepiola mon remove' takes one away."],
  'add-mds': ['', 'Makes one more metadata server and starts it; the first brings the file system.'],
  'add-rgw': ['', 'Makes one more S3 gateway and starts it.'],
  rebuild: ['ID', 'Makes a monitor anew that nothing repairs, from what the others know.'],
  'rotate-key': ['ID', 'Gives a daemon a new key while it runs; client.admin: yourself.'],
  snapshot: ['FILE', 'Saves the whole cluster, keys too, to a file; its daemons restart for that.'],
  restore: ['FILE', 'Puts such a state in the place of all that the cluster holds, or makes a cluster of it.'],
  partition: ['GROUP GROUP...', 'Separates groups of daemons.'],
  heal: ['', 'Ends the partition.'],
  inject: ['ID FAULT [MS]', 'Adds a fault, until it is cleared.'],
  'inject rgw.a s3': ["'OPERATION BUCKET/KEY' HOW", 'Makes an S3 gateway fail at such requests.'],
  'inject ls': ['', 'Lists the faults in force.'],
}

export const clusterTool: Tool = {
  name: 'cluster',
  usages: Object.fromEntries(Object.entries(commands).map(([name, [args]]) => [name, `sepiola cluster ${name} ${args}`.trimEnd()])),
  does: Object.fromEntries(Object.entries(commands).map(([name, [, does]]) => [name, does])),
  words: {
    ID: 'mon.a, osd.0, mds.a, rgw.a',
    FILE: 'a state of a cluster',
    NAME: "the monitor's; by default the next free letter",
    '--signal': 'TERM ends it cleanly',
    '--host': 'where CRUSH has it',
    '--rack': 'where CRUSH has it',
    GROUP: 'daemons, separated by commas: osd.0,osd.1',
    FAULT: 'disk-error, disk-full, disk-slow MS, net-delay MS, net-drop, or clear',
    OPERATION: 'as AWS names it; * is any text',
    BUCKET: 'of these buckets alone',
    KEY: 'of these keys alone',
    HOW: 'the flags below',
    MS: 'by how much every disk call, or every message, takes longer',
  },
  notes: `Faults: disk-error, every disk call fails with EIO, and an OSD or monitor ends by itself; disk-full, no byte is free, and an OSD reports itself full;
disk-slow MS; net-delay MS; net-drop, nothing arrives, to it or from it, and connections stay; clear, none of these any more; clear disk-slow, that one no more.
HOW, for requests such as 'PutObject photos/*', 'List*' or '* photos/cat.jpg': --status 503 [--code SlowDown], what AWS would answer; --cut, the connection ends
without an answer; --half, in the middle of the body; --delay MS; --after, once the work is done; --times N, and then no more.`,
}
