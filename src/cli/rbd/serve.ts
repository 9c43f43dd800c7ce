// `sepiola rbd serve`: exports images over NBD until Ctrl-C.

import { type Logger, SepiolaError, textOf, utf8 } from '../../base/mod.ts'
import { socketPath } from '../../env/node/mod.ts'
import { ImageExports, imageSpecName, type NbdAddress, type NbdTls, parseImageSpec, parsePskFile, startNbd } from '../../rbd/mod.ts'
import { command, type FlagValues } from '../common/declaration.ts'
import { wholeNumber } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'

const FLAGS = {
  all: { help: 'serve all images, instead of naming them' },
  port: { value: '10809', help: 'the TCP port to listen on' },
  host: { value: '127.0.0.1', help: 'the listen address' },
  socket: { value: 'FILE', help: 'listen on this Unix socket; TCP is then used only if --port or --host is given' },
  'read-only': { help: 'reject writes' },
  'tls-cert': { value: 'FILE', help: "the server's certificate file (PEM), with --tls-key" },
  'tls-key': { value: 'FILE', help: "the server's private key file (PEM)" },
  'tls-ca': { value: 'FILE', help: 'require client certificates that this CA has signed (PEM); requires --tls-cert' },
  'tls-psk': { value: 'FILE', help: 'a file of pre-shared keys, one NAME:HEX per line, to use instead of certificates' },
  tls: { value: 'require|allow', help: 'require (the default) rejects clients that do not use TLS; allow accepts them' },
}
type Flags = FlagValues<typeof FLAGS>

const NBD_PORT = 10_809
/** The maximum number of images that --all lists at start-up. */
const SHOWN_MAX = 100

interface ExportSummary {
  readonly name: string
  /** The size in bytes. */
  readonly size: number
  readonly read_only: boolean
}

export const serve = command({
  prefix: 'sepiola rbd',
  name: 'serve',
  summary: 'Serves images over NBD, for clients such as nbd-client and QEMU.',
  arguments: { '[POOL/IMAGE[@SNAP]...]': "the images or snapshots to serve, as [POOL/[NAMESPACE/]]IMAGE; the default pool is 'rbd'" },
  flags: FLAGS,
  maxArguments: 1000,
  async run({ args, flags, usage, io, connect }) {
    if (flags.all === true ? args.length > 0 : args.length === 0)
      throw new UsageError(`rbd serve requires either image names or --all; usage: ${usage}`)
    const specs = flags.all ? undefined : specsOf(args)
    const listen = addressesOf(flags)
    const tls = await tlsOf(flags, io)
    const rados = await connect()
    const exports = new ImageExports(rados, { specs, readOnly: flags['read-only'] })
    const { shown, more } = await probeExports(exports, specs === undefined, io)
    let shutOut: SepiolaError | undefined
    const ended = new AbortController()
    const server = await startNbd({
      env: rados.env,
      exports,
      defaultExport: specs?.[0] && imageSpecName(specs[0]),
      listen,
      tls,
      log: loggerOf(io),
      onShutOut: (error) => {
        shutOut = error
        ended.abort()
      },
    })
    print(shown, more, server.addresses, flags, io)
    await aborted(AbortSignal.any([io.signal, ended.signal]))
    io.err('stopping')
    await server.stop()
    if (shutOut) throw shutOut
    return 0
  },
})

function specsOf(positionals: readonly string[]) {
  const specs = positionals.map((text) => {
    try {
      return parseImageSpec(text)
    } catch (error) {
      throw new UsageError((error as Error).message)
    }
  })
  const names = specs.map(imageSpecName)
  const twice = names.find((name, i) => names.indexOf(name) !== i)
  if (twice !== undefined) throw new UsageError(`image ${twice} is specified more than once`)
  return specs
}

/** With --socket, listens on TCP only if a port or host is given too. */
function addressesOf({ socket, host, port }: Flags): NbdAddress[] {
  const tcp = socket === undefined || host !== undefined || port !== undefined
  return [
    ...(tcp ? [{ host: host ?? '127.0.0.1', port: wholeNumber('--port', port, NBD_PORT, 0, 65_535) }] : []),
    ...(socket === undefined ? [] : [{ path: socketPath(socket) }]),
  ]
}

