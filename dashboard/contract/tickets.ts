// Ticket: the answer, with status 202, to a call that takes long. `GET ticket?ticket=...` of the same part gives the result, or 202 again.

/** The value of the header Prefer by which a caller accepts one (RFC 7240). */
export const ACCEPTS_TICKET = 'respond-async'

export type Ticket = { readonly ticket: string }
