// The table of monitor commands, for generating help and parsing command lines without a running monitor.
import { pb } from '../../proto/mod.ts'
import type { Command } from './core/common/service.ts'
import { createServices } from './core/services.ts'

function commandShapes(): readonly Command[] {
  const codec = { parse: () => new Map(), format: () => '', formatKey: () => '', cephKeyOf: (key: Uint8Array) => key }
  const monmap = pb.MonMap.decode(new Uint8Array(0))
  return createServices({ monmap, keyring: new Map(), config: {}, codec }).commands
}

/** All monitor commands, with their arguments, descriptions and required permissions. */
export const monCommands: readonly Pick<Command, 'prefix' | 'args' | 'description' | 'permission'>[] = commandShapes()
