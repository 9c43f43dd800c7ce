// Cluster.simulate as a user's test calls it, with AWS's SDK. SEPIOLA_SEEDS=200 runs each test that has a seed count with 200 seeds.
import { createReadStream, readFileSync } from 'node:fs'
import { GetObjectCommand, PutObjectCommand, S3 } from '@aws-sdk/client-s3'
import { Upload } from '@aws-sdk/lib-storage'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { Cluster, type SeedsOptions, type Simulation, type SimulationFailure } from '../../cluster/mod.ts'
import { Image, RBD } from '../../src/rbd/mod.ts'

const Bucket = 'bucket'
const small = { mons: 1, osds: 1, store: 'memory', buckets: [Bucket] } as const
const quiet = { ...small, faults: 'none' } as const
const bare = { ...quiet, rgw: 0, buckets: [] } as const
const MANY_SEEDS = { timeout: 3_600_000 }

const textAt = async (s3: S3, Key: string): Promise<string | undefined> => (await s3.getObject({ Bucket, Key })).Body?.transformToString()
const failureOf = (options: SeedsOptions, body: (sim: Simulation) => unknown): Promise<SimulationFailure> =>
  Cluster.simulate(options, body).then(
    () => expect.fail('it passed'),
    (error: SimulationFailure) => error,
  )

/** Runs concurrent clients, each with its own SDK instance. */
async function writeAndRead(sim: Simulation): Promise<void> {
  const work = async (Key: string): Promise<void> => {
    const s3 = new S3(sim.s3.client)
    for (let i = 0; i < 4; i++) {
      const Body = `${sim.now()} ${sim.random()} ${sim.randomUUID()}`
      await s3.putObject({ Bucket, Key, Body })
      expect(await textAt(s3, Key)).toBe(Body)
    }
  }
  await Promise.all(['a', 'b c+é', 'd/e'].map(work))
}

afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllEnvs()
})

describe('a correct program passes under the usual faults', () => {
  test('with S3, and a seed runs identically under fake timers of another year', MANY_SEEDS, async () => {
    const runs = await Cluster.simulate({ seeds: 2, buckets: [Bucket] }, writeAndRead)
    expect(runs.flatMap(({ faults }) => faults).length).toBeGreaterThan(0)
    expect(new Set(runs.map(({ traceHash }) => traceHash)).size).toBe(runs.length)
    vi.useFakeTimers({ now: Date.UTC(2031, 5, 1) })
    expect(await Cluster.simulate({ seeds: 2, buckets: [Bucket] }, writeAndRead)).toEqual(runs)
  })

  test('with librados, an image and the file system', MANY_SEEDS, async () => {
    const runs = await Cluster.simulate({ seeds: 1, mds: 1, rgw: 0, intensity: 2 }, async (sim) => {
      const [rados, one, other] = await Promise.all([sim.connect(), sim.mount(), sim.mount()])
      await rados.createPool('data', { pgNum: 2 })
      const io = await rados.openPool('data')
      for (const letter of 'abcdef') await io.append('log', Buffer.from(letter))
      expect(String(Buffer.from(await io.read('log')))).toBe('abcdef')
      await RBD.create(io, 'disk', 1 << 20)
      await using image = await Image.open(io, 'disk')
      await image.write(4096, Buffer.from('block'))
      expect(String(Buffer.from(await image.read(4096, 5)))).toBe('block')
      await one.writeFile('/a', 'text')
      await one.rename('/a', '/b')
      expect(await other.readFile('/b', 'utf8')).toBe('text')
      await sim.calm()
      await sim.waitForClean()
    })
    expect(runs.flatMap(({ faults }) => faults).length).toBeGreaterThan(0)
  })
})

