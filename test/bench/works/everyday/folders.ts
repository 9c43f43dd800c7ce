// One client lists the top level of a bucket with 100 folders.
import { counting, quietMachine } from '../../cpu.ts'
import type { SingleServer } from '../../sides/single-server.ts'
import { newPrefix } from '../s3.ts'
import { prepareLoad, send, visit } from '../s3-requests.ts'
import { type Figure, figure } from '../work.ts'
import { everyday, newBucket, rateOf } from './load.ts'

const FOLDERS = 100
const KEYS_PER_FOLDER = 200
const BYTES = 100

const folderOf = (n: number): string => `f${n % FOLDERS}/`

/** Filling the bucket takes longer than all rounds together, so each server keeps it. */
const buckets = new WeakMap<SingleServer, string>()

async function filledBucket(server: SingleServer): Promise<string> {
  const bucket = await newBucket(server)
  for (let n = 0; n < FOLDERS; n++) await visit(server.s3, 'put', { bucket, prefix: folderOf(n), keys: KEYS_PER_FOLDER, bytes: BYTES })
  buckets.set(server, bucket)
  return bucket
}

export const foldersWork = everyday(['folders-idle', 'folders-busy'], async (server, { seconds }) => {
  const bucket = buckets.get(server) ?? (await filledBucket(server))
  const top = { bucket, prefix: '', keys: FOLDERS, bytes: 0 }

  /** A second client adds objects to the folders in turn, without a pause. The costs of a listing include these writes. */
  async function whileWritten(): Promise<Figure> {
    const list = await prepareLoad(server.s3, 'folders', top, seconds, 1)
    const prefix = newPrefix()
    let isListing = true
    const write = async (): Promise<void> => {
      for (let n = 0; isListing; n++) await send(server.s3, 'PUT', `/${bucket}/${folderOf(n)}${prefix}${n}`, Buffer.alloc(BYTES))
    }
    await quietMachine()
    const costs = counting(server.pids)
    const [result] = await Promise.all([list().finally(() => (isListing = false)), write()])
    return figure(result.ops / result.seconds, result.ops, costs(), server)
  }

  return { 'folders-idle': () => rateOf(server, 'folders', top, seconds, 1), 'folders-busy': whileWritten }
})
