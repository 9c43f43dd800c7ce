// Type of the commands to a PG's primary. Each part that has some keeps a table of them.

export type CommandArgs = Readonly<Record<string, unknown>>
export interface CommandReply {
  /** A sentence for people. */
  readonly text?: string
  /** What was asked for. */
  readonly json?: unknown
}
export interface CommandOutcome extends CommandReply {
  /** A negative errno. */
  readonly result?: number
  /** This OSD is not the PG's primary. */
  readonly retarget?: boolean
}
/** Errors are thrown as SepiolaError. `rw` commands ask for `allow *`, others for leave to read. */
export interface PgCommand<P> {
  readonly permission: 'r' | 'rw'
  run(pg: P, command: CommandArgs): CommandReply | Promise<CommandReply>
}
