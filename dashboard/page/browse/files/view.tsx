// The file browser. #/files?path=FOLDER&name=N. If `path` is a file, the browser opens its folder and selects the file.
import { useEffect } from 'preact/hooks'
import type { Entry, FileDetails } from '../../../contract/browse.ts'
import { Action, go, href, Loaded, Notice, route } from '../../kit/mod.ts'
import { changed, operands, useBrowseQuery } from '../item.ts'
import { Browser, type Crumb } from '../layout.tsx'
import { entryColumns, Listing } from '../parts/listing.tsx'
import { Prompt } from '../parts/prompt.tsx'
import { text } from '../texts.ts'
import type { Destination } from '../uploads/queue.ts'
import { FilePanel, FolderPanel } from './panels.tsx'
import { isInSnapshot, nameOf, parentOf, resolve } from './paths.ts'
import { fsText } from './texts.ts'

const crumbsOf = (path: string): Crumb[] =>
  path === '/' ? [[fsText.root, href('files')]] : [...crumbsOf(parentOf(path)), [nameOf(path), href('files', { path })]]

const Tools = ({ path }: { path: string }) => (
  <>
    <Prompt
      label={text.newFolder}
      fields={[{ label: text.name }]}
      change={(name) => ({ words: ['fs', 'mkdir', '-p', resolve(path, name)] })}
    />
    <Prompt
      label={fsText.newLink}
      fields={[{ label: text.name }, { label: fsText.target }]}
      change={(name, target) => ({ words: ['fs', 'ln', '-s', ...operands(target, resolve(path, name))] })}
    />
  </>
)

function Folder({ path, chosen }: { path: string; chosen?: string }) {
  const details = useBrowseQuery<FileDetails>('files/details', { path })
  const folder = details.value?.kind === 'folder' ? details.value : undefined
  useEffect(() => {
    if (details.value && !folder) go('files', { path: parentOf(path), name: nameOf(path) }, { replace: true })
  }, [details.value])
  const isWritable = folder && !isInSnapshot(path)
  const hasNoFileSystem = path === '/' && (details.error as { status?: number } | undefined)?.status === 404
  const destination: Destination = (name) => ({ browser: 'files', query: { path: resolve(path, name) } })
  const columns = entryColumns(({ kind, name }) => href('files', kind === 'folder' ? { path: resolve(path, name) } : { path, name }))
  return (
    <Browser
      crumbs={crumbsOf(path)}
      destination={isWritable ? destination : undefined}
      tools={isWritable && <Tools path={path} />}
      panel={folder && (chosen ? <FilePanel key={chosen} path={resolve(path, chosen)} /> : <FolderPanel path={path} details={folder} />)}
    >
      {isInSnapshot(path) && <Notice>{text.inSnapshot}</Notice>}
      {hasNoFileSystem ? (
        <>
          <p>{fsText.none}</p>
          <Action label={fsText.addMds} tone="primary" words={['cluster', 'add-mds']} onDone={changed} />
        </>
      ) : (
        <Loaded from={details}>
          {() =>
            folder && (
              <Listing<Entry>
                route="files/list"
                query={{ path }}
                columns={columns}
                isCurrent={({ name }) => name === chosen}
                empty={text.emptyFolder}
              />
            )
          }
        </Loaded>
      )}
    </Browser>
  )
}

export function FilesView() {
  const { path = '/', name } = Object.fromEntries(route.value.params)
  return <Folder key={resolve(path)} path={resolve(path)} chosen={name} />
}
