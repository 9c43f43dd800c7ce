// Reads the entries that users keep in the monitors' `config-key` store. Their values can be binary, which `config-key dump` does not show.
import { execute } from '../../base/commands/ask.ts'
import type { Source } from './source.ts'

/** @returns undefined if the entry does not exist. */
export function configKeyValue({ rados, signal }: Pick<Source, 'rados' | 'signal'>, key: string): Promise<Uint8Array | undefined> {
  return execute(
    rados,
    { prefix: 'config-key get', key },
    { signal, tolerate: ['ENOENT'], explain: ({ outs }) => `cannot read config-key '${key}': ${outs}` },
  )
}
