// The types of commands to a PG's primary. Each component has its own command table.

export type CommandArgs = Readonly<Record<string, unknown>>
export interface CommandReply {
  /** A human-readable message. */
  readonly text?: string
  /** The requested data. */
  readonly json?: unknown
}
export interface CommandOutcome extends CommandReply {
  /** A negative errno. */
  readonly result?: number
  /** Set if this OSD is not the PG's primary. */
  readonly retarget?: boolean
}
/** A command, which throws SepiolaError on failure. `rw` commands require `allow *`, and the others require read permission. */
export interface PgCommand<P> {
  readonly permission: 'r' | 'rw'
  run(pg: P, command: CommandArgs): CommandReply | Promise<CommandReply>
}
