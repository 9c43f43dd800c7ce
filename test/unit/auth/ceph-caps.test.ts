// Capabilities compared with a recording of Ceph 20 (test/corpus/ceph-caps): which strings are valid, and what each of them allows.
// Every difference is deliberate. docs/reference/capabilities.md lists the differences for users.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { MgrCaps, reviewMgrCaps } from '../../../src/base/caps/mgr.ts'
import { type CapReview, MdsMay, mdsAccess, OsdCaps, reviewMdsCaps, reviewOsdCaps } from '../../../src/base/mod.ts'
import type { CommandArguments } from '../../../src/ceph/mod.ts'
import { ownArguments } from '../../../src/mon/ceph/commands/arguments.ts'
import { capsForFileSystem, mayRun, parseMonCaps, reviewMonCaps } from '../../../src/mon/core/auth/caps.ts'
import { allCommands } from '../mon/all-commands.ts'

type Service = 'mon' | 'osd' | 'mgr' | 'mds'
interface Verdicts {
  readonly valid: Readonly<Record<string, boolean>>
  readonly requests: readonly never[]
  /** For each capability, a digit for each request: 1 if it was allowed. */
  readonly allowed: Readonly<Record<string, string>>
}
const recorded: Record<Service, Verdicts> = JSON.parse(
  String(gunzipSync(readFileSync(join(import.meta.dirname, '../../corpus/ceph-caps/verdicts.json.gz')))),
)
const host = '127.0.0.1'

function monAllows(text: string, request: CommandArguments): boolean {
  const args = ownArguments(request)
  const command = allCommands.find(({ prefix }) => prefix === args.prefix) ?? expect.fail(args.prefix)
  const caps = parseMonCaps(text) ?? expect.fail(text)
  return mayRun(typeof args['fs_name'] === 'string' ? capsForFileSystem(caps, args['fs_name']) : caps, command, { args, host })
}

function osdAllows(text: string, request: string): boolean {
  const [pool = '', namespace = '', object = '', action = ''] = request.split(' ')
  const method = {
    'class-read': { name: 'lock', method: 'list_locks', write: false },
    'class-write': { name: 'rbd', method: 'set_modify_timestamp', write: true },
  }[action]
  const place = {
    pool,
    namespace: namespace.replace('-', ''),
    object,
    host,
    applications: { [pool === 'p' ? 'app' : 'other']: '{"k":"v"}' },
  }
  return new OsdCaps(text).allows({ ...place, read: action === 'read', write: action === 'write', classes: method ? [method] : [] })
}

function mgrAllows(text: string, args: CommandArguments): boolean {
  const { prefix, image_spec: spec } = args
  const [pool, namespace = ''] = String(spec).split('/').slice(0, -1)
  const access = spec
    ? ({ permission: 'w', module: 'rbd_support', scope: { pool, namespace } } as const)
    : ({ permission: prefix === 'osd scrub' ? 'rw' : 'r', module: prefix.startsWith('fs ') ? 'volumes' : undefined } as const)
  return new MgrCaps(text).allows({ prefix, args, host, ...access })
}

function mdsAllows(text: string, request: string): boolean {
  const [uid, gid, path, action] = request.split(/[: ]\/?/) as [string, string, string, 'mkdir' | 'snapshot' | 'quota']
  const want = { mkdir: MdsMay.write, snapshot: MdsMay.write | MdsMay.snapshot, quota: MdsMay.vxattr }[action]
  const caller = { uid: Number(uid), gid: Number(gid), gids: [] }
  return mdsAccess(text, 'a', host)?.allows(want, { path: [path], uid: 9, gid: 7, mode: 0o775 }, caller) ?? false
}

const SERVICES: Record<Service, { review(text: string): CapReview; allows(text: string, request: never): boolean }> = {
  mon: { review: reviewMonCaps, allows: monAllows },
  osd: { review: reviewOsdCaps, allows: osdAllows },
  mgr: { review: reviewMgrCaps, allows: mgrAllows },
  mds: { review: reviewMdsCaps, allows: mdsAllows },
}

/** Returns a line for each verdict of Sepiola that differs from Ceph's. */
function differences(service: Service): string[] {
  const { review, allows } = SERVICES[service]
  const { valid, requests, allowed } = recorded[service]
  const grammar = Object.entries(valid).flatMap(([text, isValid]) =>
    (review(text).problem === undefined) === isValid ? [] : [`${isValid ? 'refuses' : 'accepts'} ${text}`],
  )
  const effects = Object.entries(allowed).flatMap(([text, digits]) =>
    requests.flatMap((request, i) => {
      const isAllowed = allows(text, request)
      const shown = typeof request === 'string' ? request : Object.values(request).join(' ')
      return isAllowed === (digits[i] === '1') ? [] : [`${isAllowed ? 'allows' : 'denies'} ${shown} with ${text}`]
    }),
  )
  return [...grammar, ...effects]
}

const DELIBERATE: Record<Service, Readonly<Record<string, RegExp>>> = {
  mon: {
    'The configuration and the log are services of their own.':
      /^denies (config dump|log last) with (allow service mon r|(allow )?profile)/,
    'The service mds covers all fs commands, and profiles of clients may read it.':
      /^allows (fs (ls|dump|get .)|mds stat) with (allow service mon r, allow service mds|(allow )?profile.(rbd|fs-client|cephfs|simple|bootstrap-rbd$))/,
    'read-write is the same as allow rw.': /^allows fs set .* with profile read-write$/,
    'A key that only reads images holds no lock, so it has nobody to fence.': /^denies osd blocklist add .* with profile rbd-read-only$/,
    'bootstrap-rbd may read what allow r may read.': /^allows (osd dump|osd pool ls|config get .*) with profile bootstrap-rbd$/,
  },
  osd: {
    'The empty string is valid, and rights and clauses may come in any order.': /^accepts /,
    'A method that writes does not also need class-read.': /^allows .* class-write with allow class-write/,
  },
  mgr: {
    'A repeated rule would be ignored.': /^refuses .* (pool=p pool=p|namespace=n namespace=n)$/,
    "Ceph's modules do not know the client's address, so they match no network.": /^allows rbd task .* network 127/,
  },
  mds: {
    'The empty string is valid, and clauses may come in any order.': /^accepts /,
    'Without a uid, gids would be ignored.': /^refuses (?!.*uid=).* gids=7$/,
  },
}

describe.each(Object.keys(SERVICES) as Service[])('%s capabilities', (service) => {
  test("differ from Ceph's only deliberately", () => {
    const found = differences(service)
    const reasons = Object.entries(DELIBERATE[service])
    expect(found.filter((line) => !reasons.some(([, pattern]) => pattern.test(line)))).toEqual([])
    expect(reasons.filter(([, pattern]) => !found.some((line) => pattern.test(line)))).toEqual([])
  })
})
