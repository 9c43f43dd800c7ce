// Creates the data directory of a joining machine. No daemon is running yet, so any failure is rolled back completely.
//
//   joining.json (uuid, key, request) -> machine join -> keys and certificates -> machine update -> cluster.json
//
// A join that was killed leaves joining.json, so the monitors recognise the next attempt as the same machine. They forget a machine that
// never reaches `update`.

import { randomBytes, randomUUID } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { isExpected, isLoopback, logUnless, machineEntity, processLog, SepiolaError, unlessMalformed } from '../../src/base/mod.ts'
import { unlessLost } from '../../src/datadir/bad-sector.ts'
import { newPrivateKey } from '../../src/datadir/certificates.ts'
import { beginCreation, clearDirectory } from '../../src/datadir/creation.ts'
import { writeFileDurably } from '../../src/datadir/files.ts'
import { finishCreation, type JoinedLayout, paths } from '../../src/datadir/layout.ts'
import { noteAuthority, writeTlsFiles } from '../../src/datadir/tls.ts'
import type { JoinReply } from '../../src/mon/types.ts'
import { formatKey, formatKeyring, parseKey } from '../../src/msg/mod.ts'
import { checkHost } from '../config/addresses.ts'
import { defaultMachineName } from '../config/machine-settings.ts'
import { type ClusterOptions, daemonOptions, invalid } from '../config/options.ts'
import { assertCertificateFor, readSignedBy } from '../config/tls-settings.ts'
import type { JoinSession } from './invitation.ts'
import { applicationFor, NO_S3, planFor, storeAdmission } from './membership.ts'
import { type Caller, openSession } from './session.ts'
import type { UnfinishedJoin } from './unfinished-join.ts'

interface Identity {
  readonly uuid: string
  readonly key: string
}
const CONFIRM_MS = 15_000

function identityIn(dir: string): Identity {
  const text = unlessLost(() => readFileSync(paths.joining(dir), 'utf8')) ?? ''
  const stored = unlessMalformed(() => {
    const { uuid, key } = JSON.parse(text) as Identity
    return { uuid, key: formatKey(parseKey(key)) }
  })
  return stored ?? { uuid: randomUUID(), key: formatKey(randomBytes(32)) }
}

/** @throws SepiolaError EINVAL, ENOENT. */
async function check(dir: string, host: string, { from, caller }: JoinSession, { tls }: ClusterOptions): Promise<void> {
  await checkHost(host)
  if (isLoopback(host) && !isLoopback(from)) throw invalid(`the cluster's other machines cannot reach ${host}: omit --host to use ${from}`)
  if (tls !== undefined && Boolean(tls) !== Boolean(caller.tls))
    throw invalid(
      `cannot join with TLS ${caller.tls ? 'disabled' : 'enabled'}: the cluster ${caller.tls ? 'uses' : 'does not use'} TLS; omit the TLS options`,
    )
  if (typeof tls === 'object') assertCertificateFor(dir, host, undefined, tls)
}

/** The caller must hold the lock of a directory that has no cluster. @returns the monitors' reply to `machine join`. */
export async function enrol(dir: string, entry: JoinSession, asked: ClusterOptions, request: UnfinishedJoin): Promise<JoinReply> {
  const { host = entry.from, machine, tls } = asked
  await check(dir, host, entry, asked)
  const { ca } = entry.caller.tls ?? {}
  const files = ca === undefined ? undefined : typeof tls === 'object' ? readSignedBy(ca, tls) : { key: newPrivateKey() }
  const { uuid, key } = identityIn(dir)
  const options = daemonOptions(asked)
  const joined = { uuid, osdsMade: 0, options, bringsCertificate: typeof tls === 'object' }
  const empty: JoinedLayout = {
    formatVersion: 1,
    fsid: '',
    createdAt: new Date().toISOString(),
    ...{ monHosts: [], mons: [], osds: [], mdss: [], rgws: [] },
    tls: entry.caller.tls !== undefined,
    sharesImages: true,
    ...{ store: 'block', size: 0, s3: NO_S3, options },
    machine: { name: typeof machine === 'string' ? machine : defaultMachineName(), host, joined },
  }
  const plan = await planFor(empty, asked)
  const wasBegun = existsSync(paths.joining(dir))
  let own: Caller | undefined
  let name = ''
  try {
    beginCreation(dir, writeFileDurably, [paths.joining(dir)])
    writeFileDurably(paths.joining(dir), JSON.stringify({ formatVersion: 1, uuid, key, request }))
    if (files) writeTlsFiles(dir, files)
    const application = { ...applicationFor(dir, plan, parseKey(key), asked.mons), insists: typeof machine === 'string' }
    const admission = await entry.session.send({ prefix: 'machine join' }, application).catch(explainDenial(entry.caller))
    name = admission.name
    own = { name: machineEntity(name), key: parseKey(key), tls: entry.caller.tls }
    const layout = await storeAdmission(dir, plan, admission)
    writeKeyring(paths.machineKeyring(dir), own)
    if (entry.caller.name === 'client.admin') writeKeyring(paths.keyring(dir), entry.caller)
    noteAuthority(dir, layout)
    await using session = await openSession(entry.monHosts, own, CONFIRM_MS, asked.signal)
    await session.send({ prefix: 'machine update', name }, application)
    // If the machine generates its own S3 certificate, it does so at startup.
    finishCreation(dir, layout.s3.tls === 'own' ? { ...layout, s3: { ...layout.s3, tls: undefined } } : layout, true)
    return admission
  } catch (error) {
    const isKnown = own ? !(await withdraw(entry.monHosts, own, name)) : wasBegun
    if (!isKnown) clearDirectory(dir)
    throw error
  }
}

/** A token and client.admin are meant to add machines, so the monitors' own reason is the better explanation for them. */
const explainDenial =
  ({ name }: Caller) =>
  async (cause: unknown): Promise<never> => {
    const { tokenEntity } = await import('../../src/mon/mod.ts')
    if (!isExpected(cause, 'EACCES') || name === 'client.admin' || name.startsWith(tokenEntity(''))) throw cause
    throw new SepiolaError('EACCES', `${name} does not have permission to add machines: use a token, or the keyring of client.admin`, {
      cause,
    })
  }

const writeKeyring = (path: string, { name, key }: Caller): void =>
  writeFileDurably(path, formatKeyring(new Map([[name, { key, caps: {} }]])))

const WITHDRAW_MS = 5000
/** @returns whether the monitors removed the machine. They refuse if it may hold data. */
export async function withdraw(monHosts: readonly string[], caller: Caller, name: string): Promise<boolean> {
  try {
    await using session = await openSession(monHosts, caller, WITHDRAW_MS, AbortSignal.timeout(2 * WITHDRAW_MS))
    await session.command({ prefix: 'machine rm', name })
    return true
  } catch (error) {
    logUnless(error, processLog, `cannot remove the machine ${name}`, 'EBUSY')
    return false
  }
}
