// Usage of the `sepiola cluster` commands and their arguments.
import { fromUsages } from '../common/tool.ts'

const commands: Readonly<Record<string, readonly [args: string, does: string]>> = {
  ls: ['', 'Lists the daemons with their process IDs and states.'],
  kill: ['ID [--signal KILL]', 'Sends a signal to a daemon (default: SIGKILL, like kill -9).'],
  start: ['ID', 'Starts a daemon that is not running.'],
  pause: ['ID', 'Pauses a daemon (SIGSTOP).'],
  resume: ['ID', 'Resumes a paused daemon (SIGCONT).'],
  'add-osd': [
    '[--disk PATH] [--host H] [--rack R]',
    'Creates and starts a new OSD. The cluster then rebalances data onto it. A disk that has moved here rejoins with its data instead.',
  ],
  'replace-osd': [
    'OSD [--disk PATH] [--force]',
    'Gives an OSD a new, empty disk, and recovers its data from the other OSDs. Refuses if data would be lost. Run it again if it is interrupted.',
  ],
  'add-mon': [
    '[NAME]',
    "Creates and starts a new monitor, and waits until it joins the quorum. To remove a monitor, use 'sepiola mon remove'.",
  ],
  'add-mds': ['', 'Creates and starts a metadata server. Adding the first one also creates the file system.'],
  'add-rgw': ['', 'Creates and starts an S3 gateway.'],
  open: [
    'ADDRESS [--port-base P] [--no-tls]',
    "Lets other machines join a running 'sepiola server', and prints the command for them. S3 requests wait meanwhile. The change is saved.",
  ],
  rebuild: ['ID', 'Rebuilds a damaged monitor from the other monitors.'],
  'recover-monitor': [
    'ID [--lost-osds IDS] [--wait SECONDS] [--yes-i-really-mean-it]',
    'Makes a surviving monitor the only monitor, after a majority of the monitors has been lost permanently.',
  ],
  'fetch-admin-key': ['', "Writes the key of client.admin to this machine's keyring. The machine must have a monitor."],
  'rotate-key': ['ID', 'Replaces the key of a daemon without a restart. Use client.admin as the ID to replace the admin key.'],
  snapshot: [
    'FILE',
    'Saves a backup of the whole cluster, including its keys, to a file. The daemons stop during the backup and then restart.',
  ],
  restore: ['FILE', "Replaces all of the cluster's contents with a snapshot file, or creates a cluster from the file."],
  partition: ['GROUP GROUP...', 'Partitions the network so that the groups of daemons cannot reach each other.'],
  heal: ['', "Removes the network partition that 'cluster partition' created."],
  inject: ['ID FAULT [MS]', 'Injects a disk or network fault into a daemon. The fault lasts until you clear it.'],
  'inject rgw.a s3': ["'OPERATION BUCKET/KEY' HOW", 'Makes an S3 gateway fail or delay the matching requests.'],
  'inject ls': ['', 'Lists the active faults.'],
}

export const clusterTool = fromUsages({
  name: 'cluster',
  usages: Object.fromEntries(Object.entries(commands).map(([name, [args]]) => [name, `sepiola cluster ${name} ${args}`.trimEnd()])),
  does: Object.fromEntries(Object.entries(commands).map(([name, [, does]]) => [name, does])),
  words: {
    ID: 'a daemon name, such as mon.a, osd.0, mds.a or rgw.a',
    'recover-monitor ID': 'a monitor of this machine, such as mon.a',
    '--lost-osds': 'the OSDs that are lost too, such as 1,2; the recovery needs the maps of all other OSDs',
    'recover-monitor --wait': 'how long to wait for the other OSDs (default: 30)',
    '--yes-i-really-mean-it': 'confirm the operation',
    'rebuild ID': 'a monitor name, such as mon.b',
    ADDRESS: 'the fixed IP address or host name at which other machines reach this machine',
    '--port-base': 'the first of the 400 ports that the daemons use (default: 6789)',
    '--no-tls': 'do not protect the traffic between machines from being read or changed',
    FILE: 'the path of a cluster snapshot file',
    NAME: 'the name of the new monitor (default: the next unused letter)',
    '--signal': 'the signal to send; TERM stops the daemon cleanly',
    OSD: 'an OSD of this machine, such as osd.1',
    '--disk': "a directory on the OSD's disk, usually its mount point",
    '--force': 'replace the disk even if it holds the only copy of some data',
    '--host': 'the host of the OSD in the CRUSH map',
    '--rack': 'the rack of the OSD in the CRUSH map',
    GROUP: 'a comma-separated list of daemons, such as osd.0,osd.1',
    FAULT: 'disk-error, disk-full, disk-slow MS, net-delay MS, net-drop, or clear',
    OPERATION: 'an S3 operation name, such as PutObject; * is a wildcard',
    BUCKET: 'match only these buckets; * is a wildcard',
    KEY: 'match only these keys; * is a wildcard',
    HOW: 'one or more of --status CODE, --code NAME, --cut, --half, --delay MS, --after and --times N',
    MS: 'the delay in milliseconds that is added to each disk call or message',
  },
  notes: `Faults (FAULT):
  disk-error       Every disk call fails with EIO. An OSD or monitor then exits.
  disk-full        The disk has no free space. An OSD then reports that it is full.
  disk-slow MS     Every disk call is delayed.
  net-delay MS     Every message is delayed.
  net-drop         All messages to and from the daemon are dropped. Connections stay open.
  clear [FAULT]    Removes all faults from the daemon, or only the given fault.

S3 faults (HOW) apply to requests that match a pattern such as 'PutObject photos/*', 'List*' or '* photos/cat.jpg':
  --status CODE    Respond with this HTTP status, such as 503.
  --code NAME      Use this S3 error code in the response, such as SlowDown.
  --cut            Close the connection without a response.
  --half           Close the connection in the middle of the body.
  --delay MS       Delay the request.
  --after          Apply the fault after the operation has been carried out.
  --times N        Apply the fault to the next N matching requests only.`,
})
