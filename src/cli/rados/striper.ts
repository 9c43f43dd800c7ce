// `rados --striper`: the commands for large objects that are striped across many RADOS objects.
import { stamp } from '../../base/mod.ts'
import { striped } from '../../librados/mod.ts'
import { wholeNumber } from '../common/globals.ts'
import { json } from '../common/text.ts'
import { textFlag, type Verb } from './verb.ts'

export const striperVerbs: Readonly<Record<string, Verb>> = {
  stat: {
    args: [1, 1],
    run: async (io, [name = ''], cli) => {
      const { size, mtime } = await striped(io).stat(name)
      if (cli.format === 'plain') cli.out(`${io.poolName}/${name} mtime ${stamp(mtime.getTime())}, size ${size}\n`)
      else json(cli, { name, size, mtime: stamp(mtime.getTime()) })
    },
  },
  put: {
    args: [2, 2],
    run: async (io, [name = '', file = ''], cli, flags) => {
      const offset = wholeNumber('--offset', textFlag(flags, 'offset'), 0, 0, Number.MAX_SAFE_INTEGER)
      const objects = striped(io)
      const data = await cli.readFile(file)
      if (flags['offset'] === undefined) await objects.writeFull(name, data, { signal: cli.signal })
      else await objects.write(name, data, offset, { signal: cli.signal })
    },
  },
  get: {
    args: [2, 2],
    run: async (io, [name = '', file = ''], cli) => cli.writeFile(file, await striped(io).read(name, { signal: cli.signal })),
  },
  append: { args: [2, 2], run: async (io, [name = '', file = ''], cli) => void (await striped(io).append(name, await cli.readFile(file))) },
  truncate: {
    args: [2, 2],
    run: (io, [name = '', size]) => striped(io).truncate(name, wholeNumber('truncate', size, 0, 0, Number.MAX_SAFE_INTEGER)),
  },
  rm: {
    args: [1, 1000],
    run: async (io, names) => {
      for (const name of names) await striped(io).remove(name)
    },
  },
  ls: {
    args: [0, 0],
    run: async (io, _args, cli) => {
      for await (const name of striped(io).list({ signal: cli.signal })) cli.out(`${name}\n`)
    },
  },
  listxattr: {
    args: [1, 1],
    run: async (io, [name = ''], cli) => cli.out([...(await striped(io).getXattrs(name)).keys()].map((key) => `${key}\n`).join('')),
  },
  getxattr: { args: [2, 2], run: async (io, [name = '', key = ''], cli) => cli.out(await striped(io).getXattr(name, key)) },
  setxattr: { args: [3, 3], run: (io, [name = '', key = '', value = '']) => striped(io).setXattr(name, key, value) },
  rmxattr: { args: [2, 2], run: (io, [name = '', key = '']) => striped(io).rmXattr(name, key) },
}
