/** A mistake in the command line, or a program that is not installed. Only its message is printed. */
export class UsageError extends Error {}
