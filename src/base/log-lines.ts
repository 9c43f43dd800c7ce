// The words by which a reader of a log recognises a line. A log has only text, so its writers and its readers share these constants.

/** The beginnings of the errors during an outage, of which a server prints only one each minute. */
export const STALLED = 'timed out waiting for the cluster'
export const UNREACHABLE = 'The data cannot be reached'

/** The beginning of the cluster log's entry for an injected read error. The object's name follows. */
export const READ_ERROR_LOGGED = 'injected a read error into '

/**
 * The beginning of the line with which `up` and `join` report that the daemons run, and its pattern. A program waits for it in a container,
 * whose image may be of any release, so it is an interface and must not change.
 */
export const DAEMONS_RUN = 'running; '
export const DAEMONS_RUN_LINE = /^running; /m

/** The field that marks the record of a request among a gateway's warnings. A server prints such lines in their own format. */
export const REQUEST_LINE = 'isRequest'