async function tlsOf(values: Flags, io: CliIo): Promise<NbdTls | undefined> {
  const { 'tls-cert': cert, 'tls-key': key, 'tls-ca': ca, 'tls-psk': psk, tls: mode = 'require' } = values
  if (mode !== 'require' && mode !== 'allow') throw new UsageError(`invalid value '${mode}' for --tls: expected require or allow`)
  if ((cert === undefined) !== (key === undefined)) throw new UsageError('--tls-cert and --tls-key must be used together')
  if (psk !== undefined && cert !== undefined) throw new UsageError('--tls-psk cannot be used with --tls-cert')
  if (cert === undefined && ca !== undefined) throw new UsageError('--tls-ca requires --tls-cert and --tls-key')
  if (psk === undefined && (cert === undefined || key === undefined)) {
    if (values.tls !== undefined) throw new UsageError('--tls requires --tls-cert and --tls-key, or --tls-psk')
    return undefined
  }
  const read = (path: string): Promise<Uint8Array> =>
    io.readFile(path).catch((cause: Error) => {
      throw new SepiolaError('ENOENT', `cannot read ${path}: ${cause.message}`, { cause })
    })
  if (psk !== undefined) return { mode, psk: parsePskFile(textOf(await read(psk))) }
  const readPem = async (path: string): Promise<Uint8Array> => utf8(textOf(await read(path)))
  const clientCa = ca === undefined ? {} : { clientCa: await readPem(ca) }
  return { mode, certificate: { cert: await readPem(cert as string), key: await readPem(key as string), ...clientCa } }
}

/**
 * Opens each image once. A named image must open. With --all, only the first SHOWN_MAX images are opened and a failure is only reported.
 */
async function probeExports(exports: ImageExports, all: boolean, io: CliIo): Promise<{ shown: ExportSummary[]; more: number }> {
  const names = (await exports.list()).map(({ name }) => name)
  const shown: ExportSummary[] = []
  for (const name of all ? names.slice(0, SHOWN_MAX) : names) {
    try {
      const device = await exports.open(name)
      shown.push({ name, size: device.size, read_only: device.readOnly })
      await device.close()
    } catch (error) {
      if (!all) throw error
      io.err(`sepiola rbd serve: ${(error as Error).message}`)
    }
  }
  return { shown, more: all ? Math.max(names.length - SHOWN_MAX, 0) : 0 }
}

function nbdUri(address: NbdAddress, name: string, secure: boolean): string {
  const path = name.split('/').map(encodeURIComponent).join('/')
  const scheme = secure ? 'nbds' : 'nbd'
  if ('path' in address) return `${scheme}+unix:///${path}?socket=${address.path}`
  const host = address.host === '0.0.0.0' || address.host === '::' ? 'localhost' : address.host
  return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${address.port}/${path}`
}

function size(bytes: number): string {
  let [value, unit] = [bytes, 0]
  while (value >= 1024 && unit < 5) [value, unit] = [value / 1024, unit + 1]
  return `${Number(value.toFixed(1))} ${['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'][unit]}`
}

function print(shown: readonly ExportSummary[], more: number, addresses: readonly NbdAddress[], values: Flags, io: CliIo): void {
  const secure = values['tls-cert'] !== undefined || values['tls-psk'] !== undefined
  const uris = (name: string): string[] => addresses.map((address) => nbdUri(address, name, secure))
  if (io.format !== 'plain') {
    const listen = addresses.map((address) => ('path' in address ? address.path : `${address.host}:${address.port}`))
    const exports = shown.map((one) => ({ ...one, uris: uris(one.name) }))
    io.out(`${JSON.stringify({ listen, tls: secure, exports }, undefined, io.format === 'json-pretty' ? 2 : 0)}\n`)
    return
  }
  const [first] = shown
  const uri = first && (uris(first.name)[0] as string)
  const lines = [
    values.all
      ? `serving all images over NBD (currently ${shown.length + more}); new images are served automatically`
      : `serving ${shown.length} image${shown.length === 1 ? '' : 's'} over NBD`,
    '',
    ...shown.flatMap((one) => uris(one.name).map((at) => `  ${at}    ${size(one.size)}${one.read_only ? ', read-only' : ''}`)),
    ...(more > 0 ? [`  and ${more} more`] : []),
  ]
  if (first && uri) {
    const quoted = `'${uri}'`
    lines.push('', 'Try:', `  nbdinfo ${quoted}`, `  qemu-img info ${quoted}`)
    if (!first.read_only)
      lines.push(
        `  qemu-img convert -n -O raw disk.img ${quoted}`,
        `  qemu-system-x86_64 -m 1024 -drive file=${quoted},format=raw,if=virtio`,
      )
    else lines.push(`  qemu-img convert ${quoted} copy.img`)
  }
  io.out(`${lines.join('\n')}\n`)
  io.err('running; press Ctrl-C to stop')
}

const loggerOf = (io: CliIo): Logger => {
  const say = (fields: object, message?: string): void => {
    const { err } = fields as { err?: string }
    io.err(`sepiola rbd serve: ${message ?? 'warning'}${err === undefined ? '' : `: ${err}`}`)
  }
  const quiet = (): void => {}
  const logger: Logger = { debug: quiet, info: quiet, warn: say, error: say, child: () => logger }
  return logger
}

const aborted = (signal: AbortSignal): Promise<void> =>
  new Promise((done) => {
    if (signal.aborted) done()
    else signal.addEventListener('abort', () => done(), { once: true })
  })
