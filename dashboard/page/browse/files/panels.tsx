// The panels of a file, a symbolic link and a directory.
import type { Entry, FileDetails } from '../../../contract/browse.ts'
import { Card, Facts, formatBytes, formatDate, go, href, Loaded, Notice, run } from '../../kit/mod.ts'
import { exists, type Item, operands, useBrowseQuery } from '../item.ts'
import { ItemLinks, ItemPanel, Section, Values } from '../layout.tsx'
import { Name } from '../parts/name.tsx'
import { Paged } from '../parts/paged.tsx'
import { Prompt } from '../parts/prompt.tsx'
import { Snapshots } from '../parts/snapshots.tsx'
import { Preview } from '../preview/preview.tsx'
import { text } from '../texts.ts'
import { isInSnapshot, nameOf, parentOf, resolve } from './paths.ts'
import { fsText } from './texts.ts'

const itemAt = (path: string): Item => ({ browser: 'files', query: { path } })
const permissions = (mode: number): string =>
  `${'rwxrwxrwx'.replace(/./g, (letter, at) => (mode & (0o400 >> at) ? letter : '-'))} (${mode.toString(8).padStart(4, '0')})`

const Stat = ({ of }: { of: FileDetails }) => (
  <>
    <Facts
      items={[
        [fsText.target, of.target],
        [text.size, of.size === undefined ? undefined : formatBytes(of.size)],
        [text.modified, of.modifiedMs ? formatDate(of.modifiedMs) : undefined],
        [fsText.mode, permissions(of.mode)],
        [text.owner, `${of.uid}:${of.gid}`],
        [fsText.inode, `0x${of.ino.toString(16)}`],
        [fsText.links, of.kind === 'file' ? of.links : undefined],
      ]}
    />
    {of.xattrs.length > 0 && (
      <Section title={text.xattrs}>
        <Values values={of.xattrs} />
      </Section>
    )}
  </>
)

function Changes({ path, isFolder }: { path: string; isFolder?: boolean }) {
  if (path === '/' || isInSnapshot(path)) return null
  function rename(name: string) {
    const to = resolve(parentOf(path), name)
    const words = ['fs', 'mv', path, to]
    const perform = async (): Promise<void> => {
      // The command would overwrite the target without asking.
      if (await exists(itemAt(to))) throw new Error(fsText.taken(to))
      await run(words)
    }
    return { words, perform, after: () => go('files', { path: to }, { replace: true }) }
  }
  const removal = () => ({ words: ['fs', 'rm', ...(isFolder ? ['-r'] : []), path], after: () => go('files', { path: parentOf(path) }) })
  return (
    <>
      <Prompt
        label={fsText.rename}
        class="small"
        fields={[{ label: text.name, initial: nameOf(path), hint: fsText.renameHint }]}
        change={rename}
      />
      <Prompt
        label={isFolder ? text.deleteFolder : text.delete}
        warning={isFolder ? text.askDeleteFolder(path) : text.askDelete(path)}
        class="danger small"
        change={removal}
      />
    </>
  )
}

export function FolderPanel({ path, details }: { path: string; details: FileDetails }) {
  const snap = (verb: string) => (name: string) => ['fs', 'snap', verb, ...operands(path, name)]
  const linkOf = (name: string): string => href('files', { path: resolve(path, `.snap/${name}`) })
  return (
    <Card title={<Name of={nameOf(path) || fsText.root} />} actions={<Changes path={path} isFolder />}>
      <Stat of={details} />
      {!isInSnapshot(path) && (
        <Section title={text.snapshots}>
          <p class="muted">{fsText.snapshotHint}</p>
          <Paged<Entry> route="files/list" query={{ path: resolve(path, '.snap') }}>
            {(entries) => <Snapshots names={entries.map(({ name }) => name)} linkOf={linkOf} create={snap('create')} remove={snap('rm')} />}
          </Paged>
        </Section>
      )}
    </Card>
  )
}

export function FilePanel({ path }: { path: string }) {
  const details = useBrowseQuery<FileDetails>('files/details', { path })
  return (
    <ItemPanel action={details.value && <Changes path={path} />} name={nameOf(path)} back={href('files', { path: parentOf(path) })}>
      <Loaded from={details}>
        {(file) => (
          <>
            {file.kind === 'file' && (
              <>
                <ItemLinks item={itemAt(path)} follow={{ name: `cephfs:${path}` }} />
                <Preview item={itemAt(path)} name={path} size={file.size ?? 0} stamp={`${file.ino}-${file.modifiedMs}`} />
              </>
            )}
            {file.leadsTo && (
              <div class="row">
                <a class="button primary" href={href('files', { path: file.leadsTo })}>
                  {fsText.openTarget}
                </a>
              </div>
            )}
            {file.kind === 'link' && !file.leadsTo && <Notice tone="warn">{fsText.dangling}</Notice>}
            <Stat of={file} />
          </>
        )}
      </Loaded>
    </ItemPanel>
  )
}
