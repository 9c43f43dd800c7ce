// EntryNames: turns keys into paths that Linux, macOS and Windows can extract. No path leaves the target folder or replaces another.

/** File systems allow 255 bytes. The rest is for an extension and a number. */
const STEM_BYTES_MAX = 224

/** Windows takes these names for devices, also with an extension, and with spaces before it. */
const DEVICE_NAME = /^(?:con|conin\$|conout\$|prn|aux|nul|(?:com|lpt)[\d¹²³]) *(?:\.|$)/i

function safeParts(segment: string): [stem: string, extension: string] {
  const safe = segment.replace(/[\p{Cc}\\:*?"<>|]|[. ]$|^$/gu, '_').replace(DEVICE_NAME, '_$&')
  const extension = /\.\w{1,16}$/.exec(safe)?.[0] ?? ''
  const stem = safe.slice(0, safe.length - extension.length)
  if (Buffer.byteLength(stem) <= STEM_BYTES_MAX) return [stem, extension]
  return [`${stem.slice(0, new TextEncoder().encodeInto(stem, new Uint8Array(STEM_BYTES_MAX)).read)}~`, extension]
}

/** Some file systems ignore case and Unicode normalization. */
const folded = (path: string): string => path.normalize().toUpperCase()

export class EntryNames {
  /** How often each path was wanted. */
  readonly #uses = new Map<string, number>()
  readonly #folders = new Map([['', '']])
  readonly #onNewPath: (path: string) => void

  /** @param onNewPath is called for each file or folder that has to be remembered. */
  constructor(onNewPath: (path: string) => void) {
    this.#onNewPath = onNewPath
  }

  file(key: string): string {
    const cut = key.lastIndexOf('/') + 1
    const parent = this.folder(key.slice(0, cut))
    const [stem, extension] = safeParts(key.slice(cut))
    let path = parent + stem + extension
    const wanted = folded(path)
    let uses = this.#uses.get(wanted) ?? 1
    while (this.#uses.has(folded(path))) path = `${parent}${stem} (${++uses})${extension}`
    this.#uses.set(folded(path), 1).set(wanted, uses)
    this.#onNewPath(path)
    return path
  }

  /** @param prefix ends with a slash, as does the result. */
  folder(prefix: string): string {
    const path = this.#folders.get(prefix) ?? `${this.file(prefix.slice(0, -1))}/`
    this.#folders.set(prefix, path)
    return path
  }
}
