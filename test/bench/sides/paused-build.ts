// A build of Sepiola as a server that runs only during its turns. A shared machine changes its speed by tens of percent within a minute, so
// two builds can be compared closely only in short turns.
import { cpuOf } from '../cpu.ts'
import { type KeySet, prepareLoad, type Verb } from '../works/s3-requests.ts'
import { SingleServer } from './single-server.ts'

/** @param program the build's `sepiola.js`. */
export async function startPaused(program: string): Promise<SingleServer> {
  const server = await SingleServer.start('sepiola', (own) => {
    const keys = { MINIO_ROOT_USER: own.s3.accessKeyId, MINIO_ROOT_PASSWORD: own.s3.secretAccessKey }
    own.spawn(process.execPath, [program, 'server', 'data', '--address', own.address], keys)
  })
  await server.pause()
  return server
}

/** Lets the server run for one request to each key. */
export async function takeTurn(server: SingleServer, verb: Verb, set: KeySet) {
  const load = await prepareLoad(server.s3, verb, set, 0)
  const cpuBefore = cpuOf(server.pid).self
  await server.resume()
  const { ops, seconds } = await load()
  await server.pause()
  return { ops, seconds, cpuSeconds: cpuOf(server.pid).self - cpuBefore }
}
