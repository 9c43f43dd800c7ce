// Every fuzz target. A target's code is loaded only in the worker process that runs it.
import type { Target } from './engine/target.ts'

export interface TargetEntry {
  readonly name: string
  /** The folder of its file. Each group is one file of the test suite. */
  readonly group: string
  /** How many inputs the release run gives it. */
  readonly inputs: number
  readonly file: string
  readonly exported: string
}

const table: Record<string, [name: string, inputs: number, file: string, exported?: string][]> = {
  s3: [
    ['http', 300, 'http'],
    ['aws-chunked', 150, 'aws-chunked'],
    ['sigv4', 250, 'signatures', 'version4'],
    ['sigv2', 250, 'signatures', 'version2'],
    ['forms', 150, 'forms'],
    ['s3-operations', 250, 'operations'],
    ['s3-documents', 250, 'documents'],
    ['replicas', 60, 'replicas'],
    ['policies', 150, 'policies'],
    ['iam-sts-sns', 300, 'service-calls'],
    ['jwt', 100, 'web-tokens'],
    ['select-sql', 200, 'select', 'sql'],
    ['select-csv', 80, 'select', 'csv'],
    ['select-json', 80, 'select', 'json'],
    ['swift', 150, 'swift'],
    ['minio-admin', 120, 'minio-admin'],
    ['admin-api', 120, 'admin-api'],
  ],
  cluster: [
    ['msgr-handshake', 200, 'handshakes', 'own'],
    ['mon-messages', 200, 'messages', 'monitor'],
    ['osd-messages', 300, 'messages', 'osd'],
    ['mds-messages', 150, 'messages', 'mds'],
    ['ceph-handshake', 200, 'handshakes', 'ceph'],
    ['ceph-mds-sessions', 100, 'ceph-sessions', 'mds'],
    ['ceph-mds-messages', 40, 'ceph-files', 'mds'],
    ['ceph-mon-messages', 200, 'ceph-messages', 'monitor'],
    ['ceph-osd-messages', 200, 'ceph-messages', 'osd'],
    ['object-classes', 150, 'ceph-messages', 'classes'],
    ['mon-commands', 500, 'commands', 'monitor'],
    ['daemon-commands', 150, 'commands', 'daemons'],
    ['grpc', 150, 'grpc'],
    ['sftp', 100, 'sftp'],
    ['pool-dumps', 100, 'pool-dumps'],
  ],
  local: [
    ['nbd', 200, 'nbd'],
    ['crush-text', 300, 'crush', 'text'],
    ['crush-binary', 500, 'crush', 'binary'],
    ['state-files', 80, 'state-files'],
    ['image-streams', 60, 'image-streams'],
    ['capabilities', 500, 'parsers', 'capabilities'],
    ['settings', 500, 'parsers', 'settings'],
    ['server-settings', 200, 'parsers', 'serverInput'],
    ['join-tokens', 200, 'parsers', 'joinTokens'],
    ['identity-exports', 100, 'identity-exports'],
    ['dashboard', 120, 'dashboard'],
  ],
}

export const targets: readonly TargetEntry[] = Object.entries(table).flatMap(([group, rows]) =>
  rows.map(([name, inputs, file, exported = 'target']) => ({ name, group, inputs, file, exported })),
)

export async function loadTarget(name: string): Promise<Target> {
  const { group, file, exported } = targets.find((target) => target.name === name) as TargetEntry
  return (await import(`./${group}/${file}.ts`))[exported]
}
