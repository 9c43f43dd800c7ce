// The `mc` commands that fill a bucket from local files: cp and mirror. Each file is sent in one request.
import { createReadStream, existsSync, readdirSync, statSync } from 'node:fs'
import { basename, extname, join, resolve } from 'node:path'
import type { ListEntry, Target } from './client.ts'
import { ANY, forEach, type McCommands, type McContext } from './command.ts'

/** The types that matter when a browser loads an object from a public bucket. */
const CONTENT_TYPES = new Map(
  Object.entries({
    text: { txt: 'plain', html: 'html', htm: 'html', css: 'css', csv: 'csv', md: 'markdown', js: 'javascript', yaml: 'yaml', yml: 'yaml' },
    image: { png: 'png', jpg: 'jpeg', jpeg: 'jpeg', gif: 'gif', webp: 'webp', avif: 'avif', svg: 'svg+xml', ico: 'x-icon' },
    application: { json: 'json', xml: 'xml', pdf: 'pdf', zip: 'zip', gz: 'gzip', wasm: 'wasm' },
    audio: { mp3: 'mpeg', wav: 'wav' },
    video: { mp4: 'mp4', webm: 'webm' },
    font: { woff: 'woff', woff2: 'woff2' },
  }).flatMap(([kind, types]) => Object.entries(types).map(([extension, type]) => [`.${extension}`, `${kind}/${type}`])),
)

const asFolder = (key: string): string => (key === '' || key.endsWith('/') ? key : `${key}/`)

function isFolder(source: string): boolean {
  if (!existsSync(source)) throw new Error(`'${source}' is not a local file or folder: this mc copies only from local files to a bucket`)
  return statSync(source).isDirectory()
}

/** Returns the relative paths of the files in a folder and its subfolders. */
const filesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(join(folder, name), { throwIfNoEntry: false })?.isFile())
    .sort()

async function upload(file: string, { client, alias, bucket }: Target, key: string, { print }: McContext): Promise<void> {
  const stats = statSync(file)
  if (!stats.isFile()) throw new Error(`cannot copy '${file}': it is not a regular file`)
  const type = CONTENT_TYPES.get(extname(file).toLowerCase()) ?? 'application/octet-stream'
  const headers = { 'content-type': type }
  await client.send('PUT', { bucket, key, headers, body: { length: stats.size, open: () => createReadStream(file) } })
  print(`\`${resolve(file)}\` -> \`${alias}/${bucket}/${key}\``)
}

export const uploadCommands: McCommands = {
  cp: {
    usage: 'FILE... ALIAS/BUCKET[/KEY] [--recursive]',
    count: [2, ANY],
    flags: { recursive: { type: 'boolean', short: 'r' } },
    async run(args, { recursive }, context) {
      const sources = args.slice(0, -1)
      const folders = sources.filter(isFolder)
      if (folders.length > 0 && !recursive) throw new Error(`'${folders[0]}' is a folder: pass --recursive to copy it`)
      const target = context.target(args.at(-1) as string, 'bucket')
      const folder = asFolder(target.key)
      const isIntoFolder = recursive || sources.length > 1 || (await target.client.prefixFor(target.bucket, target.key)) === folder
      await forEach(sources, async (source) => {
        if (!folders.includes(source)) return upload(source, target, isIntoFolder ? folder + basename(source) : target.key, context)
        // With a final slash, only the folder's contents are copied.
        const prefix = source.endsWith('/') ? folder : `${folder}${basename(resolve(source))}/`
        for (const name of filesIn(source)) await upload(join(source, name), target, prefix + name, context)
      })
    },
  },
  mirror: {
    usage: 'FOLDER ALIAS/BUCKET[/PREFIX] [--overwrite]',
    count: [2, 2],
    flags: { overwrite: { type: 'boolean' } },
    async run([source, text = ''], { overwrite }, context) {
      if (!isFolder(source)) throw new Error(`'${source}' is not a folder: copy a file with 'mc cp'`)
      const target = context.target(text, 'bucket')
      const folder = asFolder(target.key)
      const stored = new Map<string, ListEntry>()
      for await (const entry of target.client.list(target.bucket, folder, true)) stored.set(entry.key, entry)
      for (const name of filesIn(source)) {
        const [file, old] = [join(source, name), stored.get(folder + name)]
        const { size, mtime } = statSync(file)
        if (old?.size === size && mtime <= (old.modified as Date)) continue
        if (old && !overwrite) context.print(`Skipped \`${name}\`, which differs from the stored object: pass --overwrite to replace it`)
        else await upload(file, target, folder + name, context)
      }
    },
  },
}
