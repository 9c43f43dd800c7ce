// Mounts of libcephfs and of Sepiola's own client on a running cluster, with one interface.
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { FileSystem } from '../../src/cephfs/mod.ts'
import { Rados } from '../../src/librados/mod.ts'
import { CephPrograms, PYTHON } from './ceph-programs.ts'
import { actorOf, type FileActor, type FileCalls } from './file-calls.ts'
import { exited, root, spawn, type UpCluster } from './program.ts'

interface Answer {
  readonly value?: unknown
  readonly code?: string
}

/** `configure` sets an option of the mounted client, and `flush` is its syncfs. Calls may overlap. `python` selects the release of libcephfs. */
export function libcephfsActor(cluster: Pick<UpCluster, 'dir' | 'endWith'>, name: string, python = PYTHON) {
  const env = { ...process.env, ...new CephPrograms(cluster.dir).env }
  const child = spawn(python, [join(root, 'test/clients/programs/cephfs-agent.py')], { env })
  cluster.endWith(child)
  let said = ''
  child.stderr.on('data', (chunk) => {
    said = `${said}${chunk}`.slice(-8000)
  })
  child.stdin.on('error', () => {})
  const waiting = new Map<number, (answer: Answer) => void>()
  let sent = 0
  let hasExited = false
  createInterface(child.stdout).on('line', (line) => {
    const { id, ...answer } = JSON.parse(line) as Answer & { id: number }
    waiting.get(id)?.(answer)
    waiting.delete(id)
  })
  child.on('close', () => {
    hasExited = true
    for (const resolve of waiting.values()) resolve({})
  })
  async function call(...words: unknown[]): Promise<unknown> {
    const id = sent++
    child.stdin.write(`${JSON.stringify([id, ...words])}\n`)
    const { value, code }: Answer = hasExited ? {} : await new Promise((resolve) => waiting.set(id, resolve))
    if (hasExited) throw new Error(`${name} has exited: ${said}`)
    if (code) throw Object.assign(new Error(`${words.join(' ')} failed with ${code}`), { code })
    return value
  }
  return {
    name,
    calls: new Proxy({} as FileCalls, { get: (_, method) => call.bind(undefined, method) }),
    flush: () => call('flush'),
    configure: (option: string, value: string | number) => call('configure', option, String(value)),
    async [Symbol.asyncDispose]() {
      child.stdin.end()
      if ((await exited(child)) !== 0) throw new Error(`${name} did not unmount cleanly: ${said}`)
    },
  }
}

export async function sepiolaActor(dir: string, name = 'sepiola'): Promise<FileActor> {
  const rados = await Rados.connect({ dir })
  const actor = actorOf(await FileSystem.mount(rados), name)
  return {
    ...actor,
    async [Symbol.asyncDispose]() {
      await actor[Symbol.asyncDispose]()
      await rados.close()
    },
  }
}
