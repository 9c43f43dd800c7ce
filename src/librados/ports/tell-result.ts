// The outcome of a `tell` command: the daemon's decoded reply, or an error.
import { errorCodeOf, errorText, fromUtf8, jsonOrUndefined } from '../../base/mod.ts'
import { RadosError, type TellResult } from '../types.ts'

/** Output that is not JSON, which some commands of Ceph's daemons print, is appended to the text. @throws RadosError. */
export function tellResultOf({ result, text, data }: { result: number; text: string; data: Uint8Array }): TellResult {
  if (result < 0) throw new RadosError(errorCodeOf(result), text || errorText(result))
  const output = fromUtf8(data)
  const json = output === '' ? undefined : jsonOrUndefined(output)
  return { text: json === undefined ? text + output : text, json }
}

export const noMonitor = (name: string, names: readonly string[]): RadosError =>
  new RadosError('ENOENT', `mon.${name} does not exist; the monitors are ${names.map((one) => `mon.${one}`).join(', ')}`)
