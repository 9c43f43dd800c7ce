// The words by which a reader of a log recognises a line. A log has only text, so its writers and its readers share these constants.

/** The beginnings of the errors during an outage, of which a server prints only one each minute. */
export const STALLED = 'timed out waiting for the cluster'
export const UNREACHABLE = 'The data cannot be reached'

/** The beginning of the cluster log's entry for an injected read error. The object's name follows. */
export const READ_ERROR_LOGGED = 'injected a read error into '

/** The beginning of the line with which `up` and `join` report that the daemons run. The images of earlier releases print the same. */
export const DAEMONS_RUN = 'running; press Ctrl-C'
