// Measures PUT and GET on the S3 gateways with the same client for both sides: s3-load.c if there is a compiler, otherwise s3-load.ts.
import { randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { hasProgram, run, type S3Keys } from '../support/program.ts'
import { metered } from './cpu.ts'
import { sha256, signedHeaders } from './s3-sign.ts'
import { isCeph, type Server } from './side.ts'
import { type Figure, figure, type Work } from './work.ts'

const BUCKET = 'bench'
const CONNECTIONS = 16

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
  process.stderr.write('s3-load.c cannot be compiled: a client in Node loads both gateways, and hides some of their speed\n')
  return [process.execPath, join(import.meta.dirname, 's3-load.ts')]
}

async function load(target: S3Keys, prefix: string, verb: 'put' | 'get' | 'delete', bytes: number, seconds: number, keys: number) {
  client ??= makeClient()
  const [command, ...first] = (await client) as [string, ...string[]]
  const { hostname, port } = new URL(target.endpoint)
  const env = { AWS_ACCESS_KEY_ID: target.accessKeyId, AWS_SECRET_ACCESS_KEY: target.secretAccessKey, AWS_REGION: target.region }
  const args = [hostname, port, `${BUCKET}/${prefix}`, verb, ...[bytes, CONNECTIONS, seconds, keys].map(String)]
  const { code, stdout, stderr } = await run(command, [...first, ...args], { env, timeoutMs: Math.ceil(seconds + 120) * 1000 })
  if (code !== 0) throw new Error(`${verb} at ${target.endpoint} failed: ${stderr || stdout}`)
  return JSON.parse(stdout) as { ops: number; seconds: number }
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

/** Stores one small object. */
export async function putProbe(target: S3Keys): Promise<void> {
  await put(target, `/${BUCKET}`)
  await put(target, `/${BUCKET}/probe`, randomUUID())
}

/** Ceph frees the tails of large objects two hours after they went, which fills small disks. */
async function collectGarbage(side: Server): Promise<void> {
  if (isCeph(side)) await run('radosgw-admin', ['-c', side.at, 'gc', 'process', '--include-all'])
}

/** `keysMax`: later PUTs overwrite, so that disks of a few GiB suffice. */
function s3Work(size: '4k' | '1m' | '8m', keysMax: number): Work<Server> {
  const bytes = { '4k': 4096, '1m': 1 << 20, '8m': 8 << 20 }[size]
  const row = (verb: 'put' | 'get'): string => `s3-${size}-${verb}`
  const rowsOf = (verb: 'put' | 'get'): string[] => (size === '4k' ? [row(verb), `${row(verb)}-cpu`] : [row(verb)])
  let turn = 0
  return {
    rows: [...rowsOf('put'), ...rowsOf('get')],
    isHeavy: size !== '4k',
    async run(side, { seconds, wanted, keepSmall }) {
      if (!side.s3) return {}
      const target = side.s3
      await put(target, `/${BUCKET}`)
      // Names of its own for each turn, so that it overwrites nothing that was kept.
      const prefix = `${process.pid}-${turn++}-`
      const figures: Record<string, Figure> = {}
      const measure = async (verb: 'put' | 'get', keys: number): Promise<number> => {
        const { result, cost } = await metered(side.pids, () => load(target, prefix, verb, bytes, seconds, keys))
        const perSecond = result.ops / result.seconds
        figures[row(verb)] = figure(size === '8m' ? perSecond * 8 : perSecond, result.ops, cost, side)
        if (size === '4k' && cost.gateways > 0)
          figures[`${row(verb)}-cpu`] = figure((cost.gateways * 1e6) / result.ops, result.ops, cost, side)
        return result.ops
      }
      const written = Math.min(await measure('put', keysMax), keysMax)
      if (rowsOf('get').some(wanted)) await measure('get', written)
      if (!(keepSmall && size === '4k')) await load(target, prefix, 'delete', bytes, 0, written)
      if (size === '8m') await collectGarbage(side)
      return figures
    },
  }
}

export const smallS3Work = s3Work('4k', 100_000)
export const s3Works: readonly Work<Server>[] = [smallS3Work, s3Work('1m', 400), s3Work('8m', 48)]
