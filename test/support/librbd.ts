// A long-running process with Ceph's librbd that evaluates Python expressions one after another.
import { createInterface } from 'node:readline'
import { errorCodeOf, SepiolaError } from '../../src/base/mod.ts'
import type { CephHost } from './ceph-host.ts'
import { PYTHON } from './ceph-programs.ts'
import { run, spawn } from './program.ts'

const SCRIPT = `
import json, os, sys, rados, rbd
cluster = rados.Rados(conffile=os.environ['CEPH_CONF'], conf={'rbd_cache': 'false', 'rbd_skip_partial_discard': 'false'})
cluster.connect()
io = cluster.open_ioctx('rbd')
opened = {}
def image(name):
    if name not in opened: opened[name] = rbd.Image(io, name)
    return opened[name]
def changed(name, snapshot, whole):
    found = []
    image(name).diff_iterate(0, image(name).size(), snapshot, lambda *extent: found.append(extent), whole_object=whole)
    return found
def content(name, snapshot):
    with rbd.Image(io, name, snapshot, read_only=True) as at: return at.read(0, at.size()).hex()
for line in sys.stdin:
    try: answer = {'value': eval(line)}
    except Exception as error: answer = {'errno': getattr(error, 'errno', None) or 5, 'error': repr(error)}
    print(json.dumps(answer, default=str), flush=True)
`

export async function lacksLibrbd(): Promise<boolean> {
  const missing = (await run(PYTHON, ['-c', 'import rbd'])).code !== 0
  if (missing) process.stderr.write('tests with librbd are skipped: python3-rbd is missing\n')
  return missing
}

export class Librbd {
  readonly child
  readonly #lines: AsyncIterator<string>
  #log = ''

  constructor(host: Pick<CephHost, 'python' | 'env' | 'endWith'>) {
    this.child = spawn(host.python, ['-c', SCRIPT], { env: { ...process.env, ...host.env } })
    host.endWith(this.child)
    this.child.stderr.on('data', (chunk) => {
      this.#log = (this.#log + chunk).slice(-2000)
    })
    this.#lines = createInterface(this.child.stdout)[Symbol.asyncIterator]()
  }

  /** Evaluates an expression with the names that the script above defines. @throws SepiolaError with librbd's errno. */
  async run<T>(expression: string): Promise<T> {
    this.child.stdin.write(`${expression}\n`)
    const line = await this.#lines.next()
    if (line.done) throw new Error(`librbd exited during ${expression}\n${this.#log}`)
    const { value, errno, error } = JSON.parse(line.value) as { value: T; errno?: number; error?: string }
    if (errno) throw new SepiolaError(errorCodeOf(-errno), `${expression}: ${error}\n${this.#log}`)
    return value
  }
  /** Calls a method of an image in the pool rbd. The image is opened at its first use. */
  call<T>(image: string, method: string, ...args: (string | number)[]): Promise<T> {
    return this.run(`image('${image}').${method}(*${JSON.stringify(args)})`)
  }
  fill(image: string, offset: number, length: number, byte: number): Promise<void> {
    return this.run(`image('${image}').write(bytes([${byte}]) * ${length}, ${offset})`)
  }
  async read(image: string, snapshot?: string): Promise<Buffer> {
    const all = snapshot ? `content('${image}', '${snapshot}')` : `image('${image}').read(0, image('${image}').size()).hex()`
    return Buffer.from(await this.run<string>(all), 'hex')
  }
  close(image: string): Promise<void> {
    return this.run(`opened.pop('${image}').close()`)
  }
}
