// Lists what two releases must agree on: messages and records with their fields, the numbers of message types and operations, the prefixes
// of the monitors' store, and the options. When a release is made, `node test/rules/formats/inventory.ts` records the list in released.txt.
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import protobuf from 'protobufjs'

export const RELEASED = join(import.meta.dirname, 'released.txt')
/** The members of each group, such as `OsdPing` or `options`. A member is `NAME`, or `NAME=` and what must never change. */
export type Inventory = Map<string, string[]>

export async function inventoryOf(root: string): Promise<Inventory> {
  const load = (path: string) => import(pathToFileURL(join(root, path)).href)
  const inventory: Inventory = new Map()
  const files = readdirSync(join(root, 'proto')).filter((file) => file.endsWith('.proto'))
  const schema = new protobuf.Root().loadSync(
    files.map((file) => join(root, 'proto', file)),
    { keepCase: true },
  )
  for (const type of (schema.lookup('sepiola') as protobuf.Namespace).nestedArray) {
    if (!(type instanceof protobuf.Type)) continue
    const fields = type.fieldsArray.map(
      (field) => `${field.name}=${field.id}:${field.type}${field.repeated ? '[]' : field.map ? '{}' : ''}`,
    )
    inventory.set(type.name, fields)
  }
  const { pb, messageTypes, ...constants } = await load('proto/mod.ts')
  const numbered = (table: object): string[] => Object.entries(table).map(([name, value]) => `${name}=${value.id ?? value}`)
  inventory.set('messageTypes', numbered(messageTypes))
  for (const [name, table] of Object.entries<object>(constants))
    if (Object.getPrototypeOf(table) === Object.prototype) inventory.set(name, numbered(table))
  const { createServices } = await load('src/mon/core/services.ts')
  const { all } = createServices({ monmap: pb.MonMap.decode(new Uint8Array(0)), keyring: new Map(), config: {}, codec: {} })
  inventory.set(
    'monitorServices',
    all.map(({ name }: { name: string }) => name),
  )
  inventory.set('options', Object.keys((await load('src/base/mod.ts')).optionSpecs))
  return inventory
}

if (import.meta.main) {
  const lines = [...(await inventoryOf(process.argv[2] ?? join(import.meta.dirname, '../../..')))].map((group) => group.flat().join(' '))
  writeFileSync(RELEASED, `${lines.sort().join('\n')}\n`)
}
