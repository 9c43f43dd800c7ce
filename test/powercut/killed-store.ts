// Opens a LevelDB store, writes a synced and an unsynced batch, and is killed: killed-store.ts DIRECTORY KEY. It prints when KEY was durable.
import { existsSync, writeSync } from 'node:fs'
import { nodeKv } from '../../src/env/node/kv.ts'
import { now } from './acknowledged.ts'

const [path, key] = process.argv.slice(2) as [string, string]
// A new store gets its recovery point in the background, or when it is closed.
if (!existsSync(path)) await (await nodeKv.open(path)).close()
const kv = await nodeKv.open(path)
const put = (name: string, sync: boolean) => kv.batch([{ type: 'put', key: Buffer.from(name), value: Buffer.alloc(6000, name) }], { sync })
await put(key, true)
writeSync(1, String(now()))
await put(`${key}, unsynced`, false)
process.kill(process.pid, 'SIGKILL')
