// Ticket: the 202 response to a slow call. `GET ticket?ticket=...` in the same API part returns the result, or 202 again.

/** The value of the Prefer header with which a caller accepts tickets (RFC 7240). */
export const ACCEPTS_TICKET = 'respond-async'

export type Ticket = { readonly ticket: string }
