// The S3 requests of the benchmark: single ones from this process, and loads from s3-load.c, or from s3-load.ts if there is no compiler.
import { randomBytes, randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { hasProgram, run, type S3Keys } from '../../support/program.ts'
import { sha256, signedHeaders } from '../s3-sign.ts'

const BUCKET = 'bench'
const CONNECTIONS = 16
const LOAD_MS_MAX = 300_000

export type Verb = 'put' | 'get' | 'head' | 'list' | 'delete'
/** The keys PREFIX0000000 and following. */
export interface KeySet {
  readonly prefix: string
  readonly keys: number
  readonly bytes: number
}

let client: Promise<readonly string[]> | undefined
async function makeClient(): Promise<readonly string[]> {
  const source = join(import.meta.dirname, 's3-load.c')
  if (await hasProgram('cc')) {
    const folder = mkdtempSync(join(tmpdir(), 'sepiola-bench-'))
    process.once('exit', () => rmSync(folder, { recursive: true }))
    const binary = join(folder, 's3-load')
    const { code, stderr } = await run('cc', ['-O2', '-pthread', '-o', binary, source])
    if (code === 0) return [binary]
    process.stderr.write(stderr)
  }
  process.stderr.write(
    's3-load.c cannot be compiled, so the load comes from a client in Node, which hides some of the speed of each side\n',
  )
  return [process.execPath, join(import.meta.dirname, 's3-load.ts')]
}

/**
 * The standard input of a PUT load: BYTES + KEYS random bytes, and then the SHA-256 of each object in hex. Object N is the BYTES bytes at
 * offset N. So no two objects have a block in common, which Garage would store only once, and the load hashes no payload while it runs.
 */
function payloads({ keys, bytes }: KeySet): Buffer {
  const pool = randomBytes(bytes + keys)
  const hashes = Array.from({ length: keys }, (_, key) => sha256(pool.subarray(key, key + bytes)))
  return Buffer.concat([pool, Buffer.from(hashes.join(''))])
}

/**
 * Prepares a load, which visits each key once if `seconds` is 0. Otherwise reads choose keys at random for that time, and PUT and DELETE end
 * after it at the latest. @returns the function that runs it.
 */
export async function prepareLoad(target: S3Keys, verb: Verb, set: KeySet, seconds: number) {
  client ??= makeClient()
  const [command, ...first] = (await client) as [string, ...string[]]
  const { hostname, port } = new URL(target.endpoint)
  const env = { AWS_ACCESS_KEY_ID: target.accessKeyId, AWS_SECRET_ACCESS_KEY: target.secretAccessKey, AWS_REGION: target.region }
  const args = [hostname, port, BUCKET, set.prefix, verb, ...[set.bytes, CONNECTIONS, seconds, set.keys].map(String)]
  const input = verb === 'put' ? payloads(set) : undefined
  return async (): Promise<{ ops: number; seconds: number }> => {
    const { code, stdout, stderr } = await run(command, [...first, ...args], { env, input, timeoutMs: seconds * 1000 + LOAD_MS_MAX })
    if (code !== 0) throw new Error(`${verb} at ${target.endpoint} failed: ${stderr || stdout}`)
    return JSON.parse(stdout)
  }
}

/** A PUT of a short text, or of a bucket, which may exist. */
function put(target: S3Keys, path: string, body = ''): Promise<void> {
  const headers = { ...signedHeaders(target, 'PUT', path, new Date(), sha256(body)), 'content-length': String(body.length) }
  return new Promise((resolve, reject) => {
    const req = request(`${target.endpoint}${path}`, { method: 'PUT', headers, agent: false }, (res) => {
      res.resume()
      res.on('end', () =>
        res.statusCode === 200 || res.statusCode === 409 ? resolve() : reject(new Error(`PUT ${path}: HTTP ${res.statusCode}`)),
      )
    })
    req.on('error', reject)
    req.end(body)
  })
}

/** Creates the bucket of the loads, and stores one small object in it. */
export async function putProbe(target: S3Keys): Promise<void> {
  await put(target, `/${BUCKET}`)
  await put(target, `/${BUCKET}/probe`, randomUUID())
}
