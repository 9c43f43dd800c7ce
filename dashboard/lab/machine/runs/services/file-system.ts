// The file system service: each client mounts CephFS, and each name is a path with an optional offset, such as /notes.txt+9M.
import { execute } from '../../../../../src/base/commands/ask.ts'
import { constants, FileSystem } from '../../../../../src/cephfs/mod.ts'
import type { Service } from './types.ts'
import { offsetOf, READ_BYTES, textOf } from './values.ts'

const [METADATA_POOL, DATA_POOL] = ['cephfs.meta', 'cephfs.data']

function placeOf(name: string): { path: string; offset: number } {
  const plus = name.lastIndexOf('+')
  return plus < 0 ? { path: name, offset: 0 } : { path: name.slice(0, plus), offset: offsetOf(name.slice(plus + 1)) }
}

export const fileSystemService: Service = {
  pool: DATA_POOL,
  needsMds: true,
  async create(admin, pgNum) {
    await admin.createPool(METADATA_POOL, { pgNum: 1 })
    await admin.createPool(DATA_POOL, { pgNum })
    await execute(
      admin,
      { prefix: 'fs new', fs_name: 'cephfs', metadata: METADATA_POOL, data: DATA_POOL },
      { explain: ({ outs }) => new Error(outs) },
    )
  },
  async open(rados) {
    const fs = await FileSystem.mount(rados)
    return {
      async read(name) {
        const { path, offset } = placeOf(name)
        const file = await fs.open(path)
        const { buffer, bytesRead } = await file.read(new Uint8Array(READ_BYTES), 0, READ_BYTES, offset).finally(() => file.close())
        return textOf(buffer.subarray(0, bytesRead))
      },
      async write(name, value) {
        const { path, offset } = placeOf(name)
        const file = await fs.open(path, constants.O_WRONLY | constants.O_CREAT)
        try {
          await file.write(value, offset)
          await file.sync()
        } finally {
          await file.close()
        }
      },
    }
  },
}
