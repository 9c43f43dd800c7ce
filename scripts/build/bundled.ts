// Declares the libraries that are bundled into dist/: a CycloneDX bill of materials for scanners, and the texts of their licences.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { dist, manifest, root } from './manifest.ts'

/** The bundlers do not see this file, because a plugin of externals.ts embeds its bytes. */
const XXHASH = 'node_modules/xxhash-wasm/workerd/xxhash.wasm'

interface Package {
  readonly name: string
  readonly version: string
  readonly license: string
}

/** Returns the folder of the installed package that contains a file, or nothing for a file of this project. */
function packageFolderOf(file: string): string[] {
  const parts = resolve(root, file).split(sep)
  const name = parts.lastIndexOf('node_modules') + 1
  const folder = parts.slice(0, name + (parts[name]?.startsWith('@') ? 2 : 1)).join(sep)
  // The checkout may itself be inside a node_modules folder.
  return name === 0 || (root + sep).startsWith(folder + sep) ? [] : [folder]
}

function readLibrary(folder: string): Package & { readonly notice: string } {
  const { name, version, licenses, license = licenses?.[0]?.type } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice)/i.test(file))
  if (!license || files.length === 0) throw new Error(`${name} cannot be bundled, because it lacks the name or the text of its licence`)
  const texts = files.map((file) => readFileSync(join(folder, file), 'utf8').trim())
  return { name, version, license, notice: [`==== ${name} ${version} (${license})`, ...texts].join('\n\n') }
}

const purlOf = ({ name, version }: Package): string => `pkg:npm/${name.replace('@', '%40')}@${encodeURIComponent(version)}`

function componentOf(library: Package): object {
  const { name, version, license } = library
  return { type: 'library', 'bom-ref': purlOf(library), name, version, purl: purlOf(library), licenses: [{ expression: license }] }
}

/** @param files the source files that the bundlers have included. */
export function declareBundled(files: readonly string[]): void {
  const copies = [...new Set([...files, XXHASH].flatMap(packageFolderOf))].sort().map(readLibrary)
  const libraries = [...new Map(copies.map((library) => [purlOf(library), library])).values()]
  const bom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: componentOf(manifest) },
    components: libraries.map(componentOf),
  }
  writeFileSync(join(dist, 'bundled.cdx.json'), `${JSON.stringify(bom, undefined, 2)}\n`)
  writeFileSync(join(dist, 'NOTICES.txt'), `${libraries.map(({ notice }) => notice).join('\n\n')}\n`)
}
