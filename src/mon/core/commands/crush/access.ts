// The base class of the CRUSH commands. Reads use the committed CRUSH map, and edits go to the copy in the pending OSDMap.
import type { CrushMap } from '../../../../maps/mod.ts'
import type { Command, CommandRequest, CommandResult } from '../../common/service.ts'
import type { PendingMap } from '../../osdmap/pending.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { mapOf } from '../args.ts'

export abstract class CrushCommands {
  protected readonly osdmap: OsdMapService

  constructor(osdmap: OsdMapService) {
    this.osdmap = osdmap
  }
  protected get crush(): CrushMap {
    return mapOf(this.osdmap).crush
  }
  protected get pending(): PendingMap {
    mapOf(this.osdmap)
    return this.osdmap.pending
  }
}

/** Returns a function that turns a method into a Command. */
export const commandsOf =
  <T extends CrushCommands>(crush: T) =>
  (
    prefix: string,
    permission: 'r' | 'rw',
    args: readonly string[],
    description: string,
    run: (this: T, request: CommandRequest) => CommandResult,
  ): Command => ({ prefix, permission, args, description, run: run.bind(crush) })
