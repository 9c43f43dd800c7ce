// Monitor commands that must succeed.
import { fromUtf8 } from '../../base/mod.ts'
import { RadosError } from '../../librados/mod.ts'
import type { CaptureContext } from '../section.ts'

export type Connection = Pick<CaptureContext, 'rados' | 'signal' | 'note'>

/** @returns the command's output. @throws RadosError. */
export async function command(
  { rados, signal }: Pick<Connection, 'rados' | 'signal'>,
  args: { readonly prefix: string } & Readonly<Record<string, unknown>>,
  data?: Uint8Array,
): Promise<string> {
  const { rc, outs, out } = await rados.monCommand(args, data, { signal })
  if (rc < 0) throw RadosError.of(rc, `the monitor command '${args.prefix}' failed: ${outs}`)
  return fromUtf8(out)
}