describe('the transport to the gateway', () => {
  test('supports streams, parts, ranges, errors and signed URLs, which expire by virtual time', async () => {
    await using sim = await Cluster.simulate(quiet)
    const s3 = new S3(sim.s3)
    const file = readFileSync(import.meta.filename)
    await s3.putObject({ Bucket, Key: 'file', Body: createReadStream(import.meta.filename), ContentLength: file.length })
    expect(await textAt(s3, 'file')).toBe(String(file))
    const large = Buffer.alloc((5 << 20) + 3, 'xyz')
    await new Upload({ client: s3, params: { Bucket, Key: 'large', Body: large } }).done()
    expect(await (await s3.getObject({ Bucket, Key: 'large', Range: 'bytes=-4' })).Body?.transformToString()).toBe(
      String(large.subarray(-4)),
    )
    expect(await s3.headObject({ Bucket, Key: 'large' })).toMatchObject({ ContentLength: large.length })
    expect((await s3.listObjectsV2({ Bucket, Prefix: 'f' })).Contents?.map(({ Key }) => Key)).toEqual(['file'])
    await expect(textAt(s3, 'none')).rejects.toMatchObject({ name: 'NoSuchKey' })
    const stranger = new S3({ ...sim.s3.client, credentials: { accessKeyId: sim.s3.accessKeyId, secretAccessKey: 'wrong' } })
    await expect(stranger.listBuckets()).rejects.toMatchObject({ name: 'SignatureDoesNotMatch' })

    const get = new GetObjectCommand({ Bucket, Key: 'file' })
    const url = await getSignedUrl(s3, get, { expiresIn: 5, signingDate: new Date(sim.now()) })
    expect(await (await sim.fetch(url)).text()).toBe(String(file))
    await sim.sleep(6000)
    expect((await sim.fetch(url)).status).toBe(403)
    expect((await sim.fetch(await getSignedUrl(s3, get))).status).toBe(200)
    await expect(sim.fetch('http://elsewhere.invalid/')).rejects.toThrow('can only reach http://simulation.invalid')
  })

  test.each([
    ['lost-request', false, { code: 'ECONNRESET' }],
    ['slow-down', false, { name: 'SlowDown' }],
    ['lost-answer', true, { code: 'ECONNRESET' }],
    ['late-request', true, { code: 'ECONNRESET' }],
  ] as const)('%s fails a PUT; it has taken effect: %s', async (kind, isThere, error) => {
    await using sim = await Cluster.simulate({ ...small, faults: [kind], intensity: 10 })
    const s3 = new S3({ ...sim.s3.client, maxAttempts: 1 })
    let n = 0
    const putUntilItFails = async (): Promise<never> => {
      for (;;) await s3.putObject({ Bucket, Key: `k${++n}`, Body: 'x' })
    }
    await expect(putUntilItFails()).rejects.toMatchObject(error)
    expect(sim.faults).toMatchObject([{ kind, what: expect.stringContaining(`PUT /bucket/k${n} `) }])
    await sim.calm()
    expect((await s3.listObjectsV2({ Bucket })).KeyCount).toBe(isThere ? n : n - 1)
  })

  test('half-answer breaks off the body that a fetch reads', async () => {
    await using sim = await Cluster.simulate({ ...small, faults: ['half-answer'], intensity: 10 })
    const s3 = new S3(sim.s3)
    const put = await getSignedUrl(s3, new PutObjectCommand({ Bucket, Key: 'k' }))
    expect((await sim.fetch(put, { method: 'PUT', body: 'some text' })).status).toBe(200)
    const get = await getSignedUrl(s3, new GetObjectCommand({ Bucket, Key: 'k' }))
    const readUntilItFails = async (): Promise<never> => {
      for (;;) expect(await (await sim.fetch(get)).text()).toBe('some text')
    }
    await expect(readUntilItFails()).rejects.toThrow('terminated')
    expect(sim.faults).toMatchObject([{ kind: 'half-answer', what: 'the response to GET /bucket/k was truncated' }])
  })

  test('retries honour maxAttempts, manually injected faults survive a gateway restart, and a call can be aborted', async () => {
    await using sim = await Cluster.simulate(quiet)
    const s3 = new S3({ ...sim.s3.client, maxAttempts: 5 })
    await sim.inject('rgw.a', { s3: [{ on: 'PutObject', status: 503, times: 9 }] })
    await expect(s3.putObject({ Bucket, Key: 'k', Body: 'text' })).rejects.toMatchObject({ name: 'SlowDown', $metadata: { attempts: 5 } })
    await sim.kill('rgw.a')
    await expect(s3.listBuckets()).rejects.toMatchObject({ code: 'ECONNREFUSED', $metadata: { attempts: 5 } })
    await sim.start('rgw.a')
    expect((await s3.putObject({ Bucket, Key: 'k', Body: 'text' })).$metadata.attempts).toBe(5)
    await sim.inject('rgw.a', { s3: [{ on: 'GetObject', half: true }] })
    await expect(textAt(s3, 'k')).rejects.toMatchObject({ code: 'ECONNRESET' })
    await sim.pause('rgw.a')
    const before = sim.elapsedMs
    await expect(s3.listBuckets({}, { abortSignal: sim.timeout(500) })).rejects.toMatchObject({ name: 'AbortError' })
    expect(sim.elapsedMs - before).toBe(500)
  })
})

