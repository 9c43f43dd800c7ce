// A cluster with a client for every interface, and everything that those clients can see of it.
import { createHash } from 'node:crypto'
import { S3 } from '@aws-sdk/client-s3'
import { Cluster, type ClusterOptions } from '../../../../cluster/mod.ts'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import type { IoCtx, Rados } from '../../../../src/librados/mod.ts'
import { Image, RBD } from '../../../../src/rbd/mod.ts'
import { runCommandInside } from '../../../support/run-command.ts'

export const NAMESPACES = ['', 'ns'] as const
/** Written with librados into pools that belong to the gateway or the file system. */
export const STRAY = 'stray'

const digest = (bytes: Uint8Array): string => `${bytes.length}:${createHash('md5').update(bytes).digest('hex')}`
const textsOf = (entries: Iterable<readonly [string, Uint8Array]>) =>
  Object.fromEntries([...entries].map(([key, value]) => [key, digest(value)]))
const without = (value: unknown, keys: RegExp): unknown =>
  JSON.parse(JSON.stringify(value, (key, inner) => (keys.test(key) ? undefined : inner)))
/** Epochs, dates, addresses of daemon instances, and ids that are never given twice. */
const CHANGES_BY_ITSELF =
  /^(epoch|modified|created|create_time|last_\w+|up_from|up_thru|down_at|\w+_addrs?|nonce|osd_xinfo|pool_max|crush_version|standbys|info|pg_temp|\$metadata)$/

export class World implements AsyncDisposable {
  readonly cluster: Cluster
  readonly rados: Rados
  readonly s3: S3

  private constructor(cluster: Cluster, rados: Rados) {
    this.cluster = cluster
    this.rados = rados
    this.s3 = new S3(cluster.s3.client)
  }
  static async start(options: ClusterOptions = {}): Promise<World> {
    const cluster = await Cluster.start({ mds: 1, osds: 2, buckets: ['first'], ...options })
    return new World(cluster, await cluster.connect())
  }
  async [Symbol.asyncDispose](): Promise<void> {
    this.s3.destroy()
    await this.rados.close()
    await this.cluster.stop()
  }

  async command(args: Record<string, unknown>): Promise<string> {
    const { rc, out, outs } = await this.rados.monCommand({ ...args, format: 'json' })
    if (rc < 0) throw new Error(`${JSON.stringify(args)}: ${outs}`)
    return Buffer.from(out).toString()
  }
  async cli(line: string): Promise<string> {
    const { code, stdout, stderr } = await runCommandInside([...line.split(' '), '--dir', this.cluster.dir, '--format', 'json'])
    if (code !== 0) throw new Error(`sepiola ${line}: ${stderr}`)
    return stdout
  }
  async pool(name: string, application = 'rados'): Promise<IoCtx> {
    if (!this.rados.listPools().some((pool) => pool.name === name)) await this.rados.createPool(name, { pgNum: 2, application })
    return this.rados.openPool(name)
  }
  async withFiles<T>(work: (fs: FileSystem) => Promise<T>): Promise<T> {
    await using fs = await FileSystem.mount(this.rados)
    return await work(fs)
  }

  async users(): Promise<string[]> {
    return JSON.parse(await this.cli('user list'))
  }
  /** The users whose keys the gateway accepts. It caches the answers for some seconds, but not across a restore. */
  async usersAtGateway(): Promise<string[]> {
    const accepted = ['admin']
    for (const uid of ['u0', 'u1']) {
      const client = new S3({
        ...this.cluster.s3.client,
        credentials: { accessKeyId: uid, secretAccessKey: `${uid}-secret` },
        maxAttempts: 1,
      })
      await client.listBuckets({}).then(
        () => accepted.push(uid),
        () => {},
      )
      client.destroy()
    }
    return accepted
  }

