import { stamp } from '../../base/mod.ts'
import { striped } from '../../librados/mod.ts'
import { wholeNumber } from '../common/globals.ts'
import { json } from '../common/text.ts'
import { FILE, NAME, OBJ, OBJECTS_MAX, OFFSET_FLAGS, offsetOf, poolCommand, SIZE, VALUE } from './command.ts'

const stripedCommand: typeof poolCommand = (declaration) => poolCommand({ prefix: 'sepiola rados -p POOL --striper', ...declaration })

export const STRIPER_COMMANDS = [
  stripedCommand({
    name: 'stat',
    summary: 'Shows the size and modification time of a striped object.',
    arguments: { OBJ },
    async run({ pool, args: [name = ''], io }) {
      const { size, mtime } = await striped(pool).stat(name)
      if (io.format === 'plain') io.out(`${pool.poolName}/${name} mtime ${stamp(mtime.getTime())}, size ${size}\n`)
      else json(io, { name, size, mtime: stamp(mtime.getTime()) })
    },
  }),
  stripedCommand({
    name: 'put',
    summary: 'Writes a file to a striped object.',
    arguments: { OBJ, FILE },
    flags: OFFSET_FLAGS,
    async run({ pool, args: [name = '', file = ''], flags, io }) {
      const offset = offsetOf(flags)
      const data = await io.readFile(file)
      if (offset === undefined) await striped(pool).writeFull(name, data, { signal: io.signal })
      else await striped(pool).write(name, data, offset, { signal: io.signal })
    },
  }),
  stripedCommand({
    name: 'get',
    summary: 'Reads a striped object into a file.',
    arguments: { OBJ, FILE },
    run: async ({ pool, args: [name = '', file = ''], io }) => io.writeFile(file, await striped(pool).read(name, { signal: io.signal })),
  }),
  stripedCommand({
    name: 'append',
    summary: 'Appends a file to a striped object.',
    arguments: { OBJ, FILE },
    run: async ({ pool, args: [name = '', file = ''], io }) => striped(pool).append(name, await io.readFile(file)),
  }),
  stripedCommand({
    name: 'truncate',
    summary: 'Truncates or extends a striped object.',
    arguments: { OBJ, SIZE },
    run: ({ pool, args: [name = '', size] }) => striped(pool).truncate(name, wholeNumber('truncate', size, 0, 0, Number.MAX_SAFE_INTEGER)),
  }),
  stripedCommand({
    name: 'rm',
    summary: 'Removes striped objects.',
    arguments: { 'OBJ...': OBJ },
    maxArguments: OBJECTS_MAX,
    async run({ pool, args }) {
      for (const name of args) await striped(pool).remove(name)
    },
  }),
  stripedCommand({
    name: 'ls',
    summary: 'Lists the striped objects.',
    async run({ pool, io }) {
      for await (const name of striped(pool).list({ signal: io.signal })) io.out(`${name}\n`)
    },
  }),
  stripedCommand({
    name: 'listxattr',
    summary: 'Lists the extended attributes of a striped object.',
    arguments: { OBJ },
    run: async ({ pool, args: [name = ''], io }) =>
      io.out([...(await striped(pool).getXattrs(name)).keys()].map((key) => `${key}\n`).join('')),
  }),
  stripedCommand({
    name: 'getxattr',
    summary: 'Prints an extended attribute of a striped object.',
    arguments: { OBJ, NAME },
    run: async ({ pool, args: [name = '', key = ''], io }) => io.out(await striped(pool).getXattr(name, key)),
  }),
  stripedCommand({
    name: 'setxattr',
    summary: 'Sets an extended attribute of a striped object.',
    arguments: { OBJ, NAME, VALUE },
    run: ({ pool, args: [name = '', key = '', value = ''] }) => striped(pool).setXattr(name, key, value),
  }),
  stripedCommand({
    name: 'rmxattr',
    summary: 'Removes an extended attribute of a striped object.',
    arguments: { OBJ, NAME },
    run: ({ pool, args: [name = '', key = ''] }) => striped(pool).rmXattr(name, key),
  }),
]
