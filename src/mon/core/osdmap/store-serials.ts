// The highest serial number that each OSD has reported for its store. An OSD that finds a lower number in its store runs on an earlier copy.
// The numbers are committed without a new map epoch.
import { fromUtf8, utf8 } from '../../../base/mod.ts'
import type { OsdInfo } from '../../../maps/mod.ts'
import type { StoreReader, StoreWrite } from '../common/service.ts'
import { put } from './stored-maps.ts'

interface SerialRecord {
  /** A new OSD may reuse the id. */
  readonly uuid: string
  readonly serial: number
}

export class StoreSerials {
  store: StoreReader | undefined
  readonly #pending = new Map<number, SerialRecord>()

  /** Returns the committed number, or 0. */
  of({ id, uuid }: OsdInfo): number {
    const bytes = this.store?.get('osdmap', `serial_${id}`)
    const record = bytes && (JSON.parse(fromUtf8(bytes)) as SerialRecord)
    return record?.uuid === uuid ? record.serial : 0
  }
  /** Leader only. */
  note(osd: OsdInfo | undefined, serial: number): void {
    if (!osd?.up || serial === 0) return
    if (serial > (this.#pending.get(osd.id)?.serial ?? this.of(osd))) this.#pending.set(osd.id, { uuid: osd.uuid, serial })
  }

  get hasPending(): boolean {
    return this.#pending.size > 0
  }
  dropPending(): void {
    this.#pending.clear()
  }
  takePending(): StoreWrite[] {
    const writes = [...this.#pending].map(([id, record]) => put(`serial_${id}`, utf8(JSON.stringify(record))))
    this.dropPending()
    return writes
  }
}
