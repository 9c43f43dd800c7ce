// The power-cut test's model of names, on hard links.
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { Disk } from '../../powercut/disk.ts'
import { Kind, type Note } from '../../powercut/journal.ts'

const BLANK = { inode: 1, offset: 0, isDirect: false, path: '', to: '', length: 0, journal: 0, position: 0 }
const syncOf = (path: string): Partial<Note> => ({ kind: Kind.syncFolder, path })
const LINKED: Partial<Note>[] = [
  { kind: Kind.mkdir, path: '/r/kept' },
  syncOf('/r'),
  { kind: Kind.create, path: '/r/table' },
  { kind: Kind.truncate, offset: 7 },
  { kind: Kind.sync },
  { kind: Kind.link, path: '/r/table', to: '/r/kept/table' },
]

test.for<[Partial<Note>[], string[]]>([
  [[], []],
  [[syncOf('/r')], ['table']],
  [[syncOf('/r/kept')], ['kept/table']],
  [
    [syncOf('/r'), syncOf('/r/kept')],
    ['kept/table', 'table'],
  ],
  [[syncOf('/r/kept'), { kind: Kind.unlink, path: '/r/table' }, syncOf('/r')], ['kept/table']],
])('each name of a linked file is durable with its own folder (%#)', ([later, expected]) => {
  const into = mkdtempSync(join(tmpdir(), 'sepiola-links-'))
  onTestFinished(() => rmSync(into, { recursive: true }))
  const notes = [...LINKED, ...later].map((note, at) => ({ ...BLANK, at, began: at, ...note }) as Note)
  const disk = new Disk('/r', notes, 'folder')
  disk.advance(notes.length)
  disk.rebuild(into, 'nothing', new SimRandom(1, 'cut'))
  const tables = readdirSync(into, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('table'))
  expect(tables.sort()).toEqual(expected)
  for (const name of tables) expect(statSync(join(into, name))).toMatchObject({ size: 7, nlink: expected.length })
})