test('time advances for each kind of call, even if the call waits for no reply of its own', async () => {
  const runs = await Cluster.simulate({ ...bare, mds: 1 }, async (sim) => {
    const [rados, one, other] = [await sim.connect(), await sim.mount(), await sim.mount()]
    await rados.createPool('data', { pgNum: 1 })
    await (await rados.openPool('data')).snapCreate('before')
    await one.mkdir('/a')
    await one.writeFile('/a/b', 'text')
    await one.cp('/a', '/c', { recursive: true })
    const locked = await one.open('/c/b', 'r+')
    await locked.flock('exclusive')
    await locked.close()
    expect((await Array.fromAsync(await other.opendir('/c'))).map(({ name }) => name)).toEqual(['b'])
    const change = other.watch('/a').next()
    await sim.sleep(100)
    await one.rm('/a/b')
    expect((await sim.until(change)).value).toEqual({ eventType: 'rename', filename: 'b' })
    await one.unmount()
    await rados.close()
  })
  expect(runs).toMatchObject([{ seed: 1, faults: [] }])
})

test('a write blocks while its OSDs are killed or partitioned, and time does not advance between calls', async () => {
  await using sim = await Cluster.simulate({ ...bare, osds: 3 })
  const rados = await sim.connect()
  await rados.createPool('data', { pgNum: 1 })
  const io = await rados.openPool('data')
  const write = (): Promise<unknown> => io.writeFull('a', Buffer.from('x'), { signal: sim.timeout(2000) })
  await Promise.all([sim.kill('osd.0'), sim.kill('osd.1')])
  await expect(write()).rejects.toThrow()
  await Promise.all([sim.start('osd.0'), sim.start('osd.1')])
  await sim.waitForClean()
  await sim.partition([['client.1'], ['osd.0', 'osd.1', 'osd.2']])
  await expect(write()).rejects.toThrow()
  await sim.heal()
  await write()
  const hash = sim.traceHash
  await new Promise((resolve) => setTimeout(resolve, 20))
  expect(sim.traceHash).toBe(hash)
  await expect(sim.kill('osd.7')).rejects.toThrow('osd.7 does not exist in this simulation: expected one of mon.a, osd.0, osd.1, osd.2')
  await expect(sim.mount()).rejects.toThrow('start it with { mds: 1 }')
  await sim.stop()
  await expect(io.read('a')).rejects.toThrow('this simulation has ended')
  await expect(sim.sleep(1)).rejects.toThrow('this simulation has ended')
  await rados.close()
})

