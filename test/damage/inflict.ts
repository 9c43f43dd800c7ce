// Applies the damage of a trial to the server's folder.
import { execFileSync } from 'node:child_process'
import { closeSync, copyFileSync, openSync, rmSync, statSync, truncateSync, writeSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { readLayout } from '../../src/datadir/layout.ts'
import { protectFiles } from '../../src/datadir/repair-files.ts'
import { SERVER_FOLDER } from '../../src/datadir/server-folder.ts'
import { recordStores } from '../../src/datadir/store-stamps.ts'
import { RECOVERY_FOLDER } from '../../src/env/mod.ts'
import { damageSector } from '../support/sector-damage.ts'
import { bytesAt, type Source } from './folders.ts'
import { isBeyondGuarantee, type Trial } from './plan.ts'
import type { Subject } from './subject.ts'

/**
 * Puts other valid sectors into a file as a disk would, which changes neither the file's identity nor its time. Only these two tell such
 * damage to a small file from a user's edit. The trial's folder is a copy, so they are first recorded again, as a start would record them.
 */
function overwrite({ server, folders }: Subject, { file, offset, length, source }: Trial): void {
  protectFiles(join(server.dir, SERVER_FOLDER), () => {})
  const path = join(server.dir, file)
  const { size, mtimeNs } = statSync(path, { bigint: true })
  const fd = openSync(path, 'r+')
  try {
    writeSync(fd, bytesAt(folders, source as Source, Math.min(length, Number(size) - offset)), 0, undefined, offset)
  } finally {
    closeSync(fd)
  }
  const nanoseconds = String(mtimeNs)
  execFileSync('touch', ['-m', '-d', `@${nanoseconds.slice(0, -9)}.${nanoseconds.slice(-9)}`, path])
}

/**
 * A start examines the stores on trial if their files have been copied or written by another program. A disk leaves no such trace, so the
 * trace is removed. The other trials keep it, as a folder that has been rescued from a failing disk does.
 */
function hideCopying({ server }: Subject): void {
  const dir = join(server.dir, SERVER_FOLDER)
  execFileSync('touch', [join(dir, 'osd.0/db/LOG')])
  recordStores(dir, readLayout(dir))
}

export function inflict(subject: Subject, trial: Trial): void {
  const { server, folders, library, random } = subject
  const { how, offset, length, source } = trial
  const path = join(server.dir, trial.file)
  if (how === 'deleted') rmSync(path)
  else if (how === 'truncated') truncateSync(path, offset)
  else if (how === 'replaced') copyFileSync(join(folders.pathOf((source as Source).folder), trial.file), path)
  else if (how === 'stale' || how === 'misplaced') overwrite(subject, trial)
  else if (how === 'unreadable') {
    const { dev, ino } = statSync(path)
    server.env = { LD_PRELOAD: library, SEPIOLA_BAD_SECTOR: `${dev} ${ino} ${offset} ${length}` }
  } else if (how === 'unprotected') {
    rmSync(join(dirname(path), RECOVERY_FOLDER), { recursive: true })
    damageSector(path, offset, length, 'garbage', random)
  } else damageSector(path, offset, length, how, random)
  if (trial.isOfTable && !isBeyondGuarantee(trial)) hideCopying(subject)
}
