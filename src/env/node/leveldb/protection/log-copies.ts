// Copies the durable part of each log. A copy repairs its log, and outlives it until the recovery point has moved past it.
import { closeSync, fdatasync, ftruncateSync, openSync, writeFileSync, writeSync } from 'node:fs'
import { promisify } from 'node:util'
import { crc32c, SepiolaError } from '../../../../base/mod.ts'
import { syncFolder } from '../../files.ts'
import { removeFile } from '../../removal.ts'
import { codeOf } from '../../system.ts'
import { logName } from '../names.ts'
import { readFrom } from '../sectors.ts'
import { LOG_SUMS, type StoreFolder } from './folder.ts'
import { encodeLogSums, type LogSum } from './log-sums.ts'
import { SPREAD_BYTES } from './writing.ts'

/** From this length on, ext4 reserves so much space for each file at a time that a log and its copy stay apart by themselves. */
const APART_FROM_BYTES = 256 << 10
const NOTHING_COPIED: LogSum = { length: 0, crc: 0 }

interface OpenLog {
  readonly number: number
  /** The log stays readable through this descriptor after LevelDB has removed it. */
  readonly source: number
  readonly copy: number
  /** Whether the copy has been extended to `SPREAD_BYTES`. */
  isSpread: boolean
}

export class LogCopies {
  readonly #folder: StoreFolder
  #open: OpenLog | undefined
  readonly #sums = new Map<number, LogSum>()
  #sumsFd: number | undefined
  /** The copies are complete from this log on. Infinite before the first copy. */
  completeFrom = Number.POSITIVE_INFINITY
  /** The total of all bytes copied. */
  bytes = 0

  constructor(folder: StoreFolder) {
    this.#folder = folder
  }

  /** Copies and syncs what the logs have gained. No write may run meanwhile. @param logs the existing logs, with the active log last. */
  async update(logs: readonly number[]): Promise<void> {
    const last = this.#open
    await this.#append()
    // LevelDB removes its logs in order. While the last copied log exists, no later log can have come and gone.
    let mayHaveSkipped = !last || !logs.includes(last.number)
    for (const log of logs.filter((number) => number > (last?.number ?? 0))) {
      const isOpen = this.#begin(log)
      if (isOpen && mayHaveSkipped) this.completeFrom = log
      mayHaveSkipped = !isOpen
      if (isOpen) await Promise.all([this.#append(), syncFolder(this.#folder.recovery)])
    }
    if (mayHaveSkipped) this.completeFrom = (logs.at(-1) ?? 0) + 1
    this.#writeSums()
  }

  /** @returns false if LevelDB has removed the log. */
  #begin(number: number): boolean {
    this.trim()
    this.#release()
    let source: number
    try {
      source = openSync(this.#folder.live(logName(number)), 'r')
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return false
      throw error
    }
    try {
      this.#open = { number, source, copy: openSync(this.#folder.kept(logName(number)), 'wx', 0o600), isSpread: false }
      this.#sums.set(number, NOTHING_COPIED)
      return true
    } catch (error) {
      closeSync(source)
      throw error
    }
  }

  async #append(): Promise<void> {
    const log = this.#open
    if (!log) return
    const before = this.#sums.get(log.number) as LogSum
    const { bytes, unreadableUntil } = readFrom(log.source, before.length)
    if (unreadableUntil > 0) throw new SepiolaError('EIO', `cannot read ${this.#folder.live(logName(log.number))}`)
    if (bytes.length === 0) return
    const length = before.length + bytes.length
    if (!log.isSpread && length < APART_FROM_BYTES) {
      ftruncateSync(log.copy, SPREAD_BYTES)
      log.isSpread = true
    }
    writeFileSync(log.copy, bytes)
    this.#sums.set(log.number, { length, crc: crc32c(bytes, before.crc) })
    this.bytes += bytes.length
    await promisify(fdatasync)(log.copy)
    if (length >= APART_FROM_BYTES) this.trim()
  }

  /** Gives the active copy the length of its content. */
  trim(): void {
    const log = this.#open
    if (!log?.isSpread) return
    ftruncateSync(log.copy, (this.#sums.get(log.number) as LogSum).length)
    log.isSpread = false
  }

  #writeSums(): void {
    const bytes = encodeLogSums(this.#sums)
    if (this.#sumsFd === undefined) removeFile(this.#folder.kept(LOG_SUMS))
    this.#sumsFd ??= openSync(this.#folder.kept(LOG_SUMS), 'wx', 0o600)
    writeSync(this.#sumsFd, bytes, 0, bytes.length, 0)
  }

  /** Removes the copies of the logs before `first`. */
  removeBefore(first: number): void {
    this.#folder.removeKept(logName, (log) => log >= first)
    for (const log of this.#sums.keys()) if (log < first && log !== this.#open?.number) this.#sums.delete(log)
  }

  #release(): void {
    if (this.#open) for (const fd of [this.#open.source, this.#open.copy]) closeSync(fd)
    this.#open = undefined
  }

  /** The next update copies the logs from their start. */
  close(): void {
    this.#release()
    if (this.#sumsFd !== undefined) closeSync(this.#sumsFd)
    this.#sumsFd = undefined
    this.#sums.clear()
    this.completeFrom = Number.POSITIVE_INFINITY
  }
}