describe('a failure', () => {
  test('names its seed, its cause and the line that runs that seed alone', async () => {
    const cause = new Error('the third')
    const seen: number[] = []
    const body = async ({ seed, kill }: Simulation): Promise<void> => {
      seen.push(seed)
      await kill('osd.0')
      if (seed === 12) throw cause
    }
    const failure = await failureOf({ ...bare, seed: 11, seeds: 5 }, body)
    const replay =
      "SEPIOLA_SEED=12 npx vitest run test/sim/simulate.test.ts -t 'names its seed, its cause and the line that runs that seed alone$'"
    expect(failure.message.replace(/NODE_OPTIONS=('.*?'|\S+) /, '')).toBe(
      `seed 12 failed after 0.000 s of virtual time: the third\nFaults:\n    0.000 s  by hand: kill osd.0\nReplay: ${replay}`,
    )
    expect(failure.cause).toBe(cause)
    vi.stubEnv('SEPIOLA_SEED', '12')
    expect((await failureOf({ ...bare, seeds: 5 }, body)).traceHash).toBe(failure.traceHash)
    expect(seen).toEqual([11, 12, 12, 12])
  })

  test('reports a body that is not deterministic', async () => {
    let runs = 0
    const failure = await failureOf(bare, ({ sleep }) => sleep(++runs).then(() => Promise.reject('no Error')))
    expect(failure.message).toMatch(/'no Error'\nA second run of this seed behaved differently/)
  })

  test('is reported if the body hangs on the cluster, waits for something else, or is aborted by its signal', async () => {
    const hung = await failureOf({ ...quiet, timeoutMs: 5000 }, async (sim) => {
      await sim.kill('osd.0')
      await new S3(sim.s3).putObject({ Bucket, Key: 'k', Body: 'x' })
    })
    expect(hung.message).toMatch(/after 5.000 s .* waiting for PUT \/bucket\/k\nCluster state: OSDs are missing/)
    vi.useFakeTimers()
    const stalled = await failureOf({ ...bare, stallMs: 20 }, () => new Promise((resolve) => setTimeout(resolve, 1)))
    expect(stalled.message).toContain('(stallMs) for something outside the simulation')
    const controller = new AbortController()
    const aborted = await failureOf({ ...bare, signal: controller.signal }, ({ sleep }) => sleep(1).then(() => controller.abort()))
    expect(aborted.message).toContain('aborted by its signal')
  })

  test('without a body, rejects the pending calls', async () => {
    const printed = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    const sim = await Cluster.simulate({ ...quiet, mds: 1, timeoutMs: 3000 })
    const [rados, fs] = [await sim.connect(), await sim.mount()]
    const io = await rados.openPool('default.rgw.log')
    await sim.kill('osd.0')
    await sim.kill('mds.a')
    const calls = await Promise.allSettled([new S3(sim.s3).putObject({ Bucket, Key: 'k', Body: 'x' }), io.read('a'), fs.mkdir('/a')])
    expect(calls.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected'])
    expect(String(printed.mock.calls)).toContain("a call by client.1 on 'a'")
    printed.mockRestore()
    await expect(sim.stop()).rejects.toMatchObject({ name: 'SimulationFailure', seed: 1 })
  })
})

test.each([
  [{ sed: 1 }, "unknown option 'sed'; did you mean 'seed'?"],
  [{ seeds: 5 }, "'seeds' requires a function"],
  [{ seed: 1.5 }, 'a seed must be a whole number'],
  [{ faults: ['lost-answers'] }, "unknown fault 'lost-answers'; did you mean 'lost-answer'?"],
  [{ faults: true }, 'not the boolean true'],
  [{ intensity: 11 }, 'from 0 to 10'],
  [{ osds: 2, size: 3 }, 'the pool size'],
  [{ buckets: ['A'] }, 'invalid bucket name'],
  [{ options: { nothing: 1 } }, 'nothing'],
])('%j is refused', async (options, words) => {
  await expect(Cluster.simulate(options as object)).rejects.toMatchObject({ code: 'EINVAL', message: expect.stringContaining(words) })
})
