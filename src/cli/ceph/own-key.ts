// `auth rotate` of the key with which the command itself is connected. If the monitor failed between the commit and its reply, the old key
// could not ask for the new key again. So the new key is first made pending and shown, and replaces the old key only afterwards.
import { execute } from '../../base/commands/ask.ts'
import type { AuthRecord } from '../../base/commands/replies.ts'
import { fromUtf8, SepiolaError, utf8 } from '../../base/mod.ts'
import type { Rados } from '../../librados/mod.ts'

type Connection = Pick<Rados, 'monCommand' | 'name'>

/**
 * Returns the output that `auth rotate` would have, or undefined if the caller may run only that command. Both keys are valid afterwards.
 * @throws RadosError.
 */
export async function prepareOwnKey(
  rados: Connection,
  args: { readonly format: string },
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  const options = { signal, tolerate: ['EACCES'] } as const
  // Other holders of the old key may know an earlier pending key.
  const cleared = await execute(rados, { prefix: 'auth clear-pending', entity: rados.name }, options)
  const output = cleared && (await execute(rados, { ...args, prefix: 'auth get-or-create-pending' }, options))
  if (!output || !args.format.startsWith('json')) return output
  const records = (JSON.parse(fromUtf8(output)) as AuthRecord[]).map(({ pending_key: key, ...record }) => ({ ...record, key }))
  return utf8(JSON.stringify(records, undefined, args.format === 'json' ? 0 : 4))
}

/** Ends the validity of the old key. @throws SepiolaError. */
export async function commitOwnKey(rados: Connection, signal: AbortSignal): Promise<void> {
  const command = { prefix: 'auth commit-pending', entity: rados.name }
  try {
    await execute(rados, command, { signal, explain: ({ outs }) => new SepiolaError('EPERM', outs) })
  } catch (error) {
    if (!(error instanceof SepiolaError)) throw error
    // The reply was lost, and the monitors already refuse connections with the old key.
    if (error.code === 'EACCES') return
    const state = `the new key of ${rados.name} is valid, but the old key may stay valid until the new key is used`
    throw new SepiolaError(error.code, `${state}: ${error.message}`, { cause: error })
  }
}
