// `sepiola rgw serve`: runs an S3 gateway until Ctrl-C.
import { once } from 'node:events'
import { createSecureContext } from 'node:tls'
import { type Logger, Options, textOf } from '../../base/mod.ts'
import { whyS3NamesInvalid } from '../../datadir/s3-names.ts'
import { followConfig } from '../../msg/monclient/follow-config.ts'
import { checkKey, isBucketName, type Rgw, type RgwOptions, startRgw } from '../../rgw/mod.ts'
import { parseFlags, wholeNumber } from '../common/globals.ts'
import { type CliIo, type Connect, UsageError } from '../common/io.ts'
import { serveUsage } from './serve-help.ts'

const flags = {
  host: { type: 'string' },
  port: { type: 'string' },
  'tls-cert': { type: 'string' },
  'tls-key': { type: 'string' },
  'access-key': { type: 'string' },
  'secret-key': { type: 'string' },
  'secret-key-file': { type: 'string' },
  bucket: { type: 'string' },
  domain: { type: 'string' },
  region: { type: 'string' },
  option: { type: 'string', multiple: true },
} as const
type Flags = ReturnType<typeof parseFlags<typeof flags>>['values']

const DEFAULT_PORT = 9000

async function readText(io: CliIo, flag: string, path: string): Promise<string> {
  try {
    return textOf(await io.readFile(path))
  } catch (cause) {
    throw new UsageError(`cannot read ${flag} ${path}: ${(cause as Error).message}`)
  }
}

async function tlsOf({ 'tls-cert': certFile, 'tls-key': keyFile }: Flags, io: CliIo): Promise<RgwOptions['tls']> {
  if (certFile === undefined && keyFile === undefined) return undefined
  if (certFile === undefined || keyFile === undefined) throw new UsageError('--tls-cert and --tls-key must be used together')
  const tls = { cert: await readText(io, '--tls-cert', certFile), key: await readText(io, '--tls-key', keyFile) }
  try {
    if (tls.cert === '' || tls.key === '') throw new Error('a file is empty')
    createSecureContext(tls)
  } catch (cause) {
    throw new UsageError(`${certFile} and ${keyFile} are not a certificate and its key in PEM format: ${(cause as Error).message}`)
  }
  return tls
}

async function firstUserOf(values: Flags, io: CliIo): Promise<Pick<RgwOptions, 'initialUser' | 'buckets'>> {
  const { 'access-key': accessKey, 'secret-key': secret, 'secret-key-file': file } = values
  const buckets = values.bucket?.split(',')
  if (secret !== undefined && file !== undefined) throw new UsageError('--secret-key cannot be used with --secret-key-file')
  const secretKey = file === undefined ? secret : (await readText(io, '--secret-key-file', file)).trim()
  if (accessKey === undefined) {
    if (secretKey === undefined && !buckets) return {}
    throw new UsageError(`${buckets ? '--bucket' : 'a secret key'} requires --access-key`)
  }
  if (secretKey === undefined) throw new UsageError('--access-key requires --secret-key-file or --secret-key')
  checkKey({ accessKey, secretKey })
  const invalid = buckets?.find((name) => !isBucketName(name))
  if (invalid !== undefined)
    throw new UsageError(`invalid bucket name '${invalid}' for --bucket: expected 3 to 63 lowercase letters, digits, dots and hyphens`)
  return { initialUser: { uid: 'admin', displayName: 'Admin', accessKey, secretKey }, buckets }
}

function optionsOf(pairs: readonly string[]): Options {
  const options = new Options()
  for (const pair of pairs) {
    const [, name, value] = /^(rgw_\w+)=(.*)$/s.exec(pair) ?? []
    if (name === undefined)
      throw new UsageError(`invalid value '${pair}' for --option: expected NAME=VALUE, with a name that begins with rgw_`)
    try {
      options.set(name, value, 'override')
    } catch (cause) {
      throw new UsageError(`--option: ${(cause as Error).message}`)
    }
  }
  return options
}

/** Prints warnings and errors on standard error. */
function loggerOf(io: CliIo): Logger {
  const print = (fields: object, message: string): void => io.err(`sepiola rgw serve: ${message} ${JSON.stringify(fields)}`)
  const logger: Logger = { debug() {}, info() {}, warn: print, error: print, child: () => logger }
  return logger
}

function announce({ endpoint, store }: Rgw, hasFirstUser: boolean, io: CliIo): void {
  const { kind, data } = store.context.pools
  if (io.format !== 'plain')
    io.out(`${JSON.stringify({ endpoint, cluster: kind, data_pool: data.poolName }, undefined, io.format === 'json' ? 0 : 2)}\n`)
  else io.out(`serving S3 at ${endpoint}, with the data in pool ${data.poolName}\n`)
  if (!hasFirstUser) io.err("create users with 'sepiola rgw user create --uid UID --display-name NAME'")
  io.err('running; press Ctrl-C to stop')
}

/** Resolves at Ctrl-C. @throws if the gateway fails to start, however long it has waited for the cluster. */
export async function serve(rgw: Rgw, hasFirstUser: boolean, io: CliIo): Promise<void> {
  const interrupted = io.signal.aborted ? undefined : once(io.signal, 'abort')
  if (!rgw.isReady) io.err("waiting for the OSDs; check the cluster's status, and that the key has 'osd' capabilities")
  await Promise.race([rgw.whenReady(), interrupted])
  if (!io.signal.aborted) announce(rgw, hasFirstUser, io)
  await interrupted
  io.err('stopping')
}

export async function runServe(argv: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  const { values } = parseFlags(argv, flags, { min: 0, max: 0, usage: `${serveUsage}; 'sepiola help rgw' lists the options` })
  const empty = Object.entries(values).find(([, value]) => value === '')
  if (empty) throw new UsageError(`--${empty[0]} requires a value`)
  const domains = values.domain?.split(',')
  const why = whyS3NamesInvalid(values.region, domains)
  if (why) throw new UsageError(why)
  const settings = {
    host: values.host ?? '127.0.0.1',
    port: wholeNumber('--port', values.port, DEFAULT_PORT, 0, 65_535),
    tls: await tlsOf(values, io),
    region: values.region,
    domains: domains?.map((name) => name.toLowerCase()),
    options: optionsOf(values.option ?? []),
    log: loggerOf(io),
    ...(await firstUserOf(values, io)),
  }
  const rados = await connect()
  if (rados.protocol === 'sepiola') followConfig(rados.monClient, settings.options, settings.log)
  const rgw = await startRgw({ ...settings, env: rados.env, rados, givenUp: io.signal })
  try {
    await serve(rgw, settings.initialUser !== undefined, io)
  } finally {
    await rgw.stop()
  }
  return 0
}
