// Collects dropped files, including the contents of dropped folders, with their relative paths.

export interface PickedFile {
  readonly name: string
  readonly file: File
}

async function* below(entry: FileSystemEntry): AsyncGenerator<PickedFile> {
  if (entry.isFile) {
    const file = await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject))
    yield { name: entry.fullPath.slice(1), file }
    return
  }
  const reader = (entry as FileSystemDirectoryEntry).createReader()
  const read = (): Promise<FileSystemEntry[]> => new Promise((resolve, reject) => reader.readEntries(resolve, reject))
  for (let children = await read(); children.length > 0; children = await read()) for (const child of children) yield* below(child)
}

/** Stops after collecting more than `max` files. */
export async function droppedFiles({ items }: DataTransfer, max: number): Promise<PickedFile[]> {
  // A drop is readable only during its event.
  const roots = [...items].map((item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile() }))
  const picked: PickedFile[] = []
  for (const { entry, file } of roots) {
    if (entry?.isDirectory) {
      for await (const one of below(entry)) if (picked.push(one) > max) return picked
    } else if (file) picked.push({ name: file.name, file })
  }
  return picked
}