  async look(): Promise<Record<string, unknown>> {
    await this.rados.waitForLatestOsdMap()
    return {
      daemons: this.cluster.daemons().map(({ name, state }) => [name, state, this.cluster.faults(name)]),
      hoursAhead: this.cluster.mode === 'inline' ? Math.round((this.cluster.clock.now() - Date.now()) / 3600_000) + 0 : 0,
      monitors: await this.#monitors(),
      pools: await this.#pools(),
      s3: await this.#s3(),
      files: await this.withFiles((fs) => this.#tree(fs, '')),
    }
  }

  async #monitors(): Promise<unknown> {
    const ask = async (prefix: string) => JSON.parse(await this.command({ prefix }))
    const overridesOf = async (daemon: string): Promise<unknown> => {
      const found = JSON.parse(await this.cli(`tell ${daemon} config diff`))
      return Object.entries<object>(found.diff ?? found).filter(([, said]) => 'override' in said)
    }
    const { blocklist, ...map } = await ask('osd dump')
    const { filesystems } = await ask('fs dump')
    const exact = ['osd crush dump', 'auth ls', 'config dump', 'config-key dump', 'machine token ls']
    return {
      map: without(map, CHANGES_BY_ITSELF),
      applications: map.pools.map((pool: { application_metadata: unknown }) => pool.application_metadata),
      // The others are metadata servers that have been replaced.
      blocklist: Object.keys(blocklist).filter((addr) => addr.startsWith('192.0.2.')),
      filesystems: without(without(filesystems, CHANGES_BY_ITSELF), /^up$/),
      mutes: (await ask('health')).mutes,
      monitors: (await ask('mon dump')).mons,
      overrides: await Promise.all(['mon.a', 'osd.0'].map(overridesOf)),
      ...Object.fromEntries(await Promise.all(exact.map(async (prefix) => [prefix, await ask(prefix)]))),
    }
  }

  async #pools(): Promise<unknown> {
    const found: Record<string, unknown> = {}
    for (const { name } of this.rados.listPools()) {
      const io = await this.rados.openPool(name)
      if (name === 'images') found[name] = await this.#images(io)
      else if (name.startsWith('data')) found[name] = await Promise.all(NAMESPACES.map((one) => this.#objects(io.withNamespace(one))))
      else found[name] = await io.read(STRAY).then(digest, (error: { code: string }) => error.code)
    }
    return found
  }
  async #objects(io: IoCtx): Promise<unknown> {
    const found: Record<string, unknown> = {}
    for await (const { oid } of io.list()) {
      const [data, xattrs, { entries }, lock] = await Promise.all([io.read(oid), io.getXattrs(oid), io.omapGet(oid), io.lockInfo(oid, 'l')])
      found[oid] = [digest(data), textsOf(xattrs), textsOf(entries), lock, await io.listSnaps(oid)]
    }
    return found
  }
  async #images(io: IoCtx): Promise<unknown> {
    const found: Record<string, unknown> = {}
    for (const { name } of await RBD.list(io)) {
      await using head = await Image.open(io, name, { readOnly: true })
      found[name] = [head.size, digest(await head.read(0, head.size))]
      for (const snapshot of head.snapshots()) {
        await using then = await Image.open(io, name, { snapshot: snapshot.name })
        found[`${name}@${snapshot.name}`] = digest(await then.read(0, then.size))
      }
    }
    return found
  }

  async #s3(): Promise<unknown> {
    const { s3 } = this
    const orError = (call: Promise<unknown>): Promise<unknown> => call.catch((error: Error) => error.name)
    const found: Record<string, unknown> = {}
    for (const uid of await this.users()) found[uid] = JSON.parse(await this.cli(`user info --uid=${uid}`))
    for (const { Name: Bucket } of (await s3.listBuckets({})).Buckets ?? []) {
      const { Versions = [], DeleteMarkers } = await s3.listObjectVersions({ Bucket })
      const bodies = Versions.map(async ({ Key, VersionId }) => (await s3.getObject({ Bucket, Key, VersionId })).Body?.transformToString())
      const settings = [s3.getBucketVersioning, s3.getBucketTagging, s3.getBucketPolicy, s3.getBucketEncryption, s3.listMultipartUploads]
      const answers = settings.map((get) => orError(Reflect.apply(get, s3, [{ Bucket }])))
      found[`bucket ${Bucket}`] = [Versions, DeleteMarkers, await Promise.all(bodies), await Promise.all(answers)]
    }
    return without(found, /^\$metadata$/)
  }

  async #tree(fs: FileSystem, folder: string): Promise<unknown> {
    const found: Record<string, unknown> = {}
    for (const name of await fs.readdir(folder || '/')) {
      const path = `${folder}/${name}`
      const stats = await fs.lstat(path)
      const content = stats.isDirectory()
        ? await this.#tree(fs, path)
        : stats.isSymbolicLink()
          ? await fs.readlink(path)
          : digest(await fs.readFile(path))
      found[name] = [stats.mode, stats.nlink, content]
    }
    return found
  }
}
