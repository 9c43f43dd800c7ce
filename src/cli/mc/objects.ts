// The `mc` commands that read and remove objects: ls, stat, cat and rm.

import { textIn } from '../../rgw/remote/mod.ts'
import { ignoring, type ListEntry } from './client.ts'
import { ANY, forEach, type McCommands } from './command.ts'

const dateText = (date: Date): string => `${date.toISOString().slice(0, 19).replace('T', ' ')} UTC`

function sizeText(bytes: number): string {
  const power = Math.min(4, Math.floor(Math.log2(bytes || 1) / 10))
  const value = bytes / 1024 ** power
  return `${value.toFixed(power > 0 && value < 10 ? 1 : 0)}${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`
}

const row = ({ key, size, modified = new Date() }: ListEntry): string => `[${dateText(modified)}] ${sizeText(size).padStart(6)} ${key}`

export const objectCommands: McCommands = {
  ls: {
    usage: 'ALIAS[/BUCKET[/PREFIX]]... [--recursive]',
    count: [1, ANY],
    flags: { recursive: { type: 'boolean', short: 'r' } },
    run: (targets, { recursive }, { target, print }) =>
      forEach(targets, async (text) => {
        const { client, bucket, key } = target(text, recursive ? 'bucket' : undefined)
        if (!bucket) {
          for (const one of (await client.document('ListAllMyBucketsResult', {})).one('Buckets')?.children ?? [])
            print(row({ key: `${textIn(one, 'Name')}/`, size: 0, modified: new Date(textIn(one, 'CreationDate')) }))
          return
        }
        const prefix = await client.prefixFor(bucket, key)
        for await (const entry of client.list(bucket, prefix, recursive === true))
          print(row({ ...entry, key: entry.key.slice(prefix.lastIndexOf('/') + 1) || '/' }))
      }),
  },
  stat: {
    usage: 'ALIAS/BUCKET[/KEY]...',
    count: [1, ANY],
    run: (targets, _flags, { target, print }) =>
      forEach(targets, async (text) => {
        const { client, bucket, key } = target(text, 'bucket')
        const response = await client.open('HEAD', { bucket, key }).catch(ignoring('404'))
        if (!response) {
          // As in MinIO's client, a name that is not an object is a prefix.
          const entries = key ? await Array.fromAsync(client.list(bucket, key, false)) : []
          if (entries.length === 0) throw new Error(`'${text}' does not exist`)
          for (const { key: name, size, modified } of entries)
            print(`Name      : ${name}\n${modified ? `Size      : ${sizeText(size)}` : 'Type      : folder'}`)
          return
        }
        const { etag, 'content-length': size, 'content-type': type } = response.resume().headers
        print(`Name      : ${key || bucket}`)
        print(key ? `Size      : ${sizeText(Number(size))}\nETag      : ${etag}\nType      : ${type}` : 'Type      : folder')
      }),
  },
  cat: {
    usage: 'ALIAS/BUCKET/KEY...',
    count: [1, ANY],
    run: (targets, _flags, { target, write }) =>
      forEach(targets, async (text) => {
        const { client, bucket, key } = target(text, 'key')
        for await (const chunk of await client.open('GET', { bucket, key })) await write(chunk)
      }),
  },
  rm: {
    usage: 'ALIAS/BUCKET/KEY... | --recursive --force ALIAS/BUCKET[/PREFIX]...',
    count: [1, ANY],
    flags: { recursive: { type: 'boolean', short: 'r' }, force: { type: 'boolean' } },
    run: (targets, { recursive, force }, { target, print }) =>
      forEach(targets, async (text) => {
        const { client, alias, bucket, key } = target(text, recursive ? 'bucket' : 'key')
        if (recursive && !force) throw new Error(`removing '${text}' with --recursive cannot be undone: add --force to confirm`)
        const remove = async (name: string): Promise<void> => {
          await client.send('DELETE', { bucket, key: name })
          print(`Removed \`${alias}/${bucket}/${name}\`.`)
        }
        if (recursive) for await (const entry of client.list(bucket, key, true)) await remove(entry.key)
        else if (await client.send('HEAD', { bucket, key }).catch(ignoring('404'))) await remove(key)
        else if (!force) throw new Error(`cannot remove '${text}': it does not exist`)
      }),
  },
}
