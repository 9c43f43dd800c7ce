// Measures the messenger over loopback TCP. One process sends data and the others acknowledge it, like OSDs with a client that has 16
// requests in flight.
//   node test/bench/messenger.ts [--lossless] [--sizes 4096,65536,4194304] [--seconds 2] [--servers 1] [--in-flight 16]
import { fork } from 'node:child_process'
import { entity, Options, silentLogger } from '../../src/base/mod.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { type AuthClient, type AuthServer, createMessenger, type Message, type Session } from '../../src/msg/mod.ts'

const secret = new Uint8Array(32).fill(1)
const clientAuth: AuthClient = { credentialFor: async () => ({ kind: 'key', name: entity('client.bench'), secret }) }
const serverAuth: AuthServer = { lookupKey: () => ({ secret, caps: {} }), openTicket: () => undefined }
const env = createNodeEnv()

const ownCpuUs = (): number => {
  const { user, system } = process.cpuUsage()
  return user + system
}

async function serve(): Promise<void> {
  const messenger = createMessenger({
    env,
    self: entity('osd.0'),
    auth: { server: serverAuth },
    options: new Options(),
    log: silentLogger,
    dispatcher: {
      onMessage(session: Session, message: Message) {
        if (message.type !== 'OsdOp') return
        const { reqid, epoch, ops } = message.body
        const length = ops[0]?.code === 2 ? (ops[0].length ?? 0) : 0
        const data = length > 0 ? [Buffer.alloc(length)] : []
        session.send(
          'OsdOpReply',
          { reqid, epoch, result: 0, version: { epoch, version: 9 }, results: [{ rval: 0, dataLen: length }] },
          data,
        )
      },
    },
  })
  const addr = await messenger.listen({ host: '127.0.0.1', port: 0 })
  process.send?.(addr)
  process.on('message', () => process.send?.(ownCpuUs()))
  process.on('disconnect', () => process.exit(0))
}

async function run(
  servers: readonly { host: string; port: number }[],
  cpuUs: () => Promise<number>,
  options: { size: number; seconds: number; policy: 'lossy' | 'lossless'; read: boolean; inFlight: number },
): Promise<{ opsPerSecond: number; bytesPerSecond: number; cpuUsPerOp: number }> {
  let done = 0
  let tid = 0
  const payload = options.read ? [] : [new Uint8Array(Buffer.alloc(options.size, 7).buffer)]
  const ops = [{ code: options.read ? 2 : 1, offset: 0, length: options.size, dataLen: options.read ? 0 : options.size }]
  const oid = { name: 'benchmark_data_host_1234_object42', namespace: '', hash: 0x1234_5678, snap: 0 }
  let stop = (): void => {}
  const sessions: Session[] = []
  const ask = (): void =>
    sessions[(tid % 7) % sessions.length]?.send(
      'OsdOp',
      { reqid: { client: 'client.4100', incarnation: 7, tid: ++tid }, epoch: 12, pg: { pool: 1, seed: 3 }, oid, ops, flags: 1 },
      payload,
    )
  const messenger = createMessenger({
    env,
    self: entity('client.bench'),
    auth: { client: clientAuth },
    options: new Options(),
    log: silentLogger,
    dispatcher: {
      onConnect(session) {
        sessions.push(session)
        if (sessions.length === servers.length) for (let i = 0; i < options.inFlight; i++) ask()
      },
      onMessage() {
        done++
        ask()
      },
      onReset(_session, reason, error) {
        console.error(reason, error)
        stop()
      },
    },
  })
  for (const addr of servers) messenger.connect({ addr, peerType: 'osd', policy: options.policy })
  const sleep = (ms: number): Promise<void> =>
    new Promise((resolve) => {
      const timer = setTimeout(resolve, ms)
      stop = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  await sleep(500)
  const from = performance.now()
  const before = done
  const cpuBefore = await cpuUs()
  await sleep(options.seconds * 1000)
  const seconds = (performance.now() - from) / 1000
  const count = done - before
  const opsPerSecond = count / seconds
  const cpuUsPerOp = ((await cpuUs()) - cpuBefore) / count
  await messenger.close()
  return { opsPerSecond, bytesPerSecond: opsPerSecond * options.size, cpuUsPerOp }
}

if (process.env['SEPIOLA_BENCH_SERVER']) await serve()
else {
  const flag = (name: string): boolean => process.argv.includes(`--${name}`)
  const setting = (name: string, otherwise: string): string =>
    (flag(name) ? process.argv[process.argv.indexOf(`--${name}`) + 1] : undefined) ?? otherwise
  const seconds = Number(setting('seconds', '2'))
  const inFlight = Number(setting('in-flight', '16'))
  const sizes = setting('sizes', '4096,65536,4194304').split(',').map(Number)
  const children = Array.from({ length: Number(setting('servers', '1')) }, () =>
    fork(import.meta.filename, [], { env: { ...process.env, SEPIOLA_BENCH_SERVER: '1' } }),
  )
  const answer = <T>(child: (typeof children)[number]): Promise<T> =>
    new Promise((resolve) => child.once('message', (m) => resolve(m as T)))
  const servers = await Promise.all(children.map((child) => answer<{ host: string; port: number }>(child)))
  /** Of all processes. */
  const cpuUs = async (): Promise<number> => {
    const theirs = children.map((child) => {
      child.send('cpu')
      return answer<number>(child)
    })
    return (await Promise.all(theirs)).reduce((sum, us) => sum + us, ownCpuUs())
  }
  for (const policy of flag('lossless') ? (['lossless'] as const) : (['lossy', 'lossless'] as const)) {
    for (const size of sizes) {
      for (const read of [false, true]) {
        const { opsPerSecond, bytesPerSecond, cpuUsPerOp } = await run(servers, cpuUs, { size, seconds, policy, read, inFlight })
        const what = `${policy} ${read ? 'read' : 'write'} ${size >= 1 << 20 ? `${size >> 20} MiB` : `${size >> 10} KiB`}`
        console.log(
          `${what.padEnd(24)} ${opsPerSecond.toFixed(0).padStart(8)} op/s ${(bytesPerSecond / 1e6).toFixed(0).padStart(6)} MB/s ${cpuUsPerOp.toFixed(1).padStart(8)} us CPU/op`,
        )
      }
    }
  }
  for (const child of children) child.disconnect()
}
