// The load of s3-load.c, with the same arguments, input and output, for machines without a C compiler. It uses several times the CPU per
// request, which hides the server's speed on few cores. It speaks HTTPS if SSL_CERT_FILE names an authority.
import { readFileSync } from 'node:fs'
import http, { type IncomingMessage } from 'node:http'
import https from 'node:https'
import { sha256, signedHeaders } from '../s3-sign.ts'

const PAGE_KEYS = 1000
const HASH_LENGTH = 64
const NO_BODY = sha256('')

const [host, port, bucket, prefix, verb, ...numbers] = process.argv.slice(2)
const [bytes = 0, connections = 0, seconds = 0, keys = 0] = numbers.map(Number)
const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_REGION: region } = process.env
if (!verb || !keys || !accessKeyId || !secretAccessKey || !region) {
  process.stderr.write('usage: s3-load HOST PORT BUCKET PREFIX VERB BYTES CONNECTIONS SECONDS KEYS, with the keys in AWS_ variables\n')
  process.exit(2)
}
const authority = process.env['SSL_CERT_FILE']
const { Agent, request } = authority ? https : http
const target = { endpoint: `${authority ? 'https' : 'http'}://${host}:${port}`, accessKeyId, secretAccessKey, region }
const method = ['list', 'folders', 'range'].includes(verb) ? 'GET' : verb.toUpperCase()
const visitsEachKey = verb === 'put' || verb === 'delete' || seconds === 0
const input = verb === 'put' ? Buffer.concat(await process.stdin.toArray()) : undefined
const agent = new Agent({ keepAlive: true, maxSockets: connections, ...(authority && { ca: readFileSync(authority) }) })
const began = performance.now()
const deadline = seconds > 0 ? began + seconds * 1000 : Infinity
let [issued, ops, errors] = [0, 0, 0]

function send(key: number): Promise<IncomingMessage> {
  const name = `${prefix}${String(key).padStart(7, '0')}`
  const query = `list-type=2&max-keys=${PAGE_KEYS}&prefix=${prefix}${key === 0 ? '' : `&start-after=${name}`}`
  const paths: Record<string, string> = { list: `?${query}`, folders: '?delimiter=%2F&list-type=2', range: `/${prefix}` }
  const path = `/${bucket}${paths[verb as string] ?? `/${name}`}`
  const range = verb === 'range' && { range: `bytes=${key}-${key + bytes - 1}` }
  const hashAt = bytes + keys + key * HASH_LENGTH
  const hash = input?.toString('latin1', hashAt, hashAt + HASH_LENGTH).replaceAll('\0', '') ?? NO_BODY
  const headers = { ...signedHeaders(target, method, path, new Date(), hash), ...range, 'content-length': String(input ? bytes : 0) }
  return new Promise((resolve, reject) => {
    request({ host, port, method, path, headers, agent }, resolve)
      .on('error', reject)
      .end(input?.subarray(key, key + bytes))
  })
}

async function once(key: number): Promise<void> {
  const response = await send(key)
  const chunks: Buffer[] = await response.toArray()
  if ((response.statusCode ?? 500) > 299) throw new Error(`HTTP ${response.statusCode}`)
  const count = (tag: string): number => chunks.join('').split(tag).length - 1
  const size = verb === 'head' ? Number(response.headers['content-length']) : chunks.reduce((sum, { length }) => sum + length, 0)
  if (verb === 'range' && !response.headers['content-range']?.startsWith(`bytes ${key}-`))
    throw new Error('the answer is not the requested range')
  if ((verb === 'get' || verb === 'head' || verb === 'range') && size !== bytes) throw new Error('the object has another length')
  if (verb === 'list' && count('<Key>') !== PAGE_KEYS) throw new Error('the page is not full')
  if (verb === 'folders' && (count('<CommonPrefixes>') !== keys || count('<Key>') > 0)) throw new Error('the listing has other entries')
}

async function connection(): Promise<void> {
  const choices = Math.max(1, keys - (verb === 'list' ? PAGE_KEYS : verb === 'range' ? bytes : 0))
  for (let turn = issued++; !(visitsEachKey && turn >= keys) && performance.now() < deadline; turn = issued++) {
    try {
      await once(visitsEachKey ? turn : Math.floor(Math.random() * choices))
      ops++
    } catch (error) {
      if (errors++ === 0) process.stderr.write(`${verb}: ${error}\n`)
    }
  }
}
await Promise.all(Array.from({ length: connections }, connection))
agent.destroy()
process.stdout.write(`${JSON.stringify({ ops, seconds: (performance.now() - began) / 1000, errors })}\n`)
process.exitCode = errors > 0 ? 1 : 0
