// The S3 requests of the benchmark: single ones from this process, and loads from s3-load.c, or from s3-load.ts if there is no compiler.
import { randomBytes, randomUUID } from 'node:crypto'
import http from 'node:http'
import https from 'node:https'
import { join } from 'node:path'
import { type Reply, type SendOptions, sendS3 } from '../../support/plain-s3.ts'
import { hasProgram, run, type S3Keys } from '../../support/program.ts'
import { sha256, signedHeaders, UNSIGNED } from '../s3-sign.ts'
import { scratchFolder } from '../scratch.ts'
import { certificates } from '../sides/certificates.ts'

export const BUCKET = 'bench'
const CONNECTIONS = 16
const LOAD_MS_MAX = 300_000
const HASH_LENGTH = 64

export type Verb = 'put' | 'get' | 'head' | 'list' | 'delete' | 'folders' | 'range'
/** The keys PREFIX0000000 and following. s3-load.c says what the fields mean for the verbs folders and range. */
export interface KeySet {
  readonly prefix: string
  readonly keys: number
  readonly bytes: number
  /** Default: the bucket of `putProbe`. */
  readonly bucket?: string
}

export const keyOf = ({ prefix }: KeySet, n: number): string => `${prefix}${String(n).padStart(7, '0')}`
export const pathOf = (set: KeySet, n: number): string => `/${set.bucket ?? BUCKET}/${keyOf(set, n)}`

const isHttps = ({ endpoint }: S3Keys): boolean => endpoint.startsWith('https:')

/** The commands for HTTP (false) and HTTPS (true). */
const clients = new Map<boolean, Promise<readonly string[]>>()
async function makeClient(hasTls: boolean): Promise<readonly string[]> {
  const source = join(import.meta.dirname, 's3-load.c')
  if (await hasProgram('cc')) {
    const binary = join(scratchFolder(), 's3-load')
    const { code, stderr } = await run('cc', ['-O2', '-pthread', '-o', binary, source, ...(hasTls ? ['-DTLS', '-lssl', '-lcrypto'] : [])])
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
 * A payload that is not signed has the text that says so instead of a hash, padded with zero bytes.
 */
function payloads({ keys, bytes }: KeySet, isSigned: boolean): Buffer {
  const pool = randomBytes(bytes + keys)
  const hashes = Array.from({ length: keys }, (_, key) =>
    isSigned ? sha256(pool.subarray(key, key + bytes)) : UNSIGNED.padEnd(HASH_LENGTH, '\0'),
  )
  return Buffer.concat([pool, Buffer.from(hashes.join(''))])
}

/**
 * Prepares a load, which visits each key once if `seconds` is 0. Otherwise reads choose keys at random for that time, and PUT and DELETE end
 * after it at the latest. As in AWS's SDKs, payloads are signed only without TLS. @returns the function that runs it.
 */
export async function prepareLoad(target: S3Keys, verb: Verb, set: KeySet, seconds: number, connections = CONNECTIONS) {
  const hasTls = isHttps(target)
  const client = clients.get(hasTls) ?? makeClient(hasTls)
  clients.set(hasTls, client)
  const [command, ...first] = (await client) as [string, ...string[]]
  const { hostname, port } = new URL(target.endpoint)
  const env = {
    AWS_ACCESS_KEY_ID: target.accessKeyId,
    AWS_SECRET_ACCESS_KEY: target.secretAccessKey,
    AWS_REGION: target.region,
    SSL_CERT_FILE: hasTls ? certificates().authorityFile : undefined,
  }
  const args = [hostname, port, set.bucket ?? BUCKET, set.prefix, verb, ...[set.bytes, connections, seconds, set.keys].map(String)]
  const input = verb === 'put' ? payloads(set, !hasTls) : undefined
  return async (): Promise<{ ops: number; seconds: number }> => {
    const { code, stdout, stderr } = await run(command, [...first, ...args], { env, input, timeoutMs: seconds * 1000 + LOAD_MS_MAX })
    if (code !== 0) throw new Error(`${verb} at ${target.endpoint} failed: ${stderr || stdout}`)
    return JSON.parse(stdout)
  }
}

/** Visits each key once, without measuring. */
export const visit = async (target: S3Keys, verb: Verb, set: KeySet): Promise<unknown> => (await prepareLoad(target, verb, set, 0))()

/** Sends one request without TLS. @throws unless it succeeds. A copy can report its failure after the status 200. */
export async function send(
  target: S3Keys,
  method: string,
  path: string,
  body: Buffer | string = '',
  headers: SendOptions['headers'] = {},
): Promise<Reply> {
  const reply = await sendS3(target, method, path, body, { headers, silenceMs: LOAD_MS_MAX })
  if (reply.status >= 200 && reply.status < 300 && !reply.body.includes('<Error>')) return reply
  throw new Error(`${method} ${path} at ${target.endpoint} failed with the status ${reply.status}: ${reply.body.subarray(0, 500)}`)
}

/** A PUT of a short text, or of a bucket, which may exist. */
function put(target: S3Keys, path: string, body = ''): Promise<void> {
  const headers = { ...signedHeaders(target, 'PUT', path, new Date(), sha256(body)), 'content-length': String(body.length) }
  const { request } = isHttps(target) ? https : http
  const trust = isHttps(target) && { ca: certificates().ca }
  return new Promise((resolve, reject) => {
    const req = request(`${target.endpoint}${path}`, { method: 'PUT', headers, agent: false, ...trust }, (res) => {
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
