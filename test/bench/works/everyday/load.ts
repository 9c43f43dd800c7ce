// What the everyday loads share: their form, their buckets and keys, and the two ways to measure them.
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import type { Reply } from '../../../support/plain-s3.ts'
import { metered } from '../../cpu.ts'
import type { Server } from '../../sides/side.ts'
import { SingleServer } from '../../sides/single-server.ts'
import { newPrefix } from '../s3.ts'
import { type KeySet, prepareLoad, send, type Verb, visit } from '../s3-requests.ts'
import { type Figure, figure, type Work, type WorkOptions } from '../work.ts'

export const MIB = 2 ** 20
export const GIB = 2 ** 30
export const SMALL_BYTES = 4096
export const LARGE_BYTES = 8 * MIB
/** Linux counts CPU time in steps of 10 ms, which cannot show whether other programs have disturbed a shorter action. */
const METERED_SECONDS_MIN = 0.5

/** Each row's measurement. They run in this order, and only if their rows are wanted. */
export type Steps<Row extends string> = Record<Row, () => Promise<Figure | undefined>>

/**
 * A load whose rows share a setup. A release without `sepiola server` gets no figures.
 * @param prepare does the setup.
 */
export function everyday<const Row extends string>(
  rows: readonly Row[],
  prepare: (server: SingleServer, options: WorkOptions) => Promise<Steps<NoInfer<Row>>>,
  traits: Partial<Work<Server>> = {},
): Work<Server> {
  return {
    rows,
    ...traits,
    async run(server, options) {
      if (!(server instanceof SingleServer)) return {}
      const steps = await prepare(server, options)
      const figures: Record<string, Figure> = {}
      for (const row of rows) {
        const result = options.wanted(row) ? await steps[row]() : undefined
        if (result) figures[row] = result
      }
      return figures
    },
  }
}

export const newKeys = (keys: number, bytes: number, bucket?: string): KeySet => ({ prefix: newPrefix(), keys, bytes, bucket })

export async function storedKeys(server: SingleServer, keys: number, bytes: number): Promise<KeySet> {
  const set = newKeys(keys, bytes)
  await visit(server.s3, 'put', set)
  return set
}

export const sendXml = (server: SingleServer, method: string, path: string, xml: string): Promise<Reply> =>
  send(server.s3, method, path, xml, { 'content-md5': hash('md5', xml, 'base64') })

export async function newBucket(server: SingleServer): Promise<string> {
  const bucket = `${newPrefix()}b`
  await send(server.s3, 'PUT', `/${bucket}`)
  return bucket
}

export async function expectSize(server: SingleServer, path: string, bytes: number): Promise<void> {
  assert.equal(Number((await send(server.s3, 'HEAD', path)).headers['content-length']), bytes, `${path} has another size`)
}

/** Runs the tasks 0 to `count` - 1, with `width` of them at a time. */
export async function inParallel(count: number, width: number, task: (n: number) => Promise<unknown>): Promise<void> {
  let next = 0
  const work = async (): Promise<void> => {
    while (next < count) await task(next++)
  }
  await Promise.all(Array.from({ length: width }, work))
}

/** Measures a load of s3-load.c, in MiB/s for objects of 8 MiB and otherwise in requests per second. It checks what PUT has stored. */
export async function rateOf(server: SingleServer, verb: Verb, set: KeySet, seconds: number, connections: number): Promise<Figure> {
  const { result, cost } = await metered(server.pids, await prepareLoad(server.s3, verb, set, seconds, connections))
  if (verb === 'put') await visit(server.s3, 'head', { ...set, keys: result.ops })
  const perRequest = set.bytes === LARGE_BYTES ? LARGE_BYTES / MIB : 1
  return figure((perRequest * result.ops) / result.seconds, result.ops, cost, server)
}

/**
 * Measures an action as one request.
 * @param amount what the action achieves, in the row's unit.
 * @param client this process's pid if it sends the requests itself, and not through a program.
 */
export async function speedOf(server: SingleServer, amount: number, action: () => Promise<unknown>, client?: number): Promise<Figure> {
  const timed = async (): Promise<number> => {
    const began = performance.now()
    await action()
    return (performance.now() - began) / 1000
  }
  const { result: seconds, cost } = await metered(server.pids, timed, client)
  return figure(amount / seconds, 1, seconds < METERED_SECONDS_MIN ? { ...cost, foreignCores: 0 } : cost, server)
}
