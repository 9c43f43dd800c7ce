// The load of s3-load.c, with the same arguments and output, for machines without a C compiler. It uses several times the CPU per request,
// which hides the server's speed on few cores.
import { randomBytes } from 'node:crypto'
import { Agent, request } from 'node:http'
import { sha256, signedHeaders } from './s3-sign.ts'

const [host, port, prefix, verb, bytes, connections, seconds, keys] = process.argv.slice(2)
const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_REGION: region } = process.env
if (!host || !port || !prefix || !verb || !keys || !accessKeyId || !secretAccessKey || !region) {
  process.stderr.write(
    'usage: s3-load HOST PORT BUCKET/PREFIX put|get|delete BYTES CONNECTIONS SECONDS KEYS, with the keys in AWS_ variables\n',
  )
  process.exit(2)
}
const target = { endpoint: `http://${host}:${port}`, accessKeyId, secretAccessKey, region }
const method = verb.toUpperCase()
const body = method === 'PUT' ? randomBytes(Number(bytes)) : undefined
const hash = sha256(body ?? '')
const agent = new Agent({ keepAlive: true, maxSockets: Number(connections) })
const [began, keyCount] = [performance.now(), Number(keys)]
const deadline = began + Number(seconds) * 1000
let [issued, ops, errors] = [0, 0, 0]

const once = (path: string): Promise<void> =>
  new Promise((resolve, reject) => {
    const headers = { ...signedHeaders(target, method, path, new Date(), hash), 'content-length': String(body?.byteLength ?? 0) }
    const req = request({ host, port, method, path, headers, agent }, (res) => {
      res.resume()
      res.on('error', reject)
      res.on('end', () => ((res.statusCode ?? 500) < 300 ? resolve() : reject(new Error(`${method} ${path}: HTTP ${res.statusCode}`))))
    })
    req.on('error', reject)
    req.end(body)
  })

async function connection(): Promise<void> {
  for (;;) {
    const turn = issued++
    if (method === 'DELETE' ? turn >= keyCount : performance.now() >= deadline) return
    const key = method === 'GET' ? Math.floor(Math.random() * keyCount) : turn % keyCount
    try {
      await once(`/${prefix}${bytes}-${key}`)
      ops++
    } catch (error) {
      if (errors++ === 0) process.stderr.write(`${String(error)}\n`)
    }
  }
}
await Promise.all(Array.from({ length: Number(connections) }, connection))
agent.destroy()
process.stdout.write(`${JSON.stringify({ ops, seconds: (performance.now() - began) / 1000, errors })}\n`)
process.exitCode = errors > 0 ? 1 : 0
