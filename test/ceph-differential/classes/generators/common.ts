// The differences that several classes share.
import { errno } from '../../../../src/base/mod.ts'
import { type ClassDifference, type ClassGenerator, hasText } from '../types.ts'

/** Longer than any text that a class stores. */
export const LONG_TEXT = 'L'.repeat(1025)

export const boundedText = (methods: readonly string[], subject: string): ClassDifference => ({
  methods,
  difference: `${subject} fails with E2BIG`,
  reason: 'The state is one attribute, which is read and replicated as a whole at each call',
  explains: ({ step, sepiolaRval }) => sepiolaRval === -errno.E2BIG && hasText(step, LONG_TEXT),
})

export const ownFormat = (subject: string): ClassDifference => ({
  methods: [],
  difference: `A plain read of ${subject} returns Sepiola's format`,
  reason: "Ceph's clients and native clients share one state, which earlier releases have stored",
})

/** Compares only the names of the attributes that begin with `prefix`. */
export const withoutXattrValues =
  (prefix: string): NonNullable<ClassGenerator['stored']> =>
  (place, key, bytes) =>
    place === 'xattr' && key.startsWith(prefix) ? 'present' : bytes
